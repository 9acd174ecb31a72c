package io.github.redlock.adapter;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;

import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;

import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.util.ClassUtils;

/**
 * Spring Integration's registry of locks, for leader election, aggregators and whatever
 * else asks for one: {@code new RedlockLockRegistry(redlock, "orders")}.
 * <p>
 * Its locks are {@link RedlockLock}s, which are extended until they are unlocked: nothing
 * that is held is evicted, and there is nothing to renew. With Spring Integration 7 they
 * are {@link DistributedLock}s as well; their time to live is how long a lock stays if
 * its process ends, and does not end it otherwise.
 * <p>
 * Reentering a lock confirms and extends it on the nodes, because leader election uses
 * reentry as its heartbeat. It throws a {@link io.github.redlock.RedlockException} if the
 * lock was lost or no quorum responds within two seconds.
 * <p>
 * Thread-safe.
 *
 * @since 0.1.0
 */
public final class RedlockLockRegistry implements LockRegistry<Lock> {

	/** Spring Integration 6 does not have it. */
	private static final boolean DISTRIBUTED_LOCKS = ClassUtils.isPresent(
			"org.springframework.integration.support.locks.DistributedLock",
			RedlockLockRegistry.class.getClassLoader());

	private final Redlock redlock;

	private final String name;

	/**
	 * Begin without locks.
	 * @param redlock takes the locks
	 * @param name of the registry: a key is locked as {@code name:key}
	 */
	public RedlockLockRegistry(Redlock redlock, String name) {
		this.redlock = redlock;
		this.name = name;
	}

	/**
	 * The lock for a key.
	 * @param lockKey a string; other objects may be called differently in each process
	 * @return the lock, another object each time
	 * @throws IllegalArgumentException if the key is no string
	 */
	@Override
	public Lock obtain(Object lockKey) {
		if (!(lockKey instanceof String key)) {
			throw new IllegalArgumentException("The key of a lock must be a string, the same in every process, and not "
					+ ClassUtils.getDescriptiveType(lockKey));
		}
		String resource = this.name + ':' + key;
		return DISTRIBUTED_LOCKS ? new WithTtl(this.redlock, resource) : new RedlockLock(this.redlock, resource,
				this.redlock.defaultOptions().ttl().orElseThrow(), LockOptions.defaults(), true);
	}

	/**
	 * Loaded only where there is such an interface.
	 */
	private static final class WithTtl extends RedlockLock implements DistributedLock {

		private WithTtl(Redlock redlock, String resource) {
			super(redlock, resource, redlock.defaultOptions().ttl().orElseThrow(), LockOptions.defaults(), true);
		}

		@Override
		public void lock(Duration ttl) {
			withTtl(ttl).lock();
		}

		@Override
		public boolean tryLock(Duration waitTime, Duration ttl) throws InterruptedException {
			return withTtl(ttl).tryLock(waitTime.toMillis(), TimeUnit.MILLISECONDS);
		}

	}

}
