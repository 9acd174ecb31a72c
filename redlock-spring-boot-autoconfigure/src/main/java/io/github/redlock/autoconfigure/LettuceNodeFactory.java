package io.github.redlock.autoconfigure;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.github.redlock.autoconfigure.RedlockConnectionDetails.Cluster;
import io.github.redlock.autoconfigure.RedlockConnectionDetails.Node;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.ClientOptions.DisconnectedBehavior;
import io.lettuce.core.SocketOptions;
import io.lettuce.core.SslOptions;
import io.lettuce.core.TimeoutOptions;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.resource.ClientResources;

import org.springframework.boot.ssl.SslBundle;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration.LettuceClientConfigurationBuilder;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/**
 * Connections of Lettuce to any kind of node. A class of its own, so that an application
 * without Lettuce never loads it.
 * <p>
 * A command is refused while there is no connection: Lettuce would keep it and send it
 * later, when nobody waits for the lock any more. Nor does it connect to a server again
 * by itself: one that was restarted has to be looked at before it votes.
 * <p>
 * To the servers of a cluster, Lettuce connects when a command needs them, and since 7.8
 * it would refuse that very command. So it keeps commands there, for as long as they may
 * take anyway.
 */
final class LettuceNodeFactory implements AutoCloseable {

	/** How often to ask a cluster who has which slots, besides after each redirection. */
	private static final Duration REFRESH = Duration.ofSeconds(2);

	/** Shared by all connections. Its I/O threads run only while a factory exists. */
	private final ClientResources resources = ClientResources.create();

	/**
	 * Make a factory that is ready for use. May ask servers; blocks.
	 */
	RedisConnectionFactory create(Node node, Duration connectTimeout,
			Consumer<LettuceClientConfigurationBuilder> customizer) {
		LettuceClientConfigurationBuilder builder = LettuceClientConfiguration.builder()
			.clientName("redlock")
			.clientResources(this.resources)
			// Applies to the handshake. Lock commands have their own timeout.
			.commandTimeout(connectTimeout)
			.shutdownQuietPeriod(Duration.ZERO)
			.clientOptions(options(node, connectTimeout));
		if (node.sslBundle() != null) {
			builder.useSsl();
		}
		customizer.accept(builder);
		LettuceConnectionFactory factory = new LettuceConnectionFactory(NodeTopology.of(node), builder.build());
		factory.setShareNativeConnection(false);
		factory.afterPropertiesSet();
		return factory;
	}

	private static ClientOptions options(Node node, Duration connectTimeout) {
		boolean cluster = node.topology() instanceof Cluster;
		ClientOptions.Builder options = cluster ? ClusterClientOptions.builder()
			.topologyRefreshOptions(ClusterTopologyRefreshOptions.builder().enablePeriodicRefresh(REFRESH).build())
				: ClientOptions.builder();
		options
			.disconnectedBehavior(cluster ? DisconnectedBehavior.ACCEPT_COMMANDS : DisconnectedBehavior.REJECT_COMMANDS)
			.autoReconnect(cluster)
			.socketOptions(SocketOptions.builder().connectTimeout(connectTimeout).build())
			// Lettuce's timer would mistake a process pause for a silent server.
			.timeoutOptions(TimeoutOptions.create());
		SslBundle bundle = node.sslBundle();
		if (bundle != null) {
			options.sslOptions(ssl(bundle));
		}
		return options.build();
	}

	private static SslOptions ssl(SslBundle bundle) {
		SslOptions.Builder options = SslOptions.builder()
			.jdkSslProvider()
			.keyManager(bundle.getManagers().getKeyManagerFactory())
			.trustManager(bundle.getManagers().getTrustManagerFactory());
		Optional.ofNullable(bundle.getOptions().getCiphers()).ifPresent(options::cipherSuites);
		Optional.ofNullable(bundle.getOptions().getEnabledProtocols()).ifPresent(options::protocols);
		return options.build();
	}

	@Override
	public void close() {
		this.resources.shutdown(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
	}

}
