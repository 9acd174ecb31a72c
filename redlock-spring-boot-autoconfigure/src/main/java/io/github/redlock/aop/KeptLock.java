package io.github.redlock.aop;

import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.annotation.LockLossPolicy;
import io.github.redlock.spi.HeldLock;

import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * A lock whose method has ended, and whose release waits for the end of a transaction
 * that was begun outside. Before that, the next holder could read what is not committed
 * yet. If the lock is lost before the commit, there is no commit.
 * <p>
 * Until then it stays with its thread, where nested calls join it; another thread may end
 * the transaction. Asynchronous work that has joined the lock keeps it for longer: nobody
 * else would hold it for that work.
 */
final class KeptLock implements TransactionSynchronization {

	/**
	 * The last one comes first. Those of all threads, because work that has joined one
	 * may be anywhere.
	 */
	private static final Deque<KeptLock> KEPT = new ConcurrentLinkedDeque<>();

	private final Thread thread = Thread.currentThread();

	private final HeldLock held;

	private final LockLossPolicy onLost;

	/** The transaction, and the asynchronous work that has joined. */
	private final AtomicInteger users = new AtomicInteger(1);

	private volatile boolean over;

	private KeptLock(HeldLock held, LockLossPolicy onLost) {
		this.held = held;
		this.onLost = onLost;
	}

	/**
	 * Keep a lock until the transaction of this thread ends.
	 * @return {@code false} if there is none
	 */
	static boolean keep(HeldLock held, LockLossPolicy onLost) {
		if (!TransactionSynchronizationManager.isActualTransactionActive()
				|| !TransactionSynchronizationManager.isSynchronizationActive()) {
			return false;
		}
		KeptLock kept = new KeptLock(held, onLost);
		TransactionSynchronizationManager.registerSynchronization(kept);
		KEPT.addFirst(kept);
		return true;
	}

	/**
	 * The locks that calls on this thread may join.
	 */
	static List<HeldLock> ofThisThread() {
		return KEPT.stream()
			.filter((kept) -> kept.thread.equals(Thread.currentThread()) && !kept.over)
			.map((kept) -> kept.held)
			.toList();
	}

	/**
	 * Asynchronous work joins locks. Those that are kept stay until it has ended.
	 * @return to be run once, when it has ended
	 * @throws LockLostException if one of them is being released, or was
	 */
	static Runnable join(List<LockHandle> locks) {
		List<KeptLock> joined = new ArrayList<>();
		Runnable end = () -> joined.forEach((kept) -> kept.end(HeldLock::releaseInBackground));
		for (LockHandle lock : locks) {
			Optional<KeptLock> kept = KEPT.stream().filter((each) -> each.held.lock().equals(lock)).findFirst();
			if (kept.map(KeptLock::begin).orElseGet(lock::isValid)) {
				kept.ifPresent(joined::add);
			}
			else {
				end.run();
				throw HeldLock.lostBefore(lock);
			}
		}
		return end;
	}

	private boolean begin() {
		return this.users.getAndUpdate((count) -> (count > 0) ? count + 1 : 0) > 0;
	}

	private void end(Consumer<LockHandle> release) {
		if (this.users.decrementAndGet() == 0) {
			try {
				release.accept(this.held.lock());
			}
			finally {
				KEPT.remove(this);
			}
		}
	}

	@Override
	public void beforeCommit(boolean readOnly) {
		if (this.onLost != LockLossPolicy.LOG && HeldLock.isLost(this.held.lock())) {
			throw HeldLock.loss(this.held.lock());
		}
	}

	@Override
	public void afterCompletion(int status) {
		this.over = true;
		// What goes wrong here is logged and published; the transaction is over.
		end(HeldLock::release);
	}

}
