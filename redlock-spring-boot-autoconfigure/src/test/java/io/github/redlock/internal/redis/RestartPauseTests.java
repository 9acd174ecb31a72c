/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import io.github.redlock.internal.redis.DataMarker.Mark;
import io.github.redlock.internal.redis.DataMarker.Reading;
import io.github.redlock.internal.redis.DataMarker.Request;
import io.github.redlock.internal.redis.script.ServerInfo;
import io.github.redlock.support.LogCapture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link RestartPause}. In the test data, the fields of the {@code INFO} reply
 * are separated by spaces instead of line breaks. The field {@code marker} names the copy
 * of the data in which the server has its {@link DataMarker}.
 */
class RestartPauseTests {

	private static final Duration TTL = Duration.ofSeconds(30);

	private static final String PROMOTED = " aof_enabled:0 second_repl_offset:90 total_net_repl_input_bytes:200";

	private final AtomicLong clock = new AtomicLong();

	private final AtomicInteger restarts = new AtomicInteger();

	private final Map<String, ScriptedRedis> data = new HashMap<>();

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
					hidden promotion,        aof_enabled:0, run_id:b aof_enabled:0 uptime_in_seconds:32,                             false
					older empty server,      aof_enabled:0, run_id:b aof_enabled:0 uptime_in_seconds:32 marker:new,                  true
					perhaps not long ago,    aof_enabled:0, run_id:b aof_enabled:0 uptime_in_seconds:30,                             true
					replica,                 aof_enabled:0, run_id:b aof_enabled:0 role:slave,                                       false
					promotion,               aof_enabled:0, run_id:b second_repl_offset:90 total_net_repl_input_bytes:200,           false
					copy of another master,  aof_enabled:0, run_id:b second_repl_offset:90 marker:new,                               true
					moved marker,            aof_enabled:0, run_id:b second_repl_offset:90 marker:,                                  false
					promotion on Redis 6.2,  aof_enabled:0, run_id:b second_repl_offset:90,                                          false
					promotion without data,  aof_enabled:0, run_id:b second_repl_offset:1,                                           true
					restart from a snapshot, aof_enabled:0, run_id:b second_repl_offset:90 total_net_repl_input_bytes:0,             true
					""")
	void pausesOnlyIfLocksMayHaveBeenLost(String name, String before, String after, boolean pauses) {
		assertThat(connect("run_id:a " + before)).isFalse();
		pass(TTL);
		assertThat(connect(after)).isEqualTo(pauses);
	}

	@Test
	void endsWhenUptimeExceedsTtlDespiteReconnections() {
		connect("run_id:a aof_enabled:0");
		pass(TTL);
		assertThat(LogCapture.during(() -> {
			connect("run_id:b aof_enabled:0 uptime_in_seconds:11");
			this.clock.addAndGet(Duration.ofSeconds(20).toNanos() - 1);
			assertThat(connect("run_id:b aof_enabled:0 uptime_in_seconds:30")).isTrue();
		})).singleElement().asString().contains("another 20s", "appendonly yes", "persistent volume", "replica");
		assertThat(this.pause.current(TTL).orElseThrow().failure().describe()).contains("another 1s");
		this.clock.incrementAndGet();
		assertThat(this.pause.current(TTL)).isEmpty();
	}

	@ParameterizedTest
	@CsvSource({ "1, true", "2, false" })
	void olderCopyOfAofPausesEvenIfOtherClientsHaveAdvancedItsMarker(int copied, boolean pauses) {
		connect("run_id:a");
		advance(info("run_id:a marker:kept"), false);
		copy("backup", copied);
		for (int i = 0; i < 5; i++) {
			send(info("marker:backup"), new Request("marker", "b", null, null, TTL));
		}
		assertThat(connect("run_id:b marker:backup")).isEqualTo(pauses);
	}

	@ParameterizedTest
	@CsvSource({ "1, true", "2, false" })
	void serverThatHasRunAlongsidePausesUnlessItHasLatestMark(int copied, boolean pauses) {
		connect("run_id:a");
		advance(info("run_id:a marker:kept"), false);
		copy("backup", copied);
		assertThat(connect("run_id:b marker:backup uptime_in_seconds:99")).isEqualTo(pauses);
	}

	@ParameterizedTest
	@CsvSource({ "false, false", "true, true" })
	void laggingReplicaPausesOnlyIfItLacksAcknowledgedMark(boolean acknowledged, boolean pauses) {
		connect("run_id:a");
		advance(info("run_id:a marker:kept"), acknowledged);
		copy("replica", 1);
		assertThat(connect("run_id:b marker:replica" + PROMOTED)).isEqualTo(pauses);
	}

	@Test
	void replicaNeedNotHaveReachedMasterThatHasReturnedWithItsAof() {
		connect("run_id:a");
		copy("replica", 1);
		connect("run_id:b");
		assertThat(connect("run_id:c marker:replica" + PROMOTED)).isFalse();
	}

	@ParameterizedTest
	@ValueSource(strings = { "", PROMOTED })
	void flushThatClientHasSeenCausesNoLaterPause(String fields) {
		connect("run_id:a");
		advance(info("run_id:a marker:kept"), true);
		data("kept").wipe();
		advance(info("run_id:a marker:kept"), false);
		assertThat(connect("run_id:b" + fields)).isFalse();
	}

	@Test
	void addressThatLeadsBackToPromotedMasterCausesNoPause() {
		connect("run_id:a marker:former" + PROMOTED);
		copy("kept", 1);
		connect("run_id:b" + PROMOTED);
		advance(info("run_id:b marker:kept"), true);
		assertThat(connect("run_id:a marker:former" + PROMOTED)).isFalse();
		assertThat(connect("run_id:b" + PROMOTED)).isFalse();
	}

	@ParameterizedTest
	@ValueSource(strings = { "", PROMOTED })
	void replacementCausesNoPauseIfClientHasBeenAwayForLongestPause(String fields) {
		connect("run_id:a");
		pass(ServerPolicy.MAX_PAUSE_FOR_TTL);
		assertThat(connect("run_id:b marker:new uptime_in_seconds:999" + fields)).isFalse();
	}

	@ParameterizedTest
	@CsvSource({ "kept, false", "new, true" })
	void newMasterOfHashSlotMustHaveDataOfFormerMaster(String copy, boolean pauses) {
		connect("run_id:a aof_enabled:0");
		RestartPause former = this.pause;
		this.pause = create(null, TTL);
		this.pause.succeed(former);
		assertThat(connect("run_id:b aof_enabled:0 marker:" + copy)).isEqualTo(pauses);
	}

	@ParameterizedTest
	@ValueSource(strings = { "", PROMOTED })
	void laterClientsJoinPauseWithoutProlongingIt(String fields) {
		String emptied = "run_id:b marker:new" + fields;
		connect("run_id:a");
		RestartPause idle = this.pause;
		this.pause = create(null, TTL);
		connect("run_id:a");
		pass(Duration.ofSeconds(1));
		connect(emptied);
		pass(TTL.minusSeconds(1));
		for (RestartPause later : List.of(idle, create(null, TTL))) {
			this.pause = later;
			assertThat(connect(emptied + " uptime_in_seconds:30")).isTrue();
			assertThat(later.current(TTL).orElseThrow().failure().describe()).contains("another 1s");
		}
	}

	@Test
	void clientThatHasConnectedBeforeNoticeJoinsPauseWithItsNextMark() {
		connect("run_id:a");
		RestartPause running = this.pause;
		RestartPause early = create(null, TTL);
		this.pause = early;
		assertThat(connect("run_id:b marker:new")).isFalse();
		this.pause = running;
		connect("run_id:b marker:new");
		this.pause = early;
		advance(info("run_id:b marker:new"), false);
		assertThat(early.current(TTL)).isPresent();
	}

	@Test
	void markerRemembersOnlyLatestHundredProcesses() {
		ServerInfo server = info("marker:kept");
		for (int i = 0; i <= 100; i++) {
			send(server, new Request("marker", "run" + i, null, null, TTL));
		}
		for (int i = 0; i < 2; i++) {
			Request search = new Request("marker", "run100", new Mark("marker", "run" + i, 1), null, TTL);
			assertThat(send(server, search).found()).isEqualTo(i > 0);
		}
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
	@CsvSource({ "run_id:c master_replid2:before marker:replica, false", "run_id:c master_replid2:after, true",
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
		assertThat(connect("run_id:e master_replid2:complete marker:replica" + PROMOTED)).isFalse();
	}

	@Test
	void promotionUndoesOnlyRestartsAfterReplicaHasLeft() {
		connect("run_id:a aof_enabled:0 master_replid:first");
		connect("run_id:b aof_enabled:0 master_replid:second");
		this.clock.addAndGet(TTL.toNanos());
		assertThat(connect("run_id:c aof_enabled:0 master_replid:third")).isTrue();
		assertThat(connect("run_id:d master_replid2:second marker:replica" + PROMOTED)).isFalse();
		assertThat(this.pause.current(TTL.multipliedBy(2))).isPresent();
	}

	@ParameterizedTest
	@CsvSource({ "run_id:a, false", "run_id:other, true" })
	void promotionOfReplicaThatWasAddedLaterEndsPause(String reporter, boolean pauses) {
		connect("run_id:a aof_enabled:0 master_replid:alone");
		copy("replica", 1);
		this.pause.refreshed(info(reporter), info("role:master master_replid:replicated"));
		connect("run_id:b aof_enabled:0 master_replid:emptied");
		assertThat(connect("run_id:c master_replid2:replicated marker:replica" + PROMOTED)).isEqualTo(pauses);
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
		pass(Duration.ofSeconds(41));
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
		boolean usesMarker = this.pause.usesMarker(server);
		Request search = usesMarker ? this.pause.search(server) : null;
		this.pause.connected(server, (search != null) ? send(server, search) : null);
		if (usesMarker) {
			advance(server, false);
		}
		return this.pause.current(TTL).isPresent();
	}

	private void advance(ServerInfo server, boolean acknowledged) {
		this.pause.advanced(server, send(server, this.pause.advance(server, "marker")), acknowledged);
	}

	private Reading send(ServerInfo server, Request request) {
		return request.parse(server.get("marker").isEmpty() ? new IllegalStateException("NOPERM")
				: ImmediateLockNode.run(request.invocation(), data(server.get("marker").orElseThrow())));
	}

	private ScriptedRedis data(String name) {
		return this.data.computeIfAbsent(name, (_) -> new ScriptedRedis(() -> this.clock.get() / 1_000_000));
	}

	/** Let another copy of the data have a count for process {@code a}. */
	private void copy(String name, int count) {
		for (int i = 0; i < count; i++) {
			send(info("marker:" + name), new Request("marker", "a", null, null, TTL));
		}
	}

	private void pass(Duration time) {
		this.clock.addAndGet(time.toNanos());
	}

}
