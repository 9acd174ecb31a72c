package io.github.redlock.readme;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.github.redlock.CurrentLock;
import io.github.redlock.LockMode;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.ScheduledLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import reactor.core.publisher.Mono;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.annotation.Scheduled;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

/** The recipes of docs/permits.md, word for word, and what they do. */
@Timeout(60)
class PermitTests {

	private static final Executor THREADS = (task) -> new Thread(task).start();

	/** What the methods call: each call goes on when the test lets it. */
	static class Outside {

		private final Queue<String> calls = new ConcurrentLinkedQueue<>();

		private final Semaphore begun = new Semaphore(0);

		private final Semaphore end = new Semaphore(0);

		String quote(String article) {
			this.calls.add(article);
			this.begun.release();
			this.end.acquireUninterruptibly();
			return article;
		}

		String read(String article) {
			return quote(article);
		}

		void write(long token) {
			quote("written with a token " + (token > 0));
		}

		void importAll() {
			quote("imported");
		}

		private void awaitBegun(int calls) throws InterruptedException {
			assertThat(this.begun.tryAcquire(calls, 30, TimeUnit.SECONDS)).isTrue();
		}

	}

	static class Recipes {

		private final Outside partner;

		private final Outside orders;

		private final Outside store;

		Recipes(Outside outside) {
			this.partner = outside;
			this.orders = outside;
			this.store = outside;
		}

		@DistributedLock(key = "partner", permits = 5, waitTime = 10_000)
		public String quote(String article) {
			return this.partner.quote(article);
		}

		@Scheduled(cron = "0 0 2 * * *", zone = "UTC")
		@ScheduledLock(name = "import-orders", permits = 3, holdAtLeast = "1m")
		public void importOrders() {
			this.orders.importAll();
		}

		@DistributedLock(key = "catalogue", mode = LockMode.READ, waitTime = 60_000)
		public String read(String article) {
			return this.store.read(article);
		}

		@DistributedLock(key = "catalogue", waitTime = 60_000)
		public void rebuild() {
			this.store.write(CurrentLock.get().fencingToken());
		}

		@DistributedLock(key = "partner", permits = 5, waitTime = 0)
		public CompletableFuture<String> later(CompletableFuture<String> answer) {
			return answer;
		}

		@DistributedLock(key = "partner", permits = 5, waitTime = 0)
		public Mono<String> reactively(CompletableFuture<String> answer) {
			return Mono.fromFuture(answer);
		}

		@DistributedLock(key = "catalogue", mode = LockMode.READ)
		public void call(Runnable inner) {
			inner.run();
		}

	}

	private static void byHand(Redlock redlock, Outside partner, String article) {
		LockOptions options = LockOptions.builder().permits(5).waitTime(Duration.ofSeconds(10)).build();
		redlock.using(List.of("partner"), options.withTtl(Duration.ofSeconds(30)), (lock) -> partner.quote(article));
	}

	private final Outside outside = new Outside();

	private void run(Consumer<Recipes> test) {
		new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class,
					DistributedLockAutoConfiguration.class, AopAutoConfiguration.class))
			.withPropertyValues("redlock.mode=in-memory")
			.withBean(Recipes.class, () -> new Recipes(this.outside))
			.run((context) -> {
				this.redlock = context.getBean(Redlock.class);
				test.accept(context.getBean(Recipes.class));
			});
	}

	private Redlock redlock;

	private static List<CompletableFuture<Void>> start(int threads, Runnable task) {
		List<CompletableFuture<Void>> all = new ArrayList<>();
		for (int i = 0; i < threads; i++) {
			all.add(CompletableFuture.runAsync(task, THREADS));
		}
		return all;
	}

	private static void join(List<CompletableFuture<Void>> all) {
		all.forEach(CompletableFuture::join);
	}

	@Test
	void partnerHasFiveCallsAtATime() {
		run((recipes) -> {
			List<CompletableFuture<Void>> calls = start(10, () -> recipes.quote("a"));
			calls.addAll(start(10, () -> byHand(this.redlock, this.outside, "b")));
			for (int i = 0; i < 15; i++) {
				awaitBegun((i == 0) ? 5 : 1);
				assertThat(this.outside.calls).hasSize(5 + i);
				this.outside.end.release();
			}
			this.outside.end.release(5);
			join(calls);
		});
	}

	private void awaitBegun(int calls) {
		try {
			this.outside.awaitBegun(calls);
		}
		catch (InterruptedException ex) {
			throw new IllegalStateException(ex);
		}
	}

	@Test
	void methodsThatFinishLaterHaveTheirPermitsUntilThen() {
		run((recipes) -> {
			CompletableFuture<String> answer = new CompletableFuture<>();
			List<CompletableFuture<String>> results = new ArrayList<>();
			for (int i = 0; i < 10; i++) {
				results.add((i % 2 == 0) ? recipes.later(answer) : recipes.reactively(answer).toFuture());
			}
			await().until(() -> results.stream().filter(CompletableFuture::isDone).count() == 5);
			answer.complete("done");
			await().until(() -> results.stream().allMatch(CompletableFuture::isDone));
			assertThat(results).filteredOn(CompletableFuture::isCompletedExceptionally).hasSize(5);
		});
	}

	@Test
	void threeOfTenImport() {
		run((recipes) -> {
			this.outside.end.release(10);
			join(start(10, recipes::importOrders));
			assertThat(this.outside.calls).hasSize(3);
		});
	}

	@Test
	void manyReadAndOneWrites() {
		run((recipes) -> {
			List<CompletableFuture<Void>> readers = start(20, () -> recipes.read("a"));
			awaitBegun(20);
			List<CompletableFuture<Void>> writer = start(1, recipes::rebuild);
			this.outside.end.release(20);
			join(readers);
			awaitBegun(1);
			assertThat(this.outside.calls).last().isEqualTo("written with a token true");
			LockOptions now = LockOptions.builder().mode(LockMode.READ).build();
			assertThat(this.redlock.tryAcquire(List.of("catalogue"), now.withTtl(Duration.ofSeconds(30)))).isEmpty();
			this.outside.end.release();
			join(writer);
		});
	}

	@Test
	void whoReadsCannotWriteMeanwhile() {
		run((recipes) -> {
			this.outside.end.release(10);
			recipes.call(() -> recipes.read("a"));
			assertThatIllegalStateException().isThrownBy(() -> recipes.call(recipes::rebuild))
				.withMessageContaining("Cannot upgrade");
			recipes.rebuild();
		});
	}

}
