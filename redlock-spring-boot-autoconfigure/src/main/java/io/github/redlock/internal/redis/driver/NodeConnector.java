package io.github.redlock.internal.redis.driver;

import java.time.Duration;
import java.util.function.Supplier;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.data.redis.connection.RedisConnection;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnection;

/**
 * Opens connections to one node.
 *
 * @param node the node name
 * @param factories supplies a started factory for each connection
 * @param dedicated whether a new factory is created for each connection and destroyed
 * when that connection is closed. This lets each new connection use the current address
 * and credentials
 * @param readTimeout how long to wait for a reply before closing the connection
 */
public record NodeConnector(String node, Supplier<? extends RedisConnectionFactory> factories, boolean dedicated,
		Duration readTimeout) {

	private static final Logger logger = LoggerFactory.getLogger(NodeConnector.class);

	public DriverConnection openForScripts() {
		return open(true);
	}

	public DriverConnection openForSubscription() {
		return open(false);
	}

	private DriverConnection open(boolean forScripts) {
		RedisConnectionFactory factory = this.factories.get();
		Runnable onClose = () -> destroy(factory);
		try {
			RedisConnection connection = factory.getConnection();
			if (connection instanceof LettuceConnection lettuce && forScripts) {
				return new LettuceDriverConnection(this.node, factory, lettuce, this.readTimeout, onClose);
			}
			// Detect Jedis by the class of the native connection, which also works if
			// the Spring Data Redis connection is wrapped in a decorator.
			if (connection instanceof LettuceConnection
					|| !connection.getNativeConnection().getClass().getName().startsWith("redis.clients.")) {
				return new DriverConnection(connection, onClose);
			}
			JedisDriverConnection jedis = new JedisDriverConnection(this.node, factory, connection, onClose);
			if (this.dedicated) {
				jedis.setReadTimeout(this.readTimeout);
			}
			return jedis;
		}
		catch (RuntimeException ex) {
			onClose.run();
			throw ex;
		}
	}

	private void destroy(RedisConnectionFactory factory) {
		if (this.dedicated && factory instanceof DisposableBean disposable) {
			try {
				disposable.destroy();
			}
			catch (Exception ex) {
				logger.debug("Failed to destroy the connection factory of node {}", this.node, ex);
			}
		}
	}
}
