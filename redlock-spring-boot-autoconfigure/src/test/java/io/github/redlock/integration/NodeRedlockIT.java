/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.integration;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

import io.github.redlock.LockHandle;
import io.github.redlock.LockMode;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.autoconfigure.TestConnections;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.redis.RedisLockNodes;
import io.github.redlock.support.Programs;
import io.github.redlock.support.RedisServers;
import io.github.redlock.support.TestClients;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests mutual exclusion between this library and node-redlock. These tests are skipped
 * unless its packages are installed as described in verification/long-checks.md.
 */
class NodeRedlockIT {

	private static final Path MODULES = Path.of("target/node-redlock/node_modules");

	private static final Duration TTL = Duration.ofSeconds(30);

	private RedisServers servers;

	private RedisLockNodes nodes;

	private DefaultRedlock redlock;

	private Process process;

	@BeforeEach
	void start() throws IOException {
		Programs.assumeInstalled("node-redlock", Files.isDirectory(MODULES.resolve("redlock")));
		this.servers = new RedisServers(3);
		this.servers.servers().forEach((server) -> server.permit("~*", "&*", "+exists"));
		this.nodes = TestConnections.nodes("");
		this.servers.servers()
			.forEach((server) -> this.nodes.add(TestConnections.named("node" + server.port()),
					TestConnections.to(server.port())));
		this.redlock = TestClients.builder().nodes(this.nodes.nodes()).assemble();
		ProcessBuilder builder = new ProcessBuilder(List.of("node",
				Path.of("src/test/resources/node-redlock.js").toAbsolutePath().toString(),
				this.servers.servers().stream().map((server) -> "" + server.port()).collect(Collectors.joining(","))));
		builder.environment().put("NODE_PATH", MODULES.toAbsolutePath().toString());
		this.process = builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
	}

	@AfterEach
	void stop() {
		if (this.process != null) {
			this.process.destroyForcibly();
			this.redlock.close();
			this.nodes.close();
			this.servers.close();
		}
	}

	private boolean theirs(BufferedReader answers, String command) {
		try {
			this.process.getOutputStream().write((command + "\n").getBytes(StandardCharsets.UTF_8));
			this.process.getOutputStream().flush();
			return "ok".equals(answers.readLine());
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	@Test
	void exclusiveLocksExcludeEachOther() throws IOException {
		Redlock ours = this.redlock;
		try (BufferedReader answers = this.process.inputReader(StandardCharsets.UTF_8)) {
			LockHandle lock = ours.acquire("locks:account:1", TTL);
			assertThat(theirs(answers, "acquire locks:account:1")).as("node-redlock acquires a held lock").isFalse();
			lock.extend();
			assertThat(lock.release()).isTrue();
			assertThat(theirs(answers, "acquire locks:account:1")).as("node-redlock acquires a free lock").isTrue();
			assertThat(ours.tryAcquire("locks:account:1", LockOptions.defaults().withTtl(TTL))).isEmpty();
			assertThat(theirs(answers, "extend")).isTrue();
			assertThat(ours.tryAcquire("locks:account:1", LockOptions.defaults().withTtl(TTL))).isEmpty();
			assertThat(theirs(answers, "release")).isTrue();
			assertThat(ours.tryAcquire("locks:account:1", LockOptions.defaults().withTtl(TTL))).isPresent();
		}
	}

	@Test
	void readLocksExcludeNodeRedlock() throws IOException {
		LockOptions shared = LockOptions.builder().mode(LockMode.READ).build();
		try (BufferedReader answers = this.process.inputReader(StandardCharsets.UTF_8)) {
			LockHandle lock = this.redlock.acquire("a", shared.withTtl(TTL));
			LockHandle another = this.redlock.acquire("a", shared.withTtl(TTL));
			assertThat(theirs(answers, "acquire a")).isFalse();
			assertThat(lock.release()).isTrue();
			assertThat(theirs(answers, "acquire a")).isFalse();
			assertThat(another.release()).isTrue();
			assertThat(theirs(answers, "acquire a")).isTrue();
			assertThat(this.redlock.tryAcquire(List.of("a"), shared.withTtl(TTL))).isEmpty();
			assertThat(theirs(answers, "release")).isTrue();
		}
	}

}
