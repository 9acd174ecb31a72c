package io.github.redlock.internal.lock;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.LockHandle;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.internal.node.LockRequest;
import io.github.redlock.testing.FakeCluster;
import io.github.redlock.testing.Permits;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** Several hold a lock at the same time. */
class SharedLockTests {

	private static final Duration TTL = Duration.ofSeconds(10);

	private static final LockOptions ALONE = LockOptions.defaults();

	private static final LockOptions SHARED = permits(LockRequest.SHARED);

	private final FakeCluster cluster = new FakeCluster(3);

	private final List<LockHandle> held = new ArrayList<>();

	private static LockOptions permits(int permits) {
		return Permits.set(LockOptions.builder(), permits).build();
	}

	private static LockOptions patient(LockOptions options) {
		return options.toBuilder().waitTime(Duration.ofMinutes(1)).autoExtend(true).build();
	}

	private Optional<LockHandle> take(Redlock redlock, LockOptions options) {
		return redlock.tryAcquire(List.of("a"), options.withTtl(TTL));
	}

	private static Duration ms(long millis) {
		return Duration.ofMillis(millis);
	}

	@Test
	void permitsAreHeldTogetherAndNoMoreThanThereAre() {
		for (int permits = 2; permits < 10; permits++) {
			LockOptions options = permits(permits);
			List<LockHandle> holders = new ArrayList<>();
			for (int i = 0; i < permits; i++) {
				holders.add(take(this.cluster.client(), options).orElseThrow());
			}
			assertThat(take(this.cluster.client(), options)).isEmpty();
			assertThat(take(this.cluster.client(), permits(permits + 1))).as("who allows for more")
				.hasValueSatisfying(LockHandle::release);
			assertThat(holders.get(1).release()).isTrue();
			holders.set(1, take(this.cluster.client(), options).orElseThrow());
			assertThat(take(this.cluster.client(), ALONE)).isEmpty();
			holders.forEach((lock) -> assertThat(lock.release()).isTrue());
			this.cluster.time().advance(ms(200));
		}
		assertThat(this.cluster.nodes()).allSatisfy((node) -> assertThat(node.ttlOf("a")).isZero());
	}

	@Test
	void whoSharesAndWhoWantsItAloneExcludeEachOther() {
		Redlock one = this.cluster.client();
		Redlock two = this.cluster.client();
		LockHandle reader = take(one, SHARED).orElseThrow();
		LockHandle another = take(two, SHARED).orElseThrow();
		assertThat(take(one, ALONE)).isEmpty();
		reader.release();
		another.release();
		LockHandle writer = take(one, ALONE).orElseThrow();
		assertThat(take(one, SHARED)).isEmpty();
		assertThat(take(two, SHARED)).isEmpty();
		writer.release();
		assertThat(take(two, SHARED)).isPresent();
	}

	@Test
	void lockThatIsSharedHasNoToken() {
		LockHandle lock = take(this.cluster.client(), permits(5)).orElseThrow();
		assertThat(lock.permits()).isEqualTo(5);
		assertThatIllegalStateException().isThrownBy(lock::fencingToken).withMessageContaining("at the same time");
		assertThat(this.cluster.node(0).fencingCounterOf("a")).isZero();
	}

	@Test
	void permitsGoWithOneResource() {
		Redlock redlock = this.cluster.client();
		assertThatIllegalArgumentException()
			.isThrownBy(() -> redlock.acquire(List.of("a", "b"), permits(5).withTtl(TTL)))
			.withMessageContaining("covers one resource")
			.withMessageContaining("[a, b]");
		assertThatIllegalArgumentException().isThrownBy(() -> permits(0)).withMessageContaining("permits = 0");
	}

