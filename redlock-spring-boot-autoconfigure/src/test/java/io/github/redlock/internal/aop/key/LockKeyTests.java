/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.key;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.Date;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.github.redlock.CurrentLock;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.support.FakeCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Mono;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.jupiter.params.provider.Arguments.arguments;

/**
 * Tests the supported key types, their string form, and the resolution of parameter
 * names.
 */
class LockKeyTests {

	private final FakeCluster cluster = new FakeCluster(3);

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(DistributedLockAutoConfiguration.class, AopAutoConfiguration.class))
		.withBean(Redlock.class, this.cluster::client);

	private interface BeanTest<T> {

		void accept(T bean) throws Exception;

	}

	private <T> void with(Class<T> type, BeanTest<T> test) {
		this.runner.withBean(type).run((context) -> {
			assertThat(context).hasNotFailed();
			test.accept(context.getBean(type));
		});
	}

	private List<String> result(CompletableFuture<List<String>> future) {
		this.cluster.time().advance(Duration.ofMillis(1));
		return future.getNow(null);
	}

	/**
	 * A type that is not supported as a key.
	 */
	static class Order {

		private final String id;

		Order(String id) {
			this.id = id;
		}

		public String getId() {
			return this.id;
		}

		public List<Order> getParts() {
			return List.of();
		}

	}

	record Line(int number, Order order) {
	}

	private record Id(Object value) {

		@Override
		public String toString() {
			return "not the key";
		}

	}

	record Pair(Object first, Object second) {
	}

	enum Color {

		RED {
			@Override
			public String toString() {
				return "localized red";
			}
		}

	}

	static class Keys {

		@DistributedLock(key = "#key")
		public List<String> alone(Object key) {
			return CurrentLock.get().resources();
		}

		@DistributedLock(key = "'a' + #key")
		public List<String> inText(Object key) {
			return CurrentLock.get().resources();
		}

		@DistributedLock(key = "a#{#key}")
		public List<String> inTemplate(Object key) {
			return CurrentLock.get().resources();
		}

		@DistributedLock(key = "#two ? {'a' + #key, 'b' + #key} : (#key ?: 'none')")
		public List<String> composed(boolean two, Object key) {
			return CurrentLock.get().resources();
		}

		@DistributedLock(key = "('A' + #key).toLowerCase()")
		public List<String> inside(Object key) {
			return CurrentLock.get().resources();
		}

		@DistributedLock(key = "#first + #second")
		public List<String> sum(Object first, Object second) {
			return CurrentLock.get().resources();
		}

		@DistributedLock(key = "#key")
		public CompletableFuture<List<String>> future(Object key) {
			return CompletableFuture.completedFuture(CurrentLock.get().resources());
		}

		@DistributedLock(key = "#key")
		public Mono<List<String>> mono(Object key) {
			return Mono.just(CurrentLock.get().resources());
		}

	}

	static Stream<Arguments> supportedValues() {
		UUID uuid = UUID.fromString("123e4567-e89b-12d3-a456-426614174000");
		return Stream.of(arguments("text", "text"), arguments(new StringBuilder("text"), "text"), arguments('c', "c"),
				arguments(true, "true"), arguments(42, "42"), arguments(42L, "42"), arguments((byte) 7, "7"),
				arguments(new BigInteger("42"), "42"), arguments(new BigDecimal("1.00"), "1"), arguments(1.0, "1"),
				arguments(1.5f, "1.5"), arguments(-0.0, "0"), arguments(new BigDecimal("1E+3"), "1000"),
				arguments(Color.RED, "RED"), arguments(uuid, uuid.toString()),
				arguments(LocalDate.of(2026, 1, 2), "2026-01-02"), arguments(Instant.EPOCH, "1970-01-01T00:00:00Z"),
				arguments(Instant.EPOCH.atOffset(ZoneOffset.ofHours(2)), "1970-01-01T00:00:00Z"),
				arguments(Instant.EPOCH.atZone(ZoneId.of("Asia/Seoul")), "1970-01-01T00:00:00Z"),
				arguments(LocalDate.of(2026, 1, 2).atTime(9, 0), "2026-01-02T09:00"),
				arguments(Duration.ofSeconds(90), "PT1M30S"), arguments(ZoneOffset.UTC, "Z"),
				arguments(new Id("a,b"), "a,b"), arguments(new Pair(1.0, Color.RED), "1,RED"),
				arguments(new Pair("a,b", "c"), "a\\,b,c"), arguments(new Pair("a", "b,c"), "a,b\\,c"),
				arguments(new Pair("a\\", "b"), "a\\\\,b"),
				arguments(new Pair(new Pair("a", "b"), new Id(7)), "a\\,b,7"));
	}

	@ParameterizedTest
	@MethodSource("supportedValues")
	void convertsValueToSameKeyInEveryExpressionForm(Object value, String name) {
		with(Keys.class, (bean) -> {
			assertThat(bean.alone(value)).containsExactly(name);
			assertThat(bean.inText(value)).containsExactly("a" + name);
			assertThat(bean.inTemplate(value)).containsExactly("a" + name);
			assertThat(bean.inside(value)).containsExactly("a" + name.toLowerCase());
			assertThat(bean.composed(true, value)).containsExactly("a" + name, "b" + name);
			assertThat(bean.composed(false, value)).containsExactly(name);
			assertThat(result(bean.future(value))).containsExactly(name);
			assertThat(result(bean.mono(value).toFuture())).containsExactly(name);
		});
	}

	@Test
	void namesUnsupportedComponentOfRecord() {
		with(Keys.class, (bean) -> {
			assertThatIllegalArgumentException().isThrownBy(() -> bean.alone(new Id(new Pair("a", null))))
				.withMessageMatching(
						".*Id whose component '\\w+' is a \\S+Pair whose component 'second' is null, which cannot.*");
			assertThatIllegalArgumentException().isThrownBy(() -> bean.alone(new Pair(new Object(), "b")))
				.withMessageContaining("component 'first' is a java.lang.Object");
		});
	}

	static Stream<Object> unsupportedValues() {
		Supplier<String> lambda = () -> "text";
		return Stream.of(new Order("1"), new Line(1, new Order("1")), List.of(new Order("1")), List.of(new byte[1]),
				List.of(List.of("a")), new byte[] { 1, 2 }, "ab".toCharArray(), Map.of("a", "b"), Stream.of("a"),
				List.of("a").iterator(), lambda, Optional.of("a"), new Object(), new Date(0), Double.NaN,
				URI.create("http://Host/"), Path.of("a"), new BigDecimal("1E+2000000000"),
				new Object[] { new Order("1") }, new Pair("a", null), new Id(Map.of()));
	}

	@ParameterizedTest
	@MethodSource("unsupportedValues")
	void rejectsUnsupportedValue(Object value) {
		with(Keys.class, (bean) -> {
			assertThatIllegalArgumentException().isThrownBy(() -> bean.alone(value))
				.withMessageContainingAll("Keys.alone(Object)", "\"#key\"", "cannot be used as a key",
						"for example #request.orderId");
			for (String method : List.of("inText", "inTemplate", "inside")) {
				assertThatIllegalArgumentException().isThrownBy(() -> call(bean, method, value))
					.withMessageContainingAll("Keys." + method + "(Object)", value.getClass().getTypeName());
			}
			assertThat(bean.future(value)).isCompletedExceptionally();
			assertThat(bean.mono(value).toFuture()).isCompletedExceptionally();
		});
	}

	private static List<String> call(Keys bean, String method, Object value) {
		return switch (method) {
			case "inText" -> bean.inText(value);
			case "inTemplate" -> bean.inTemplate(value);
			default -> bean.inside(value);
		};
	}

	@Test
	void rejectsCollectionInConcatenation() {
		with(Keys.class, (bean) -> {
			assertThat(bean.alone(List.of("a", 1))).containsExactly("a", "1");
			assertThat(bean.alone(new int[] { 1, 2 })).containsExactly("1", "2");
			assertThatIllegalArgumentException().isThrownBy(() -> bean.inText(List.of("a")));
			assertThatIllegalArgumentException().isThrownBy(() -> bean.inTemplate(new int[] { 1 }));
		});
	}

	@Test
	void rejectsNullInConcatenation() {
		with(Keys.class, (bean) -> {
			assertThatIllegalArgumentException().isThrownBy(() -> bean.inText(null))
				.withMessageContaining("a string with a null part");
			assertThatIllegalArgumentException().isThrownBy(() -> bean.inTemplate(null));
			assertThatIllegalArgumentException().isThrownBy(() -> bean.composed(true, null));
			assertThat(bean.composed(false, null)).containsExactly("none");
			assertThatIllegalArgumentException().isThrownBy(() -> bean.inside(null))
				.withMessageContaining("\"anull\", which appears to contain a null value");
		});
	}

	static class NamedByMethod {

		@DistributedLock(key = "#root.methodName + ':' + #id")
		public List<String> pay(long id) {
			return CurrentLock.get().resources();
		}

	}

	@Test
	void rootProvidesMethodName() {
		with(NamedByMethod.class, (bean) -> assertThat(bean.pay(42)).containsExactly("pay:42"));
	}

	static class NestedConcatenation {

		@DistributedLock(key = "('Order-' + #id).toUpperCase()")
		public List<String> upper(String id) {
			return CurrentLock.get().resources();
		}

		@DistributedLock(key = "T(java.util.List).of('a', ('x/' + #id + '/y').trim())")
		public List<String> list(String id) {
			return CurrentLock.get().resources();
		}

		@DistributedLock(key = "#urgent ? 'now' : 'later'")
		public List<String> condition(Boolean urgent) {
			return CurrentLock.get().resources();
		}

	}

	@Test
	void detectsNullInNestedConcatenation() {
		with(NestedConcatenation.class, (bean) -> {
			assertThatIllegalArgumentException().isThrownBy(() -> bean.upper(null))
				.withMessageContaining("\"ORDER-NULL\", which appears to contain a null value");
			assertThatIllegalArgumentException().isThrownBy(() -> bean.list(null))
				.withMessageContaining("\"x/null/y\"");
			assertThat(bean.upper("annulled")).containsExactly("ORDER-ANNULLED");
			assertThat(bean.upper("Nullarbor")).containsExactly("ORDER-NULLARBOR");
			assertThat(bean.list("annulled")).containsExactly("a", "x/annulled/y");
		});
	}

	@Test
	void ternaryOperatorRequiresNonNullCondition() {
		with(NestedConcatenation.class, (bean) -> {
			assertThat(bean.condition(true)).containsExactly("now");
			assertThat(bean.condition(false)).containsExactly("later");
			assertThatIllegalArgumentException().isThrownBy(() -> bean.condition(null))
				.withMessageContaining("the condition #urgent is null");
		});
	}

	@Test
	void plusOperatorAddsNumbersAndConcatenatesStrings() {
		with(Keys.class, (bean) -> {
			assertThat(bean.sum(1, 2)).containsExactly("3");
			assertThat(bean.sum("1", 2)).containsExactly("12");
			assertThatIllegalArgumentException().isThrownBy(() -> bean.sum(1, null));
			assertThatIllegalArgumentException().isThrownBy(() -> bean.sum(new Order("1"), "a"));
		});
	}

	static class DeclaredNames {

		@DistributedLock(key = { "#id", "#ids", "#line.order.id", "#line.number() + '/' + #color", "#any", "#number" })
		public List<String> run(long id, List<? extends CharSequence> ids, Line line, Color color, Comparable<?> any,
				Number number) {
			return CurrentLock.get().resources();
		}

	}

	@Test
	void combinesKeysOfDifferentTypes() {
		with(DeclaredNames.class,
				(bean) -> assertThat(bean.run(1, List.of("a", "b"), new Line(2, new Order("c")), Color.RED, "any", 3.0))
					.containsExactly("1", "a", "b", "c", "2/RED", "any", "3"));
	}

	interface Transfers {

		@DistributedLock(key = "#from + '>' + #to", condition = "#from != 'system'")
		List<String> move(String from, String to);

	}

	static class SwappedTransfers implements Transfers {

		@Override
		public List<String> move(String to, String from) {
			return CurrentLock.find().map((lock) -> lock.resources()).orElse(List.of());
		}

	}

	abstract static class Base<T> {

		@DistributedLock(key = "#accountId")
		public List<String> book(T accountId) {
			return List.of();
		}

	}

	static class Accounts extends Base<String> {

		@Override
		public List<String> book(String id) {
			return CurrentLock.get().resources();
		}

	}

	@DistributedLock(key = "#accountId")
	interface LockedInterface {

		List<String> close(String accountId);

	}

	static class LockedImplementation implements LockedInterface {

		@Override
		public List<String> close(String id) {
			return CurrentLock.get().resources();
		}

	}

	@Test
	void usesParameterNamesOfAnnotatedDeclaration() {
		with(SwappedTransfers.class, (bean) -> {
			assertThat(bean.move("a", "b")).containsExactly("a>b");
			assertThat(bean.move("system", "b")).isEmpty();
			assertThat(bean.move("a", "system")).containsExactly("a>system");
		});
		with(Accounts.class, (bean) -> assertThat(bean.book("1")).containsExactly("1"));
		with(LockedImplementation.class, (bean) -> assertThat(bean.close("1")).containsExactly("1"));
	}

	@Test
	void usesParameterNamesOfAnnotatedDeclarationWhenBeanIsJdkProxy() {
		this.runner.withPropertyValues("spring.aop.proxy-target-class=false")
			.withBean(SwappedTransfers.class)
			.run((context) -> assertThat(context.getBean(Transfers.class).move("a", "b")).containsExactly("a>b"));
	}

	@Test
	void usesInterfaceParameterNamesWhenTargetIsLambda() {
		this.runner
			.withBean("lambda", Transfers.class,
					() -> (to, from) -> CurrentLock.find().map((lock) -> lock.resources()).orElse(List.of()))
			.run((context) -> assertThat(context.getBean(Transfers.class).move("a", "b")).containsExactly("a>b"));
	}

	interface GenericTransfers<T> {

		@DistributedLock(key = "#what")
		List<String> take(T what);

	}

	static class PlainTransfers {

		public List<String> take(String item) {
			return CurrentLock.find().map((lock) -> lock.resources()).orElse(List.of());
		}

	}

	static class InheritedTransfers extends PlainTransfers implements GenericTransfers<String> {

	}

	@Test
	void locksInheritedImplementationOfGenericInterface() {
		with(InheritedTransfers.class, (bean) -> {
			assertThat(bean.take("1")).containsExactly("1");
			assertThat(((GenericTransfers<String>) bean).take("1")).containsExactly("1");
			assertThat(((PlainTransfers) bean).take("1")).containsExactly("1");
		});
	}

	@Test
	void rejectsIteratorAsKeyWithoutConsumingIt() {
		Iterator<String> iterator = Arrays.asList("a", "b").iterator();
		with(Keys.class, (bean) -> assertThatIllegalArgumentException().isThrownBy(() -> bean.alone(iterator)));
		assertThat(iterator.next()).isEqualTo("a");
	}

}
