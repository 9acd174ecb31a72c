/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.client;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.actuate.RedlockEndpoint;
import io.github.redlock.adapter.RedlockLockProvider;
import io.github.redlock.adapter.RedlockLockRegistry;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.LazyList;
import io.github.redlock.test.InMemoryLocks;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.junit.jupiter.api.Named.named;

/** Tests the limits of resource names at each entry point other than the annotations. */
class SizeLimitTests {

	private static final String LONGEST = "x".repeat(65_536);

	private static final String TOO_LONG = LONGEST + "x";

	private static final LockOptions OPTIONS = LockOptions.defaults();

	private final Redlock redlock = new FakeCluster(3).client();

	static Stream<Named<BiConsumer<Redlock, Collection<String>>>> callsWithCollection() {
		return Stream.of(named("acquire", (redlock, names) -> redlock.acquire(names, OPTIONS).close()),
				named("tryAcquire", (redlock, names) -> redlock.tryAcquire(names, OPTIONS).orElseThrow().close()),
				named("acquireAsync", (redlock, names) -> redlock.acquireAsync(names, OPTIONS).join().close()),
				named("tryAcquireAsync",
						(redlock, names) -> redlock.tryAcquireAsync(names, OPTIONS).join().orElseThrow().close()),
				named("using", (redlock, names) -> redlock.using(names, OPTIONS, LockHandle::isValid)),
				named("usingAsync", (redlock,
						names) -> redlock.usingAsync(names, OPTIONS, CompletableFuture::completedFuture).join()));
	}

	static Stream<Named<BiConsumer<Redlock, String>>> callsWithName() {
		Stream<Named<BiConsumer<Redlock, String>>> locking = callsWithCollection()
			.map((call) -> named(call.getName(), (redlock, name) -> call.getPayload().accept(redlock, List.of(name))));
		return Stream.concat(locking, Stream.of(named("getLock", Redlock::getLock),
				named("getReadWriteLock", Redlock::getReadWriteLock),
				named("getSemaphore", (redlock, name) -> redlock.getSemaphore(name, 2)),
				named("createLeaderElection", Redlock::createLeaderElection), named("inspect", Redlock::inspect),
				named("findLocks", (redlock, name) -> redlock.findLocks(name, 1)),
				named("forceRelease", Redlock::forceRelease),
				named("registry", (redlock, name) -> new RedlockLockRegistry(redlock, "a").obtain(name.substring(2))),
				named("ShedLock",
						(redlock, name) -> new RedlockLockProvider(redlock)
							.lock(new LockConfiguration(Instant.now(), name, Duration.ofMinutes(1), Duration.ZERO))
							.orElseThrow()
							.unlock())));
	}

	@ParameterizedTest
	@MethodSource("callsWithName")
	void acceptsLongestNameAndRejectsLongerOne(BiConsumer<Redlock, String> call) {
		try (InMemoryLocks locks = InMemoryLocks.create()) {
			assertThatNoException().isThrownBy(() -> call.accept(locks.getRedlock(), LONGEST));
			assertThatIllegalArgumentException().isThrownBy(() -> call.accept(locks.getRedlock(), TOO_LONG))
				.withMessageContainingAll("65537 characters", "at most 65536", "digest")
				.satisfies((ex) -> assertThat(ex.getMessage()).hasSizeLessThan(500));
		}
	}

	@Test
	void registryRejectsKeyBeforeCopyingIt() {
		assertThatIllegalArgumentException()
			.isThrownBy(() -> new RedlockLockRegistry(this.redlock, "a").obtain(TOO_LONG))
			.withMessageContainingAll("lockKey", "65537 characters");
	}

	@Test
	void endpointRejectsLongNameWithoutAskingNodes() {
		try (InMemoryLocks locks = InMemoryLocks.create()) {
			DefaultRedlock client = (DefaultRedlock) locks.getRedlock();
			assertThat(client.inspectNodes(LONGEST)).hasSize(3);
			assertThatIllegalArgumentException().isThrownBy(() -> client.inspectNodes(TOO_LONG));
			RedlockEndpoint.Unrestricted endpoint = new RedlockEndpoint.Unrestricted(() -> Map.of("set", client));
			List<Runnable> requests = List.of(() -> endpoint.resource("set", TOO_LONG),
					() -> endpoint.locks("set", "locks", TOO_LONG), () -> endpoint.free("set", TOO_LONG));
			for (Runnable request : requests) {
				assertThatExceptionOfType(InvalidEndpointRequestException.class).isThrownBy(request::run)
					.withMessageContaining("at most 65536");
			}
		}
	}

	@Test
	void inMemoryLocksHaveSameLimit() {
		try (InMemoryLocks locks = InMemoryLocks.create()) {
			locks.hold(LONGEST, Duration.ofMinutes(1));
			assertThat(locks.isHeld(LONGEST)).isTrue();
			List<Runnable> calls = List.of(() -> locks.hold(TOO_LONG, Duration.ofMinutes(1)),
					() -> locks.free(TOO_LONG), () -> locks.lose(TOO_LONG), () -> locks.isHeld(TOO_LONG));
			for (Runnable call : calls) {
				assertThatIllegalArgumentException().isThrownBy(call::run).withMessageContaining("at most 65536");
			}
		}
	}

	@ParameterizedTest
	@MethodSource("callsWithCollection")
	void readsHugeCollectionOnlyUpToLimit(BiConsumer<Redlock, Collection<String>> call) {
		LazyList<String> names = new LazyList<>(2_000_000, Integer::toString);
		assertThatIllegalArgumentException().isThrownBy(() -> call.accept(this.redlock, names))
			.withMessageContainingAll("at most 1000", "in batches");
		assertThat(names.reads()).isEqualTo(1001);
	}

	@Test
	void duplicatesCountTowardNoLimit() {
		List<String> names = new LazyList<>(5000, (i) -> "x".repeat(500) + (i % 1000));
		try (InMemoryLocks locks = InMemoryLocks.create();
				LockHandle lock = locks.getRedlock().acquire(names, OPTIONS)) {
			assertThat(lock.resources()).isEqualTo(names.subList(0, 1000));
		}
	}

	@Test
	void limitsTotalLengthOfOneCall() {
		LazyList<String> names = new LazyList<>(1000, (i) -> (char) ('a' + i) + LONGEST.substring(1));
		try (InMemoryLocks locks = InMemoryLocks.create()) {
			assertThatIllegalArgumentException().isThrownBy(() -> locks.getRedlock().acquire(names, OPTIONS))
				.withMessageContainingAll("characters in its names", "at most 1048576");
			assertThat(names.reads()).isEqualTo(17);
			assertThat(locks.getRedlock().acquire(names.subList(0, 16), OPTIONS).release()).isTrue();
		}
	}

}
