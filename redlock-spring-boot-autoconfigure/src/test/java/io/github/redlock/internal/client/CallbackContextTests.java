/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.client;

import java.net.URL;
import java.net.URLClassLoader;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.github.redlock.LockHandle;
import io.github.redlock.event.LockAcquiredEvent;
import io.github.redlock.internal.client.memory.InMemoryNodes;
import io.github.redlock.internal.core.concurrent.SystemTimeSource;
import io.github.redlock.support.TestClients;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests the context class loader and the inheritable thread-local values that application
 * callbacks see.
 */
class CallbackContextTests {

	private static final Duration TTL = Duration.ofSeconds(20);

	private static final Duration TIMEOUT = Duration.ofSeconds(20);

	private static final InheritableThreadLocal<String> USER = new InheritableThreadLocal<>();

	private final SystemTimeSource time = new SystemTimeSource();

	private final InMemoryNodes nodes = new InMemoryNodes(this.time::nanoTime);

	private final Map<String, ClassLoader> loaders = new ConcurrentHashMap<>();

	private ClassLoader originalLoader;

	private DefaultRedlock redlock;

	@BeforeEach
	void build() {
		this.originalLoader = Thread.currentThread().getContextClassLoader();
		this.redlock = withLoader("owner",
				() -> TestClients.builder().nodes(this.nodes.newNodes()).listener((event) -> {
					if (event instanceof LockAcquiredEvent) {
						recordLoader("listener");
					}
				}).assemble());
		this.nodes.register(this.redlock);
	}

	@AfterEach
	void close() {
		this.redlock.close();
		this.time.close();
		assertThat(Thread.currentThread().getContextClassLoader()).isSameAs(this.originalLoader);
	}

	private void recordLoader(String callback) {
		this.loaders.put(callback, Thread.currentThread().getContextClassLoader());
	}

	private static final class NamedClassLoader extends URLClassLoader {

		private final String loaderName;

		private NamedClassLoader(String name) {
			super(new URL[0]);
			this.loaderName = name;
		}

		@Override
		public String toString() {
			return this.loaderName;
		}

	}

	private <T> T withLoader(String name, Supplier<T> action) {
		Thread.currentThread().setContextClassLoader(new NamedClassLoader(name));
		try {
			return action.get();
		}
		finally {
			Thread.currentThread().setContextClassLoader(this.originalLoader);
		}
	}

	private static <T> T join(CompletableFuture<T> future) {
		return future.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
	}

	@Test
	void callbacksRunWithContextClassLoaderOfCaller() {
		for (String name : new String[] { "first", "second" }) {
			this.loaders.clear();
			LockHandle lock = withLoader(name, () -> {
				CompletableFuture<LockHandle> acquired = this.redlock.acquireAsync(name, TTL);
				acquired.thenRun(() -> recordLoader("dependent"));
				CompletableFuture<Void> later = acquired.thenRunAsync(() -> recordLoader("asynchronous dependent"));
				join(later);
				return join(acquired);
			});
			CompletableFuture<Void> lost = lock.lost().thenRun(() -> recordLoader("loss")).toCompletableFuture();
			this.nodes.lose(name);
			join(lost);
			withLoader(name, () -> join(this.redlock.usingAsync(name, TTL, (held) -> {
				recordLoader("callback");
				return CompletableFuture.completedFuture(1);
			}).thenApply((one) -> {
				recordLoader("callback result");
				return one;
			})));
			assertThat(this.loaders).containsKeys("asynchronous dependent", "loss", "callback", "callback result")
				.allSatisfy((callback, loader) -> assertThat(loader).as(callback)
					.hasToString(callback.equals("listener") ? "owner" : name));
		}
	}

	/**
	 * The first caller makes enough calls to start the pool threads. Later callbacks on
	 * those threads must not see the first caller's thread-local value.
	 */
	@Test
	void poolThreadsInheritNoStateFromCallerThatStartedThem() {
		USER.set("first");
		try {
			for (int i = 0; i < 200; i++) {
				this.redlock.acquire("a", TTL).release();
				join(this.redlock.acquireAsync("b", TTL).thenCompose(LockHandle::releaseAsync));
			}
		}
		finally {
			USER.remove();
		}
		for (int i = 0; i < 200; i++) {
			String user = join(this.redlock.acquireAsync("c", TTL).thenApplyAsync((lock) -> {
				String inherited = String.valueOf(USER.get());
				lock.release();
				return inherited;
			}));
			assertThat(user).isEqualTo("null");
		}
		// A thread that is still calling a listener temporarily has another class loader.
		await().untilAsserted(() -> assertThat(Thread.getAllStackTraces().keySet())
			.filteredOn((thread) -> thread.getName().startsWith("redlock-"))
			.isNotEmpty()
			.allSatisfy((thread) -> assertThat(thread.getContextClassLoader()).as(thread.getName())
				.isSameAs(DefaultRedlock.class.getClassLoader())));
	}

}
