/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.jedis;

import java.io.ByteArrayOutputStream;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;

import io.github.redlock.internal.redis.driver.DriverConnection;
import io.github.redlock.internal.redis.script.ConnectionFailure;
import io.github.redlock.internal.redis.script.Invocation;
import io.github.redlock.internal.redis.script.LockScript;
import io.github.redlock.internal.redis.script.QueryCall;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Connection;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.util.RedisOutputStream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.given;
import static org.mockito.BDDMockito.willAnswer;
import static org.mockito.Mockito.mock;

/** Tests for {@link JedisDriverConnection}. */
class JedisDriverConnectionTests {

	private final Connection socket = mock();

	@Test
	void timeoutAtItsDeadlineIsBlamedOnTheServer() {
		given(this.socket.getSoTimeout()).willReturn(60_000);
		assertThat(readTimesOut()).matches(ConnectionFailure::isTimeout);
	}

	@Test
	void timeoutLongAfterItsDeadlineIsBlamedOnPause() {
		// A negative timeout puts the deadline in the past, as a pause does.
		given(this.socket.getSoTimeout()).willReturn(-1000);
		assertThat(readTimesOut()).hasMessageContaining("paused").doesNotMatch(ConnectionFailure::isTimeout);
	}

	@Test
	void sendsNothingOnBrokenSocket() {
		given(this.socket.isBroken()).willReturn(true);
		assertThat(catchThrowable(this::sendPing)).isInstanceOf(ConnectionFailure.class);
	}

	/** Jedis must ask for each argument while it writes, and not beforehand. */
	@Test
	void slowWriteReportsItsProgress() {
		Jedis jedis = mock();
		given(jedis.getConnection()).willReturn(this.socket);
		JedisDriverConnection connection = new JedisDriverConnection("node", jedis, jedis::close);
		connection.setReadTimeout(Duration.ofSeconds(1));
		List<Long> checks = new ArrayList<>();
		RedisOutputStream slow = new RedisOutputStream(new ByteArrayOutputStream() {

			@Override
			public synchronized void write(byte[] bytes, int offset, int length) {
				checks.add(connection.writeTimeout().check(Duration.ofSeconds(checks.size()).toNanos()));
			}

		});
		willAnswer((call) -> {
			Protocol.sendCommand(slow, call.getArgument(0));
			return null;
		}).given(this.socket).sendCommand(any(CommandArguments.class));
		connection.writeTimeout().recordProgress();
		List<String> keys = Collections.nCopies(1000, "a".repeat(300));
		connection.send(List.of(Invocation.withSource(new QueryCall(LockScript.PING, keys))), null);
		assertThat(checks).hasSizeGreaterThan(20).doesNotContain(0L);
	}

	private Throwable readTimesOut() {
		given(this.socket.getUnflushedObject()).willThrow(new JedisConnectionException(new SocketTimeoutException()));
		return catchThrowable(sendPing()::get);
	}

	private Supplier<List<?>> sendPing() {
		Jedis jedis = mock();
		given(jedis.getConnection()).willReturn(this.socket);
		DriverConnection connection = new JedisDriverConnection("node", jedis, jedis::close);
		Invocation ping = Invocation.withSource(new QueryCall(LockScript.PING, List.of()));
		return connection.send(List.of(ping), null);
	}

}
