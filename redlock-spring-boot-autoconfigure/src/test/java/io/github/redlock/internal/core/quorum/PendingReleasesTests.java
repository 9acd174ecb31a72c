/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.quorum;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.internal.core.lock.LockFixtures;
import io.github.redlock.internal.core.node.LockCommand;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.core.node.VoteCallback;
import io.github.redlock.support.VirtualTime;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link PendingReleases}. These tests complete each node response manually.
 * {@link ManagedNodeTests} covers how pending releases are sent to a node.
 */
class PendingReleasesTests {

	private static final int COUNT = PendingReleases.BATCH + 50;

	private final VirtualTime time = new VirtualTime();

	private final AtomicBoolean available = new AtomicBoolean();

	private final List<SentRelease> sent = new ArrayList<>();

	private final PendingReleases releases = new PendingReleases("node", 0, this.time, this::send, this.available::get);

	private CompletableFuture<Vote> send(LockCommand command, LockRequest request, LockValue lockValue) {
		CompletableFuture<Vote> vote = new CompletableFuture<>();
		this.sent.add(new SentRelease(lockValue, vote::complete));
		return vote;
	}

	@BeforeEach
	void addReleasesWhileNodeIsUnavailable() {
		for (int i = 0; i < COUNT; i++) {
			LockRequest request = new LockRequest(List.of("a" + i), "v" + i, Duration.ofMinutes(1),
					LockRequest.NO_TOKEN);
			LockValue lockValue = new LockValue(request, this.time.nanoTime(), 1);
			lockValue.keys[0] = LockValue.Keys.REQUESTED;
			this.releases.add(new VotingRound(LockFixtures.quorum(1), LockCommand.RELEASE, request, lockValue,
					lockValue.requestedAt, null));
		}
		this.available.set(true);
	}

	private void confirm(SentRelease release) {
		release.lockValue.keys[0] = null;
		release.callback.accept(Vote.Granted.INSTANCE);
	}

	private void confirmAll() {
		while (!this.sent.isEmpty()) {
			confirm(this.sent.remove(0));
		}
	}

	/**
	 * One release in a batch fails, and its retry timer fires while the other releases of
	 * that batch are still in flight.
	 */
	@Test
	void failedReleaseDoesNotBlockRemainingReleases() {
		this.releases.resend();
		assertThat(this.sent).hasSize(PendingReleases.BATCH);
		confirm(this.sent.remove(0));
		SentRelease failing = this.sent.remove(0);
		this.releases.resendLater();
		failing.callback
			.accept(new Vote.Failed(FailureReason.ERROR_REPLY, new IllegalStateException("TRYAGAIN later")));
		this.time.advance(Duration.ofMillis(1));
		confirmAll();
		this.time.advance(Duration.ofSeconds(1));
		assertThat(this.sent).as("remaining releases plus the failed release")
			.hasSize(COUNT - PendingReleases.BATCH + 1);
		confirmAll();
		assertThat(this.time.scheduled()).as("timers after all releases are confirmed").isZero();
	}

	private record SentRelease(LockValue lockValue, VoteCallback callback) {
	}

}
