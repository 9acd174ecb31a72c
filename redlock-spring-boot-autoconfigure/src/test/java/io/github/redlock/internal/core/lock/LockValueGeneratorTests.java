/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.lock;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

import io.github.redlock.support.VirtualTime;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link LockValueGenerator}. The tests use two generators with the same random
 * seed to simulate two processes that were restored from the same memory snapshot.
 */
class LockValueGeneratorTests {

	private static final long SEED = 42;

	private final VirtualTime time = new VirtualTime();

	private final VirtualTime otherTime = new VirtualTime();

	private final LockValueGenerator values = new LockValueGenerator("", this.time, () -> new Random(SEED));

	private final LockValueGenerator otherValues = new LockValueGenerator("", this.otherTime, () -> new Random(SEED));

	private static List<String> generate(LockValueGenerator values, int count) {
		return Stream.generate(values).limit(count).toList();
	}

	@Test
	void processesRestoredFromSameSnapshotGenerateDistinctValues() {
		assertThat(generate(this.values, 10)).as("before the snapshot").isEqualTo(generate(this.otherValues, 10));
		this.time.advance(Duration.ofNanos(1));
		Set<String> generated = new HashSet<>(generate(this.values, 1));
		generated.addAll(generate(this.otherValues, 1));
		this.otherTime.advance(Duration.ofNanos(1));
		generated.addAll(generate(this.values, 1000));
		generated.addAll(generate(this.otherValues, 1000));
		assertThat(generated).hasSize(2002).allMatch((value) -> value.matches("[0-9a-f]{32}"));
	}

}
