/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.lock;

import java.time.Duration;
import java.util.List;

import io.github.redlock.LockHandle;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.internal.core.waiting.Handoff;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.VirtualTime;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** Tests for {@link FencingTokenGenerator} and the tokens of acquired locks. */
class FencingTokenGeneratorTests {

	private static final Duration TTL = Duration.ofSeconds(10);

	private static final LockOptions NO_WAIT = LockOptions.builder().waitTime(Duration.ZERO).build();

	private final FakeCluster cluster = new FakeCluster(3);

	@Test
	void tokensAreAtLeastTheWallClockInMicroseconds() {
		VirtualTime time = new VirtualTime();
		FencingTokenGenerator tokens = new FencingTokenGenerator(time::wallClockMicros);
		assertThat(tokens.next(1)).isEqualTo(time.wallClockMicros());
		time.advance(Duration.ofSeconds(1));
		assertThat(tokens.next(1)).isEqualTo(time.wallClockMicros());
	}

	@Test
	void tokensIncreaseWhenWallClockStopsOrMovesBack() {
		VirtualTime time = new VirtualTime();
		FencingTokenGenerator tokens = new FencingTokenGenerator(time::wallClockMicros);
		long first = tokens.next(1);
		assertThat(tokens.next(1)).isEqualTo(first + 1);
		time.moveWallClock(Duration.ofHours(-1));
		assertThat(tokens.next(1)).isEqualTo(first + 2);
	}

	@Test
	void reservingTokenBlocksStaysCloseToWallClock() {
		VirtualTime time = new VirtualTime();
		FencingTokenGenerator tokens = new FencingTokenGenerator(time::wallClockMicros);
		long token = 0;
		for (int i = 0; i < 1000; i++) {
			int block = tokens.affordable(Handoff.TOKENS);
			long last = tokens.next(block);
			assertThat(last - block).isGreaterThanOrEqualTo(token);
			token = last;
		}
		assertThat(token - time.wallClockMicros()).isLessThan(3000);
		time.advance(Duration.ofMillis(10));
		assertThat(tokens.affordable(Handoff.TOKENS)).isEqualTo(Handoff.TOKENS);
	}

	@Test
	void nextTokenExceedsHighestObservedToken() {
		FencingTokenGenerator tokens = new FencingTokenGenerator(new VirtualTime()::wallClockMicros);
		long seen = tokens.next(1) + 1_000_000_000_000L;
		tokens.learn(seen);
		assertThat(tokens.next(1)).isEqualTo(seen + 1);
		tokens.learn(5);
		assertThat(tokens.next(1)).isEqualTo(seen + 2);
	}

	/**
	 * Many resources share one fencing counter, so clients with faster clocks keep
	 * raising that counter. A client with a lagging clock must remember how far behind it
	 * is. Otherwise, the nodes would reject its first token for every lock.
	 */
	@Test
	void clientWithLaggingClockIsRejectedOnlyOnce() {
		VirtualTime time = new VirtualTime();
		FencingTokenGenerator behind = new FencingTokenGenerator(time::wallClockMicros);
		long ahead = Duration.ofHours(1).toNanos() / 1000;
		long counter = time.wallClockMicros() + ahead;
		int rejected = 0;
		for (int i = 0; i < 100; i++) {
			long token = behind.next(1);
			if (token <= counter) {
				rejected++;
				behind.learn(counter);
				token = behind.next(1);
			}
			time.advance(Duration.ofSeconds(1));
			// Simulate that another client, whose clock is ahead, has just acquired a
			// lock and raised the fencing counter.
			counter = Math.max(token, time.wallClockMicros() + ahead - 1000);
		}
		assertThat(rejected).isOne();
	}

	@Test
	void failsWhenTokenWouldExceedMaximum() {
		FencingTokenGenerator tokens = new FencingTokenGenerator(new VirtualTime()::wallClockMicros);
		tokens.learn(FencingTokenGenerator.MAX_TOKEN - 1);
		assertThat(tokens.next(1)).isEqualTo(FencingTokenGenerator.MAX_TOKEN);
		assertThatIllegalStateException().isThrownBy(() -> tokens.next(1)).withMessageContaining("fence:*");
	}

