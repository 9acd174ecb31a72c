/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.scope;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockMode;
import io.github.redlock.LockReleaseException;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockException;
import org.jspecify.annotations.Nullable;

/**
 * An acquired lock together with the {@link LockScope scopes} that use it. The scope that
 * leaves last releases the lock. This class is thread-safe.
 */
public final class HeldLock {

	private static final AtomicLong ACQUISITIONS = new AtomicLong();

	private final long sequence = ACQUISITIONS.incrementAndGet();

	private final Redlock redlock;

	private final LockHandle handle;

	/** The scopes that have not ended, oldest first. */
	@GuardedBy("this")
	private final List<LockScope> users = new ArrayList<>(2);

	/**
	 * Whether a transaction has committed or has begun to commit under this lock. A
	 * commit that fails can still have taken effect, so this flag is never reset.
	 */
	private volatile boolean committed;

	private volatile boolean canceled;

	HeldLock(Redlock redlock, LockHandle handle) {
		this.redlock = redlock;
		this.handle = handle;
		if (handle instanceof Scopable scopable) {
			scopable.markScoped();
		}
	}

	/** Return the {@link #sequence()} of the lock that was acquired most recently. */
	public static long latestSequence() {
		return ACQUISITIONS.get();
	}

	/** Return a number that is higher for each later acquisition in this JVM. */
	public long sequence() {
		return this.sequence;
	}

	public LockHandle handle() {
		return this.handle;
	}

	/** Return whether this lock covers any resource of the given claim. */
	public boolean overlaps(LockClaim claim) {
		return isFrom(claim.redlock()) && !Collections.disjoint(claim.resources(), this.handle.resources());
	}

	boolean isFrom(Redlock redlock) {
		return redlock.equals(this.redlock);
	}

	/** Return whether only transactions still need this lock. */
	public boolean isOnlyKept() {
		return users().stream().noneMatch(LockScope::isRunning);
	}

	synchronized List<LockScope> users() {
		return List.copyOf(this.users);
	}

	synchronized void add(LockScope scope) {
		this.users.add(scope);
	}

	/**
	 * Add a scope that reenters this lock.
	 * @throws IllegalStateException if the scope needs a more restrictive lock
	 * @throws LockLostException if the lock is no longer valid
	 */
	synchronized void reenter(LockScope scope) {
		LockClaim claim = scope.claim();
		if (!this.users.isEmpty() && !claim.isRead() && (this.handle.mode() == LockMode.READ
				|| claim.permits() < this.handle.permits() || hasOnlyReaders())) {
			throw upgrade(claim.permits());
		}
		if (this.users.isEmpty() || !this.handle.isValid()) {
			throw new LockLostException(this.handle.resources(), "Cannot reenter the lock on " + this.handle.resources()
					+ " because it was lost or released; the nested call was not run", findLoss());
		}
		this.users.add(scope);
	}

	private boolean hasOnlyReaders() {
		return users().stream().allMatch((user) -> user.claim().isRead());
	}

	private IllegalStateException upgrade(int permits) {
		return new IllegalStateException("Cannot upgrade "
				+ ((this.handle.permits() > 1) ? "one of " + this.handle.permits() + " permits" : "the read lock")
				+ " on " + this.handle.resources() + " to "
				+ ((permits > 1) ? "one of " + permits + " permits" : "a write lock")
				+ ", because the caller would wait for itself. "
				+ (isOnlyKept()
						? "The read lock is kept until the current transaction ends. Set"
								+ " releaseAfterTransaction = false for the read lock, or acquire the write lock first"
						: "Release the held lock first, or acquire the more restrictive lock in the outer scope"));
	}

	/** Remove a scope, and return whether the caller must now release the lock. */
	synchronized boolean remove(LockScope scope) {
		return this.users.remove(scope) && this.users.isEmpty();
	}

	/**
	 * Downgrade a write lock if only readers remain. Semaphore permits and locks on
	 * several resources cannot be downgraded, so they stay unchanged.
	 * @return the exception that reports a lost lock, if any
	 */
	@Nullable LockLostException downgradeIfOnlyRead() {
		if (hasOnlyReaders() && this.handle.mode() == LockMode.EXCLUSIVE && this.handle.permits() == 1
				&& this.handle.resources().size() == 1 && this.handle.isValid()) {
			try {
				this.handle.downgrade();
			}
			catch (LockLostException ex) {
				return loss();
			}
		}
		return findLoss();
	}

	/**
	 * Release the lock.
	 * @return the exception that reports a lost lock or an unconfirmed release, if any
	 */
	@Nullable RedlockException release() {
		try {
			return this.handle.release() ? null : loss();
		}
		catch (LockReleaseException ex) {
			return ex;
		}
	}

	/** Release the lock without blocking. See {@link #release()}. */
	CompletableFuture<@Nullable RedlockException> releaseAsync() {
		return this.handle.releaseAsync().<@Nullable RedlockException>handle((wasValid, failure) -> {
			if (failure != null) {
				return (Futures.cause(failure) instanceof LockReleaseException unconfirmed) ? unconfirmed : null;
			}
			return wasValid ? null : loss();
		});
	}

	/** Release the lock in the background, ignoring {@code holdAtLeast}. */
	void discard() {
		if (this.handle instanceof Scopable scopable) {
			scopable.discard();
		}
		else {
			CompletableFuture<Boolean> unused = this.handle.releaseAsync();
		}
	}

	/** Record that a transaction has started to commit under this lock. */
	public void markCommitted() {
		this.committed = true;
	}

	public boolean isCommitted() {
		return this.committed;
	}

	/** Record that work under this lock was canceled before it had finished. */
	public void markCanceled() {
		this.canceled = true;
	}

	public boolean isCanceled() {
		return this.canceled;
	}

	/**
	 * Return a new exception that reports the loss of this lock, or {@code null} if the
	 * lock is valid or was released normally.
	 */
	public @Nullable LockLostException findLoss() {
		try {
			this.handle.ensureValid();
			return null;
		}
		catch (LockLostException ex) {
			return this.committed ? afterCommit(ex) : ex;
		}
		catch (IllegalStateException ex) {
			return null;
		}
	}

	private LockLostException loss() {
		LockLostException loss = findLoss();
		return (loss != null) ? loss : new LockLostException(this.handle.resources(),
				"The lock on " + this.handle.resources() + " was lost or released while it was still in use", null);
	}

	/** Restate a loss for a caller whose work has already been committed in part. */
	static LockLostException afterCommit(LockLostException loss) {
		return new LockLostException(loss.getResources(),
				loss.getMessage()
						+ ". A transaction may have already committed under the lock, so a retry could repeat its work",
				loss);
	}

}
