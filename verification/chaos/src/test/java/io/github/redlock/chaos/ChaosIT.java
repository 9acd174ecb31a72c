/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.chaos;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

import io.github.redlock.chaos.Event.Type;
import io.github.redlock.support.DatabaseServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Verifies safety and availability under random faults. The {@code chaos.seconds} and
 * {@code chaos.seed} system properties control the duration and the fault sequence.
 * Histories and logs are kept if the test fails.
 */
@Tag("long")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Pausing a process requires signals")
class ChaosIT {

	private static final long SEED = Long.getLong("chaos.seed", 1);

	private static final int SECONDS = Integer.getInteger("chaos.seconds", 60);

	private final DatabaseServer database = DatabaseServer.postgresql();

	private final Ledger ledger = new Ledger(this.database.jdbc());

	@TempDir(cleanup = CleanupMode.ON_SUCCESS)
	private Path directory;

	@BeforeEach
	void createLedger() {
		this.ledger.create();
	}

	@AfterEach
	void stopDatabase() {
		this.database.close();
	}

	@Test
	void locksStaySafeAndAvailableUnderFaults() throws Exception {
		try (ChaosRun run = new ChaosRun(this.directory, SEED, this.database, true)) {
			List<Event> history = save(run.run(Duration.ofSeconds(SECONDS)));
			HistoryChecker checker = new HistoryChecker(history);
			List<String> violations = checker.check();
			System.out.println("Chaos seed " + SEED + ": " + checker.summary());
			assertThat(violations.stream().limit(20)).as("%d violations; see %s", violations.size(), this.directory)
				.isEmpty();
			assertThat(checker.all(Type.GRANTED).size()).as("granted locks").isGreaterThan(10 * SECONDS);
			assertThat(this.ledger.check(history)).isEmpty();
		}
	}

	@Test
	void fencingTableLosesNoUpdateWhenAssumptionsAreBroken() throws Exception {
		try (ChaosRun run = new ChaosRun(this.directory, SEED, this.database, true)) {
			List<Event> history = save(run.runBeyondAssumptions(Duration.ofSeconds(SECONDS)));
			assertThat(this.ledger.check(history)).isEmpty();
			assertThat(history).filteredOn((event) -> event.type() == Type.ERROR).isEmpty();
			assertThat(this.ledger.balance()).isGreaterThan(SECONDS);
		}
	}

	@Test
	@DisabledIfSystemProperty(named = "skip-repetitions", matches = "true",
			disabledReason = "The explorer also shows lost updates without the table")
	void updatesAreLostWithoutFencingTableWhenAssumptionsAreBroken() throws Exception {
		try (ChaosRun run = new ChaosRun(this.directory, SEED, this.database, false)) {
			List<String> violations = this.ledger.check(save(run.runBeyondAssumptions(Duration.ofSeconds(40))));
			System.out.println("Without fencing: " + violations);
			assertThat(violations).singleElement().asString().endsWith("updates were lost");
		}
	}

	private List<Event> save(List<Event> history) throws IOException {
		Files.write(this.directory.resolve("history"),
				history.stream().sorted(Comparator.comparingLong(Event::time)).map(Event::toString).toList());
		System.out.println("Ledger: balance " + this.ledger.balance() + ", calls "
				+ history.stream()
					.filter((event) -> event.type() == Type.BOOKED)
					.collect(Collectors.groupingBy(Event::text, Collectors.counting())));
		return history;
	}

}
