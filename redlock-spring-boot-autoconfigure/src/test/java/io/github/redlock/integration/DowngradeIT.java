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
import java.util.List;

import io.github.redlock.LockHandle;
import io.github.redlock.LockMode;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockOptions;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.support.RedisServers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;

/** Downgrades locks across two processes on real servers. */
@Tag("long")
@Timeout(120)
class DowngradeIT {

	private static final String REPLY = "reply: ";

	@Test
	void locksAreDowngradedAcrossProcesses() throws Exception {
		List<Process> processes = new ArrayList<>();
		try (RedisServers servers = new RedisServers(3)) {
			TwoProcessesIT.startTwo(processes, Instance.class, servers);
			Process first = processes.get(0);
			Process second = processes.get(1);
			assertThat(List.of(receive(first), receive(second))).containsOnly("started");
			downgradeAdmitsOnlyReaders(first, second);
		}
		finally {
			processes.forEach(Process::destroyForcibly);
		}
	}

	private void downgradeAdmitsOnlyReaders(Process first, Process second) throws IOException {
		call(first, "write catalog");
		send(second, "read catalog");
		assertThat(call(first, "downgrade")).isEqualTo("READ");
		assertThat(receive(second)).isEqualTo("READ");
		assertThat(call(second, "release")).isEqualTo("true");
		assertThat(call(second, "isFree catalog")).isEqualTo("false");
		assertThat(call(first, "release")).isEqualTo("true");
		assertThat(call(second, "write catalog")).matches("\\d+");
		assertThat(call(second, "release")).isEqualTo("true");
	}

	private static String call(Process process, String command) throws IOException {
		send(process, command);
		return receive(process);
	}

	private static void send(Process process, String command) throws IOException {
		process.outputWriter().append(command).append('\n').flush();
	}

	private static String receive(Process process) {
		return process.inputReader()
			.lines()
			.filter((line) -> line.startsWith(REPLY))
			.findFirst()
			.orElseThrow()
			.substring(REPLY.length());
	}

	/** A child process that runs one command per line of input. */
	static final class Instance {

		private static final LockOptions WRITE = LockOptions.builder().waitTime(Duration.ofSeconds(20)).build();

		private LockHandle lock;

		public static void main(String[] args) throws Exception {
			try (DefaultRedlock redlock = TwoProcessesIT.connect(args[0])) {
				Instance instance = new Instance();
				System.out.println(REPLY + "started");
				new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).lines()
					.forEach((line) -> System.out.println(REPLY + instance.run(redlock, line.split(" "))));
			}
		}

		private Object run(DefaultRedlock redlock, String[] command) {
			try {
				return switch (command[0]) {
					case "write" -> keep(redlock.acquire(command[1], WRITE)).fencingToken();
					case "read" ->
						keep(redlock.acquire(command[1], WRITE.toBuilder().mode(LockMode.READ).build())).mode();
					case "isFree" -> redlock.tryAcquire(command[1]).map(LockHandle::release).isPresent();
					case "downgrade" -> this.lock.downgrade().mode();
					default -> this.lock.release();
				};
			}
			catch (LockNotAcquiredException ex) {
				return ex.getReason();
			}
		}

		private LockHandle keep(LockHandle handle) {
			this.lock = handle;
			return handle;
		}

	}

}
