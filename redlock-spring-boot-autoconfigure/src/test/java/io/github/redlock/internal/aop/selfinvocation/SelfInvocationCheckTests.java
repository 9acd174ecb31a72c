/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.selfinvocation;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.github.redlock.LockMode;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.ScheduledLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.support.LogCapture;
import io.github.redlock.test.InMemoryLocks;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.description.annotation.AnnotationDescription;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xml.sax.InputSource;
import org.xml.sax.ext.DefaultHandler2;

import org.springframework.aop.framework.AopContext;
import org.springframework.aot.generate.DefaultGenerationContext;
import org.springframework.aot.generate.InMemoryGeneratedFiles;
import org.springframework.aot.generate.NameGenerator;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.aot.ApplicationContextAotGenerator;
import org.springframework.context.event.EventListener;
import org.springframework.javapoet.ClassName;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.ReflectionUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;

/**
 * Tests for {@link SelfInvocationCheck}. Exactly the methods whose names start with
 * "wrong" must be rejected, and those that start with "doubtful" must cause a warning.
 */
class SelfInvocationCheckTests {

	private static final Pattern CALLER = Pattern.compile("\\.(\\w+) \\(line \\d+\\) calls ");

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(DistributedLockAutoConfiguration.class, AopAutoConfiguration.class))
		.withBean(Redlock.class, () -> InMemoryLocks.create().getRedlock());

	private static List<String> warnings(Class<?> type) {
		RootBeanDefinition definition = new RootBeanDefinition(type);
		definition.setInitMethodName("doubtfulInitMethod");
		return LogCapture.during(() -> SelfInvocationCheck.check(Map.of(type, definition), UnaryOperator.identity()));
	}

	private static List<String> callers(String message) {
		return CALLER.matcher(message).results().map((match) -> match.group(1)).toList();
	}

	private static Set<String> methodsNamed(String prefix, Class<?> type) {
		return Stream.concat(Stream.of(ReflectionUtils.getAllDeclaredMethods(type)), Stream.of(type.getMethods()))
			.map(Method::getName)
			.filter((name) -> name.matches(prefix + "[A-Za-z]*"))
			.collect(Collectors.toSet());
	}

	@ParameterizedTest
	@ValueSource(classes = { Stock.class, Variants.class, Helpers.class, Importer.class, Overriding.class,
			KotlinStock.class, LiteBeans.class })
	void rejectsEachWrongCallerOnce(Class<?> type) {
		assertThatExceptionOfType(RedlockConfigurationException.class).isThrownBy(() -> warnings(type))
			.satisfies((ex) -> assertThat(callers(ex.getMessage()))
				.containsExactlyInAnyOrderElementsOf(methodsNamed("wrong", type)));
	}

	@ParameterizedTest
	@ValueSource(classes = { Doubtful.class, LockedClass.class, FullBeans.class })
	void onlyWarnsAboutCallsThatMayBeCorrect(Class<?> type) {
		assertThat(warnings(type)).flatMap(SelfInvocationCheckTests::callers)
			.containsExactlyInAnyOrderElementsOf(methodsNamed("doubtful", type));
	}

	@Test
	void acceptsOverrideOfMethodWhoseLockHasDefaultName() {
		assertThat(warnings(ExtendedPayments.class)).isEmpty();
	}

	@Test
	void onlyWarnsAboutMethodsInheritedFromSpringOrJdk() {
		assertThat(warnings(Poller.class)).flatMap(SelfInvocationCheckTests::callers).contains("pause");
		assertThat(warnings(Parser.class)).flatMap(SelfInvocationCheckTests::callers).contains("resolveEntity");
	}

	@Test
	void failureAtStartupNamesCallerLineLockedMethodAndRemedies() {
		int line = new Checkout().payAll();
		assertThat(LogCapture.during(() -> this.runner.withBean("first", Checkout.class)
			.withBean("second", Checkout.class)
			.run((context) -> assertThat(context.getStartupFailure().getLocalizedMessage())
				.containsOnlyOnce("Checkout.payAll (line " + line + ")")
				.contains("Checkout.pay()", "another bean", "@Lazy"))))
			.noneMatch((warning) -> warning.contains("on the same object"));
	}

	@Test
	void rejectsBeanOfUnknownClassWhenItIsCreated() {
		this.runner.withUserConfiguration(HiddenBeans.class).run((context) -> {
			assertThat(context.getBean("correct")).isInstanceOf(LockedClass.class);
			assertThatException().isThrownBy(() -> context.getBean("wrong")).withMessageContaining("Checkout.payAll");
		});
	}

	@Test
	void comparesValuesOfPlaceholders() {
		ApplicationContextRunner configured = this.runner.withBean(Configured.class);
		configured.withPropertyValues("outer=stock").run((context) -> assertThat(context).hasNotFailed());
		configured.withPropertyValues("outer=order")
			.run((context) -> assertThat(context).getFailure().hasMessageContaining("Configured.outer"));
	}

	@Test
	void aotProcessingRejectsWrongCallButAssumesNoValueOfPlaceholder() {
		assertThatException().isThrownBy(() -> processAheadOfTime(Checkout.class))
			.withMessageContaining("Checkout.payAll");
		assertThatNoException().isThrownBy(() -> processAheadOfTime(Configured.class));
	}

	private static void processAheadOfTime(Class<?> bean) {
		try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
			context.setEnvironment(
					new MockEnvironment().withProperty("redlock.mode", "in-memory").withProperty("outer", "order"));
			context.register(RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class, bean);
			new ApplicationContextAotGenerator().processAheadOfTime(context, new DefaultGenerationContext(
					new NameGenerator(ClassName.get("com.example", "Application")), new InMemoryGeneratedFiles()));
		}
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

		@DistributedLock(name = "stock", key = "gift")
		public void gift() {
		}

		@DistributedLock(name = "stock", key = "'card'")
		public void wrongConstantKey() {
			gift();
		}

		@DistributedLock(key = "'order:' + #id")
		public void wrongPrefix(String id) {
			gift();
		}

		@DistributedLock(key = "order-#{#id}")
		public void wrongTemplate(String id) {
			gift();
		}

		@DistributedLock(name = "stock")
		public void wrongNameWithoutKey() {
			gift();
		}

		@DistributedLock(key = "#id", redlock = "billing")
		public void wrongNodeSet(String id) {
			write(id);
		}

	}

	/** The excuse of one method does not extend to another. */
	static class Helpers {

		Redlock redlock;

		@DistributedLock(name = "stock")
		public void sell() {
			this.redlock.status();
		}

		@DistributedLock(name = "stock")
		public void correctCaller() {
			wrongPublicHelper();
			wrongScheduled();
			wrongListener();
		}

		public void correctAsOnlyItsHelperIsWrong() {
			wrongPublicHelper();
		}

		public void wrongPublicHelper() {
			sell();
		}

		@Scheduled(fixedDelay = 1000)
		public void wrongScheduled() {
			sell();
		}

		@EventListener(String.class)
		public void wrongListener() {
			sell();
		}

		public void programmatic() {
			this.redlock.run("stock", (lock) -> sell());
		}

		public void wrongBesideProgrammatic() {
			sell();
		}

		@PreDestroy
		void wrongDestroyMethod() {
			sell();
		}

	}

	static class Doubtful {

		Redlock redlock;

		@DistributedLock(name = "stock", key = "#item", fallback = "doubtfulFallback")
		public void sell(String item) {
		}

		public void doubtfulFallback(String item) {
			sell(item);
		}

		@DistributedLock(key = "'stock:' + #item")
		public void doubtfulSpelling(String item) {
			sell(item);
		}

		@DistributedLock(key = "#resource")
		public void doubtfulKey(String resource) {
			sell("a");
		}

		@DistributedLock(name = "stock", key = "#item")
		public void correctCaller(String item) {
			doubtfulHelper(item);
		}

		public void doubtfulHelper(String item) {
			sell(item);
		}

		public void doubtfulProgrammatic() {
			this.redlock.run("stock:a", (lock) -> sell("a"));
		}

		public void doubtfulProgrammaticHelper() {
			locked(() -> sell("a"));
		}

		private void locked(Runnable work) {
			this.redlock.run("stock:a", (lock) -> work.run());
		}

		public void doubtfulJdkLock(Lock lock) {
			lock.lock();
			try {
				sell("a");
			}
			finally {
				lock.unlock();
			}
		}

		@PostConstruct
		void doubtfulInitializer() {
			sell("a");
		}

		void doubtfulInitMethod() {
			sell("a");
		}

	}

	static class Poller implements SmartLifecycle {

		@Override
		public void start() {
		}

		@Override
		@DistributedLock("poller")
		public void stop(Runnable callback) {
			callback.run();
		}

		@Override
		public void stop() {
		}

		@Override
		public boolean isRunning() {
			return false;
		}

	}

	static class Parser extends DefaultHandler2 {

		@Override
		@DistributedLock("parser")
		public InputSource resolveEntity(String name, String publicId, String base, String systemId) {
			return new InputSource();
		}

	}

	static class Configured {

		@DistributedLock("${outer}")
		public void outer() {
			sell();
		}

		@DistributedLock("stock")
		public void sell() {
		}

	}

	static class HiddenBeans {

		@Bean
		@Lazy
		Object wrong() {
			return new Checkout();
		}

		@Bean
		@Lazy
		Object correct() {
			return new LockedClass();
		}

	}

	static class SchemaBeans {

		@Bean
		@DistributedLock("schema")
		String schema() {
			return "migrated";
		}

	}

	@Configuration
	static class FullBeans extends SchemaBeans {

		@Bean
		int correctBeanReference() {
			return schema().length();
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class LiteBeans extends SchemaBeans {

		@Bean
		int wrongBeanReference() {
			return schema().length();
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

	static class Payments {

		@DistributedLock
		public void pay() {
		}

	}

	static class ExtendedPayments extends Payments {

		@Override
		public void pay() {
			super.pay();
		}

	}

}
