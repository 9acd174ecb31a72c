/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.docs;

import java.lang.reflect.Method;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.github.redlock.CurrentLock;
import io.github.redlock.LockContentionException;
import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockMode;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.ReactiveCurrentLock;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.test.AutoConfigureRedlock;
import io.github.redlock.test.InMemoryLocks;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.stereotype.Component;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.util.ObjectUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

/** Runs the examples of the guides on the annotation and on asynchronous code. */
@SpringJUnitConfig({ AopAutoConfiguration.class, AnnotationGuideTests.Examples.class,
		AnnotationGuideTests.Recorder.class, CoroutineReservations.class })
@TestPropertySource(properties = "shop.region=eu")
@AutoConfigureRedlock
class AnnotationGuideTests {

	@Autowired
	private Examples examples;

	@Autowired
	private Recorder recorder;

	@Autowired
	private InMemoryLocks locks;

	@BeforeEach
	void resetRecorder() {
		this.recorder.resources.clear();
		this.recorder.afterCharge = () -> {
		};
	}

	@Test
	void listsEveryAttributeWithItsDefault() {
		Map<String, String> defaults = new HashMap<>();
		Document.of("docs/guide/annotation.md")
			.lines()
			.stream()
			.dropWhile((line) -> !line.equals("## Attributes"))
			.filter((line) -> line.startsWith("| `"))
			.map((line) -> line.split("\\|"))
			.forEach((cells) -> Stream.of(cells[1].split(","))
				.forEach((name) -> defaults.put(name.replace("`", "").strip(), cells[3].strip())));
		List<Method> attributes = List.of(DistributedLock.class.getDeclaredMethods());
		assertThat(defaults).containsOnlyKeys(attributes.stream().map(Method::getName).toList());
		assertThat(attributes).allSatisfy((attribute) -> {
			Object value = attribute.getDefaultValue();
			if (!ObjectUtils.isEmpty(value) && !value.equals(DistributedLock.UNSET)) {
				assertThat(defaults.get(attribute.getName())).as(attribute.getName()).startsWith("`" + value + "`");
			}
		});
		long ttl = this.locks.getRedlock().using("a", LockHandle::ttl).toSeconds();
		assertThat(defaults.get("ttl")).endsWith("(" + ttl + "s)");
	}

	@Test
	void locksResourceFromNameAndKey() {
		this.examples.pay(42);
		assertThat(this.recorder.resources).containsExactly("order:42");
	}

	@Test
	void resolvesDocumentedKindsOfKeys() {
		assertThat(this.examples.literal()).containsExactly("report");
		assertThat(this.examples.template(42)).containsExactly("user-42");
		assertThat(this.examples.recordKey(new Seat("opera", 7))).containsExactly("seat:opera,7");
		assertThat(this.examples.collection(List.of(1, 2))).containsExactly("item:1", "item:2");
		assertThatIllegalArgumentException().isThrownBy(() -> this.examples.collection(List.of()));
	}

	@Test
	void joinsTwoParametersIntoOneKey() {
		this.examples.restock(1, 7);
		assertThat(this.recorder.resources).containsExactly("stock:1:7");
	}

	@Test
	void listOfTwoParametersBlocksUnrelatedCalls() {
		assertThat(this.examples.list(1, 7)).containsExactly("stock:1", "stock:7");
		this.locks.hold("stock:1", Duration.ofMinutes(1));
		this.locks.hold("stock:7", Duration.ofMinutes(1));
		assertThatExceptionOfType(LockContentionException.class).isThrownBy(() -> this.examples.list(1, 8));
		assertThatExceptionOfType(LockContentionException.class).isThrownBy(() -> this.examples.list(7, 2));
	}

	@Test
	void evaluatesEachDocumentedPartOfExpression() {
		assertThat(this.examples.parts(2027, new Order(42))).containsExactly("42", "order-42", "p:2027", "a:2027",
				"args:2027", "acme", "2027", "MAY", "parts", "method:parts", "target:true", "Examples");
	}

	@Test
	void unknownPropertyBeanOrClassFailsOnlyTheCall() {
		for (int kind = 0; kind < 3; kind++) {
			int each = kind;
			assertThatIllegalArgumentException().isThrownBy(() -> this.examples.unknown(each))
				.withMessageContaining("could not be evaluated");
		}
	}

	@Test
	void conditionGuardsAgainstEmptyCollection() {
		this.examples.archive(List.of());
		this.examples.archive(List.of(1L));
		assertThat(this.recorder.resources).containsExactly("item:1");
	}

	@Test
	void replacesPlaceholderInExpression() {
		assertThat(this.examples.placeholder(42)).containsExactly("eu:42");
	}

