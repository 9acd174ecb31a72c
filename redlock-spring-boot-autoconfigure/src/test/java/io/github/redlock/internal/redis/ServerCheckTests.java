/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.time.Duration;

import io.github.redlock.autoconfigure.TestConnections;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.redis.script.ServerInfo;
import io.github.redlock.support.LogCapture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link ServerCheck}. In the test data, the fields of the {@code INFO} reply
 * are separated by spaces instead of line breaks.
 */
class ServerCheckTests {

	private final ServerIdentities identities = new ServerIdentities();

	@ParameterizedTest(name = "{0}")
	@CsvSource(textBlock = """
			# case,                         INFO,                                               quarantine, warning
			safe server,                    run_id:a,                                           0,
			no run ID,                      '',                                                 0,  run_id
			no persistence,                 run_id:a aof_enabled:0,                             0,  appendonly
			no persistence but quarantine,  run_id:a aof_enabled:0,                             30,
			eviction,                       run_id:a maxmemory:9 maxmemory_policy:volatile-lru, 30, volatile-lru
			eviction policy without limit,  run_id:a maxmemory:0 maxmemory_policy:volatile-lru, 0,
			eviction with unknown limit,    run_id:a maxmemory_policy:volatile-lru,             0,  volatile-lru
			limit without eviction,         run_id:a maxmemory:9 maxmemory_policy:noeviction,   0,
			I/O threads,                    run_id:a redis_version:8.6.2 io_threads_active:1,   0,  io-threads
			I/O threads but quarantine,     run_id:a redis_version:8.6.2 io_threads_active:1,   30,
			no I/O threads,                 run_id:a redis_version:8.8.0 io_threads_active:0,   0,
			I/O threads of older Redis,     run_id:a redis_version:8.0.2 io_threads_active:1,   0,
			I/O threads of Valkey,          run_id:a valkey_version:9.1.0 io_threads_active:1,  0,
			""")
	void warnsAboutUnsafeSettings(String name, String info, int quarantine, String warning) {
		assertThat(check(info + " uptime_in_seconds:99", quarantine)).isNull();
		assertThat(this.identities.warnings("node")).hasSize((warning != null) ? 1 : 0)
			.allMatch((text) -> text.contains(warning));
		assertThat(this.identities.mayLoseKeys("node")).isEqualTo(warning != null);
		assertThat(this.identities.eviction().isPresent()).isEqualTo("volatile-lru".equals(warning));
	}

	@Test
	void loadingServerIsCheckedLaterInsteadOfReportedAsNotPersistent() {
		ServerIdentities identities = new ServerIdentities();
		ServerCheck check = new ServerCheck(TestConnections.DEFAULT_POLICY, identities, true);
		assertThat(check.check("node", ServerInfo.parse("run_id:a\nloading:1\naof_enabled:0"), false).error())
			.hasMessageContaining("loading");
		assertThat(identities.warnings("node")).isEmpty();
	}

	@Test
	void logsAllUnsafeSettingsInOneWarningThatIsNotRepeatedOnReconnect() {
		assertThat(LogCapture.during(() -> {
			check("aof_enabled:0", 0);
			check("aof_enabled:0", 0);
		})).singleElement().asString().contains("appendonly", "run_id");
	}

	@Test
	void rejectsKvrocksAndNamesItInTheError() {
		assertThat(check("redis_version:4.0.0 kvrocks_version:2.14.0", 0).error()).hasMessageContaining("Kvrocks");
	}

	private Vote.Failed check(String info, int quarantineSeconds) {
		Duration quarantine = Duration.ofSeconds(quarantineSeconds);
		return new ServerCheck(new ServerPolicy(quarantine, quarantine, false), this.identities, true).check("node",
				ServerInfo.parse(info.replace(" ", "\r\n")), false);
	}

}
