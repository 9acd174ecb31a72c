/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.benchmarks;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/**
 * A TCP proxy that delays each reply without limiting the number of replies in flight.
 */
final class DelayProxy implements AutoCloseable {

	static final String THREAD_NAME = "delay-proxy";

	private static final ThreadFactory THREADS = (task) -> new Thread(task, THREAD_NAME);

	private final ExecutorService readers = Executors.newCachedThreadPool(THREADS);

	private final LongAdder roundTrips = new LongAdder();

	private final ServerSocket listener;

	DelayProxy(int target, long delayNanos) {
		try {
			this.listener = new ServerSocket(0, 200, InetAddress.getLoopbackAddress());
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		this.readers.execute(() -> {
			while (!this.listener.isClosed()) {
				untilDisconnected(() -> {
					Socket client = this.listener.accept();
					this.readers.execute(() -> untilDisconnected(() -> serve(client, target, delayNanos)));
				});
			}
		});
	}

	int port() {
		return this.listener.getLocalPort();
	}

	/** Return how often a server has responded after its client had sent something. */
	long roundTrips() {
		return this.roundTrips.sum();
	}

	private void serve(Socket client, int target, long delayNanos) throws IOException {
		ExecutorService writer = Executors.newSingleThreadExecutor(THREADS);
		AtomicBoolean requested = new AtomicBoolean();
		try (client; Socket server = new Socket(InetAddress.getLoopbackAddress(), target)) {
			client.setTcpNoDelay(true);
			server.setTcpNoDelay(true);
			this.readers.execute(() -> untilDisconnected(() -> {
				try (server) {
					byte[] request = new byte[65_536];
					for (int length; (length = client.getInputStream().read(request)) >= 0;) {
						requested.set(true);
						server.getOutputStream().write(request, 0, length);
					}
				}
			}));
			byte[] buffer = new byte[65_536];
			for (int length; (length = server.getInputStream().read(buffer)) >= 0;) {
				if (requested.getAndSet(false)) {
					this.roundTrips.increment();
				}
				byte[] reply = Arrays.copyOf(buffer, length);
				long due = System.nanoTime() + delayNanos;
				writer.execute(() -> untilDisconnected(() -> {
					while (due - System.nanoTime() > 0) {
						LockSupport.parkNanos(due - System.nanoTime());
					}
					client.getOutputStream().write(reply);
				}));
			}
		}
		finally {
			writer.shutdown();
		}
	}

	private static void untilDisconnected(Transfer transfer) {
		try {
			transfer.run();
		}
		catch (IOException ex) {
			// One side has closed its socket, which ends the transfer.
		}
	}

	@Override
	public void close() {
		untilDisconnected(this.listener::close);
		this.readers.shutdown();
	}

	private interface Transfer {

		void run() throws IOException;

	}

}
