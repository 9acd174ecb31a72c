/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.waiting;

import java.time.Duration;
import java.util.List;

import io.github.redlock.LockOptions;
import io.github.redlock.internal.core.lock.LockFixtures;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.internal.core.options.LockSettings;
import io.github.redlock.internal.core.quorum.LockValue;
import io.github.redlock.support.FakeCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

/** Tests for {@link QueuePosition}. */
class QueuePositionTests {

	private final FakeCluster cluster = new FakeCluster(1);

	private final WaitQueues queues = LockFixtures.context(this.cluster.nodes(), this.cluster.time()).queues();

	private QueuePosition join(LockOptions.Builder options) {
		LockSettings settings = LockFixtures.settings(options);
		WaitQueue.Waiter waiter = mock();
		given(waiter.settings()).willReturn(settings);
		QueuePosition position = new QueuePosition(this.queues, waiter, List.of("a"), settings);
		position.join();
		return position;
	}

	@Test
	void onlyTheFirstWaiterContactsTheNodes() {
		QueuePosition first = join(LockOptions.builder());
		QueuePosition second = join(LockOptions.builder());
		assertThat(List.of(first, second)).allMatch(QueuePosition::hasTicket)
			.map(QueuePosition::isActive)
			.containsExactly(true, false);
		first.leave();
		assertThat(second.isActive()).isTrue();
	}

	@Test
	void callerThatMayNotWaitSkipsBothQueues() {
		join(LockOptions.builder());
		QueuePosition hurried = join(LockOptions.builder().waitTime(Duration.ZERO));
		assertThat(hurried.isActive()).isTrue();
		assertThat(hurried.hasTicket()).isFalse();
	}

	@ParameterizedTest
	@CsvSource({ "false,false,true", "true,false,false", "false,true,false" })
	void pollForPermitIsSkippedOnlyIfNeitherWaiterHadItsTurn(boolean firstHadTurn, boolean secondHadTurn,
			boolean skipped) {
		LockOptions.Builder options = LockOptions.builder().permits(5);
		QueuePosition first = join(options);
		QueuePosition second = join(options);
		long now = Duration.ofSeconds(2).toNanos();
		second.registerTicket(new Backoff(LockFixtures.settings(options), 0), now);
		second.recordRejection(secondHadTurn, 0, now);
		first.recordRejection(firstHadTurn, 0, now);
		assertThat(second.maySkipPoll(now + 1)).isEqualTo(skipped);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void nextWaiterExpectsAHandoffOnlyFromARenewedLock(boolean renewed) {
		QueuePosition first = join(LockOptions.builder().autoExtend(renewed));
		QueuePosition second = join(LockOptions.builder().autoExtend(renewed));
		first.leaveAsHolder(
				new LockValue(new LockRequest(List.of("a"), "v", Duration.ofSeconds(1), LockRequest.NO_TOKEN),
						this.cluster.time().nanoTime(), 1),
				false);
		assertThat(second.isActive()).isEqualTo(!renewed);
	}

}
