/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.migrate;

import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

import com.baomidou.lock.annotation.Lock4j;
import com.baomidou.lock.exception.LockFailureException;
import com.baomidou.lock.executor.RedissonLockExecutor;
import com.baomidou.lock.spring.boot.autoconfigure.Lock4jProperties;
import com.baomidou.lock.spring.boot.autoconfigure.LockAutoConfiguration;
import io.github.redlock.LockLostException;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.support.RedisServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.redisson.api.RedissonClient;

import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

/** Runs each row of the migration table for lock4j with both libraries. */
@Tag("long")
class Lock4jIT {

	private static RedisServer server;

	private static RedissonClient redisson;

	private static AnnotationConfigApplicationContext context;

	@BeforeAll
	static void start() {
		server = new RedisServer().permit("+@all", "~*", "&*");
		redisson = RedissonIT.redisson(server, (config) -> {
		});
		context = new AnnotationConfigApplicationContext();
		// Wait only briefly, except where a test is about the default of three seconds.
		TestPropertyValues
			.of("redlock.nodes=127.0.0.1:" + server.port(), "redlock.wait-time=100ms", "lock4j.acquire-timeout=100")
			.applyTo(context);
		context.registerBean(RedissonLockExecutor.class, () -> new RedissonLockExecutor(redisson));
		context.register(Before.class, After.class, AopAutoConfiguration.class, LockAutoConfiguration.class,
				RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class);
		context.refresh();
	}

	@AfterAll
	static void stop() {
		context.close();
		redisson.shutdown();
		server.close();
	}

	private static Service service(boolean migrated) {
		return migrated ? context.getBean(After.class) : context.getBean(Before.class);
	}

	private static Predicate<Runnable> call(Consumer<Runnable> method) {
		return (work) -> {
			try {
				method.accept(work);
				return true;
			}
			catch (LockFailureException | LockNotAcquiredException ex) {
				return false;
			}
		};
	}

	private static boolean excludes(Consumer<Runnable> first, Consumer<Runnable> second) {
		return Behavior.during(call(first), () -> !Behavior.elsewhere(() -> call(second).test(Thread::yield)));
	}

	static Stream<Named<BiConsumer<Service, Runnable>>> rows() {
		return Stream.of(Named.of("a name", (service, work) -> service.named(1, work)),
				Named.of("no name", (service, work) -> service.order(1, work)),
				Named.of("expire", (service, work) -> service.expiring(work)),
				Named.of("several keys", (service, work) -> service.pair("u", "i", work)),
				Named.of("a null key", (service, work) -> service.optional(null, work)),
				Named.of("a list", (service, work) -> service.list(List.of(1, 2), work)));
	}

	@ParameterizedTest
	@MethodSource("rows")
	void differsOnlyInsideTransaction(BiConsumer<Service, Runnable> row) {
		Behavior before = Behavior.of(call((work) -> row.accept(service(false), work)));
		assertThat(before).isEqualTo(new Behavior(true, true, false));
		assertThat(Behavior.of(call((work) -> row.accept(service(true), work)))).isEqualTo(before.kept());
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void callsThatShareOnlyPartOfTheirKeyRunTogether(boolean migrated) {
		Service service = service(migrated);
		assertThat(excludes((work) -> service.named(1, work), (work) -> service.named(2, work))).isFalse();
		assertThat(excludes((work) -> service.order(7, work), (work) -> service.user(7, work))).isFalse();
		assertThat(excludes((work) -> service.pair("u", "a", work), (work) -> service.pair("u", "b", work))).isFalse();
		assertThat(excludes((work) -> service.list(List.of(1, 2), work), (work) -> service.list(List.of(2, 3), work)))
			.isFalse();
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void waitsForThreeSeconds(boolean migrated) {
		Service service = service(migrated);
		assertThat(new Lock4jProperties().getAcquireTimeout()).isEqualTo(3000);
		long start = System.nanoTime();
		assertThat(excludes(service::patient, service::patient)).isTrue();
		assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(2500));
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void lockEndsAtExpireButOnlyMigratedMethodIsTold(boolean migrated) {
		Service service = service(migrated);
		Throwable outcome = catchThrowable(() -> service.expiring(
				() -> await().until(() -> Behavior.elsewhere(() -> call(service::expiring).test(Thread::yield)))));
		assertThat(outcome).matches((error) -> migrated ? error instanceof LockLostException : error == null);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void lockOutlastsItsMethodButOnlyLock4jLetsTheSameThreadIn(boolean migrated) {
		Predicate<Runnable> throttled = call(service(migrated)::throttled);
		assertThat(throttled.test(Thread::yield)).isTrue();
		assertThat(Behavior.elsewhere(() -> throttled.test(Thread::yield))).isFalse();
		assertThat(throttled.test(Thread::yield)).isEqualTo(!migrated);
	}

	interface Service {

		void named(int id, Runnable work);

		void order(int id, Runnable work);

		void user(int id, Runnable work);

		void patient(Runnable work);

		void expiring(Runnable work);

		void pair(String user, String item, Runnable work);

		void optional(Long id, Runnable work);

		void list(List<Integer> ids, Runnable work);

		void throttled(Runnable work);

	}

	static class Before implements Service {

		@Override
		@Lock4j(name = "pay", keys = "#id")
		public void named(int id, Runnable work) {
			work.run();
		}

		@Override
		@Lock4j(keys = "#id")
		public void order(int id, Runnable work) {
			work.run();
		}

		@Override
		@Lock4j(keys = "#id")
		public void user(int id, Runnable work) {
			work.run();
		}

		@Override
		@Lock4j(acquireTimeout = 3000)
		public void patient(Runnable work) {
			work.run();
		}

		@Override
		@Lock4j(expire = 2000)
		public void expiring(Runnable work) {
			work.run();
		}

		@Override
		@Lock4j(keys = { "#user", "#item" })
		public void pair(String user, String item, Runnable work) {
			work.run();
		}

		@Override
		@Lock4j(keys = "#id")
		public void optional(Long id, Runnable work) {
			work.run();
		}

		@Override
		@Lock4j(keys = "#ids")
		public void list(List<Integer> ids, Runnable work) {
			work.run();
		}

		@Override
		@Lock4j(expire = 60_000, autoRelease = false)
		public void throttled(Runnable work) {
			work.run();
		}

	}

	static class After implements Service {

		@Override
		@DistributedLock(name = "pay", key = "#id")
		public void named(int id, Runnable work) {
			work.run();
		}

		@Override
		@DistributedLock(name = "order", key = "#id")
		public void order(int id, Runnable work) {
			work.run();
		}

		@Override
		@DistributedLock(name = "user", key = "#id")
		public void user(int id, Runnable work) {
			work.run();
		}

		@Override
		@DistributedLock(name = "patient", waitTimeString = "3s")
		public void patient(Runnable work) {
			work.run();
		}

		@Override
		@DistributedLock(name = "expiring", ttlString = "2s", autoExtend = false)
		public void expiring(Runnable work) {
			work.run();
		}

		@Override
		@DistributedLock(name = "pair", key = "#user + ':' + #item")
		public void pair(String user, String item, Runnable work) {
			work.run();
		}

		@Override
		@DistributedLock(name = "optional", key = "#id ?: 'none'")
		public void optional(Long id, Runnable work) {
			work.run();
		}

		@Override
		@DistributedLock(name = "list", key = "#ids.toString()")
		public void list(List<Integer> ids, Runnable work) {
			work.run();
		}

		@Override
		@DistributedLock(name = "throttled", holdAtLeast = "1m")
		public void throttled(Runnable work) {
			work.run();
		}

	}

}
