/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.lettuce;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

import io.github.redlock.internal.redis.driver.ConnectionSource;
import io.github.redlock.internal.redis.driver.DriverConnection;
import io.github.redlock.internal.redis.driver.NodeConnection;
import io.github.redlock.internal.redis.driver.Purpose;
import io.github.redlock.internal.redis.driver.Servers;
import io.github.redlock.internal.redis.driver.SpringDataServers;
import io.github.redlock.internal.redis.script.ConnectionFailure;
import io.github.redlock.support.AutoCloseExtension;
import io.github.redlock.support.RedisServer;
import io.github.redlock.support.TcpProxy;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.ClientOptions.DisconnectedBehavior;
import io.lettuce.core.SslOptions;
import io.lettuce.core.metrics.CommandLatencyCollector;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.NettyCustomizer;
import io.lettuce.core.resource.Transports;
import io.netty.channel.EventLoopGroup;
import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.DefaultNameResolver;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Promise;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration.LettuceClientConfigurationBuilder;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.argThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;

/**
 * Tests for {@link DedicatedLettuceFactory}. Each test must end before Lettuce's own
 * timeout could expire.
 */
@Timeout(25)
class DedicatedLettuceFactoryIT {

	/** Shorter than the default, because most tests wait for it. */
	private static final Duration TIMEOUT = Duration.ofMillis(400);

	@RegisterExtension
	private final AutoCloseExtension opened = new AutoCloseExtension();

	private final RedisServer server = this.opened.add(new RedisServer());

	private final TcpProxy proxy = this.opened.add(new TcpProxy(this.server.port()));

	@ParameterizedTest
	@EnumSource
	void slowNameLookupDoesNotCountAsSilence(Origin origin) {
		SlowLookups lookups = new SlowLookups();
		ClientResources resources = create(ClientResources.builder().addressResolverGroup(lookups));
		assertThat(connect(origin, (settings) -> settings.clientResources(resources)).info()).isInstanceOf(List.class);
		assertThat(lookups.count).hasPositiveValue();
	}

	@Test
	void roundTripsOfHandshakeDoNotAddUp() {
		this.proxy.delay(TIMEOUT.dividedBy(4));
		assertThat(connect(Origin.LISTED, this::keepDefaults).info()).isInstanceOf(List.class);
	}

	@Test
	void customizerCanDisableTimeoutWithZero() {
		this.proxy.delay(Duration.ofMillis(10));
		assertThat(connect(Origin.LISTED, (settings) -> settings.commandTimeout(Duration.ZERO)).info())
			.isInstanceOf(List.class);
	}

	@ParameterizedTest
	@CsvSource({ "LISTED,HELLO", "COPIED,SELECT", "LISTED,SETINFO", "COPIED,keyspace" })
	void silenceAtAnyStepIsReportedAsTimeout(Origin origin, String step) {
		this.proxy.swallowRequests(step);
		assertThatThrownBy(() -> connect(origin, this::keepDefaults).query("INFO", "keyspace"))
			.matches(ConnectionFailure::isTimeout);
	}

	@Test
	void onlySilenceEndsTlsHandshake() {
		this.server.freeze();
		ClientOptions options = ClientOptions.builder()
			.sslOptions(SslOptions.builder().handshakeTimeout(Duration.ofMillis(1)).build())
			.build();
		assertThatThrownBy(() -> connect(Origin.COPIED, (settings) -> settings.clientOptions(options).useSsl()))
			.hasRootCauseMessage("No response within 400ms");
	}

	@ParameterizedTest
	@EnumSource
	void closedConnectionRejectsQuery(Origin origin) {
		ClientOptions options = ClientOptions.builder()
			.disconnectedBehavior(DisconnectedBehavior.ACCEPT_COMMANDS)
			.build();
		DriverConnection connection = connect(origin, (settings) -> settings.clientOptions(options));
		this.server.kill();
		await().until(connection::isStale);
		assertThatThrownBy(() -> connection.query("INFO")).hasMessageContaining("closed");
	}

