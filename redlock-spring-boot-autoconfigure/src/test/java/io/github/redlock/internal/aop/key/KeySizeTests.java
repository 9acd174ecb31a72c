/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.key;

import java.lang.management.ManagementFactory;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.CharBuffer;
import java.util.List;
import java.util.function.Function;
import java.util.stream.LongStream;

import com.sun.management.ThreadMXBean;
import io.github.redlock.CurrentLock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.ScheduledLock;
import io.github.redlock.support.LazyList;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** Tests that an oversized key is rejected before it is converted or copied. */
class KeySizeTests {

	private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

	private final LockedService<Service> application = new LockedService<>(Service.class);

	/** Measure the second call, because the first one loads classes. */
	private static void assertRejectedCheaply(Function<Object, List<String>> method, Object key, String problem) {
		assertThatIllegalArgumentException().isThrownBy(() -> method.apply(key)).withMessageContaining(problem);
		long before = THREADS.getCurrentThreadAllocatedBytes();
		assertThatIllegalArgumentException().isThrownBy(() -> method.apply(key));
		assertThat(THREADS.getCurrentThreadAllocatedBytes() - before).as("allocated bytes").isLessThan(2_000_000);
	}

	@Test
	void rejectsLongTextInEachFormWithoutCopyingIt() {
		String text = "x".repeat(5_000_000);
		this.application.run((service) -> {
			for (Object key : List.of(text, CharBuffer.wrap(text), new Pair("a", new Pair(text, "b")))) {
				assertRejectedCheaply(service::named, key, "at most 65536");
				assertRejectedCheaply(service::named, List.of("a", key), "at most 65536");
				assertRejectedCheaply(service::template, key, "at most 65536");
			}
		});
	}

	@Test
	void nameCountsTowardLength() {
		String longest = "x".repeat(65_536 - "item:".length());
		this.application.run((service) -> {
			assertThat(service.named(longest)).containsExactly("item:" + longest);
			assertThatIllegalArgumentException().isThrownBy(() -> service.named(longest + "x"))
				.withMessageContaining("65537 characters");
		});
	}

	@Test
	void rejectsLongNameAtStartup() {
		this.application.runner()
			.withBean(Job.class)
			.withPropertyValues("job=" + "x".repeat(65_537))
			.run((context) -> assertThat(context).getFailure().hasStackTraceContaining("65537 characters"));
		this.application.runner()
			.withBean(Job.class)
			.withPropertyValues("job=report")
			.run((context) -> assertThat(context).hasNotFailed());
	}

	@Test
	void methodCanReduceLongTextToKey() {
		this.application.run((service) -> assertThat(service.digest("x".repeat(1_000_000))).containsExactly("1000000"));
	}

	@Test
	void readsHugeCollectionOnlyUpToLimit() {
		LazyList<Integer> ids = new LazyList<>(2_000_000, (i) -> i);
		this.application.run((service) -> assertThatIllegalArgumentException().isThrownBy(() -> service.named(ids))
			.withMessageContainingAll("Service.named", "at most 1000", "in batches"));
		assertThat(ids.reads()).isEqualTo(1001);
	}

	@Test
	void rejectsHugeArrayWithoutCopyingIt() {
		long[] ids = LongStream.range(0, 1_000_000).toArray();
		this.application.run((service) -> {
			assertRejectedCheaply(service::named, ids, "at most 1000");
			assertRejectedCheaply(service::named, LongStream.of(ids).boxed().toArray(), "at most 1000");
		});
	}

	@Test
	void rejectsManyLongKeysWithoutCopyingThem() {
		List<String> keys = LongStream.range(0, 100).mapToObj((i) -> "x".repeat(50_000) + i).toList();
		this.application.run((service) -> assertRejectedCheaply(service::named, keys, "at most 1048576"));
	}

	@Test
	void countsDistinctKeysOfAllExpressions() {
		List<Integer> repeated = new LazyList<>(5000, (i) -> i % 1000);
		this.application.run((service) -> {
			assertThat(service.two(repeated, 999)).hasSize(1000);
			assertThatIllegalArgumentException().isThrownBy(() -> service.two(repeated, 1000))
				.withMessageContaining("at most 1000");
		});
	}

	@Test
	void rejectsHugeNumberWithoutWritingItOut() {
		BigInteger huge = BigInteger.TEN.pow(20_000);
		this.application.run((service) -> {
			for (Object key : List.of(huge, huge.negate(), new BigDecimal(huge, 20_000), new Pair(1, huge),
					BigInteger.TEN.pow(1000), new BigDecimal("1E+1000"), new BigDecimal("1E-1001"),
					new BigDecimal(BigInteger.ONE, Integer.MIN_VALUE))) {
				assertRejectedCheaply(service::named, key, "at most 1000 digits");
			}
		});
	}

	@Test
	void acceptsLongestNumbers() {
		String nines = "9".repeat(1000);
		this.application.run((service) -> {
			for (String text : List.of(nines, "-" + nines, "0." + nines, "1" + "0".repeat(999))) {
				assertThat(service.named(new BigDecimal(text))).containsExactly("item:" + text);
			}
			assertThat(service.named(new BigInteger(nines))).containsExactly("item:" + nines);
			assertThat(service.named(new double[] { Double.MIN_VALUE, Double.MAX_VALUE })).hasSize(2);
		});
	}

	record Pair(Object first, Object second) {
	}

	static class Job {

		@ScheduledLock(name = "${job}", key = "#tenant", holdAtLeast = "1m")
		public void run(String tenant) {
		}

	}

	static class Service {

		@DistributedLock(name = "item", key = "#key")
		public List<String> named(Object key) {
			return CurrentLock.get().resources();
		}

		@DistributedLock(key = "item-#{#key}")
		public List<String> template(Object key) {
			return CurrentLock.get().resources();
		}

		@DistributedLock(key = { "#first", "#second" })
		public List<String> two(Object first, Object second) {
			return CurrentLock.get().resources();
		}

		@DistributedLock(key = "#root.target.reduce(#text)")
		public List<String> digest(String text) {
			return CurrentLock.get().resources();
		}

		public int reduce(String text) {
			return text.length();
		}

	}

}
