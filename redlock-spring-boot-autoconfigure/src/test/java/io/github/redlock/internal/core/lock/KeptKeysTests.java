/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.lock;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockMode;
import io.github.redlock.LockOptions;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.redis.ImmediateLockNode;
import io.github.redlock.internal.redis.script.Invocation;
import io.github.redlock.internal.redis.script.LockKeys;
import io.github.redlock.internal.redis.script.LockScript;
import io.github.redlock.internal.redis.script.QueryCall;
import io.github.redlock.internal.scope.DefaultLockHandle;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.FakeLockNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.data.redis.core.script.DigestUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests for {@link KeptKeys}. */
class KeptKeysTests {

	private static final Duration TTL = Duration.ofSeconds(30);

	private static final LockOptions RENEWED = LockOptions.builder().ttl(TTL).autoExtend(true).build();

	private final FakeCluster cluster = new FakeCluster(1);

	private final FakeLockNode node = this.cluster.node(0);

	private final DefaultRedlock redlock = this.cluster.client();

	@Test
	void keyOfLostLockStaysUntilCallbackEnds() {
		assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> this.redlock.run("a", RENEWED, (lock) -> {
			for (int i = 0; i < 2; i++) {
				restart();
				assertThat(lock.isValid()).isFalse();
				advance(TTL.multipliedBy(3));
				assertThat(this.node.valueOf("a")).isEqualTo(lock.value());
			}
		}));
		assertGoneForGood();
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void lockThatHasExpiredInOutageGetsKeyOnlyIfServerPauses(boolean pauses) {
		assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> this.redlock.run("a", RENEWED, (lock) -> {
			this.node.refuse(true);
			advance(TTL.multipliedBy(2));
			assertThat(lock.isValid()).isFalse();
			this.node.refuse(false).restart(pauses ? TTL : Duration.ZERO);
			for (int i = 0; i < 3; i++) {
				advance(TTL.minusSeconds(1));
				assertThat(this.node.valueOf("a") != null).isEqualTo(pauses);
			}
		}));
		assertGoneForGood();
	}

	@Test
	void lockThatHasExpiredLongAgoDoesNotReturnAtLaterRestart() {
		assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> this.redlock.run("a", RENEWED, (_) -> {
			this.node.refuse(true);
			advance(TTL.multipliedBy(2));
			this.node.refuse(false);
			advance(TTL.multipliedBy(3));
			restart();
			assertGoneForGood();
		}));
	}

	@Test
	void keyReplacesOneFromOldSnapshotOnceThatHasExpired() {
		LockHandle lock = this.redlock.acquire("a", RENEWED);
		this.node.restart(TTL).hold("a", "released after the snapshot", TTL.dividedBy(2));
		advance(TTL.multipliedBy(3));
		assertThat(this.node.valueOf("a")).isEqualTo(lock.value());
	}

	@Test
	void keyStaysUntilReleaseIfHolderOfHandleDoesNotKnowOfLoss() {
		LockHandle lock = acquireAndLose(RENEWED);
		assertThat(lock.toString()).contains("LOST");
		advance(TTL.multipliedBy(3));
		assertThat(this.node.valueOf("a")).isEqualTo(lock.value());
		assertThat(lock.release()).isFalse();
		assertGoneForGood();
	}

	@ParameterizedTest
	@MethodSource
	void holderThatKnowsOfLossCanAcquireAgainWithoutRelease(Consumer<LockHandle> learn) {
		learn.accept(acquireAndLose(RENEWED));
		advance(TTL);
		assertThat(this.redlock.acquire("a").release()).isTrue();
	}

	static Stream<Consumer<LockHandle>> holderThatKnowsOfLossCanAcquireAgainWithoutRelease() {
		return Stream.of(LockHandle::isValid, LockHandle::lost, LockHandle::remainingValidity,
				(lock) -> assertThatExceptionOfType(LockLostException.class).isThrownBy(lock::ensureValid),
				(lock) -> assertThatExceptionOfType(LockLostException.class).isThrownBy(lock::extend));
	}

	@ParameterizedTest
	@MethodSource
	void keyEndsWithLeaseOrMaximumHoldTime(LockOptions options) {
		acquireAndLose(options);
		advance(Duration.ofSeconds(55));
		assertThat(this.node.valueOf("a")).isNotNull();
		advance(Duration.ofSeconds(5));
		assertGoneForGood();
	}

	static Stream<LockOptions> keyEndsWithLeaseOrMaximumHoldTime() {
		return Stream.of(RENEWED.toBuilder().maxHold(Duration.ofMinutes(1)).build(),
				RENEWED.toBuilder().ttl(Duration.ofMinutes(1)).autoExtend(false).build());
	}

	@Test
	void keyExpiresAfterClientIsClosed() {
		acquireAndLose(RENEWED);
		this.redlock.close();
		this.cluster.clearLogs();
		advance(TTL);
		assertThat(this.node.log()).isEmpty();
	}

	@Test
	void keyExpiresAfterOwningThreadHasEnded() {
		((DefaultLockHandle) acquireAndLose(RENEWED)).ownedBy(new Thread("never started"));
		advance(TTL);
		assertGoneForGood();
	}

	@Test
	void keyIsDeletedIfLockIsGivenUp() {
		((DefaultLockHandle) acquireAndLose(RENEWED)).lose("its canceled work has not finished", null);
		assertGoneForGood();
	}

	@Test
	void forcedReleaseIsFinalEvenIfPauseOutlastsRevocation() {
		LockHandle lock = this.redlock.acquire("a", RENEWED);
		this.node.restart(TTL.multipliedBy(20));
		advance(Duration.ofSeconds(1));
		LockKeys keys = new LockKeys("");
		ImmediateLockNode.run(
				Invocation.withSource(
						new QueryCall(LockScript.INSPECT, List.of("a", keys.queueKey("a"), keys.revocationKey("a")),
								"0", DigestUtils.sha1DigestAsHex(lock.value()), Long.toString(TTL.toMillis()))),
				this.node.redis());
		advance(TTL.multipliedBy(2));
		assertGoneForGood();
	}

	@Test
	void keyOfAnotherHolderIsLeftAlone() {
		LockHandle lock = this.redlock.acquire("a", RENEWED);
		this.node.restart(TTL).hold("a", "other", TTL);
		advance(TTL.dividedBy(2));
		assertThat(lock.release()).isFalse();
		advance(Duration.ZERO);
		assertThat(this.node.valueOf("a")).isEqualTo("other");
	}

	@Test
	void deletedKeyIsNotSetAgainAfterPause() {
		acquireAndLose(RENEWED);
		advance(TTL);
		this.node.delete("a");
		assertGoneForGood();
	}

	@Test
	void readerDoesNotMistakeKeyThatAnotherReaderHasSetAgainForItsOwn() {
		LockOptions read = RENEWED.toBuilder().mode(LockMode.READ).build();
		LockHandle first = this.redlock.acquire("a", read);
		LockHandle second = this.redlock.acquire("a", read);
		assertThat(second.value()).isEqualTo(first.value());
		this.node.pause(TTL).wipe();
		assertThatExceptionOfType(LockLostException.class).isThrownBy(first::extend);
		assertThatExceptionOfType(LockLostException.class).isThrownBy(second::extend);
	}

	private LockHandle acquireAndLose(LockOptions options) {
		LockHandle lock = this.redlock.acquire("a", options);
		restart();
		assertThat(this.node.valueOf("a")).isEqualTo(lock.value());
		return lock;
	}

	private void restart() {
		this.node.restart(TTL);
		advance(Duration.ofSeconds(1));
	}

	private void assertGoneForGood() {
		for (int i = 0; i < TTL.toSeconds(); i++) {
			advance(Duration.ofSeconds(1));
			assertThat(this.node.valueOf("a")).isNull();
		}
	}

	private void advance(Duration duration) {
		this.cluster.time().advance(duration);
	}

}
