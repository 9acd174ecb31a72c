/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.recipe;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.stream.Stream;

import io.github.redlock.DistributedReentrantLock;
import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.internal.scope.Expiry;
import io.github.redlock.internal.scope.ThreadScopes;
import io.github.redlock.support.FakeCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

/** Tests for a {@link Lock} that its thread lets expire. */
class DefaultLockExpiryTests {

	private static final Duration TTL = Duration.ofSeconds(1);

	private final FakeCluster cluster = new FakeCluster(3);

	private final Redlock redlock = this.cluster.client();

	static Stream<LockOptions> leases() {
		return Stream.of(LockOptions.builder().ttl(TTL).autoExtend(false).build(),
				LockOptions.builder().maxHold(TTL).build());
	}

	@Test
	void lockThatExceedsMaxHoldIsStillReportedAsLostUntilItIsLockedAgain() {
		Redlock limited = this.cluster
			.client((builder) -> builder.defaultOptions(LockOptions.builder().maxHold(TTL).build()));
		limited.getLock("overrun").lock();
		this.cluster.time().advance(TTL.multipliedBy(2));
		assertThat(ThreadScopes.get().stack().scopes()).singleElement()
			.matches((scope) -> scope.detectLoss() != null && scope.expiry() != Expiry.LEASE_ENDED);
		limited.run("overrun", LockHandle::ensureValid);
		assertThat(ThreadScopes.get().all()).isEmpty();
	}

	@Test
	void leavesNothingOnItsThread() {
		Lock lock = this.redlock.getLock("abandoned", LockOptions.builder().ttl(TTL).autoExtend(false).build());
		lock.lock();
		lock.lock();
		this.cluster.time().advance(TTL.multipliedBy(2));
		assertThat(ThreadScopes.get().all()).isEmpty();
		assertThat(ThreadScopes.get().stack().current()).isEmpty();
		this.redlock.run("abandoned", LockHandle::ensureValid);
	}

	@Test
	void leaseThatIsLostEarlyLeavesItsThreadWhenItsTimeHasElapsed() {
		this.redlock.getLock("abandoned", LockOptions.builder().ttl(TTL).autoExtend(false).build()).lock();
		LockHandle handle = ThreadScopes.get().current().orElseThrow();
		this.cluster.nodes().forEach((node) -> node.delete("abandoned"));
		assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> handle.extend(TTL));
		assertThat(ThreadScopes.get().all()).hasSize(1);
		this.cluster.time().advance(TTL);
		assertThat(ThreadScopes.get().all()).isEmpty();
	}

	@ParameterizedTest
	@MethodSource("leases")
	void lateUnlockStillReportsTheLoss(LockOptions lease) {
		Lock lock = this.redlock.getLock("late", lease);
		lock.lock();
		this.cluster.time().advance(TTL.multipliedBy(2));
		lock.lock();
		lock.unlock();
		assertThatExceptionOfType(IllegalMonitorStateException.class).isThrownBy(this.redlock.getLock("other")::unlock);
		assertThatExceptionOfType(LockLostException.class).isThrownBy(lock::unlock);
		assertThatExceptionOfType(IllegalMonitorStateException.class).isThrownBy(lock::unlock);
	}

	@ParameterizedTest
	@CsvSource({ "1000, false", "-1, true" })
	void leaseExpiresUnlessItIsMinusOne(long lease, boolean renewed) throws InterruptedException {
		DistributedReentrantLock first = this.redlock.getLock("first");
		DistributedReentrantLock second = this.redlock.getLock("second");
		first.lock(lease, TimeUnit.MILLISECONDS);
		assertThat(second.tryLock(0, lease, TimeUnit.MILLISECONDS)).isTrue();
		assertThat(this.cluster.client().getLock("second").tryLock(-1, lease, TimeUnit.MILLISECONDS)).isFalse();
		this.cluster.time().advance(renewed ? Duration.ofMinutes(2) : TTL);
		for (DistributedReentrantLock lock : List.of(first, second)) {
			assertThat(lock.getHoldCount()).isEqualTo(renewed ? 1 : 0);
			assertThat(catchThrowableOfType(LockLostException.class, lock::unlock) == null).isEqualTo(renewed);
		}
	}

	@Test
	void rejectsLeaseThatIsNotValidTtl() {
		assertThatIllegalArgumentException().isThrownBy(() -> this.redlock.getLock("a").lock(1, TimeUnit.NANOSECONDS))
			.withMessageContaining("leaseTime");
		assertThatIllegalArgumentException()
			.isThrownBy(() -> this.redlock.getLock("a").lock(Long.MAX_VALUE, TimeUnit.SECONDS))
			.withMessageContaining("use -1");
		assertThat(ThreadScopes.get().all()).isEmpty();
	}

}
