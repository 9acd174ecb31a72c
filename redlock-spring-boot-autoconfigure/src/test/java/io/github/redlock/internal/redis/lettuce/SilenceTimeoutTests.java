/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.lettuce;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.output.StatusOutput;
import io.lettuce.core.protocol.AsyncCommand;
import io.lettuce.core.protocol.Command;
import io.lettuce.core.protocol.CommandType;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link SilenceTimeout} in virtual time. */
class SilenceTimeoutTests {

	private final EmbeddedChannel channel = new EmbeddedChannel(new UnansweredConnect(),
			new SilenceTimeout(Duration.ofSeconds(1)));

	@BeforeEach
	void freezeTime() {
		this.channel.freezeTime();
	}

	@ParameterizedTest
	@CsvSource({ "0,1000", "10000,1000", "200,200" })
	void openingSocketFailsAfterLowerOfBothLimits(int nettyLimit, int expected) {
		this.channel.config().setConnectTimeoutMillis(nettyLimit);
		ChannelFuture connected = this.channel.connect(InetSocketAddress.createUnresolved("redis", 6379));
		assertThat(this.channel.config().getConnectTimeoutMillis()).as("Netty's own timer").isZero();
		runFor(expected - 1);
		assertThat(connected.isDone()).isFalse();
		runFor(1);
		assertThat(connected.cause()).isInstanceOf(ConnectTimeoutException.class);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void silenceFailsCommandAndAllLaterOnes(boolean inCollection) {
		CompletableFuture<String> command = command(CommandType.SELECT);
		this.channel.writeOutbound(inCollection ? List.of(command) : command);
		runFor(999);
		assertThat(command).isNotDone();
		runFor(1);
		assertThat(command).isCompletedExceptionally();
		assertThat(send(CommandType.INFO)).isCompletedExceptionally();
	}

	@Test
	void incomingDataRestartsWaitButDoesNotEndIt() {
		CompletableFuture<String> command = send(CommandType.HELLO);
		runFor(900);
		this.channel.writeInbound("part of the TLS handshake");
		runFor(900);
		assertThat(command).isNotDone();
		runFor(200);
		assertThat(command).isCompletedExceptionally();
	}

	@Test
	void busyThreadDoesNotUseUpTimeout() {
		CompletableFuture<String> command = send(CommandType.HELLO);
		this.channel.advanceTimeBy(20, TimeUnit.SECONDS);
		runFor(800);
		assertThat(command).isNotDone();
	}

	@Test
	void idleSubscriptionNeitherTimesOutNorKeepsTimer() {
		send(CommandType.SUBSCRIBE).complete("OK");
		runFor(5000);
		assertThat(this.channel.runScheduledPendingTasks()).isNegative();
		assertThat(send(CommandType.SUBSCRIBE)).isNotDone();
	}

	@ParameterizedTest
	@EnumSource(names = { "EVAL", "EVALSHA" })
	void scriptsAndWaitForReplicasMayTakeLonger(CommandType script) {
		List<CompletableFuture<String>> commands = List.of(send(script), send(CommandType.WAIT));
		runFor(5000);
		assertThat(commands).noneMatch(CompletableFuture::isDone);
	}

	private CompletableFuture<String> send(CommandType type) {
		CompletableFuture<String> command = command(type);
		this.channel.writeOutbound(command);
		return command;
	}

	private static CompletableFuture<String> command(CommandType type) {
		return new AsyncCommand<>(new Command<>(type, new StatusOutput<>(StringCodec.UTF8)));
	}

	private void runFor(int millis) {
		for (int i = 0; i < millis; i++) {
			this.channel.advanceTimeBy(1, TimeUnit.MILLISECONDS);
			this.channel.runPendingTasks();
		}
	}

	private static final class UnansweredConnect extends ChannelOutboundHandlerAdapter {

		@Override
		public void connect(ChannelHandlerContext context, SocketAddress remote, SocketAddress local,
				ChannelPromise promise) {
		}

	}

}
