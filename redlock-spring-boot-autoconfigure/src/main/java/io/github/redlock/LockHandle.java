package io.github.redlock;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * One held lock. It stays the same object, with the same value and the same fencing
 * token, however often it is extended; this differs from node-redlock, whose
 * {@code extend} returns another lock, because try-with-resources needs one variable.
 * <p>
 * Thread-safe; it may be released on another thread than the one that acquired it.
 * <pre>{@code
 * try (LockHandle lock = redlock.acquire("order:42", Duration.ofSeconds(10))) {
 *     orders.pay(42, lock.fencingToken());
 * }
 * }</pre>
 *
 * @since 0.1.0
 */
public interface LockHandle extends AutoCloseable {

	/**
	 * What is locked.
	 * @return the resources, in the order given, without duplicates
	 */
	List<String> resources();

	/**
	 * The random value that proves ownership on the nodes. A secret: do not log it. It is
	 * not a fencing token: where a holder hands the lock over to the next one in its
	 * process without asking a node, both have the same value, one after the other.
	 * @return 128 random bits in hexadecimal, perhaps with the name of the owner in front
	 */
	String value();

	/**
	 * The time to live last sent to the nodes.
	 * @return the ttl
	 */
	Duration ttl();

	/**
	 * How long the lock is certain to hold if nothing extends it: until the start of the
	 * winning request + ttl - drift, by the monotonic clock.
	 * @return the time left; zero once the lock is lost, expired or released
	 */
	Duration remainingValidity();

	/**
	 * Whether the lock is held right now. Reads the clock, so the answer is right even if
	 * this process was paused for minutes; but a pause may also follow the answer, which
	 * is what the {@link #fencingToken()} is for.
	 * @return {@code true} while the lock is valid
	 */
	boolean isValid();

	/**
	 * A number that is larger for every later holder of the same resource. Store it with
	 * the data you protect, before you read what a write depends on: {@code UPDATE ...
	 * SET fence = :token WHERE id = :id AND fence <= :token}. Stop if that changes no
	 * row, and let each write ask for {@code fence = :token}. (A token that is compared
	 * only by the write loses updates: a holder that was paused between its read and its
	 * write is accepted as long as its successor has only read.) Compare tokens, never
	 * subtract them.
	 * @return a positive number below 2^53
	 * @throws IllegalStateException if fencing is switched off, or others may hold the
	 * resource at the same time: a store that compares tokens would refuse all but the
	 * last of them
	 */
	long fencingToken();

	/**
	 * Return the mode in which the resource is locked.
	 * @return {@link LockMode#READ} for a read lock, otherwise {@link LockMode#EXCLUSIVE}
	 */
	LockMode mode();

	/**
	 * Return the size of the semaphore that this handle is a permit of.
	 * @return the number of permits, or 1 for an exclusive lock or a read lock
	 * @see LockOptions.Builder#permits(int)
	 */
	int permits();

	/**
	 * The acquisition's attempts, the last of which won. Where a holder of the same
	 * process handed the lock over without asking a node, that is the one by which it was
	 * won from the nodes.
	 * @return the attempts with every node's vote, first to last; of more than six, the
	 * first and the last five
	 */
	List<LockAttempt> attempts();

	/**
	 * The signal that the lock was lost.
	 * @return a stage that completes with the loss, at most once, when the lock stops
	 * being valid before its release; it never completes otherwise. Dependent actions run
	 * on a thread where they may block
	 */
	CompletionStage<LockLostException> lost();

	/**
	 * Verify that the lock is still held, typically between two steps of a long task.
	 * Like {@link #isValid()}, this method reads the local clock and does not contact the
	 * nodes.
	 * @throws LockLostException if the lock was lost, even if it was released afterwards
	 * @throws IllegalStateException if the lock was released while it was valid
	 */
	void ensureValid();

	/**
	 * Extend by the ttl last used. Equal to {@code extend(ttl())}.
	 * @return this
	 * @throws LockLostException if the lock was lost, before or by this attempt
	 * @throws IllegalStateException if the lock was released
	 */
	default LockHandle extend() {
		return extend(ttl());
	}

	/**
	 * Set the remaining time to the given ttl, counted from now; a later extension
	 * without an argument, and auto-extension, use the same ttl. A ttl shorter than what
	 * is left makes the lock valid for less, and so has to be extended sooner; the nodes
	 * still keep the keys for the longest time they were asked for, until the release.
	 * <p>
	 * Blocks until a quorum has extended; while too few nodes answer, it tries again
	 * until the old validity ends. An interrupt ends the waiting, not the lock: the
	 * extension may or may not happen, and the lock stays valid for as long as
	 * {@link #remainingValidity()} says.
	 * @param ttl a positive whole number of milliseconds
	 * @return this
	 * @throws IllegalArgumentException if the ttl is not positive, not whole, or leaves
	 * no validity after drift; the lock is untouched
	 * @throws LockLostException if the lock was lost, before or by this attempt
	 * @throws IllegalStateException if the lock was released
	 * @throws RedlockException if the waiting thread is interrupted; its interrupt flag
	 * is set again
	 */
	LockHandle extend(Duration ttl);

