/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

import io.github.redlock.internal.redis.script.ServerInfo;
import io.github.redlock.support.LogCapture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link RestartPause}. In the test data, the fields of the {@code INFO} reply
 * are separated by spaces instead of line breaks.
 */
class RestartPauseTests {

	private static final Duration TTL = Duration.ofSeconds(30);

	private static final String PROMOTED = " aof_enabled:0 second_repl_offset:90 total_net_repl_input_bytes:200";

	private final AtomicLong clock = new AtomicLong();

	private final RestartPause pause = new RestartPause("node", TTL, this.clock::get);

	@ParameterizedTest(name = "{0}")
	@CsvSource(
			textBlock = """
					# case,                  before,        after,                                                                   pause
					restart,                 aof_enabled:0, run_id:b aof_enabled:0,                                                  true
					reconnection,            aof_enabled:0, run_id:a aof_enabled:0,                                                  false
					AOF,                     aof_enabled:1, run_id:b aof_enabled:1,                                                  false
					AOF only afterward,      aof_enabled:0, run_id:b aof_enabled:1,                                                  true
					AOF only before,         aof_enabled:1, run_id:b aof_enabled:0,                                                  true
					I/O threads,             aof_enabled:1, run_id:b aof_enabled:1 redis_version:8.6.2 io_threads_active:1,          true
					still loading the AOF,   aof_enabled:1, run_id:b aof_enabled:0 loading:1,                                        false
					no run ID,               aof_enabled:0, aof_enabled:0,                                                           false
					long ago,                aof_enabled:0, run_id:b aof_enabled:0 uptime_in_seconds:31,                             false
					perhaps not long ago,    aof_enabled:0, run_id:b aof_enabled:0 uptime_in_seconds:30,                             true
					replica,                 aof_enabled:0, run_id:b aof_enabled:0 role:slave,                                       false
					promotion,               aof_enabled:0, run_id:b second_repl_offset:90 total_net_repl_input_bytes:200,           false
					promotion on Redis 6.2,  aof_enabled:0, run_id:b second_repl_offset:90,                                          false
					promotion without data,  aof_enabled:0, run_id:b second_repl_offset:1,                                           true
					restart from a snapshot, aof_enabled:0, run_id:b second_repl_offset:90 total_net_repl_input_bytes:0,             true
					""")
	void pausesOnlyIfLocksMayHaveBeenLost(String name, String before, String after, boolean pauses) {
		assertThat(connect("run_id:a " + before)).isFalse();
		assertThat(connect(after)).isEqualTo(pauses);
	}

	@Test
	void endsWhenUptimeExceedsTtlDespiteReconnections() {
		connect("run_id:a aof_enabled:0");
		assertThat(LogCapture.during(() -> {
			connect("run_id:b aof_enabled:0 uptime_in_seconds:11");
			this.clock.addAndGet(Duration.ofSeconds(20).toNanos() - 1);
			assertThat(connect("run_id:b aof_enabled:0 uptime_in_seconds:30")).isTrue();
		})).singleElement().asString().contains("another 20s", "appendonly yes");
		assertThat(this.pause.current().orElseThrow().failure().describe()).contains("another 1s");
		this.clock.incrementAndGet();
		assertThat(this.pause.current()).isEmpty();
	}

	@Test
	void secondRestartBeginsAnotherPause() {
		connect("run_id:a aof_enabled:0");
		connect("run_id:b aof_enabled:0");
		this.clock.addAndGet(TTL.toNanos());
		assertThat(connect("run_id:c aof_enabled:0")).isTrue();
	}

	@Test
	void addressThatLeadsBackToFirstMasterIsNotRestart() {
		connect("run_id:a aof_enabled:0");
		connect("run_id:b" + PROMOTED);
		assertThat(connect("run_id:a aof_enabled:0")).isFalse();
	}

	@ParameterizedTest
	@CsvSource({ "run_id:c master_replid2:before, false", "run_id:c master_replid2:after, true",
			"run_id:b master_replid2:other, true" })
	void promotionEndsPauseUnlessReplicaHasCopiedRestartedMaster(String promoted, boolean pauses) {
		connect("run_id:a aof_enabled:0 master_replid:before");
		connect("run_id:b aof_enabled:0 master_replid:after");
		assertThat(connect(promoted + PROMOTED)).isEqualTo(pauses);
	}

	@Test
	void secondRestartDoesNotMakeCopyOfEmptiedMasterGood() {
		connect("run_id:a aof_enabled:0 master_replid:complete");
		connect("run_id:b aof_enabled:0 master_replid:emptied");
		connect("run_id:c aof_enabled:0 master_replid:again");
		assertThat(connect("run_id:d master_replid2:emptied" + PROMOTED)).isTrue();
		assertThat(connect("run_id:e master_replid2:complete" + PROMOTED)).isFalse();
	}

	@ParameterizedTest
	@CsvSource({ ", false, true", ", true, true", "PT0S, false, false", "PT0S, true, false", "PT1M, false, false",
			"PT1M, true, true" })
	void appliesUnlessQuarantineIsZeroOrCoversServer(Duration quarantine, boolean cluster, boolean pauses) {
		assertThat(new ServerPolicy(quarantine, TTL, false).pause(cluster)).isEqualTo(pauses ? TTL : Duration.ZERO);
	}

	/** Report a new connection, and return whether a pause is running. */
	private boolean connect(String info) {
		this.pause.connected(ServerInfo.parse(info.replace(" ", "\r\n")));
		return this.pause.current().isPresent();
	}

}