	@Test
	void ignoresObservedTokensThatAreOutOfRange() {
		VirtualTime time = new VirtualTime();
		FencingTokenGenerator tokens = new FencingTokenGenerator(time::wallClockMicros);
		tokens.learn(FencingTokenGenerator.MAX_TOKEN);
		tokens.learn(Long.MAX_VALUE);
		assertThat(tokens.next(1)).isEqualTo(time.wallClockMicros());
	}

	@Test
	void tokensIncreaseAcrossClientsWithSkewedClocks() {
		Redlock fast = this.cluster.client();
		Redlock slow = this.cluster.client();
		long last = 0;
		for (int i = 0; i < 20; i++) {
			this.cluster.time().moveWallClock(Duration.ofSeconds((i % 2 == 0) ? 3600 : -3600));
			LockHandle lock = ((i % 2 == 0) ? fast : slow).acquire("a", TTL);
			assertThat(lock.fencingToken()).isGreaterThan(last);
			last = lock.fencingToken();
			lock.release();
		}
	}

	@Test
	void staleTokenIsRetriedImmediatelyEvenWithoutWaitTime() {
		Redlock redlock = this.cluster.client();
		long ahead = this.cluster.time().wallClockMicros() + Duration.ofDays(1).toNanos() / 1000;
		this.cluster.nodes().forEach((node) -> node.fence("a", ahead));
		LockHandle lock = redlock.acquire("a", NO_WAIT.withTtl(TTL));
		assertThat(lock.fencingToken()).isEqualTo(ahead + 1);
		assertThat(this.cluster.time().elapsed()).isZero();
		assertThat(lock.attempts()).as("stale attempt and successful attempt").hasSize(2);
	}

	@Test
	void limitsRetriesForStaleToken() {
		Redlock redlock = this.cluster.client();
		this.cluster.nodes().forEach((node) -> node.fence("a", FencingTokenGenerator.MAX_TOKEN));
		assertThatExceptionOfType(LockNotAcquiredException.class)
			.isThrownBy(() -> redlock.acquire("a", NO_WAIT.withTtl(TTL)))
			.satisfies((ex) -> assertThat(ex.getAttempts().toString()).contains("STALE"))
			.satisfies((ex) -> assertThat(ex.getAttempts()).hasSize(6));
		this.cluster.time().advance(Duration.ofMillis(1));
		assertThat(this.cluster.holding("a")).isZero();
	}

	@Test
	void staleTokenIsNotRetriedRepeatedlyWhileResourceIsHeld() {
		Redlock redlock = this.cluster.client();
		this.cluster.node(0).fence("a", this.cluster.time().wallClockMicros() + 1000);
		this.cluster.node(1).hold("a", "other-client", TTL);
		this.cluster.node(2).hold("a", "other-client", TTL);
		assertThat(redlock.tryAcquire("a", LockOptions.defaults().withTtl(TTL))).isEmpty();
		assertThat(this.cluster.node(0).log()).filteredOn("acquire [a]"::equals).hasSizeLessThanOrEqualTo(2);
	}

	/**
	 * The first holder pauses until its lock has expired, and a second client then
	 * acquires the lock. The second client still receives a higher token, because the
	 * quorums of the two clients share at least one node.
	 */
	@Test
	void expiredHolderHasLowerTokenThanCurrentHolder() {
		Redlock sleeper = this.cluster.client();
		Redlock other = this.cluster.client();
		this.cluster.time().moveWallClock(Duration.ofHours(1));
		LockHandle old = sleeper.acquire("a", TTL);
		this.cluster.time().moveWallClock(Duration.ofHours(-1));
		this.cluster.time().pause(TTL.plusSeconds(1));
		LockHandle current = other.acquire("a", TTL);
		assertThat(current.fencingToken()).isGreaterThan(old.fencingToken());
	}

	@Test
	void multiResourceLockUsesOneTokenForAllResources() {
		LockHandle lock = this.cluster.client().acquire(List.of("a", "b"), LockOptions.defaults().withTtl(TTL));
		assertThat(this.cluster.node(0).fencingCounterOf("a")).isEqualTo(lock.fencingToken());
		assertThat(this.cluster.node(0).fencingCounterOf("b")).isEqualTo(lock.fencingToken());
	}

}
