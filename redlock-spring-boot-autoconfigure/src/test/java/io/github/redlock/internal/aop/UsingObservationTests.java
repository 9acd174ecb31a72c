/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.github.redlock.LockCallback;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.internal.client.memory.InMemoryNodes;
import io.github.redlock.internal.core.event.LockObservation;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.tck.TestObservationRegistry;
import io.micrometer.tracing.handler.DefaultTracingObservationHandler;
import io.micrometer.tracing.test.simple.SimpleSpan;
import io.micrometer.tracing.test.simple.SimpleTracer;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static io.micrometer.observation.tck.TestObservationRegistryAssert.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

/**
 * Tests the observations of {@code using} and {@code usingAsync}.
 */
class UsingObservationTests {

	private static final Duration TTL = Duration.ofSeconds(20);

	private static final LockOptions PAY = LockOptions.builder().label("pay").waitTime(Duration.ZERO).build();

	private final TestObservationRegistry registry = TestObservationRegistry.create();

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class))
		.withPropertyValues("redlock.mode=in-memory");

	private void run(BlockTest test) {
		this.runner.withBean(ObservationRegistry.class, () -> this.registry).run((context) -> {
			assertThat(context).hasNotFailed();
			test.accept(context.getBean(Redlock.class), context.getBean(InMemoryNodes.class));
		});
	}

	private String current() {
		Observation current = this.registry.getCurrentObservation();
		return (current != null) ? current.getContext().getName() : "none";
	}

	private <T, X extends Throwable> T pay(Redlock redlock, LockCallback<T, X> callback) throws X {
		return redlock.usingChecked(List.of("a"), PAY.withTtl(TTL), callback);
	}

	private void assertOne(String section, String outcome) {
		LockObservationTests.assertOne(this.registry, section, outcome);
		assertThat(this.registry.getCurrentObservation()).isNull();
	}

	private void assertError() {
		assertThat(this.registry).hasObservationWithNameEqualTo(LockObservation.NAME).that().hasError();
	}

	@Test
	void observationIsCurrentInCallback() {
		run((redlock, locks) -> {
			String seen = pay(redlock, (lock) -> current());
			assertThat(seen).isEqualTo(LockObservation.NAME);
			assertOne("pay", "acquired");
		});
	}

	@Test
	void nameTagDefaultsToNone() {
		run((redlock, locks) -> {
			redlock.using("a", TTL, (lock) -> 1);
			assertOne("none", "acquired");
		});
	}

	@Test
	void recordsCallbackException() {
		run((redlock, locks) -> {
			assertThatIllegalStateException().isThrownBy(() -> pay(redlock, (lock) -> {
				throw new IllegalStateException("test failure");
			})).withMessage("test failure");
			assertOne("pay", "acquired");
			assertError();
		});
	}

	@Test
	void recordsReasonWhenLockIsNotAcquired() {
		run((redlock, locks) -> {
			locks.hold("a", Duration.ofHours(1));
			assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(() -> pay(redlock, (lock) -> 1));
			assertOne("pay", "held");
			assertError();
		});
	}

	@Test
	void failedNestedAcquisitionDoesNotChangeOutcome() {
		run((redlock, locks) -> {
			locks.hold("b", Duration.ofHours(1));
			assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(() -> pay(redlock,
					(lock) -> redlock.acquire("b", PAY.toBuilder().label("b").build().withTtl(TTL))));
			assertOne("pay", "acquired");
		});
	}

	@Test
	void observesAsyncCallbackUntilItCompletes() {
		run((redlock, locks) -> {
			CompletableFuture<String> work = new CompletableFuture<>();
			CompletableFuture<String> seen = new CompletableFuture<>();
			CompletableFuture<String> result = redlock.usingAsync(List.of("a"), PAY.withTtl(TTL), (lock) -> {
				seen.complete(current());
				return work;
			});
			assertThat(seen.get(20, TimeUnit.SECONDS)).isEqualTo(LockObservation.NAME);
			assertThat(this.registry).hasObservationWithNameEqualTo(LockObservation.NAME)
				.that()
				.hasBeenStarted()
				.isNotStopped();
			work.complete("done");
			assertThat(result.get(20, TimeUnit.SECONDS)).isEqualTo("done");
			await().untilAsserted(() -> assertOne("pay", "acquired"));
		});
	}

	@Test
	void recordsReasonWhenAsyncAcquisitionFails() {
		run((redlock, locks) -> {
			locks.hold("a", Duration.ofHours(1));
			CompletableFuture<String> result = redlock.usingAsync(List.of("a"), PAY.withTtl(TTL),
					(lock) -> CompletableFuture.completedFuture("not this"));
			assertThat(result).failsWithin(Duration.ofSeconds(20))
				.withThrowableThat()
				.withCauseInstanceOf(LockNotAcquiredException.class);
			await().untilAsserted(() -> assertOne("pay", "held"));
			assertError();
		});
	}

	@Test
	void cancellationStopsObservation() {
		run((redlock, locks) -> {
			CompletableFuture<String> work = new CompletableFuture<>();
			CompletableFuture<String> begun = new CompletableFuture<>();
			CompletableFuture<String> result = redlock.usingAsync(List.of("a"), PAY.withTtl(TTL), (lock) -> {
				begun.complete("yes");
				return work;
			});
			begun.get(20, TimeUnit.SECONDS);
			await().until(() -> result.cancel(true));
			work.complete("done");
			assertOne("pay", "acquired");
			assertThat(this.registry).hasObservationWithNameEqualTo(LockObservation.NAME)
				.that()
				.hasError()
				.thenError()
				.isInstanceOf(CancellationException.class);
		});
	}

	@Test
	void recordsErrorForInvalidArguments() {
		run((redlock, locks) -> {
			assertThat(org.assertj.core.api.Assertions.catchThrowable(() -> redlock.usingAsync(List.of(" "),
					PAY.withTtl(TTL), (lock) -> CompletableFuture.completedFuture(1))))
				.isInstanceOf(IllegalArgumentException.class);
			assertOne("pay", "unknown");
			assertError();
		});
	}

	@Test
	void createsChildSpanWithAcquisitionEvent() {
		SimpleTracer tracer = new SimpleTracer();
		this.registry.observationConfig().observationHandler(new DefaultTracingObservationHandler(tracer));
		run((redlock, locks) -> {
			Observation.createNotStarted("request", this.registry).observe(() -> pay(redlock, (lock) -> current()));
			List<SimpleSpan> spans = List.copyOf(tracer.getSpans());
			assertThat(spans).extracting(SimpleSpan::getName).containsExactly("request", "lock pay");
			SimpleSpan section = spans.get(1);
			assertThat(section.getParentId()).isEqualTo(spans.get(0).getSpanId());
			assertThat(section.getEvents()).extracting(java.util.Map.Entry::getValue).containsExactly("lock acquired");
			assertThat(section.getTags()).containsEntry("name", "pay").containsEntry("outcome", "acquired");
		});
	}

	@Test
	void nothingIsObservedWithoutARegistry() {
		this.runner.run((context) -> {
			Redlock redlock = context.getBean(Redlock.class);
			assertThat(redlock.<Boolean>using("a", TTL, (lock) -> lock.isValid())).isTrue();
			assertThat(redlock.usingAsync("a", TTL, (lock) -> CompletableFuture.completedFuture(1))
				.get(20, TimeUnit.SECONDS)).isEqualTo(1);
			assertThat(this.registry).doesNotHaveAnyObservation();
		});
	}

	private interface BlockTest {

		void accept(Redlock redlock, InMemoryNodes locks) throws Exception;

	}

}
