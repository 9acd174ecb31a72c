/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.net.ConnectException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.github.redlock.internal.core.concurrent.TimeSource;
import io.github.redlock.internal.core.concurrent.TimeSource.Cancellable;
import io.github.redlock.support.LogCapture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

/** Tests when a {@link TableOpening} makes its attempts. The test runs its timer. */
class TableOpeningTests {

	private final BlockingQueue<Runnable> timer = new LinkedBlockingQueue<>();

	private final List<Duration> delays = new CopyOnWriteArrayList<>();

	private final Queue<Thread> attempts = new ConcurrentLinkedQueue<>();

	private final AtomicLong now = new AtomicLong();

	private final TimeSource time = mock();

	private volatile Runnable beforeAttempt = () -> {
	};

	private JdbcTemplate jdbc;

	private TableOpening opening;

	@BeforeEach
	void createEmptyDatabase(@TempDir Path directory) {
		given(this.time.nanoTime()).willAnswer((call) -> this.now.get());
		given(this.time.schedule(anyLong(), any())).willAnswer((call) -> {
			this.delays.add(Duration.ofNanos(call.getArgument(0)));
			Runnable task = call.getArgument(1);
			this.timer.add(task);
			return (Cancellable) () -> this.timer.remove(task);
		});
		DataSource database = new DriverManagerDataSource("jdbc:h2:" + directory.resolve("shop"));
		this.jdbc = new JdbcTemplate(database);
		this.opening = new TableOpening((mayCreate) -> {
			this.attempts.add(Thread.currentThread());
			this.beforeAttempt.run();
			return FencingTable.open(database, FencingTableName.DEFAULT, mayCreate);
		}, new CreationRules(MissingTable::isSafeToCreate, Map::of, this.now::get), false, this.time);
	}

	private void failToOpen() {
		assertThatExceptionOfType(FencingObstacle.class).isThrownBy(this.opening::open);
		awaitAttempts(1);
	}

	private void retry() {
		int earlier = this.attempts.size();
		this.timer.remove().run();
		awaitAttempts(earlier + 1);
	}

	private void awaitAttempts(int count) {
		await().pollInterval(Duration.ofMillis(5))
			.until(() -> this.attempts.size() == count && this.attempts.stream().noneMatch(Thread::isAlive));
	}

	@Test
	void namesTypeOfCauseWithoutMessage() {
		assertThat(FencingObstacle.unreachable(new SQLException("Failed", new ConnectException())))
			.hasMessageContaining("fencing table: java.net.ConnectException.");
	}

	@Test
	void retriesLessOftenAndLogsOnlyNewCause() {
		failToOpen();
		this.beforeAttempt = () -> {
			throw FencingObstacle.unreachable(new SQLException("Refused at " + this.attempts.size()));
		};
		assertThat(LogCapture.during(() -> IntStream.range(0, 20).forEach((i) -> retry()))).singleElement()
			.asString()
			.contains("Cannot connect");
		assertThat(this.delays).isSorted().startsWith(Duration.ofSeconds(1)).endsWith(Duration.ofSeconds(30));
	}

	@Test
	void createsTableOnceMigrationHasEndedAndThenStops() {
		failToOpen();
		for (String table : List.of("seat", "hall")) {
			this.jdbc.execute("CREATE TABLE " + table + " (id INT)");
			retry();
			this.now.addAndGet(Duration.ofSeconds(4).toNanos());
			retry();
			assertThat(this.opening.obstacle()).hasMessageContaining("stopped changing");
		}
		this.now.addAndGet(Duration.ofSeconds(1).toNanos());
		retry();
		assertThat(this.opening.obstacle()).isNull();
		assertThat(this.jdbc.queryForList("SELECT * FROM redlock_fence")).isEmpty();
		assertThat(this.timer).isEmpty();
		this.opening.suspect();
		assertThat(this.timer).as("check of the open table").hasSize(1);
	}

	@Test
	void otherTransactionsCauseOneEarlyAttemptBetweenRetries() {
		failToOpen();
		this.opening.hurry();
		awaitAttempts(2);
		this.opening.hurry();
		retry();
		this.opening.hurry();
		awaitAttempts(4);
	}

	@Test
	void callersShareOneAttempt() {
		this.jdbc.execute("CREATE TABLE seat (id INT)");
		List<Thread> callers = Stream.generate(() -> new Thread(this.opening::open)).limit(5).toList();
		this.beforeAttempt = () -> await()
			.until(() -> callers.stream().allMatch((caller) -> caller.getState() == Thread.State.TIMED_WAITING));
		callers.forEach(Thread::start);
		await().until(() -> callers.stream().noneMatch(Thread::isAlive));
		assertThat(this.opening.table()).isNotNull();
		assertThat(this.attempts).hasSize(1);
	}

	@Test
	void replacesAttemptThatHangs() {
		failToOpen();
		this.beforeAttempt = () -> {
			while (this.attempts.size() == 2 && !Thread.currentThread().isInterrupted()) {
				LockSupport.park();
			}
			throw FencingObstacle.unreachable(new SQLException("Refused"));
		};
		this.timer.remove().run();
		await().until(() -> this.attempts.size() == 2);
		this.now.addAndGet(Duration.ofSeconds(11).toNanos());
		await("the caller does not wait again").atMost(Duration.ofSeconds(5))
			.untilAsserted(() -> assertThatExceptionOfType(FencingObstacle.class).isThrownBy(this.opening::open));
		this.now.addAndGet(Duration.ofMinutes(2).toNanos());
		retry();
	}

}
