package io.github.redlock.autoconfigure;

import java.security.KeyStore;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.github.redlock.autoconfigure.RedlockConnectionDetails.Node;
import io.github.redlock.internal.lock.RedlockAssembler;
import io.github.redlock.internal.redis.RedisLockNodes;
import io.github.redlock.testing.TlsServers;

import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslStoreBundle;
import org.springframework.context.ApplicationContext;
import org.springframework.data.redis.connection.RedisConnectionFactory;

/**
 * Creates Jedis connection factories for local servers, as the auto-configuration does.
 */
public final class TestConnections {

	private TestConnections() {
	}

	public static Supplier<RedisConnectionFactory> to(int port) {
		return to(port, null, null, 0, null);
	}

	public static Supplier<RedisConnectionFactory> to(int port, String username, String password, int database,
			SslBundle ssl) {
		Node node = new Node("test", "127.0.0.1", port, username, password, database, ssl);
		Duration timeout = Duration.ofSeconds((ssl != null) ? 3 : 1);
		return () -> JedisNodeFactory.create(node, timeout, timeout, (builder) -> {
		});
	}

	public static SslBundle trustBundle(KeyStore server) throws Exception {
		return SslBundle.of(SslStoreBundle.of(null, null, TlsServers.trustStore(server)));
	}

	/** Return a customizer for settings that the public builder does not offer. */
	public static RedlockBuilderCustomizer internal(Consumer<RedlockAssembler> customizer) {
		return (builder) -> customizer.accept(((DefaultRedlockBuilder) builder).core);
	}

	/** Return the Redis nodes of the primary node set. */
	public static RedisLockNodes nodes(ApplicationContext context) {
		return context.getBean(RedlockFactory.class).sets().get(0).nodes();
	}

}
