/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * A TCP proxy that injects network faults. The proxy can also simulate a failover by a
 * load balancer or DNS, because changing its target port affects only new connections.
 */
public final class TcpProxy implements AutoCloseable {

	private final ServerSocket listener;

	private final Queue<Link> links = new ConcurrentLinkedQueue<>();

	private volatile int target;

	private volatile long delayNanos;

	private volatile boolean blackHole;

	private volatile UnaryOperator<String> requests = UnaryOperator.identity();

	private volatile CountDownLatch held = new CountDownLatch(0);

	public TcpProxy(int target) {
		this.target = target;
		try {
			this.listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		start(this::accept);
	}

	public int port() {
		return this.listener.getLocalPort();
	}

	/** Forward new connections to the given port. */
	public void setTarget(int port) {
		this.target = port;
	}

	/**
	 * Accept new connections, but block their requests until {@link #unblock()} is
	 * called.
	 */
	public void hold() {
		this.held = new CountDownLatch(1);
	}

	/** Forward the requests that {@link #hold()} blocked. */
	public void unblock() {
		this.held.countDown();
	}

	/**
	 * Restart the target, and let new connections wait until it is back. Otherwise, a
	 * heartbeat could reconnect during the outage, and the failure of that connection
	 * would also fail a request that the test sends just after the restart.
	 */
	public synchronized void restart(RedisServer target) {
		target.kill();
		target.start();
	}

	/** Silently drop all traffic on the current connections. */
	public void swallow() {
		this.links.forEach((link) -> link.dropping = true);
	}

	/** Silently drop the replies on the current connections, but forward the requests. */
	public void swallowReplies() {
		this.links.forEach((link) -> link.droppingReplies = true);
	}

	/**
	 * Set whether all traffic on current and new connections is dropped. A connection
	 * that has started dropping traffic continues to do so after this setting is
	 * disabled.
	 */
	public void blackHole(boolean enabled) {
		this.blackHole = enabled;
		if (enabled) {
			swallow();
		}
	}

	/** Delay the traffic in each direction. */
	public void delay(Duration oneWay) {
		this.delayNanos = oneWay.toNanos();
	}

	/** Answer a command with an error, by forwarding a script that returns it. */
	public void reject(String command, String error) {
		Pattern request = Pattern.compile("\\*\\d+\r\n\\$\\d+\r\n" + command + "\r\n(\\$\\d+\r\n[^\r]*\r\n)*");
		this.requests = (text) -> request.matcher(text)
			.replaceAll("EVAL \"return {err = ARGV[1]}\" 0 \"" + error + "\"\r\n");
	}

	/** Silently drop each packet of a client that contains the given text. */
	public void swallowRequests(String text) {
		this.requests = (packet) -> packet.contains(text) ? "" : packet;
	}

	/** Close all current connections. */
	public void cut() {
		// Use a copy, or the loop could also reach a client's immediate reconnection.
		List.copyOf(this.links).forEach(Link::close);
	}

	private static void start(Runnable work) {
		Thread thread = new Thread(work, "test-proxy");
		thread.setDaemon(true);
		thread.start();
	}

	private void accept() {
		try {
			while (true) {
				connect(this.listener.accept());
			}
		}
		catch (IOException ex) {
			// The proxy was closed.
		}
	}

	private synchronized void connect(Socket client) throws IOException {
		try {
			Socket server = new Socket(InetAddress.getLoopbackAddress(), this.target);
			server.setTcpNoDelay(true);
			client.setTcpNoDelay(true);
			Link link = new Link(client, server);
			link.dropping = this.blackHole;
			this.links.add(link);
			CountDownLatch held = this.held;
			start(() -> link.copyAfter(held, client, server));
			start(() -> link.copy(server, client));
		}
		catch (IOException ex) {
			client.close();
		}
	}

	@Override
	public void close() {
		try {
			this.listener.close();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		this.links.forEach(Link::close);
	}

	private final class Link {

		private final Socket client;

		private final Socket server;

		private volatile boolean dropping;

		private volatile boolean droppingReplies;

		private Link(Socket client, Socket server) {
			this.client = client;
			this.server = server;
		}

		private void copyAfter(CountDownLatch held, Socket from, Socket to) {
			try {
				held.await();
				copy(from, to);
			}
			catch (InterruptedException ex) {
				close();
			}
		}

		private void copy(Socket from, Socket to) {
			byte[] buffer = new byte[8192];
			try {
				InputStream in = from.getInputStream();
				OutputStream out = to.getOutputStream();
				for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
					LockSupport.parkNanos(TcpProxy.this.delayNanos);
					if (!this.dropping && !(this.droppingReplies && from == this.server)) {
						String data = new String(buffer, 0, n, StandardCharsets.ISO_8859_1);
						out.write(((from == this.client) ? TcpProxy.this.requests.apply(data) : data)
							.getBytes(StandardCharsets.ISO_8859_1));
					}
				}
			}
			catch (IOException ex) {
				// One side closed the connection.
			}
			close();
		}

		private void close() {
			TcpProxy.this.links.remove(this);
			try {
				this.client.close();
				this.server.close();
			}
			catch (IOException ex) {
				throw new UncheckedIOException(ex);
			}
		}

	}

}
