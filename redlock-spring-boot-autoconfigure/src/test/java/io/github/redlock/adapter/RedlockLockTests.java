package io.github.redlock.adapter;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;

import io.github.redlock.CurrentLock;
import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockNotAcquiredException.Reason;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.aop.DistributedLockAdvisor;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.core.DefaultRedlock;
import io.github.redlock.spi.HeldLock;
import io.github.redlock.testing.FakeCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** What {@link Lock} promises, as far as a distributed one can. */
class RedlockLockTests {

	private final FakeCluster cluster = new FakeCluster(3);

	private final DefaultRedlock redlock = this.cluster.client();

	private final Lock lock = new RedlockLock(this.redlock, "a");

	@AfterEach
	void nothingIsLeftOnTheThread() {
		Thread.interrupted();
		assertThat(CurrentLock.find()).isEmpty();
	}

	private boolean isHeld() {
		return this.cluster.holding("a") >= 2;
	}

	private static Duration seconds(long seconds) {
		return Duration.ofSeconds(seconds);
	}

	@Test
	void lockIsHeldUntilItIsUnlocked() {
		this.lock.lock();
		this.cluster.time().advance(Duration.ofMinutes(10));
		assertThat(isHeld()).as("extended").isTrue();
		assertThat(CurrentLock.get().fencingToken()).isPositive();
		this.lock.unlock();
		assertThat(isHeld()).isFalse();
	}

	@Test
	void threadEntersAgainAndUnlocksAsOften() throws InterruptedException {
		this.lock.lock();
		new RedlockLock(this.redlock, "a").lockInterruptibly();
		assertThat(this.lock.tryLock()).isTrue();
		assertThat(this.lock.tryLock(1, TimeUnit.SECONDS)).isTrue();
		for (int i = 0; i < 3; i++) {
			this.lock.unlock();
			assertThat(isHeld()).isTrue();
		}
		this.lock.unlock();
		assertThat(isHeld()).isFalse();
		assertThatExceptionOfType(IllegalMonitorStateException.class).isThrownBy(this.lock::unlock)
			.withMessageContaining("has not locked a");
	}

	@Test
	void locksAreUnlockedInAnyOrder() {
		Lock other = new RedlockLock(this.redlock, "b");
		this.lock.lock();
		other.lock();
		this.lock.unlock();
		assertThat(CurrentLock.get().resources()).containsExactly("b");
		this.lock.lock();
		other.unlock();
		assertThat(CurrentLock.get().resources()).containsExactly("a");
		this.lock.unlock();
		assertThat(this.cluster.holding("a") + this.cluster.holding("b")).isZero();
	}

	@Test
	void anotherThreadCannotUnlock() {
		this.lock.lock();
		CompletableFuture<Void> other = CompletableFuture.runAsync(this.lock::unlock);
		assertThat(other).failsWithin(seconds(10))
			.withThrowableThat()
			.withCauseInstanceOf(IllegalMonitorStateException.class);
		assertThat(isHeld()).isTrue();
		this.lock.unlock();
	}

	@Test
	void somebodyElsesLockIsWaitedFor() throws InterruptedException {
		LockHandle theirs = this.cluster.client().acquire("a", seconds(5));
		assertThat(this.lock.tryLock()).isFalse();
		assertThat(this.lock.tryLock(2, TimeUnit.SECONDS)).isFalse();
		assertThat(this.cluster.time().elapsed()).isBetween(seconds(2), seconds(3));
		this.lock.lock();
		assertThat(theirs.isValid()).isFalse();
		this.lock.unlock();
	}

	@Test
	void acceptsLongestWaitTimeInAnyUnit() throws InterruptedException {
		this.cluster.client().acquire("a", seconds(5));
		assertThat(this.lock.tryLock(Long.MAX_VALUE, TimeUnit.DAYS)).isTrue();
		this.lock.unlock();
	}

	@Test
	void interruptEndsOnlyTheWaitingThatCanBeInterrupted() {
		this.cluster.nodes().forEach((node) -> node.hold("a", "theirs", seconds(5)));
		this.cluster.time().schedule(seconds(1).toNanos(), () -> Thread.currentThread().interrupt());
		assertThatExceptionOfType(InterruptedException.class).isThrownBy(this.lock::lockInterruptibly);
		assertThat(Thread.currentThread().isInterrupted()).isFalse();
		Thread.currentThread().interrupt();
		assertThatExceptionOfType(InterruptedException.class).isThrownBy(() -> this.lock.tryLock(1, TimeUnit.SECONDS));
		Thread.currentThread().interrupt();
		this.lock.lock();
		assertThat(isHeld()).isTrue();
		this.lock.unlock();
		assertThat(isHeld()).isFalse();
		assertThat(Thread.interrupted()).as("the flag is kept").isTrue();
	}

