/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.integration;

import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

import io.github.redlock.LockOptions;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.support.Permits;
import io.github.redlock.support.RedisServers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests read/write locks and a semaphore with two JVMs that share a file. */
@Tag("long")
@Timeout(120)
class SharedLocksIT {

	private static final int THREADS = 8;

	private static final int ROUNDS = 200;

	private static final int PERMITS = 3;

	@Test
	void preventsLostUpdatesTornReadsAndExcessPermits(@TempDir Path folder) throws Exception {
		Path file = Files.write(folder.resolve("numbers"), new byte[3 * Long.BYTES]);
		List<Process> processes = new ArrayList<>();
		List<MatchResult> results = new ArrayList<>();
		try (RedisServers servers = new RedisServers(3)) {
			TwoProcessesIT.startTwo(processes, User.class, servers, file.toString());
			for (Process process : processes) {
				String output = String.join("\n", process.inputReader().lines().toList());
				results.addAll(User.RESULT.matcher(output).results().toList());
			}
		}
		finally {
			processes.forEach(Process::destroyForcibly);
		}
		assertThat(results).hasSize(2).allSatisfy((result) -> {
			assertThat(number(result, 1)).as("written").isEqualTo(THREADS * ROUNDS / 4);
			assertThat(number(result, 2)).as("torn reads").isZero();
			assertThat(number(result, 3)).as("concurrent permit holders").isBetween(1, PERMITS);
		});
		assertThat(ByteBuffer.wrap(Files.readAllBytes(file)).getLong()).isEqualTo(2L * THREADS * ROUNDS / 4);
	}

	private static int number(MatchResult result, int group) {
		return Integer.parseInt(result.group(group));
	}

	/** The main class of each child process. */
	static final class User {

		private static final Pattern RESULT = Pattern.compile("written (\\d+) torn (\\d+) holders (\\d+)");

		private final DefaultRedlock redlock;

		private final FileChannel file;

		private final AtomicInteger written = new AtomicInteger();

		private final AtomicInteger torn = new AtomicInteger();

		private final AtomicInteger mostHolders = new AtomicInteger();

		private User(DefaultRedlock redlock, FileChannel file) {
			this.redlock = redlock;
			this.file = file;
		}

		public static void main(String[] args) throws Exception {
			try (DefaultRedlock redlock = TwoProcessesIT.connect(args[0]);
					FileChannel file = FileChannel.open(Path.of(args[1]), StandardOpenOption.READ,
							StandardOpenOption.WRITE)) {
				User user = new User(redlock, file);
				CountDownLatch done = new CountDownLatch(THREADS);
				CyclicBarrier together = new CyclicBarrier(THREADS);
				for (int i = 0; i < THREADS; i++) {
					new Thread(() -> {
						user.under("meeting", LockRequest.SHARED, () -> call(together::await));
						for (int round = 0; round < ROUNDS; round++) {
							user.use(round);
						}
						done.countDown();
					}).start();
				}
				done.await();
				System.out.println("written " + user.written + " torn " + user.torn + " holders " + user.mostHolders);
			}
		}

		private <T> T under(String resource, int permits, Supplier<T> work) {
			LockOptions options = Permits.set(LockOptions.builder(), permits).waitTime(Duration.ofMinutes(1)).build();
			return this.redlock.using(List.of(resource), options.withTtl(Duration.ofSeconds(30)), (lock) -> work.get());
		}

		private void use(int round) {
			switch (round % 4) {
				case 0 -> this.written.addAndGet(under("numbers", 1, () -> {
					long next = read(0) + 1;
					write(0, next);
					write(1, next);
					return 1;
				}));
				case 1 -> under("permits", PERMITS, () -> {
					this.mostHolders.accumulateAndGet(count(1), Math::max);
					return count(-1);
				});
				default ->
					this.torn.addAndGet(under("numbers", LockRequest.SHARED, () -> (read(0) == read(1)) ? 0 : 1));
			}
		}

		/**
		 * Update the number of permit holders. This count is the third number in the
		 * shared file.
		 */
		private int count(int change) {
			return under("third number", 1, () -> {
				long now = read(2) + change;
				write(2, now);
				return (int) now;
			});
		}

		private long read(int number) {
			ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES);
			call(() -> this.file.read(bytes, (long) number * Long.BYTES));
			return bytes.getLong(0);
		}

		private void write(int number, long value) {
			call(() -> this.file.write(ByteBuffer.allocate(Long.BYTES).putLong(0, value), (long) number * Long.BYTES));
		}

		private static int call(Callable<Integer> access) {
			try {
				return access.call();
			}
			catch (Exception ex) {
				throw new IllegalStateException(ex);
			}
		}

	}

}