	/**
	 * {@link #extend(Duration)} without blocking.
	 * @param ttl a positive whole number of milliseconds
	 * @return this lock, or exceptionally what {@code extend} throws
	 */
	CompletableFuture<LockHandle> extendAsync(Duration ttl);

	/**
	 * Convert this exclusive lock to a {@link LockMode#READ read lock} without releasing
	 * it. Each node converts its key atomically, so no writer can acquire the lock in
	 * between. The downgrade does not wait in the queue. Readers that are not queued
	 * behind a writer proceed. The TTL restarts, as with {@link #extend()}.
	 * <p>
	 * This handle is a read lock from the start of the call, whatever the outcome: finish
	 * all writes first. A read lock has no {@link #fencingToken() fencing token}.
	 * <p>
	 * Blocks until a quorum has confirmed the downgrade. If too few nodes respond, it is
	 * retried until the validity ends. If the thread is interrupted, this method returns
	 * with the interrupt flag set, and the downgrade continues in the background. For a
	 * lock that is already a read lock, this method only extends it.
	 * @return this handle
	 * @throws IllegalStateException if this is a semaphore permit or a lock on several
	 * resources, if an outer scope of this thread needs the write lock, or if the lock
	 * was released; the lock is unchanged
	 * @throws LockLostException if the lock was lost before or during the downgrade
	 */
	LockHandle downgrade();

	/**
	 * Give up this handle but keep the resources locked, so that another request or
	 * process can {@link Redlock#resume(String) resume} the lock. The lock expires one
	 * {@link #ttl() TTL} from now (or at its {@code maxHold}) unless it is resumed. It is
	 * no longer extended, and it outlives this process.
	 * <p>
	 * This handle becomes invalid at the start of the call. That is not a loss:
	 * afterward, {@link #close()} and {@link #release()} do nothing. Blocks until a
	 * quorum has confirmed, for at most one command timeout, and ignores interrupts.
	 * @return a URL-safe reference of at most 4096 characters. Treat it as a secret,
	 * because it is sufficient to take over the lock. It contains the resource names,
	 * encoded but not encrypted
	 * @throws IllegalStateException if the lock was already released or detached, if it
	 * belongs to a scope such as a callback or an annotated method, or if the resource
	 * names do not fit into a reference; the lock is unchanged
	 * @throws LockLostException if the lock was already lost or no quorum confirmed; the
	 * lock is then released
	 */
	String detach();

	/**
	 * Release the lock. It turns invalid on our side first; then every node is told. With
	 * {@link LockOptions.Builder#holdAtLeast holdAtLeast} the nodes keep the resource
	 * locked until that time is over.
	 * <p>
	 * Blocks until a quorum agrees or all nodes have responded, at most one command
	 * timeout, and returns at once if the lock is known to be lost. An interrupt does not
	 * cut it short; the interrupt flag stays set. Releasing twice is harmless and gives
	 * the same answer again. With {@link LockOptions.Builder#asyncRelease asyncRelease},
	 * this method does not wait and reports only a loss that is already known.
	 * @return {@code true} if the lock was valid until now; {@code false} if it had been
	 * lost before, which is never an error here
	 * @throws LockReleaseException if too few nodes confirmed; see there
	 * @throws IllegalStateException if the lock was reentered and an outer scope of this
	 * thread still needs it; the lock stays held. This applies to every release method
	 */
	default boolean release() {
		return release(Duration.ZERO);
	}

	/**
	 * {@link #release() Release} the lock, and have the nodes keep the resource locked
	 * for a while longer, so that nobody gets it before: for jobs that are done sooner
	 * than the clock of another machine reaches the time at which they are due.
	 * @param rest how much longer, at most {@link Redlock#MAX_TTL};
	 * {@link LockOptions.Builder#holdAtLeast holdAtLeast} may make it more
	 * @return {@code true} if the lock was valid until now
	 * @throws IllegalArgumentException if the rest is negative or too long; the lock is
	 * held still
	 * @throws LockReleaseException if too few nodes confirmed; see there
	 */
	boolean release(Duration rest);

	/**
	 * {@link #release()} without blocking.
	 * @return what {@code release} returns, or exceptionally what it throws
	 */
	CompletableFuture<Boolean> releaseAsync();

	/**
	 * Release the lock at the end of a try-with-resources block. A loss is never silent:
	 * it is thrown (where the block itself threw, Java attaches it as suppressed). A
	 * release that too few nodes confirmed is not thrown, since the work in the block was
	 * protected; it is logged and reported to listeners.
	 * @throws LockLostException if the lock was lost before
	 */
	@Override
	void close();

}