	@Test
	void javaFormOfEachConvertedKeyGivesSameResource() {
		Seat seat = new Seat("opera", 7);
		BigDecimal amount = new BigDecimal("1.50");
		OffsetDateTime time = OffsetDateTime.parse("2026-03-01T13:00:00+01:00");
		ChronoUnit status = ChronoUnit.DAYS;
		assertThat(this.examples.any(seat)).containsExactly(seat.show() + "," + seat.number());
		assertThat(this.examples.any(amount)).containsExactly(amount.stripTrailingZeros().toPlainString());
		assertThat(this.examples.any(time)).containsExactly("" + time.toInstant());
		assertThat(this.examples.any(status)).containsExactly(status.name()).doesNotContain(status.toString());
	}

	@Test
	void holdsLockUntilFutureCompletes() {
		CompletableFuture<Void> payment = this.examples.payAsync(42);
		await().until(() -> this.locks.isHeld("order:42"));
		assertThat(payment).isNotDone();
		this.recorder.charged.complete(null);
		assertThat(payment).succeedsWithin(Duration.ofSeconds(20));
		assertThat(this.locks.isHeld("order:42")).isFalse();
	}

	@Test
	void defaultWaitIsLessThanOneSecond() {
		FakeCluster cluster = new FakeCluster(1);
		Redlock redlock = cluster.client();
		cluster.node(0).hold("a", "other", Duration.ofHours(1));
		// Repeat the call, because its pauses are random.
		for (int i = 0; i < 200; i++) {
			Duration start = cluster.time().elapsed();
			assertThatExceptionOfType(LockContentionException.class).isThrownBy(() -> redlock.acquire("a"));
			assertThat(cluster.time().elapsed().minus(start)).isLessThan(Duration.ofSeconds(1));
		}
	}

	@Test
	void callsFallbackOnContentionButNotDuringOutage() {
		assertThat(this.examples.send(1)).isEqualTo("Sent invoice 1");
		this.locks.hold("invoice:1", Duration.ofMinutes(1));
		assertThat(this.examples.send(1)).isEqualTo("Invoice 1 is already being sent");
		this.locks.fail();
		assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(() -> this.examples.send(2));
	}

	@Test
	void fallbackCanBePrivateAndReturnSubtype() {
		this.locks.hold("quote", Duration.ofMinutes(1));
		assertThat(this.examples.quote()).isEqualTo(0);
	}

	@Test
	void methodStopsAtNextStepAfterLockIsLost() {
		this.recorder.afterCharge = () -> this.locks.lose("billing");
		assertThatExceptionOfType(LockLostException.class).isThrownBy(this.examples::chargeSubscriptions);
		assertThat(this.recorder.resources).hasSize(1);
	}

	@Test
	void locksSeveralKeysTogether() {
		this.examples.transfer(1, 2, 5);
		assertThat(this.recorder.resources).containsExactly("account:1", "account:2");
	}

	@Test
	void holdsAllRepeatedLocks() {
		this.recorder.afterCharge = () -> CurrentLock.assertLocked("catalog", "order:42");
		this.examples.reprice(new Order(42));
		assertThat(this.recorder.resources).hasSize(1);
	}

	@Test
	void providesFencingTokenToAsynchronousMethods(@Autowired CoroutineReservations reservations) {
		long future = this.examples.reserveAsync("7").join();
		long mono = this.examples.reserve("7").block();
		long coroutine = CoroutineSnippetsKt.reserveBlocking(reservations, "7");
		assertThat(mono).isGreaterThan(future).isLessThan(coroutine);
		assertThat(this.locks.isHeld("seat:7")).isFalse();
	}

	@Test
	void backgroundCoroutineAcquiresOwnLockAndKeepsTenant(@Autowired CoroutineReservations reservations) {
		assertThat(CoroutineSnippetsKt.reserveInBackground(reservations, "acme")).isEqualTo("acme");
	}

	record Order(long id) {

		public String lockKey() {
			return "order-" + this.id;
		}

	}

	record Subscription(long id) {
	}

	record Seat(String show, int number) {
	}

	static class Examples {

		private final Recorder payments;

		private final Recorder accounts;

		private final Recorder seats;

		private final Recorder stock;

		Examples(Recorder recorder) {
			this.stock = recorder;
			this.payments = recorder;
			this.accounts = recorder;
			this.seats = recorder;
		}

		@DistributedLock(name = "order", key = "#id", waitTimeString = "5s")
		public void pay(long id) {
			this.payments.charge(loadOrder(id));
		}

		@DistributedLock(name = "invoice", key = "#id", waitTime = 0, fallback = "alreadySending")
		public String send(long id) {
			return "Sent invoice " + id;
		}

		String alreadySending(long id, LockNotAcquiredException ex) {
			return "Invoice " + id + " is already being sent";
		}

