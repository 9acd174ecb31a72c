/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockOptions;
import io.github.redlock.LockReleaseException;
import io.github.redlock.autoconfigure.TestConnections;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.redis.script.QueryCall;
import io.github.redlock.support.FuzzInput;
import io.github.redlock.support.TestClients;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import org.springframework.data.redis.connection.ReturnType;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Fuzz tests that run the real driver against servers that send errors and malformed
 * replies. The client must not hang, acquire a lock without a quorum or leave a key
 * behind.
 */
@Tag("long")
class BadReplyTests {

	private static final List<String> REPLIES = List.of("-LOADING Redis is loading the dataset in memory\r\n",
			"-READONLY You can't write against a read only replica.\r\n", "-OOM command not allowed\r\n",
			"-MISCONF Errors writing to the AOF file\r\n", "-NOAUTH Authentication required.\r\n",
			"-NOPERM this user has no permissions to run the 'evalsha' command\r\n", "-BUSY Redis is busy\r\n",
			"-MOVED 3999 127.0.0.1:6381\r\n", "-ASK 3999 127.0.0.1:6381\r\n", "-CLUSTERDOWN Hash slot not served\r\n",
			"-NOSCRIPT No matching script.\r\n", "-ERR\r\n", "-\r\n", "$-1\r\n", "*-1\r\n", "+OK\r\n", "+0\r\n",
			"$1\r\n0\r\n", "$3\r\nabc\r\n", "*1\r\n:0\r\n", "*2\r\n:1\r\n$1\r\na\r\n", "*0\r\n", ":2\r\n", ":-1\r\n",
			":9223372036854775807\r\n", ":-9223372036854775808\r\n", ":99999999999999999999\r\n", ":abc\r\n",
			"$2147483647\r\n", "$-7\r\n", "*2147483647\r\n", "_\r\n", "#t\r\n", ",1.5\r\n", "(123\r\n",
			"%1\r\n+a\r\n:1\r\n", "HTTP/1.1 400 Bad Request\r\n\r\n", "\0\0\0\0", "\r\n", ":1close", "$5\r\nabclose",
			"-LOADclose");

	private static final String CLOSE = "close";

	private static final String SILENCE = "silence";

	@Test
	@Timeout(value = 5, unit = TimeUnit.MINUTES)
	void badRepliesDoNotCauseHangsFalseGrantsOrLeakedKeys() {
		AtomicInteger granted = new AtomicInteger();
		AtomicInteger rejected = new AtomicInteger();
		FuzzInput.forSeeds(Integer.getInteger("bad.replies", 15), (input) -> {
			try (Server first = new Server(input.random().nextLong(), 0);
					Server second = new Server(input.random().nextLong(), input.anyOf(List.of(0.0, 0.5, 1.0)));
					Server third = new Server(input.random().nextLong(), input.anyOf(List.of(0.5, 1.0)));
					RedisLockNodes nodes = new RedisLockNodes("", TestConnections.DEFAULT_POLICY,
							Duration.ofMillis(500), Duration.ofMillis(160), Duration.ofSeconds(1))) {
				List<Server> servers = List.of(first, second, third);
				servers.forEach((server) -> nodes.add(TestConnections.named("node" + server.port()),
						TestConnections.to(server.port())));
				run(nodes, servers, granted, rejected);
			}
		});
		assertThat(granted).as("locks granted").hasPositiveValue();
		assertThat(rejected).as("locks rejected").hasPositiveValue();
	}

	private static void run(RedisLockNodes nodes, List<Server> servers, AtomicInteger granted, AtomicInteger rejected) {
		LockOptions options = LockOptions.builder().waitTime(Duration.ofMillis(300)).build();
		// Many replies are incomplete on purpose, and each of them costs a timeout.
		try (DefaultRedlock redlock = TestClients.builder()
			.nodes(nodes.nodes())
			.commandTimeout(Duration.ofMillis(80))
			.assemble()) {
			for (int i = 0; i < 5; i++) {
				attempt(redlock, options, servers, granted, rejected);
			}
			servers.forEach((server) -> server.faultRate = 0);
			Awaitility.await()
				.atMost(Duration.ofSeconds(20))
				.untilAsserted(() -> assertThat(servers).allMatch((server) -> server.valueOf("a") == null));
		}
	}

	private static void attempt(DefaultRedlock redlock, LockOptions options, List<Server> servers,
			AtomicInteger granted, AtomicInteger rejected) {
		try {
			LockHandle lock = redlock.acquire("a", options.withTtl(Duration.ofSeconds(30)));
			granted.incrementAndGet();
			assertThat(servers.stream().filter((server) -> lock.value().equals(server.valueOf("a"))).count())
				.as("nodes that hold the acquired lock")
				.isGreaterThanOrEqualTo(2);
			try {
				lock.extend(Duration.ofSeconds(40));
			}
			catch (LockLostException ex) {
				assertThat(lock.isValid()).isFalse();
			}
			lock.release();
		}
		catch (LockNotAcquiredException | LockReleaseException ex) {
			rejected.incrementAndGet();
		}
	}