	@ParameterizedTest
	@EnumSource
	void resourcesOfApplicationAreUsedAndSurvive(Origin origin) {
		NettyCustomizer customizer = mock(NettyCustomizer.class);
		ClientResources resources = create(ClientResources.builder().nettyCustomizer(customizer));
		EventLoopGroup threads = resources.eventLoopGroupProvider().allocate(Transports.eventLoopGroupClass());
		connect(origin, (settings) -> settings.clientResources(resources)).close();
		verify(customizer).afterBootstrapInitialized(any());
		verify(customizer).afterChannelInitialized(argThat((channel) -> channel.eventLoop().parent() == threads));
		assertThat(threads.isShuttingDown()).isFalse();
		assertThat(resources.eventExecutorGroup().isShuttingDown()).isFalse();
		CompletableFuture<Object> fired = new CompletableFuture<>();
		resources.timer().newTimeout(fired::complete, 0, TimeUnit.SECONDS);
		assertThat(fired).succeedsWithin(Duration.ofSeconds(10));
	}

	@Test
	void metricsOfApplicationAreRecordedButNeitherPublishedAgainNorStopped() {
		CommandLatencyCollector metrics = mock(CommandLatencyCollector.class);
		ClientResources resources = create(ClientResources.builder().commandLatencyRecorder(metrics));
		LettuceConnectionFactory factory = DedicatedLettuceFactory.start(new RedisStandaloneConfiguration(),
				LettuceClientConfiguration.builder().clientResources(resources));
		factory.destroy();
		assertThat(factory.getClientResources().commandLatencyRecorder()).isSameAs(metrics);
		assertThat(factory.getClientResources().commandLatencyPublisherOptions().eventEmitInterval()).isZero();
		verify(metrics, never()).shutdown();
	}

	@Test
	void factoryWithoutSharedResourcesLeavesNoThreads() {
		Set<Thread> before = Thread.getAllStackTraces().keySet();
		connect(Origin.COPIED, this::keepDefaults).close();
		await().until(() -> Thread.getAllStackTraces()
			.keySet()
			.stream()
			.noneMatch((thread) -> thread.getName().startsWith("lettuce-") && !before.contains(thread)));
	}

	private void keepDefaults(LettuceClientConfigurationBuilder settings) {
	}

	private ClientResources create(ClientResources.Builder builder) {
		ClientResources resources = builder.build();
		this.opened.add(resources::shutdown);
		return resources;
	}

	private DriverConnection connect(Origin origin, Consumer<LettuceClientConfigurationBuilder> customizer) {
		NodeConnection node = NodeConnection.of("node", "redis://127.0.0.1:" + this.proxy.port() + "/1");
		ConnectionSource source = switch (origin) {
			case LISTED -> {
				LettuceDriver driver = new LettuceDriver((name, settings) -> customizer.accept(settings));
				this.opened.add(driver::close);
				yield driver.create(node, TIMEOUT);
			}
			case COPIED -> {
				LettuceClientConfigurationBuilder settings = LettuceClientConfiguration.builder();
				customizer.accept(settings);
				yield LettuceFactorySource
					.shared(new LettuceConnectionFactory(SpringDataServers.toSettings(node.servers()),
							settings.build()), false)
					.forServer((Servers.Standalone) node.servers(), null, Purpose.SCRIPTS, TIMEOUT);
			}
		};
		this.opened.add(source::release);
		return source.open("node", Purpose.SCRIPTS, TIMEOUT);
	}

	/** The two ways in which the library creates a Lettuce factory. */
	enum Origin {

		/** For a standalone server in {@code redlock.nodes}. */
		LISTED,

		/** From the settings of a factory for Sentinel or Redis Cluster. */
		COPIED

	}

	private static final class SlowLookups extends AddressResolverGroup<InetSocketAddress> {

		private final AtomicInteger count = new AtomicInteger();

		@Override
		protected AddressResolver<InetSocketAddress> newResolver(EventExecutor executor) {
			return new DefaultNameResolver(executor) {

				@Override
				protected void doResolve(String host, Promise<InetAddress> address) {
					SlowLookups.this.count.incrementAndGet();
					executor.schedule(() -> address.setSuccess(InetAddress.getLoopbackAddress()),
							TIMEOUT.toMillis() + 200, TimeUnit.MILLISECONDS);
				}

			}.asAddressResolver();
		}

	}

}
