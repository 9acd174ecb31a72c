package io.github.redlock.sample.demo;

import java.time.Duration;

import io.github.redlock.CurrentLock;
import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.sample.Show;
import io.github.redlock.sample.ShowRepository;

import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Sells tickets with and without a lock, optionally pausing between the read and the
 * write. The buyer number is used as the seat number. If the seat number were derived
 * from the inventory, the unique constraint on seats would reject the duplicate tickets
 * and hide the overselling.
 */
@Service
@ConditionalOnDemo
class DemoTicketService {

	private static final Duration PAYMENT_TIME = Duration.ofMillis(40);

	private static final Duration SHORT_TTL = Duration.ofMillis(700);

	private static final Duration MAX_PAUSE = Duration.ofSeconds(3);

	private static final int POLL_MILLIS = 20;

	private static final LockOptions NO_RENEWAL = LockOptions.builder()
		.ttl(SHORT_TTL)
		.waitTime(Duration.ofSeconds(60))
		.autoExtend(false)
		.build();

	private final Redlock redlock;

	private final ShowRepository shows;

	private final DemoRepository repository;

	private final TransactionTemplate transaction;

	DemoTicketService(Redlock redlock, ShowRepository shows, DemoRepository repository,
			TransactionTemplate transaction) {
		this.redlock = redlock;
		this.shows = shows;
		this.repository = repository;
		this.transaction = transaction;
	}

	/**
	 * Sell a ticket while holding the lock for the show.
	 * @return {@code true} if a ticket was sold, or {@code false} if the show is sold out
	 */
	@DistributedLock(name = "show", key = "#show", ttl = 10_000, waitTime = 60_000)
	@Transactional
	public boolean sell(String show, int buyer) throws InterruptedException {
		long token = CurrentLock.get().fencingToken();
		this.shows.registerToken(show, token);
		Show current = this.shows.find(show);
		if (current.available() <= 0) {
			return false;
		}
		Thread.sleep(PAYMENT_TIME.toMillis());
		this.shows.setAvailable(show, current.available() - 1, token);
		this.shows.addTicket(show, buyer, "buyer " + buyer);
		return true;
	}

	/**
	 * Sell a ticket without a lock or fencing token. Concurrent calls oversell the show.
	 * @return {@code true} if a ticket was sold, or {@code false} if the show is sold out
	 */
	public boolean sellWithoutLock(String show, int buyer) throws InterruptedException {
		Show current = this.shows.find(show);
		if (current.available() <= 0) {
			return false;
		}
		Thread.sleep(PAYMENT_TIME.toMillis());
		this.repository.setAvailableUnfenced(show, current.available() - 1);
		this.shows.addTicket(show, buyer, "buyer " + buyer);
		return true;
	}

	/**
	 * Sell a ticket, but pause before the write until the lock has expired and another
	 * buyer has acquired the lock. The read runs outside a transaction because an open
	 * transaction would hold a row lock and block the other buyers.
	 * @return {@code true} if a ticket was sold, or {@code false} if the show is sold out
	 * @throws ShowRepository.StaleTokenException if another buyer registered a higher
	 * token during the pause
	 */
	public boolean sellWithPause(String show, int buyer) throws InterruptedException {
		LockHandle lock = this.redlock.acquire("show:" + show, NO_RENEWAL);
		try {
			long token = lock.fencingToken();
			this.shows.registerToken(show, token);
			Show current = this.shows.find(show);
			if (current.available() <= 0) {
				return false;
			}
			pauseUntilTokenIsStale(lock, show);
			this.transaction.executeWithoutResult((status) -> {
				this.shows.setAvailable(show, current.available() - 1, token);
				this.shows.addTicket(show, buyer, "buyer " + buyer);
			});
			return true;
		}
		finally {
			lock.release();
		}
	}

	private void pauseUntilTokenIsStale(LockHandle lock, String show) throws InterruptedException {
		long start = System.nanoTime();
		while (lock.isValid() || (this.shows.find(show).fencingToken() == lock.fencingToken()
				&& System.nanoTime() - start < MAX_PAUSE.toNanos())) {
			Thread.sleep(POLL_MILLIS);
		}
	}

	/**
	 * Sell a ticket without a lock, pausing before the write. The stale write succeeds
	 * because no fencing token is checked.
	 * @return {@code true} if a ticket was sold, or {@code false} if the show is sold out
	 */
	public boolean sellWithPauseWithoutLock(String show, int buyer) throws InterruptedException {
		Show current = this.shows.find(show);
		if (current.available() <= 0) {
			return false;
		}
		Thread.sleep(SHORT_TTL.toMillis() + PAYMENT_TIME.toMillis());
		this.repository.setAvailableUnfenced(show, current.available() - 1);
		this.shows.addTicket(show, buyer, "buyer " + buyer);
		return true;
	}

}
