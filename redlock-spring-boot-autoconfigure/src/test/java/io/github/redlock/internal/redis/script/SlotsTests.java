/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.script;

import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;

import org.junit.jupiter.api.Test;

import org.springframework.data.redis.connection.ClusterSlotHashUtil;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link Slots}. */
class SlotsTests {

	/** The slot is part of the key names, so instances with either library must agree. */
	@Test
	void jedisAndSpringDataRedisComputeSameSlots() {
		List<String> parts = List.of("{", "}", "a", "b", ":", "7", "é", "中", "😀");
		Random random = new Random(1);
		for (int i = 0; i < 50_000; i++) {
			String key = random.ints(1 + random.nextInt(9), 0, parts.size())
				.mapToObj(parts::get)
				.collect(Collectors.joining());
			assertThat(Slots.of(key)).as(key).isEqualTo(ClusterSlotHashUtil.calculateSlot(LockKeys.bytes(key)));
		}
	}

}
