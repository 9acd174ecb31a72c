/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.validation;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

import ch.qos.logback.classic.Level;
import io.github.redlock.LockMode;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.ScheduledLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.LogCapture;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.description.annotation.AnnotationDescription;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.aop.framework.AopContext;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.ReflectionUtils;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link SelfInvocationCheck}. Exactly the methods whose names start with
 * "wrong" must be reported.
 */
class SelfInvocationCheckTests {

	private static List<String> warnings(Class<?> type) {
		return LogCapture.during(() -> SelfInvocationCheck.warn(List.of(type)));
	}

	@ParameterizedTest
	@ValueSource(classes = { Stock.class, Variants.class, LockedClass.class, Importer.class, Overriding.class,
			KotlinStock.class })
	void reportsEachWrongCallerOnce(Class<?> type) {
		Set<String> wrong = new TreeSet<>();
		Stream.concat(Stream.of(ReflectionUtils.getAllDeclaredMethods(type)), Stream.of(type.getMethods()))
			.map(Method::getName)
			.filter((name) -> name.matches("wrong[A-Za-z]*"))
			.forEach(wrong::add);
		assertThat(warnings(type)).map((warning) -> warning.replaceAll("\\S*\\.(\\S+) \\(line \\d+\\) calls .*", "$1"))
			.containsExactlyInAnyOrderElementsOf(wrong);
	}

	@Test
	void warningAtStartupNamesCallerLineLockedMethodAndRemedy() {
		int line = new Checkout().payAll();
		assertThat(LogCapture.during("io.github.redlock.selfinvocation", Level.WARN,
				() -> new ApplicationContextRunner()
					.withConfiguration(AutoConfigurations.of(DistributedLockAutoConfiguration.class))
					.withBean(Redlock.class, new FakeCluster(1)::client)
					.withBean("first", Checkout.class)
					.withBean("second", Checkout.class)
					.run((context) -> assertThat(context).hasNotFailed())))
			.singleElement()
			.asString()
			.contains("Checkout.payAll (line " + line + ")", "Checkout.pay()", "another bean");
	}

	@Test
	void skipsClassThatCannotBeRead() throws Exception {
		Class<?> withoutFile = new ByteBuddy().subclass(Object.class)
			.annotateType(AnnotationDescription.Builder.ofType(DistributedLock.class).build())
			.make()
			.load(getClass().getClassLoader())
			.getLoaded();
		assertThat(warnings(withoutFile)).isEmpty();
	}

	static class Checkout {

		public int payAll() {
			return pay();
		}

		/** Return the line of the call. */
		@DistributedLock("order")
		public int pay() {
			return new Throwable().getStackTrace()[1].getLineNumber();
		}

	}

	static class Stock implements Runnable {

		Stock self;

		ObjectProvider<Stock> provider;

		@DistributedLock(name = "stock", key = "#item")
		public void sell(String item) {
		}

		@Override
		@ScheduledLock(name = "report", holdAtLeast = "1m")
		public void run() {
		}

		public void wrongPlain() {
			sell("a");
		}

		public void wrongScheduled() {
			run();
		}

		public void wrongLambda(List<String> items) {
			items.forEach((item) -> sell(item.trim()));
		}

		public void wrongReference(List<String> items) {
			items.forEach(this::sell);
		}

		public Object wrongAnonymousClass() {
			return new Object() {

				@Override
				public String toString() {
					sell("a");
					return "";
				}

			};
		}

		@DistributedLock("nightly")
		public void wrongOtherLock() {
			sell("a");
		}

		private void correctHelperOfInnerClass() {
			sell("a");
		}

		@DistributedLock(name = "stock")
		public void correctLocalClass() {
			class Local {

				void call() {
					correctHelperOfInnerClass();
				}

			}
			new Local().call();
		}

		@Scheduled(fixedDelay = 1000)
		private void wrongCalledByContainer() {
			sell("a");
		}

		public void correctField(List<String> items) {
			this.self.sell("a");
			items.forEach(this.self::sell);
		}

		public void correctProvider() {
			this.provider.getObject().sell("a");
		}

		public void correctExposedProxy() {
			((Stock) AopContext.currentProxy()).sell("a");
		}

		public void correctOtherInstances(List<Stock> others) {
			others.forEach((other) -> other.sell("a"));
			others.forEach(Stock::run);
		}

		public void correctOtherRunnable() {
			Runnable task = () -> {
			};
			task.run();
		}

		@DistributedLock(name = "stock", key = "#items")
		public void correctSameLock(List<String> items) {
			items.forEach((item) -> correctHelper());
			wrongSharedHelper();
		}

		public void correctAsOnlyItsHelperIsWrong() {
			wrongSharedHelper();
		}

		private void correctHelper() {
			sell("a");
		}

		private void wrongSharedHelper() {
			sell("a");
		}

	}

	static class Variants {

		@DistributedLock(key = "#id")
		public void write(String id) {
		}

		@DistributedLock(key = "#id", mode = LockMode.READ)
		public void read(String id) {
		}

		@DistributedLock(key = "#id")
		public void correctWriter(String id) {
			read(id);
			write(id);
		}

		@DistributedLock(key = "#id", mode = LockMode.READ)
		public void wrongReader(String id) {
			read(id);
			write(id);
		}

		@DistributedLock(key = "#other")
		public void wrongKey(String other) {
			write(other);
		}

		@DistributedLock(key = "#id", redlock = "billing")
		public void wrongNodeSet(String id) {
			write(id);
		}

	}

	@DistributedLock(name = "all")
	static class LockedClass {

		public void first() {
		}

		public void correctSecond() {
			first();
		}

	}

	interface Job {

		void start();

		default void wrongDefaultMethod() {
			start();
		}

	}

	abstract static class Template<T> implements Job {

		public void wrongTemplate(T item) {
			process(item);
		}

		protected abstract void process(T item);

		@Override
		@DistributedLock("job")
		public void start() {
		}

	}

	/** This class has bridge methods for both generics and visibility. */
	public static class Importer extends Template<String> {

		@Override
		@DistributedLock("import")
		protected void process(String item) {
		}

		public void wrongInherited() {
			start();
		}

	}

	static class Parent {

		@DistributedLock("a")
		public void locked() {
		}

		public void correctBecauseReplaced() {
			locked();
		}

	}

	static class Overriding extends Parent {

		@Override
		public void locked() {
			super.locked();
		}

		@Override
		public void correctBecauseReplaced() {
		}

		public void wrongSuper() {
			super.locked();
		}

	}

}
