/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.lettuce;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.ClientOptions.DisconnectedBehavior;
import io.lettuce.core.event.DefaultEventPublisherOptions;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.NettyCustomizer;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;

import org.springframework.data.redis.connection.RedisConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration.LettuceClientConfigurationBuilder;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/**
 * The factory of one Lettuce connection, whose connect timeout counts only the server's
 * silence. Lettuce has a single timer for the name lookup, class loading, TLS and all
 * round trips of the handshake, so it gives up on a healthy server if this process is
 * slow. This factory lengthens that timer, and adds a {@link SilenceTimeout} to the
 * channel.
 * <p>
 * Automatic reconnection is disabled, because a restarted server must be checked before
 * it is used again.
 */
final class DedicatedLettuceFactory extends LettuceConnectionFactory {

	/**
	 * Added to Lettuce's own timeout, which then only ends a wait that does not depend on
	 * the server, such as for the credentials of a handshake.
	 */
	private static final Duration MAX_LOCAL_DELAY = Duration.ofSeconds(30);

	/**
	 * Replaces a timeout of zero, with which a customizer disables Lettuce's timeout. As
	 * a limit for silence, zero would fail every handshake.
	 */
	private static final Duration LONG_SILENCE = Duration.ofSeconds(30);

	private DedicatedLettuceFactory(RedisConfiguration server, LettuceClientConfiguration client) {
		super(server, client);
	}

	/**
	 * Create and start a factory, which the caller must destroy.
	 * @param builder the settings, whose command timeout becomes the limit for silence
	 */
	static LettuceConnectionFactory start(RedisConfiguration server, LettuceClientConfigurationBuilder builder) {
		LettuceClientConfiguration given = builder.build();
		Duration timeout = given.getCommandTimeout().isZero() ? LONG_SILENCE : given.getCommandTimeout();
		// Never buffer a command while the connection is closed. It would wait for the
		// lengthened timeout, and could be sent after its caller has stopped waiting.
		ClientOptions options = given.getClientOptions()
			.map(ClientOptions::mutate)
			.orElseGet(ClientOptions::builder)
			.autoReconnect(false)
			.disconnectedBehavior(DisconnectedBehavior.REJECT_COMMANDS)
			.build();
		Optional<ClientResources> shared = given.getClientResources();
		ClientResources resources = shared.map(DedicatedLettuceFactory::borrow)
			.orElseGet(ClientResources::builder)
			.nettyCustomizer(new TimeoutCustomizer(timeout, shared.map(ClientResources::nettyCustomizer)))
			.build();
		LettuceConnectionFactory factory = new DedicatedLettuceFactory(server,
				builder.commandTimeout(timeout.plus(MAX_LOCAL_DELAY))
					.clientOptions(options)
					.clientResources(resources)
					.build());
		factory.setShareNativeConnection(false);
		try {
			factory.afterPropertiesSet();
			return factory;
		}
		catch (RuntimeException | Error ex) {
			factory.destroy();
			throw ex;
		}
	}

	/**
	 * Begin a copy that owns nothing. With {@code mutate()} alone, a copy in Lettuce
	 * 7.8.0 would start its own I/O threads, publish the metrics a second time, and stop
	 * the timer and the executors of the original when it is shut down. Setting a part
	 * marks it as shared.
	 */
	private static ClientResources.Builder borrow(ClientResources original) {
		return original.mutate()
			.eventLoopGroupProvider(original.eventLoopGroupProvider())
			.eventExecutorGroup(original.eventExecutorGroup())
			.timer(original.timer())
			.commandLatencyRecorder(original.commandLatencyRecorder())
			.commandLatencyPublisherOptions(DefaultEventPublisherOptions.disabled());
	}

	@Override
	public void destroy() {
		try {
			super.destroy();
		}
		finally {
			getClientConfiguration().getClientResources()
				.orElseThrow()
				.shutdown(0, 2, TimeUnit.SECONDS)
				.awaitUninterruptibly(2, TimeUnit.SECONDS);
		}
	}

	/** Adds the timeout to a channel, after the application's own customizer. */
	private record TimeoutCustomizer(Duration timeout, Optional<NettyCustomizer> original) implements NettyCustomizer {

		@Override
		public void afterBootstrapInitialized(Bootstrap bootstrap) {
			this.original.ifPresent((customizer) -> customizer.afterBootstrapInitialized(bootstrap));
		}

		@Override
		public void afterChannelInitialized(Channel channel) {
			this.original.ifPresent((customizer) -> customizer.afterChannelInitialized(channel));
			// Disable Netty's timer, which also counts the delays of this process.
			Optional.ofNullable(channel.pipeline().get(SslHandler.class))
				.ifPresent((tls) -> tls.setHandshakeTimeoutMillis(0));
			channel.pipeline().addLast(new SilenceTimeout(this.timeout));
		}

	}

}