		@DistributedLock(name = "quote", waitTime = 0, fallback = "noQuote")
		public Number quote() {
			return 1.5;
		}

		private Integer noQuote() {
			return 0;
		}

		@DistributedLock("billing")
		public void chargeSubscriptions() {
			for (Subscription subscription : loadDueSubscriptions()) {
				CurrentLock.get().ensureValid();
				this.payments.charge(subscription);
			}
		}

		@DistributedLock(name = "account", key = { "#from", "#to" })
		@Transactional
		public void transfer(long from, long to, long amount) {
			this.accounts.move(from, to, amount);
		}

		@DistributedLock(key = "catalog", mode = LockMode.READ)
		@DistributedLock(name = "order", key = "#order.id")
		public void reprice(Order order) {
			this.payments.charge(order);
		}

		@DistributedLock(name = "seat", key = "#seat")
		public CompletableFuture<Long> reserveAsync(String seat) {
			long token = CurrentLock.get().fencingToken();
			return CompletableFuture.supplyAsync(() -> this.seats.reserve(seat, token));
		}

		@DistributedLock(name = "seat", key = "#seat")
		public Mono<Long> reserve(String seat) {
			return ReactiveCurrentLock.get().flatMap((lock) -> this.seats.reserveReactively(seat, lock.fencingToken()));
		}

		@DistributedLock(name = "order", key = "#id", waitTimeString = "5s")
		public CompletableFuture<Void> payAsync(long id) {
			return this.payments.chargeAsync(loadOrder(id));
		}

		@DistributedLock(key = "#key")
		public List<String> any(Object key) {
			return CurrentLock.get().resources();
		}

		@DistributedLock("report")
		public List<String> literal() {
			return CurrentLock.get().resources();
		}

		@DistributedLock(key = "user-#{#id}")
		public List<String> template(long id) {
			return CurrentLock.get().resources();
		}

		@DistributedLock(name = "seat", key = "#seat")
		public List<String> recordKey(Seat seat) {
			return CurrentLock.get().resources();
		}

		@DistributedLock(name = "item", key = "#ids")
		public List<String> collection(List<Integer> ids) {
			return CurrentLock.get().resources();
		}

		@DistributedLock(name = "stock", key = "#warehouse + ':' + #sku")
		public void restock(long warehouse, long sku) {
			this.stock.refill(warehouse, sku);
		}

		@DistributedLock(name = "stock", key = "{#warehouse, #sku}", waitTime = 0)
		public List<String> list(long warehouse, long sku) {
			return CurrentLock.get().resources();
		}

		@DistributedLock(key = { "#order.id", "#order.lockKey()", "'p:' + #p0", "'a:' + #a0", "'args:' + #root.args[0]",
				"@tenants.current()", "T(java.time.Year).of(#year)", "T(java.time.Month).MAY", "#root.methodName",
				"'method:' + #root.method.name", "'target:' + (#root.target != null)", "#root.targetClass.simpleName" })
		public List<String> parts(int year, Order order) {
			return CurrentLock.get().resources();
		}

		@DistributedLock(key = "#kind == 0 ? #kind.unknown : #kind == 1 ? @unknown.key : T(com.example.Unknown).KEY")
		public void unknown(int kind) {
		}

		@DistributedLock(name = "item", key = "#ids", condition = "!#ids.isEmpty()")
		public void archive(List<Long> ids) {
			ids.forEach(this.stock::archive);
		}

		@DistributedLock(key = "'${shop.region}:' + #id")
		public List<String> placeholder(long id) {
			return CurrentLock.get().resources();
		}

		private Order loadOrder(long id) {
			return new Order(id);
		}

		private List<Subscription> loadDueSubscriptions() {
			return List.of(new Subscription(1), new Subscription(2));
		}

	}

	/**
	 * Replaces all services that the examples call, and records which resources are
	 * locked during those calls.
	 */
	@Component("tenants")
	static class Recorder {

		private final List<String> resources = new ArrayList<>();

		private final CompletableFuture<Void> charged = new CompletableFuture<>();

		private Runnable afterCharge;

		CompletableFuture<Void> chargeAsync(Object order) {
			return this.charged;
		}

		void charge(Object order) {
			this.resources.addAll(CurrentLock.get().resources());
			this.afterCharge.run();
		}

		void move(long from, long to, long amount) {
			this.resources.addAll(CurrentLock.get().resources());
		}

		void refill(long warehouse, long sku) {
			charge(sku);
		}

		void archive(long id) {
			charge(id);
		}

		public String current() {
			return "acme";
		}

		long reserve(String seat, long token) {
			return token;
		}

		Mono<Long> reserveReactively(String seat, long token) {
			return Mono.just(token);
		}

	}

}
