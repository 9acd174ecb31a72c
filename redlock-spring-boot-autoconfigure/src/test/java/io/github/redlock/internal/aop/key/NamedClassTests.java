/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.key;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

import io.github.redlock.CurrentLock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.support.ContextClassLoader;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.OverridingClassLoader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** Tests how an expression finds the classes that it names. */
class NamedClassTests {

	private static final String SEAT = "io.github.redlock.internal.aop.key.NamedClassTests$Seat";

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(AopAutoConfiguration.class, RedlockAutoConfiguration.class,
				DistributedLockAutoConfiguration.class))
		.withPropertyValues("redlock.mode=in-memory")
		.withBean(Seats.class);

	private void outsideApplication(Consumer<Seats> test) {
		this.runner.run((context) -> {
			Seats seats = context.getBean(Seats.class);
			ContextClassLoader.outsideApplication(() -> test.accept(seats));
		});
	}

	@Test
	void keyFindsClassThatThreadCannotSee() {
		outsideApplication((seats) -> {
			assertThat(seats.byStaticMethod(7)).containsExactly("seat:7");
			assertThat(seats.byConstructor(7)).containsExactly("7");
		});
	}

	@Test
	void conditionFindsClassThatThreadCannotSee() {
		outsideApplication((seats) -> {
			assertThat(seats.ifSeat(new Seat(7))).containsExactly("seats");
			assertThat(seats.ifSeat("other")).isEmpty();
		});
	}

	@Test
	void permitsFindClassThatThreadCannotSee() {
		outsideApplication((seats) -> assertThat(seats.withPermits()).containsExactly("row"));
	}

	@Test
	void lockedMethodKeepsClassLoaderOfCaller() {
		outsideApplication((seats) -> assertThat(seats.loader()).isSameAs(ClassLoader.getPlatformClassLoader()));
	}

	/** With DevTools, the common pool has a loader with other copies of all classes. */
	@Test
	void conditionIgnoresSecondCopyOfClass() {
		this.runner.run((context) -> ContextClassLoader.with(new OverridingClassLoader(getClass().getClassLoader()),
				() -> assertThat(context.getBean(Seats.class).ifSeat(new Seat(7))).containsExactly("seats")));
	}

	/** With DevTools, the library's loader also has the wrong copies. */
	@Test
	void usesClassLoaderOfApplicationInsteadOfLibrary() {
		this.runner.withClassLoader(new FilteredClassLoader(SEAT::equals))
			.run((context) -> assertThatIllegalArgumentException()
				.isThrownBy(() -> context.getBean(Seats.class).byStaticMethod(7))
				.withMessageContaining("EL1005E"));
	}

	@Test
	void searchesForClassOnlyOnce() {
		List<String> searches = new ArrayList<>();
		this.runner.withClassLoader(new FilteredClassLoader((String name) -> {
			if (name.equals("String")) {
				searches.add(name);
			}
			return false;
		})).run((context) -> {
			Seats seats = context.getBean(Seats.class);
			assertThat(seats.bySimpleName(1)).containsExactly("1");
			assertThat(seats.bySimpleName(2)).containsExactly("2");
			assertThat(searches).hasSize(1);
		});
	}

	public record Seat(int number) {

		public static final int PER_ROW = 2;

		public static String key(int number) {
			return "seat:" + number;
		}

	}

	public static class Seats {

		@DistributedLock(key = "T(" + SEAT + ").key(#number)")
		public List<String> byStaticMethod(int number) {
			return held();
		}

		@DistributedLock(key = "new " + SEAT + "(#number)")
		public List<String> byConstructor(int number) {
			return held();
		}

		@DistributedLock(key = "T(String).valueOf(#number)")
		public List<String> bySimpleName(int number) {
			return held();
		}

		@DistributedLock(name = "seats", condition = "#event instanceof T(" + SEAT + ")")
		public List<String> ifSeat(Object event) {
			return held();
		}

		@DistributedLock(name = "row", permitsString = "T(" + SEAT + ").PER_ROW")
		public List<String> withPermits() {
			return held();
		}

		@DistributedLock(key = "T(" + SEAT + ").key(1)")
		public ClassLoader loader() {
			return Thread.currentThread().getContextClassLoader();
		}

		private static List<String> held() {
			return CurrentLock.find().map((lock) -> List.copyOf(lock.resources())).orElse(List.of());
		}

	}

}
