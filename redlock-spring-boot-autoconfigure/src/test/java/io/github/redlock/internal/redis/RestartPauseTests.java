/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import io.github.redlock.internal.redis.script.ServerInfo;
import io.github.redlock.support.LogCapture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link RestartPause}. In the test data, the fields of the {@code INFO} reply
 * are separated by spaces instead of line breaks. The field {@code marker} stands for the
 * {@link DataMarker}.
 */
class RestartPauseTests {

	private static final Duration TTL = Duration.ofSeconds(30);

	private static final String PROMOTED = " aof_enabled:0 second_repl_offset:90 total_net_repl_input_bytes:200";

	private final AtomicLong clock = new AtomicLong();

	private final AtomicInteger restarts = new AtomicInteger();

	private RestartPause pause = create(null, TTL);

	@ParameterizedTest(name = "{0}")
	@CsvSource(
			textBlock = """
					# case,                  before,        after,                                                                   pause
					restart,                 aof_enabled:0, run_id:b aof_enabled:0,                                                  true
					reconnection,            aof_enabled:0, run_id:a aof_enabled:0,                                                  false
					AOF,                     aof_enabled:1, run_id:b aof_enabled:1,                                                  false
					AOF without a volume,    aof_enabled:1, run_id:b aof_enabled:1 marker:new,                                       true
					unreadable marker,       aof_enabled:1, run_id:b aof_enabled:1 marker:,                                          true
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
		})).singleElement().asString().contains("another 20s", "appendonly yes", "persistent volume", "replica");
		assertThat(this.pause.current(TTL).orElseThrow().failure().describe()).contains("another 1s");
		this.clock.incrementAndGet();
		assertThat(this.pause.current(TTL)).isEmpty();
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

	@Test
	void promotionUndoesOnlyRestartsAfterReplicaHasLeft() {
		connect("run_id:a aof_enabled:0 master_replid:first");
		connect("run_id:b aof_enabled:0 master_replid:second");
		this.clock.addAndGet(TTL.toNanos());
		assertThat(connect("run_id:c aof_enabled:0 master_replid:third")).isTrue();
		assertThat(connect("run_id:d master_replid2:second" + PROMOTED)).isFalse();
		assertThat(this.pause.current(TTL.multipliedBy(2))).isPresent();
	}

	@ParameterizedTest
	@CsvSource({ "run_id:a, false", "run_id:other, true" })
	void promotionOfReplicaThatWasAddedLaterEndsPause(String reporter, boolean pauses) {
		connect("run_id:a aof_enabled:0 master_replid:alone");
		this.pause.refreshed(info(reporter), info("role:master master_replid:replicated"));
		connect("run_id:b aof_enabled:0 master_replid:emptied");
		assertThat(connect("run_id:c master_replid2:replicated" + PROMOTED)).isEqualTo(pauses);
	}

	@ParameterizedTest
	@CsvSource({ "PT30S, PT1S, PT30S", "PT30S, PT1M, PT1M", "PT30S, PT10H, PT5M", "PT10M, PT10H, PT10M" })
	void lockWaitsForItsOwnTtlUpToFiveMinutes(Duration defaultTtl, Duration ttl, Duration expected) {
		this.pause = create(null, defaultTtl);
		connect("run_id:a aof_enabled:0");
		connect("run_id:b aof_enabled:0");
		this.clock.addAndGet(expected.toNanos() - 1);
		assertThat(this.pause.affectsAnyLock()).isTrue();
		assertThat(this.pause.current(ttl)).isPresent();
		this.clock.incrementAndGet();
		assertThat(this.pause.current(ttl)).isEmpty();
	}

	@Test
	void restartThatIsSeenLateStillDelaysLongLock() {
		connect("run_id:a aof_enabled:0");
		assertThat(connect("run_id:b aof_enabled:0 uptime_in_seconds:41")).isFalse();
		assertThat(this.pause.current(Duration.ofMinutes(1)).orElseThrow().failure().describe())
			.contains("with a TTL of", "another 20s");
	}

	/** Redis can report an uptime that is up to a second too high. */
	@ParameterizedTest
	@CsvSource({ "PT30S,30,true", "PT30S,31,false", "PT30.001S,31,true", "PT30.001S,32,false", "PT1M,60,true",
			"PT0S,0,false" })
	void quarantineAppliesToFirstServer(Duration quarantine, int uptime, boolean pauses) {
		this.pause = create(quarantine, TTL);
		assertThat(connect("run_id:a uptime_in_seconds:" + uptime)).isEqualTo(pauses);
	}

	@ParameterizedTest
	@ValueSource(strings = { " aof_enabled:1", PROMOTED })
	void quarantineDoesNotTrustDataOfYoungServer(String fields) {
		this.pause = create(TTL, TTL);
		assertThat(connect("run_id:a aof_enabled:1 uptime_in_seconds:99")).isFalse();
		assertThat(connect("run_id:b uptime_in_seconds:1" + fields)).isTrue();
		assertThat(connect("run_id:c uptime_in_seconds:99" + PROMOTED)).isFalse();
	}

	@Test
	void quarantineBeginsWithEachConnectionIfInfoIsDenied() {
		this.pause = create(TTL, TTL);
		for (int i = 0; i < 2; i++) {
			assertThat(connect("")).isTrue();
			assertThat(this.pause.current(TTL).orElseThrow().failure().describe()).contains("INFO");
			this.clock.addAndGet(TTL.toNanos());
			assertThat(this.pause.current(TTL)).isEmpty();
		}
	}

	@Test
	void reportsEachRestartOnceButNoPromotion() {
		connect("run_id:a aof_enabled:0");
		connect("run_id:b" + PROMOTED);
		assertThat(this.restarts).hasValue(0);
		connect("run_id:c aof_enabled:0");
		connect("run_id:c aof_enabled:0");
		assertThat(this.restarts).hasValue(1);
	}

	private RestartPause create(Duration quarantine, Duration defaultTtl) {
		return new RestartPause("node", new ServerPolicy(quarantine, defaultTtl, false), this.clock::get,
				this.restarts::incrementAndGet);
	}

	private static ServerInfo info(String fields) {
		return ServerInfo.parse(fields.replace(" ", "\r\n"));
	}

	/** Report a new connection, and return whether a pause is running. */
	private boolean connect(String info) {
		ServerInfo server = info(info + " marker:kept");
		this.pause.connected(server, server.get("marker").orElse(null));
		return this.pause.current(TTL).isPresent();
	}

}
