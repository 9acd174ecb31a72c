package io.github.redlock.redis;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import redis.clients.jedis.Connection;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.JedisSocketFactory;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;

import org.springframework.dao.InvalidDataAccessApiUsageException;
import org.springframework.util.StringUtils;

/**
 * Connections through Jedis. A class of its own, so that an application with another
 * driver never loads it.
 */
final class JedisConnections {

	private static final String CLIENT_NAME = "redlock";

	private static final Logger logger = LoggerFactory.getLogger(JedisConnections.class);

	private static final Duration SILENCE = Duration.ofMinutes(1);

	private JedisConnections() {
	}

	/**
	 * Have Jedis log in, over a channel that is ours.
	 * @param node the name of the node
	 * @param check looks at the server
	 * @return the channel, in blocking mode; Jedis is done with it
	 */
	static NodeConnection open(String node, RedisNodeSettings settings, Duration connectTimeout, ServerCheck check)
			throws IOException {
		return connect(settings, connectTimeout, (channel) -> {
			TlsSettings tls = settings.tls();
			return (tls == null) ? logIn(node, settings, check, new ByteTransport.ClearText(channel), channel.socket())
					: logInEncrypted(node, settings, check, tls, channel);
		});
	}

	private static NodeConnection logInEncrypted(String node, RedisNodeSettings settings, ServerCheck check,
			TlsSettings tls, SocketChannel channel) throws IOException {
		SSLEngine engine = tls.context().createSSLEngine(settings.host(), settings.port());
		engine.setUseClientMode(true);
		engine.setSSLParameters(tls.parameters());
		TlsSocket socket = new TlsSocket(channel, engine);
		try {
			socket.transport().handshake();
			return logIn(node, settings, check, socket.transport(), socket);
		}
		catch (IOException | RuntimeException ex) {
			sayGoodbye(socket.transport());
			throw ex;
		}
	}

	/**
	 * Tell the server what was wrong, for its log.
	 */
	private static void sayGoodbye(TlsTransport transport) {
		try {
			transport.end();
		}
		catch (IOException | RuntimeException ex) {
			logger.debug("The server could not be told that its connection is not wanted", ex);
		}
	}

	private static NodeConnection logIn(String node, RedisNodeSettings settings, ServerCheck check,
			ByteTransport transport, Socket socket) {
		Connection connection = new Connection(() -> socket, login(settings).build());
		ServerCheck.Result result = check.check(node, () -> serverInfo(connection));
		return new NodeConnection(transport, result.withheld(), !result.isAtLeast(6, 2));
	}

	private static String serverInfo(Connection connection) {
		connection.sendCommand(Protocol.Command.INFO, "server");
		try {
			return connection.getBulkReply();
		}
		catch (JedisDataException ex) {
			throw new InvalidDataAccessApiUsageException(String.valueOf(ex.getMessage()), ex);
		}
	}

	private static DefaultJedisClientConfig.Builder login(RedisNodeSettings settings) {
		return DefaultJedisClientConfig.builder()
			.user(textOrNull(settings.username()))
			.password(textOrNull(settings.password()))
			.database(settings.database())
			.clientName(CLIENT_NAME);
	}

	/**
	 * Open a connection that will do nothing but listen.
	 */
	static Connection openForNotices(RedisNodeSettings settings, Duration connectTimeout) {
		JedisClientConfig config = login(settings)
			// A connection that was cut somewhere on the way looks like one on which
			// nothing happens: begin anew once in a while.
			.blockingSocketTimeoutMillis(Math.toIntExact(SILENCE.toMillis()))
			.build();
		try {
			return connect(settings, connectTimeout, (channel) -> {
				TlsSettings tls = settings.tls();
				return new Connection(
						new OnceOnly((tls == null) ? channel.socket() : encrypted(channel.socket(), settings, tls)),
						config);
			});
		}
		catch (IOException ex) {
			throw new JedisConnectionException(ex.getMessage(), ex);
		}
	}

	/**
	 * Unlike a {@link TlsSocket}, it is read from and written to at the same time.
	 */
	private static Socket encrypted(Socket socket, RedisNodeSettings settings, TlsSettings tls) throws IOException {
		SSLSocket encrypted = (SSLSocket) tls.context()
			.getSocketFactory()
			.createSocket(socket, settings.host(), settings.port(), true);
		encrypted.setSSLParameters(tls.parameters());
		return encrypted;
	}

	private static @Nullable String textOrNull(@Nullable String text) {
		return StringUtils.hasLength(text) ? text : null;
	}

	/**
	 * Connect and log in at the first address of the host where both succeed. An address
	 * may accept connections and stay silent.
	 * @throws IOException if there is none; it says what was seen at the last address
	 * that accepted a connection
	 */
	private static <T> T connect(RedisNodeSettings settings, Duration timeout, Login<T> login) throws IOException {
		Deque<InetAddress> hosts = new ArrayDeque<>(List.of(InetAddress.getAllByName(settings.host())));
		IOException unreachable = new UnknownHostException(settings.host());
		FailedLogin failed = null;
		while (!hosts.isEmpty()) {
			InetAddress host = hosts.remove();
			InetSocketAddress address = new InetSocketAddress(host, settings.port());
			SocketChannel channel;
			try {
				channel = connect(address, timeout);
			}
			catch (IOException ex) {
				unreachable = ex;
				continue;
			}
			try {
				return logIn(channel, login);
			}
			catch (IOException | JedisConnectionException ex) {
				boolean first = failed == null;
				failed = FailedLogin.of(address, settings.tls() != null, timeout, ex);
				if (first && failed.isServing()) {
					hosts.addFirst(host);
				}
			}
		}
		throw (failed != null) ? failed.error() : unreachable;
	}

	private static <T> T logIn(SocketChannel channel, Login<T> login) throws IOException {
		try {
			return login.over(channel);
		}
		catch (IOException | RuntimeException | Error ex) {
			channel.close();
			throw ex;
		}
	}

	/**
	 * Connect to one address.
	 * @param timeout of the connecting, and then of each time that something is read
	 * @return the channel, in blocking mode
	 */
	private static SocketChannel connect(InetSocketAddress address, Duration timeout) throws IOException {
		SocketChannel channel = SocketChannel.open();
		try {
			channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
			channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
			// What is under way when a connection is cut must not arrive behind what is
			// sent on the next one.
			channel.setOption(StandardSocketOptions.SO_LINGER, 0);
			channel.socket().connect(address, Math.toIntExact(timeout.toMillis()));
			channel.socket().setSoTimeout(Math.toIntExact(timeout.toMillis()));
			return channel;
		}
		catch (IOException | RuntimeException | Error ex) {
			channel.close();
			throw ex;
		}
	}

	/**
	 * Hands out its socket once: Jedis would connect again by itself, without logging in,
	 * when somebody writes to a connection that is closed.
	 */
	private static final class OnceOnly implements JedisSocketFactory {

		private @Nullable Socket socket;

		private OnceOnly(Socket socket) {
			this.socket = socket;
		}

		@Override
		public synchronized Socket createSocket() {
			Socket only = this.socket;
			if (only == null) {
				throw new JedisConnectionException("the connection is closed");
			}
			this.socket = null;
			return only;
		}

	}

	/**
	 * What is done with a new connection before it can be used.
	 */
	@FunctionalInterface
	private interface Login<T> {

		T over(SocketChannel channel) throws IOException;

	}

}
