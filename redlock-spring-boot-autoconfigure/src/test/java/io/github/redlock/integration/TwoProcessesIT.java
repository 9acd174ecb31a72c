/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.integration;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.autoconfigure.TestConnections;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.redis.RedisLockNodes;
import io.github.redlock.support.Jvm;
import io.github.redlock.support.RedisServers;
import io.github.redlock.support.TestClients;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Verifies mutual exclusion and fairness for two JVMs that compete for one lock. A JVM
 * can hand off the lock between its own threads. It must eventually stop doing so to let
 * the other JVM acquire the lock.
 */
@Tag("long")
@Timeout(120)
class TwoProcessesIT {

	private static final int THREADS = 12;

	private static final int HOLDS = 300;

	@Test
	void processesExcludeEachOtherAndShareLockFairly() throws Exception {
		List<Process> processes = new ArrayList<>();
		try (RedisServers servers = new RedisServers(3)) {
			startTwo(processes, Competitor.class, servers);
			List<List<Hold>> holds = new ArrayList<>();
			for (Process process : processes) {
				holds.add(read(process));
			}
			check(holds);
		}
		finally {
			processes.forEach(Process::destroyForcibly);
		}
	}

	/**
	 * Start two processes, and signal them to begin when both are ready.
	 * @param processes collects the processes so that the caller can destroy them
	 */
	static void startTwo(List<Process> processes, Class<?> main, RedisServers servers, String... arguments)
			throws IOException {
		processes.add(start(main, servers, arguments));
		processes.add(start(main, servers, arguments));
		for (Process process : processes) {
			awaitReady(process.inputReader());
		}
		for (Process process : processes) {
			process.outputWriter().append("go\n").flush();
		}
	}

	/** Start a process with the server ports and the given arguments. */
	private static Process start(Class<?> main, RedisServers servers, String... arguments) throws IOException {
		String ports = servers.servers()
			.stream()
			.map((server) -> String.valueOf(server.port()))
			.collect(Collectors.joining(","));
		List<String> command = Jvm.command(main);
		command.add(ports);
		command.addAll(List.of(arguments));
		return new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
	}

	private static void awaitReady(BufferedReader output) throws IOException {
		String line = output.readLine();
		while (!"ready".equals(line)) {
			assertThat(line).as("output of the child process").isNotNull();
			line = output.readLine();
		}
	}

	private static List<Hold> read(Process process) {
		return process.inputReader().lines().filter((line) -> line.matches("\\d+ \\d+ \\d+")).map(Hold::parse).toList();
	}

	private static void check(List<List<Hold>> holds) {
		List<Hold> inOrder = holds.stream()
			.flatMap(List::stream)
			.sorted(Comparator.comparingLong(Hold::granted))
			.toList();
		assertThat(inOrder).hasSize(2 * THREADS * HOLDS);
		for (int i = 1; i < inOrder.size(); i++) {
			assertThat(inOrder.get(i).granted()).as("grant time relative to the previous release")
				.isGreaterThan(inOrder.get(i - 1).releasing());
			assertThat(inOrder.get(i).token()).isGreaterThan(inOrder.get(i - 1).token());
		}
		// Measure fairness only until the first process finishes, because the processes
		// stop competing at that point.
		long end = holds.stream()
			.mapToLong((own) -> own.stream().mapToLong(Hold::granted).max().orElseThrow())
			.min()
			.orElseThrow();
		long competed = inOrder.stream().filter((hold) -> hold.granted() - end <= 0).count();
		assertThat(holds).allSatisfy((own) -> assertThat(own.stream().filter((hold) -> hold.granted() - end <= 0))
			.as("share of %s grants", competed)
			.hasSizeGreaterThan((int) (competed / 4)));
	}

	/**
	 * One period during which a process held the lock. The timestamps come from the
	 * monotonic clock. On Linux and macOS, all processes share that clock.
	 */
	private record Hold(long token, long granted, long releasing) {

		private static Hold parse(String line) {
			long[] numbers = Arrays.stream(line.split(" ")).mapToLong(Long::parseLong).toArray();
			return new Hold(numbers[0], numbers[1], numbers[2]);
		}

		@Override
		public String toString() {
			return this.token + " " + this.granted + " " + this.releasing;
		}

	}

	/** In a child process, create a client and wait for the start signal. */
	static DefaultRedlock connect(String ports) throws IOException {
		RedisLockNodes nodes = TestConnections.nodes("redlock:");
		for (String port : ports.split(",")) {
			nodes.add(TestConnections.named("127.0.0.1:" + port), TestConnections.to(Integer.parseInt(port)));
		}
		DefaultRedlock redlock = TestClients.builder().nodes(nodes.nodes()).assemble();
		redlock.acquire("ready-" + ProcessHandle.current().pid(), Competitor.OPTIONS).close();
		System.out.println("ready");
		new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
		return redlock;
	}

	/** The main class of each child process. */
	static final class Competitor {

		private static final LockOptions OPTIONS = LockOptions.builder()
			.autoExtend(true)
			.waitTime(Duration.ofMinutes(1))
			.build();

		public static void main(String[] args) throws Exception {
			Queue<Hold> holds = new ConcurrentLinkedQueue<>();
			try (DefaultRedlock redlock = connect(args[0])) {
				CountDownLatch done = new CountDownLatch(THREADS);
				for (int i = 0; i < THREADS; i++) {
					new Thread(() -> {
						for (int n = 0; n < HOLDS; n++) {
							holds.add(hold(redlock));
						}
						done.countDown();
					}).start();
				}
				done.await();
			}
			holds.forEach(System.out::println);
		}

		private static Hold hold(DefaultRedlock redlock) {
			LockHandle lock = redlock.acquire("wanted", OPTIONS.withTtl(Duration.ofSeconds(30)));
			long granted = System.nanoTime();
			long releasing = System.nanoTime();
			lock.release();
			return new Hold(lock.fencingToken(), granted, releasing);
		}

	}

}