	@Test
	void lossIsToldByWhateverIsCalledNext() {
		this.lock.lock();
		this.cluster.nodes().forEach((node) -> node.hold("a", "theirs", seconds(60)));
		this.cluster.time().advance(seconds(30));
		assertThatExceptionOfType(LockLostException.class).isThrownBy(this.lock::tryLock);
		assertThatExceptionOfType(LockLostException.class).isThrownBy(this.lock::unlock);
		assertThat(this.lock.tryLock()).as("another time").isFalse();
	}

	@Test
	void outageIsNotTakenForContention() {
		this.cluster.node(0).freeze();
		this.cluster.node(1).freeze();
		assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(this.lock::tryLock)
			.satisfies((error) -> assertThat(error.getReason()).isEqualTo(Reason.NO_QUORUM));
		this.cluster.time().schedule(seconds(60).toNanos(), () -> this.cluster.nodes().forEach((node) -> node.thaw()));
		this.lock.lock();
		assertThat(this.cluster.time().elapsed()).isGreaterThan(seconds(60));
		this.lock.unlock();
	}

	@Test
	void optionsHoldForTheLock() {
		LockOptions options = LockOptions.builder().maxHold(seconds(20)).build();
		Lock bounded = new RedlockLock(this.redlock, "a", seconds(10), options);
		bounded.lock();
		assertThat(CurrentLock.get().ttl()).isEqualTo(seconds(10));
		this.cluster.time().advance(seconds(21));
		assertThatExceptionOfType(LockLostException.class).isThrownBy(bounded::unlock).withMessageContaining("at most");
		assertThatIllegalArgumentException()
			.isThrownBy(() -> new RedlockLock(this.redlock, " ", seconds(10), options).lock());
		assertThatExceptionOfType(UnsupportedOperationException.class).isThrownBy(this.lock::newCondition);
	}

	@Test
	void annotatedMethodAndLockOfItsThreadAreOne() {
		List<String> seen = new ArrayList<>();
		new ApplicationContextRunner()
			.withConfiguration(
					AutoConfigurations.of(DistributedLockAutoConfiguration.class, AopAutoConfiguration.class))
			.withBean(Redlock.class, () -> this.redlock)
			.withBean(Service.class)
			.run((context) -> {
				Service service = context.getBean(Service.class);
				this.lock.lock();
				service.run(() -> seen.add("method in lock " + isHeld()));
				assertThat(isHeld()).as("still locked").isTrue();
				this.lock.unlock();
				service.run(() -> {
					this.lock.lock();
					seen.add("lock in method " + isHeld());
					this.lock.unlock();
					seen.add("method " + isHeld());
				});
				seen.add("after " + isHeld());
			});
		assertThat(seen).containsExactly("method in lock true", "lock in method true", "method true", "after false");
	}

	static class Service {

		@DistributedLock(key = "'a'", waitTimeString = "0s")
		void run(Runnable work) {
			work.run();
		}

	}

	private Service proxy() {
		ProxyFactory factory = new ProxyFactory(new Service());
		factory.addAdvisor(new DistributedLockAdvisor(() -> this.redlock, new DefaultListableBeanFactory()));
		return (Service) factory.getProxy();
	}

	/** What it has read under the lost one would be written with a newer token. */
	@Test
	void threadThatHasLostItsLockDoesNotGetAnotherOne() {
		Runnable leave = HeldLock.enter(this.redlock, this.redlock.acquire("a", seconds(5)));
		this.cluster.time().advance(seconds(10));
		assertThatExceptionOfType(LockLostException.class).isThrownBy(this.lock::lock);
		assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> proxy().run(() -> {
		}));
		leave.run();
		this.lock.lock();
		this.lock.unlock();
	}

	/** Some take a lock and leave it to its end. */
	@Test
	void nextLockOfTheThreadReplacesOneThatWasLeftToItsEnd() {
		HeldLock.enter(this.redlock, this.redlock.acquire("a", seconds(5)));
		this.cluster.time().advance(seconds(10));
		HeldLock.enter(this.redlock, this.redlock.acquire("a", seconds(5))).run();
		assertThat(CurrentLock.find()).isEmpty();
	}

	@Test
	void unlockTellsThatTheMethodWhoseLockItJoinedHasReleasedIt() {
		proxy().run(this.lock::lock);
		assertThatExceptionOfType(LockLostException.class).isThrownBy(this.lock::unlock);
		this.lock.lock();
		this.lock.unlock();
	}

}
