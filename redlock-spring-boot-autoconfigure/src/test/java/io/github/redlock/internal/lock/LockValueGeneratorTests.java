package io.github.redlock.internal.lock;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

import io.github.redlock.testing.VirtualTime;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Values of processes that were restored from one snapshot: their stock is the same, and
 * so is their generator.
 */
class LockValueGeneratorTests {

	private static final long SEED = 42;

	private final VirtualTime time = new VirtualTime();

	private final VirtualTime otherTime = new VirtualTime();

	private final LockValueGenerator values = new LockValueGenerator("", this.time, () -> new Random(SEED));

	private final LockValueGenerator otherValues = new LockValueGenerator("", this.otherTime, () -> new Random(SEED));

	private static List<String> draw(LockValueGenerator values, int count) {
		return Stream.generate(values).limit(count).toList();
	}

	@Test
	void processesFromOneSnapshotNeverDrawTheSameValueAgain() {
		assertThat(draw(this.values, 10)).as("before the snapshot").isEqualTo(draw(this.otherValues, 10));
		this.time.advance(Duration.ofNanos(1));
		Set<String> drawn = new HashSet<>(draw(this.values, 1));
		drawn.addAll(draw(this.otherValues, 1));
		this.otherTime.advance(Duration.ofNanos(1));
		drawn.addAll(draw(this.values, 1000));
		drawn.addAll(draw(this.otherValues, 1000));
		assertThat(drawn).hasSize(2002).allMatch((value) -> value.matches("[0-9a-f]{32}"));
	}

}
