package io.github.redlock.sample;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.LongFunction;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import org.springframework.core.io.ClassPathResource;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Compares three ways to check fencing tokens when a lock holder pauses for longer than
 * its TTL. Each statement runs in its own transaction to allow every possible
 * interleaving.
 */
class FencingTests {

	private static final int SEATS = 5;

	private static final int STEPS_PER_SALE = 3;

	private final SingleConnectionDataSource database = new SingleConnectionDataSource(
			"jdbc:h2:mem:" + UUID.randomUUID(), true);

	private final JdbcClient jdbc = JdbcClient.create(this.database);

	private final ShowRepository shows = new ShowRepository(this.jdbc);

	FencingTests() {
		new ResourceDatabasePopulator(new ClassPathResource("schema.sql")).execute(this.database);
		this.jdbc.sql("INSERT INTO show (name, capacity, available) VALUES ('opera', :seats, :seats)")
			.param("seats", SEATS)
			.update();
	}

	@AfterEach
	void close() {
		this.database.destroy();
	}

	private int available() {
		return this.shows.find("opera").available();
	}

	/**
	 * Simulate two lock holders. The first holder loses its lock after it reads and
	 * before it writes. The second holder reads before the first holder writes.
	 */
	private List<Holder> loseLockBetweenReadAndWrite(LongFunction<Holder> holderFactory) {
		Holder first = holderFactory.apply(1);
		first.prepare();
		first.read();
		Holder second = holderFactory.apply(2);
		second.prepare();
		second.read();
		first.write();
		second.write();
		return List.of(first, second);
	}

	@Test
	void losesUpdateWhenTokenIsCheckedOnlyOnWrite() {
		List<Holder> holders = loseLockBetweenReadAndWrite(CheckOnWrite::new);
		assertThat(holders).extracting(Holder::sold).as("seats sold by each holder").containsExactly(1, 1);
		assertThat(available()).as("available seats").isEqualTo(SEATS - 1);
	}

	@Test
	void rejectsStaleWriteWhenTokenIsRegisteredBeforeRead() {
		List<Holder> holders = loseLockBetweenReadAndWrite(RegisterBeforeRead::new);
		assertThat(holders).extracting(Holder::sold).containsExactly(0, 1);
		assertThat(available()).isEqualTo(SEATS - 1);
	}

	@Test
	void rejectsSecondWriteWhenTokenChangedSinceRead() {
		List<Holder> holders = loseLockBetweenReadAndWrite(CompareAndSet::new);
		assertThat(holders).extracting(Holder::sold).containsExactly(1, 0);
		assertThat(available()).isEqualTo(SEATS - 1);
	}

	@Test
	void rejectsHolderThatPausesBeforeRegisteringToken() {
		Holder first = new RegisterBeforeRead(1);
		Holder second = new RegisterBeforeRead(2);
		second.prepare();
		first.prepare();
		second.read();
		second.write();
		first.read();
		first.write();
		assertThat(first.sold()).isZero();
		assertThat(second.sold()).isEqualTo(1);
		assertThat(available()).isEqualTo(SEATS - 1);
	}

	@Test
	void rejectsUpdatesWithStaleToken() {
		this.shows.registerToken("opera", 2);
		assertThatExceptionOfType(ShowRepository.StaleTokenException.class)
			.isThrownBy(() -> this.shows.setAvailable("opera", 0, 1));
		assertThatExceptionOfType(ShowRepository.StaleTokenException.class)
			.isThrownBy(() -> this.shows.setCapacity("opera", 0, 1));
		assertThat(this.shows.find("opera")).isEqualTo(new Show("opera", SEATS, SEATS, 0, 2));
	}

	@Test
	void allowsMultipleWritesWithSameToken() {
		Holder holder = new RegisterBeforeRead(1);
		for (int sold = 1; sold <= 2; sold++) {
			holder.prepare();
			holder.read();
			holder.write();
			assertThat(available()).isEqualTo(SEATS - sold);
		}
	}

	@Test
	void safeStrategiesPreventLostUpdatesInEveryInterleaving() {
		assertThat(lostUpdates(CheckOnWrite::new)).as("lost updates with the unsafe strategy").isNotEmpty();
		assertThat(lostUpdates(RegisterBeforeRead::new)).isEmpty();
		assertThat(lostUpdates(CompareAndSet::new)).isEmpty();
	}