	/** A server that runs the scripts but replaces some replies with faulty ones. */
	private static final class Server implements AutoCloseable {

		private final ServerSocket listener;

		private final ScriptedRedis redis = new ScriptedRedis(System::currentTimeMillis);

		private final Random random;

		private final List<Socket> sockets = new ArrayList<>();

		private volatile double faultRate;

		private Server(long seed, double faultRate) {
			this.random = new Random(seed);
			this.faultRate = faultRate;
			try {
				this.listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
			}
			catch (IOException ex) {
				throw new UncheckedIOException(ex);
			}
			start(this::accept);
		}

		private static void start(Runnable work) {
			Thread thread = new Thread(work, "bad-server");
			thread.setDaemon(true);
			thread.start();
		}

		private int port() {
			return this.listener.getLocalPort();
		}

		private synchronized String valueOf(String key) {
			return this.redis.get(key);
		}

		private void accept() {
			try {
				while (true) {
					Socket socket = this.listener.accept();
					synchronized (this.sockets) {
						this.sockets.add(socket);
					}
					start(() -> serve(socket));
				}
			}
			catch (IOException ex) {
				// The server socket was closed, so stop accepting connections.
			}
		}

		private void serve(Socket socket) {
			try (socket) {
				InputStream in = new BufferedInputStream(socket.getInputStream());
				OutputStream out = socket.getOutputStream();
				while (true) {
					List<byte[]> command = read(in);
					if (command.isEmpty()) {
						return;
					}
					String reply = reply(command);
					if (!reply.equals(SILENCE)) {
						out.write(reply.replace(CLOSE, "").getBytes(StandardCharsets.UTF_8));
						out.flush();
					}
					if (reply.endsWith(CLOSE)) {
						return;
					}
				}
			}
			catch (IOException | NumberFormatException ex) {
				// The client disconnected.
			}
		}

		private synchronized String reply(List<byte[]> command) {
			String name = new String(command.get(0), StandardCharsets.US_ASCII);
			if (name.equals("HELLO")) {
				return "*6\r\n+server\r\n+redis\r\n+version\r\n+7.0.0\r\n+proto\r\n:2\r\n";
			}
			if (!name.startsWith("EVAL")) {
				return "+OK\r\n";
			}
			boolean faulty = this.random.nextDouble() < this.faultRate;
			boolean executed = !faulty || this.random.nextBoolean();
			String result = executed ? execute(name, command) : "";
			if (!faulty) {
				return result;
			}
			int kind = this.random.nextInt(REPLIES.size() + 3);
			return (kind < REPLIES.size()) ? REPLIES.get(kind)
					: (kind == REPLIES.size()) ? SILENCE : (kind == REPLIES.size() + 1) ? CLOSE
							// Truncate the reply at a random position.
							: ":17\r\n".substring(0, this.random.nextInt(4)) + CLOSE;
		}

		private String execute(String name, List<byte[]> command) {
			int keys = Integer.parseInt(new String(command.get(2), StandardCharsets.US_ASCII));
			byte[][] arguments = command.subList(3, command.size()).toArray(byte[][]::new);
			try {
				List<Object> result = name.equals("EVALSHA")
						? this.redis.evalSha(command.get(1), ReturnType.MULTI, keys, arguments)
						: this.redis.eval(command.get(1), ReturnType.MULTI, keys, arguments);
				return encode(result);
			}
			catch (RuntimeException ex) {
				return "-" + ex.getMessage() + "\r\n";
			}
		}

		private static String encode(Object reply) {
			if (reply instanceof List<?> list) {
				return "*" + list.size() + "\r\n" + list.stream().map(Server::encode).collect(Collectors.joining());
			}
			return ((reply instanceof byte[] text) ? "$" + text.length + "\r\n" + QueryCall.text(text) : ":" + reply)
					+ "\r\n";
		}

		private static List<byte[]> read(InputStream in) throws IOException {
			String head = line(in);
			List<byte[]> command = new ArrayList<>();
			if (head.startsWith("*")) {
				int count = Integer.parseInt(head.substring(1));
				for (int i = 0; i < count; i++) {
					int length = Integer.parseInt(line(in).substring(1));
					byte[] argument = in.readNBytes(length);
					in.readNBytes(2);
					command.add(argument);
				}
			}
			return command;
		}

		private static String line(InputStream in) throws IOException {
			ByteArrayOutputStream line = new ByteArrayOutputStream();
			for (int next = in.read(); next >= 0 && next != '\n'; next = in.read()) {
				line.write(next);
			}
			return line.toString(StandardCharsets.UTF_8).strip();
		}

		@Override
		public void close() {
			try {
				this.listener.close();
				synchronized (this.sockets) {
					for (Socket socket : this.sockets) {
						socket.close();
					}
				}
			}
			catch (IOException ex) {
				throw new UncheckedIOException(ex);
			}
		}

	}

}