	@Test
	void permitIsExtendedAndFreeAgainWhenItsHolderIsGone() {
		LockHandle lock = this.cluster.client().acquire("a", patient(permits(2)).withTtl(TTL));
		LockHandle dying = this.cluster.client().acquire("a", permits(2).withTtl(TTL));
		this.cluster.time().advance(Duration.ofSeconds(9));
		assertThat(take(this.cluster.client(), permits(2))).isEmpty();
		this.cluster.time().advance(Duration.ofSeconds(2));
		assertThat(dying.isValid()).isFalse();
		assertThat(lock.isValid()).isTrue();
		assertThat(take(this.cluster.client(), permits(2))).isPresent();
		this.cluster.nodes().forEach((node) -> node.delete("a"));
		this.cluster.time().advance(Duration.ofSeconds(5));
		assertThat(lock.lost().toCompletableFuture()).isCompleted();
	}

	/** Hold it for a while, as soon as there is a place. */
	private CompletableFuture<LockHandle> hold(DefaultRedlock redlock, LockOptions options, Duration time) {
		CompletableFuture<LockHandle> lock = redlock.acquireAsync(List.of("a"), patient(options).withTtl(TTL));
		lock.thenAccept((handle) -> {
			this.held.add(handle);
			this.cluster.time().schedule(time.toNanos(), handle::releaseAsync);
		});
		return lock;
	}

	private long countHeld() {
		return this.held.stream().filter(LockHandle::isValid).count();
	}

	@Test
	void waitersGetThePermitsThatBecomeFree() {
		this.cluster.nodes().forEach((node) -> node.latency(ms(1), ms(1)));
		List<DefaultRedlock> clients = List.of(this.cluster.client(), this.cluster.client());
		for (int i = 0; i < 30; i++) {
			hold(clients.get(i % 2), permits(3), ms(100));
		}
		long most = 0;
		while (this.held.size() < 30) {
			this.cluster.time().advance(ms(1));
			most = Math.max(most, countHeld());
		}
		assertThat(most).isEqualTo(3);
		assertThat(this.cluster.time().elapsed()).as("10 times 100 ms, one after the other").isLessThan(ms(2000));
	}

	@Test
	void thoseWhoWaitToShareGetItTogether() {
		DefaultRedlock redlock = this.cluster.client();
		LockHandle writer = redlock.acquire("a", TTL);
		for (int i = 0; i < 20; i++) {
			hold(redlock, SHARED, Duration.ofSeconds(5));
		}
		this.cluster.time().advance(ms(500));
		assertThat(countHeld()).isZero();
		writer.releaseAsync();
		this.cluster.time().advance(ms(10));
		assertThat(countHeld()).isEqualTo(20);
	}

	/** There is always somebody who reads. */
	@Test
	void whoWantsItAloneGetsItsTurn() {
		List<DefaultRedlock> readers = List.of(this.cluster.client(), this.cluster.client());
		for (int i = 0; i < 200; i++) {
			DefaultRedlock redlock = readers.get(i % 2);
			this.cluster.time().schedule(ms(50).toNanos() * i, () -> hold(redlock, SHARED, ms(300)));
		}
		this.cluster.time().advance(Duration.ofSeconds(2));
		Duration begin = this.cluster.time().elapsed();
		assertThat(countHeld()).isGreaterThan(4);
		CompletableFuture<LockHandle> writer = hold(this.cluster.client(), ALONE, ms(100));
		while (!writer.isDone()) {
			this.cluster.time().advance(ms(1));
		}
		assertThat(this.cluster.time().elapsed().minus(begin)).isLessThan(ms(900));
		assertThat(countHeld()).isEqualTo(1);
		this.cluster.time().advance(Duration.ofSeconds(1));
		assertThat(countHeld()).as("others read again").isGreaterThan(4);
	}

	@Test
	void outageIsNoLackOfPermits() {
		Redlock redlock = this.cluster.client();
		this.cluster.node(0).refuse(true);
		this.cluster.node(1).refuse(true);
		assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(() -> take(redlock, permits(3)))
			.withMessageContaining("no quorum");
	}

}