	private List<String> lostUpdates(LongFunction<Holder> holderFactory) {
		List<String> lostUpdates = new ArrayList<>();
		int steps = 3 * STEPS_PER_SALE;
		for (int order = 0; order < 1 << steps; order++) {
			int secondHolderSteps = Integer.bitCount(order);
			if (secondHolderSteps == STEPS_PER_SALE || secondHolderSteps == 2 * STEPS_PER_SALE) {
				this.jdbc.sql("UPDATE show SET available = :seats, fencing_token = 0").param("seats", SEATS).update();
				List<Holder> holders = List.of(holderFactory.apply(1), holderFactory.apply(2));
				StringBuilder schedule = new StringBuilder();
				for (int i = 0; i < steps; i++) {
					int turn = order >> i & 1;
					schedule.append(turn + 1);
					holders.get(turn).step();
				}
				if (available() != SEATS - holders.get(0).sold() - holders.get(1).sold()) {
					lostUpdates.add(schedule.toString());
				}
			}
		}
		return lostUpdates;
	}

	@Test
	void uniqueConstraintRejectsDuplicateSeat() {
		this.shows.addTicket("opera", 1, "ann");
		assertThatExceptionOfType(DuplicateKeyException.class)
			.isThrownBy(() -> this.shows.addTicket("opera", 1, "bob"));
		this.shows.addTicket("opera", 2, "bob");
	}

	@Test
	void registerTokenThrowsUnknownShowExceptionWhenShowDoesNotExist() {
		assertThatExceptionOfType(ShowRepository.UnknownShowException.class)
			.isThrownBy(() -> this.shows.registerToken("cinema", 1));
	}

	/**
	 * A lock holder that sells a seat in separate steps. A test can therefore interleave
	 * the steps of two holders.
	 */
	private abstract static class Holder {

		private int step;

		private int sold;

		int sold() {
			return this.sold;
		}

		void recordSale() {
			this.sold++;
		}

		void step() {
			switch (this.step++ % STEPS_PER_SALE) {
				case 0 -> prepare();
				case 1 -> read();
				default -> write();
			}
		}

		abstract void prepare();

		abstract void read();

		abstract void write();

	}

	/**
	 * A lock holder that checks the fencing token only on write. This strategy allows
	 * lost updates.
	 */
	private final class CheckOnWrite extends Holder {

		private final long token;

		private int available;

		CheckOnWrite(long token) {
			this.token = token;
		}

		@Override
		void prepare() {
		}

		@Override
		void read() {
			this.available = available();
		}

		@Override
		void write() {
			int updated = FencingTests.this.jdbc.sql(
					"UPDATE show SET available = :available, fencing_token = :token WHERE name = 'opera' AND fencing_token < :token")
				.param("available", this.available - 1)
				.param("token", this.token)
				.update();
			if (updated == 1) {
				recordSale();
			}
		}

	}

	/**
	 * A lock holder that registers its fencing token before reading, as
	 * {@link TicketService} does.
	 */
	private final class RegisterBeforeRead extends Holder {

		private final long token;

		private boolean rejected;

		private int available;

		RegisterBeforeRead(long token) {
			this.token = token;
		}

		@Override
		void prepare() {
			runUnlessRejected(() -> FencingTests.this.shows.registerToken("opera", this.token));
		}

		@Override
		void read() {
			this.available = available();
		}

		@Override
		void write() {
			runUnlessRejected(() -> {
				FencingTests.this.shows.setAvailable("opera", this.available - 1, this.token);
				recordSale();
			});
		}

		private void runUnlessRejected(Runnable statement) {
			try {
				if (!this.rejected) {
					statement.run();
				}
			}
			catch (ShowRepository.StaleTokenException ex) {
				this.rejected = true;
			}
		}

	}

	/**
	 * A lock holder that writes only if the stored fencing token has not changed since
	 * the holder read it. This strategy supports only one write per lock. A second write
	 * would leave the token unchanged, so other holders could not detect that write.
	 */
	private final class CompareAndSet extends Holder {

		private final long token;

		private Show read;

		CompareAndSet(long token) {
			this.token = token;
		}

		@Override
		void prepare() {
		}

		@Override
		void read() {
			this.read = FencingTests.this.shows.find("opera");
		}

		@Override
		void write() {
			int updated = FencingTests.this.jdbc.sql("""
					UPDATE show SET available = :available, fencing_token = :token
					WHERE name = 'opera' AND fencing_token = :read AND fencing_token < :token""")
				.param("available", this.read.available() - 1)
				.param("token", this.token)
				.param("read", this.read.fencingToken())
				.update();
			if (updated == 1) {
				recordSale();
			}
		}

	}

}
