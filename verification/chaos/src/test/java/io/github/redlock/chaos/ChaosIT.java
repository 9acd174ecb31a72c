package io.github.redlock.chaos;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

import io.github.redlock.chaos.Event.Type;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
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

	@Test
	void locksStaySafeAndAvailableUnderFaults(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
			throws Exception {
		long seed = Long.getLong("chaos.seed", 1);
		int seconds = Integer.getInteger("chaos.seconds", 60);
		try (ChaosRun run = new ChaosRun(directory, seed)) {
			List<Event> history = run.run(Duration.ofSeconds(seconds));
			Files.write(directory.resolve("history"),
					history.stream().sorted(Comparator.comparingLong(Event::time)).map(Event::toString).toList());
			HistoryChecker checker = new HistoryChecker(history);
			List<String> violations = checker.check();
			System.out.println("Chaos seed " + seed + ": " + checker.summary());
			assertThat(violations.stream().limit(20)).as("%d violations; see %s", violations.size(), directory)
				.isEmpty();
			assertThat(checker.all(Type.GRANTED).size()).as("granted locks").isGreaterThan(10 * seconds);
		}
	}

}
