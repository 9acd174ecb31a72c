package io.github.redlock.adapter;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

import io.github.redlock.LockHandle;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockOptions;
import io.github.redlock.LockReleaseException;
import io.github.redlock.Redlock;
import io.github.redlock.internal.scope.Scopable;
import io.github.redlock.internal.scope.ThreadHold;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;

/**
 * ShedLock's provider of locks, so that {@code @SchedulerLock} has a quorum behind it:
 * {@code new RedlockLockProvider(redlock)} is the one bean to change.
 * <p>
 * {@code lockAtMostFor} and {@code lockAtLeastFor} mean what they mean there; a job that
 * may take longer needs ShedLock's {@code KeepAliveLockProvider} around this one. If the
 * lock was lost before the job ended, the log says so, and there is an event. Where too
 * few nodes answer, the job fails with a {@link LockNotAcquiredException} instead of
 * being skipped. An extension that no quorum confirms within five seconds throws a
 * {@link io.github.redlock.RedlockException}, and the lock keeps its previous validity.
 * <p>
 * A lock belongs to the thread that took it until it is unlocked, by any thread: ShedLock
 * runs the job there. Whoever takes one by hand has to unlock it.
 * <p>
 * Thread-safe.
 *
 * @since 0.1.0
 */
public final class RedlockLockProvider implements ExtensibleLockProvider {

	/** A shorter lock could be over before it is won. */
	private static final Duration SHORTEST = Duration.ofMillis(50);

	/** Bounded, because ShedLock does not let a job unlock during an extension. */
	private static final Duration EXTENSION_TIMEOUT = Duration.ofSeconds(5);

	private static final LockOptions NOT_EXTENDED = LockOptions.builder()
		.autoExtend(false)
		.holdAtLeast(Duration.ZERO)
		.maxHold(Duration.ofSeconds(Long.MAX_VALUE))
		.build();

	private final Redlock redlock;

	/**
	 * Begin without locks.
	 * @param redlock takes the locks
	 */
	public RedlockLockProvider(Redlock redlock) {
		this.redlock = redlock;
	}

	/**
	 * Take a lock if it is free.
	 * @param configuration its name and times
	 * @return the lock, or empty if somebody else has it
	 * @throws LockNotAcquiredException if too few nodes answer
	 */
	@Override
	public Optional<SimpleLock> lock(LockConfiguration configuration) {
		return this.redlock.tryAcquire(List.of(configuration.getName()), NOT_EXTENDED.withTtl(ttl(configuration)))
			.map((lock) -> new JobLock(configuration, lock, bind(lock)));
	}

	/** Make the lock reentrant on this thread until the returned action runs. */
	private Runnable bind(LockHandle lock) {
		Object tag = List.of(this.redlock, lock.resources());
		ThreadHold expired = ThreadHold.find(tag);
		if (expired != null) {
			// ShedLock allows a lock to expire without being unlocked.
			expired.exit((unused) -> null);
		}
		ThreadHold hold = ThreadHold.first(this.redlock, Scopable.mark(lock));
		hold.bind(tag);
		return () -> hold.exit((unused) -> null);
	}

	private static Duration ttl(LockConfiguration configuration) {
		Duration longest = Duration.ofMillis(configuration.getLockAtMostFor().toMillis());
		return (longest.compareTo(SHORTEST) < 0) ? SHORTEST : longest;
	}

	/**
	 * The lock of one job. ShedLock ends it with an extension, after which there is
	 * another.
	 */
	private static final class JobLock extends AbstractSimpleLock {

		private final LockHandle lock;

		private final Runnable leave;

		private JobLock(LockConfiguration configuration, LockHandle lock, Runnable leave) {
			super(configuration);
			this.lock = lock;
			this.leave = leave;
		}

		@Override
		protected void doUnlock() {
			Duration rest = Duration.between(ClockProvider.now(), this.lockConfiguration.getLockAtLeastUntil());
			release(rest.isNegative() ? Duration.ZERO : rest);
		}

		private void release(Duration rest) {
			this.leave.run();
			try {
				this.lock.release(rest);
			}
			catch (LockReleaseException ex) {
				// The job has run under its lock. The log says it, and the release is
				// sent again.
			}
		}

		@Override
		protected Optional<SimpleLock> doExtend(LockConfiguration next) {
			boolean expired = this.lock.remainingValidity()
				.compareTo(ttl(this.lockConfiguration).minus(this.lockConfiguration.getLockAtMostFor())) <= 0;
			if (!expired && Extensions.extend(this.lock, ttl(next), EXTENSION_TIMEOUT)) {
				return Optional.of(new JobLock(next, this.lock, this.leave));
			}
			release(Duration.ZERO);
			return Optional.empty();
		}

	}

}
