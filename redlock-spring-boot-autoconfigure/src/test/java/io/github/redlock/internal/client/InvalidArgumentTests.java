/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.client;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

import io.github.redlock.LockHandle;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.FuzzInput;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.fail;

/**
 * Fuzz tests that pass arbitrary arguments to the lock API. Every call must either
 * succeed or fail with a descriptive error. No call may leave keys behind on the nodes.
 */
@Tag("long")
class InvalidArgumentTests {

	private static final Duration TTL = Duration.ofSeconds(10);

	@Test
	void arbitraryResourceNameIsLockedOrRejected() {
		FuzzInput.forSeeds(2000, (input) -> {
			FakeCluster cluster = new FakeCluster(3);
			DefaultRedlock redlock = cluster.client();
			String name = input.text();
			try (LockHandle lock = redlock.acquire(name, TTL)) {
				assertThat(cluster.client().tryAcquire(name, LockOptions.defaults().withTtl(TTL))).isEmpty();
				try (LockHandle other = redlock.acquire(name + "x", TTL)) {
					assertThat(other.isValid() && lock.isValid()).isTrue();
				}
			}
			catch (IllegalArgumentException ex) {
				assertThat(ex).hasMessageContaining("resources");
				assertThat(name.isBlank() || name.length() > 65_536 || name.startsWith("fence:{")
						|| !StandardCharsets.UTF_8.newEncoder().canEncode(name))
					.as(name)
					.isTrue();
				return;
			}
			cluster.time().advance(Duration.ZERO);
			assertThat(cluster.holding(name)).isZero();
			assertThat(cluster.node(0).log()).as("requests")
				.allMatch((entry) -> !name.isBlank() || entry.equals("probe"));
		});
	}

	@Test
	void differentResourceNamesNeverConflict() {
		FuzzInput.forSeeds(2000, (input) -> {
			FakeCluster cluster = new FakeCluster(1);
			DefaultRedlock redlock = cluster.client();
			String first = input.text();
			String second = input.random().nextBoolean() ? input.text()
					: input.anyOf(List.of("fence:{" + first + "}", "fence:" + first, first + "}", "{" + first));
			if (first.equals(second)) {
				return;
			}
			try (LockHandle one = redlock.acquire(first, TTL); LockHandle two = redlock.acquire(second, TTL)) {
				assertThat(one.isValid() && two.isValid()).as("%s and %s", first, second).isTrue();
				assertThat(cluster.node(0).valueOf(first)).isEqualTo(one.value());
				assertThat(cluster.node(0).valueOf(second)).isEqualTo(two.value());
			}
			catch (IllegalArgumentException ex) {
				assertThat(ex).hasMessageContaining("resources");
			}
		});
	}

	@Test
	void arbitraryTtlAndOptionsAreHonoredOrRejected() {
		FuzzInput.forSeeds(3000, (input) -> {
			FakeCluster cluster = new FakeCluster(3);
			DefaultRedlock redlock = cluster.client();
			Duration ttl = input.duration();
			LockHandle lock;
			try {
				LockOptions.Builder options = LockOptions.builder()
					.retryDelay(input.duration())
					.retryJitter(input.duration())
					.retryCount(input.random().nextInt(5) - 2)
					.driftFactor(input.anyOf(List.of(0.0, 0.01, 0.3, 1.0, -1.0, Double.NaN, Double.MAX_VALUE)));
				if (input.random().nextBoolean()) {
					options.waitTime(input.duration());
				}
				lock = redlock.acquire("a", options.build().withTtl(ttl));
			}
			catch (IllegalArgumentException ex) {
				assertThat(ex.getMessage()).containsAnyOf("ttl", "retry", "waitTime", "driftFactor");
				assertThat(cluster.holding("a")).isZero();
				return;
			}
			assertThat(lock.isValid()).isTrue();
			assertThat(lock.remainingValidity()).isPositive().isLessThan(ttl);
			Duration other = input.duration();
			try {
				lock.extend(other);
				assertThat(lock.remainingValidity()).isPositive().isLessThan(other);
			}
			catch (IllegalArgumentException ex) {
				assertThat(ex).hasMessageContaining("ttl");
				assertThat(lock.ttl()).isEqualTo(ttl);
			}
			assertThat(lock.release()).isTrue();
			cluster.time().advance(Duration.ZERO);
			assertThat(cluster.holding("a")).isZero();
		});
	}

	@Test
	void arbitraryWaitOptionsTerminateWithoutBusyPolling() {
		FuzzInput.forSeeds(1000, (input) -> {
			FakeCluster cluster = new FakeCluster(3);
			DefaultRedlock redlock = cluster.client();
			cluster.nodes().forEach((node) -> node.hold("a", "other-client", Duration.ofSeconds(3)));
			try {
				LockOptions options = LockOptions.builder()
					.waitTime(input.duration())
					.retryDelay(input.duration())
					.retryJitter(input.duration())
					.build();
				redlock.acquire("a", options.withTtl(TTL)).release();
				assertThat(cluster.time().elapsed()).isGreaterThan(Duration.ofSeconds(3));
			}
			catch (LockNotAcquiredException ex) {
				assertThat(ex.getReason()).isEqualTo(LockNotAcquiredException.Reason.HELD);
				assertThat(cluster.time().elapsed()).isLessThan(Duration.ofSeconds(5));
			}
			catch (IllegalArgumentException ex) {
				return;
			}
			if (cluster.node(0).log().size() > 20_000) {
				fail("Too many requests: " + cluster.node(0).log().size());
			}
		});
	}

	@Test
	void limitsResourcesOfOneCall() {
		Redlock redlock = new FakeCluster(3).client();
		List<String> names = IntStream.rangeClosed(0, Redlock.MAX_RESOURCES).mapToObj(Integer::toString).toList();
		assertThatIllegalArgumentException().isThrownBy(() -> redlock.acquire(names, LockOptions.defaults()))
			.withMessageContainingAll("1001 names", "at most 1000");
		assertThat(redlock.acquire(names.subList(1, names.size()), LockOptions.defaults()).release()).isTrue();
	}

}
