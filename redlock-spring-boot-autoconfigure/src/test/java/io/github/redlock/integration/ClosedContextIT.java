/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.integration;

import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.support.ContextClassLoader;
import io.github.redlock.support.Jvm;
import io.github.redlock.support.LogCapture;
import io.github.redlock.support.RedisServer;
import io.github.redlock.support.RedisServers;
import io.github.redlock.support.ShortShutdown;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests which threads, connections, keys, and class loaders remain after an application
 * context is closed.
 */
@Timeout(300)
class ClosedContextIT {

	private static final Duration TTL = Duration.ofSeconds(20);

	private static final LockOptions EXTENDED = LockOptions.builder().autoExtend(true).build();

	private static final int ROUNDS = 20;

	/** Includes the threads that other test classes have left in this JVM. */
	private final Set<Thread> earlierThreads = Thread.getAllStackTraces().keySet();

	private final RedisServers servers = new RedisServers(3);

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class))
		.withPropertyValues(this.servers.properties());

	@AfterEach
	void stop() {
		this.servers.close();
	}

	private List<String> threads() {
		return threadsExcept(this.earlierThreads);
	}

	private static List<String> threadsExcept(Set<Thread> ignored) {
		return Thread.getAllStackTraces()
			.keySet()
			.stream()
			.filter(Predicate.not(ignored::contains))
			.map(Thread::getName)
			.filter((name) -> name.startsWith("redlock-"))
			.toList();
	}

	/**
	 * Count the client connections of the server, excluding the connection that this
	 * method opens.
	 */
	private static long connections(RedisServer server) {
		try (Jedis jedis = server.connect()) {
			return jedis.clientList().lines().count() - 1;
		}
	}

	private void assertNoThreadsOrConnections() {
		await().atMost(Duration.ofSeconds(20)).untilAsserted(() -> {
			assertThat(threads()).isEmpty();
			assertThat(this.servers.servers()).allSatisfy((server) -> assertThat(connections(server)).isZero());
		});
	}

	@ParameterizedTest
	@ValueSource(strings = { "jedis", "lettuce" })
	void lockThatIsHeldOnCloseIsLostButKeepsItsKeys(String driver) throws Exception {
		CountDownLatch aborted = new CountDownLatch(1);
		List<String> warnings = LogCapture.during(() -> this.runner.with(ShortShutdown::apply)
			.withPropertyValues("redlock.client-type=" + driver)

			.run((context) -> {
				LockHandle lock = context.getBean(Redlock.class).acquire("job", EXTENDED.withTtl(TTL));
				lock.lost().thenRun(aborted::countDown);
				await().until(() -> this.servers.holding("redlock:job") == 3);
			}));
		assertThat(aborted.await(20, TimeUnit.SECONDS)).isTrue();
		assertThat(warnings).anySatisfy((line) -> assertThat(line).contains("Lost the lock on [job]: the Redlock was",
				"remain until they expire"));
		assertNoThreadsOrConnections();
		assertThat(this.servers.holding("redlock:job")).isEqualTo(3);
	}

	@Tag("long")
	@Test
	void leaksNoResourcesAfterTenThousandLocks() {
		List<Long> during = new ArrayList<>();
		this.runner.run((context) -> {
			Redlock redlock = context.getBean(Redlock.class);
			for (int i = 0; i < 10_000; i++) {
				redlock.acquire("cycle" + i % 10, EXTENDED.withTtl(TTL)).release();
				if (i == 100 || i == 9_999) {
					during.add(connections(this.servers.server(0)) + threads().size());
				}
			}
		});
		assertThat(during.get(1)).as("connections and threads at the end").isLessThanOrEqualTo(during.get(0));
		assertNoThreadsOrConnections();
		assertThat(this.servers.holding("redlock:cycle1")).isZero();
	}

	@Tag("long")
	@ParameterizedTest
	@ValueSource(strings = { "jedis", "lettuce" })
	void flappingNodeLeaksNoThreadsOrConnections(String driver) {
		this.runner.withPropertyValues("redlock.client-type=" + driver).run((context) -> {
			DefaultRedlock redlock = context.getBean(DefaultRedlock.class);
			List<Long> connections = new ArrayList<>();
			List<Long> threads = new ArrayList<>();
			for (int round = 0; round < ROUNDS; round++) {
				this.servers.server(0).kill();
				for (int i = 0; i < 50; i++) {
					redlock.acquire("flapping", EXTENDED.withTtl(TTL)).release();
				}
				this.servers.server(0).start();
				await().atMost(Duration.ofSeconds(20)).until(() -> redlock.statusOfNodes().availableNodes() == 3);
				redlock.acquire("flapping", EXTENDED.withTtl(TTL)).release();
				connections.add(this.servers.servers().stream().mapToLong(ClosedContextIT::connections).sum());
				// Ignore the callback threads, because their number varies with the
				// load.
				threads.add(threads().stream().filter((name) -> !name.startsWith("redlock-callback")).count());
			}
			// Allow for connections and threads that are still closing.
			assertThat(connections.get(ROUNDS - 1)).as("connections %s", connections)
				.isLessThanOrEqualTo(connections.get(0) + 3);
			assertThat(threads.get(ROUNDS - 1)).as("threads %s", threads).isLessThanOrEqualTo(threads.get(0) + 3);
		});
		assertNoThreadsOrConnections();
	}

	@Test
	@Tag("long")
	void closingOneContextDoesNotAffectAnother() {
		Duration ttl = Duration.ofSeconds(2);
		this.runner.run((first) -> {
			LockHandle kept = first.getBean(Redlock.class).acquire("a", EXTENDED.withTtl(ttl));
			int alone = threads().size();
			this.runner.run((second) -> {
				Redlock redlock = second.getBean(Redlock.class);
				assertThat(redlock.tryAcquire("a", LockOptions.defaults().withTtl(ttl))).isEmpty();
				assertThat(redlock.acquire("b", ttl).release()).isTrue();
				assertThat(first.getBean(Redlock.class).acquire("b", ttl).release()).isTrue();
			});
			await().untilAsserted(() -> assertThat(threads()).hasSizeLessThanOrEqualTo(alone));
			await().during(ttl.plusMillis(500)).atMost(ttl.multipliedBy(5)).until(kept::isValid);
			assertThat(kept.release()).isTrue();
		});
		assertNoThreadsOrConnections();
	}

	/**
	 * Verifies that no timer, running thread, or thread-local variable of the main thread
	 * keeps a discarded class loader reachable.
	 */
	@Tag("long")
	@Test
	void restartsDoNotLeakClassLoaders() throws Exception {
		// Make the JVM clear soft references promptly, because Spring's caches hold soft
		// references to classes.
		List<String> command = Jvm.command(Restarts.class, "-Xmx256m", "-XX:SoftRefLRUPolicyMSPerMB=0");
		command.addAll(Arrays.asList(this.servers.properties()));
		Path output = Files.createTempFile("redlock-restarts", ".log");
		Process process = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile()).start();
		try {
			assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
			assertThat(output).content().containsOnlyOnce("all collected");
			assertThat(process.exitValue()).isZero();
		}
		finally {
			process.destroyForcibly();
			Files.delete(output);
		}
	}

	/**
	 * Restarts the application repeatedly in one JVM. In one variant, each restart
	 * discards only the application classes, as DevTools does. In the other variant, each
	 * restart also discards the classes of this library, as a servlet container does.
	 */
	static final class Restarts {

		private static final String APPLICATION = RestartedApplication.class.getName();

		public static void main(String[] properties) throws Exception {
			List<WeakReference<ClassLoader>> loaders = new ArrayList<>();
			for (int i = 0; i < 2; i++) {
				loaders.add(restart((name) -> name.startsWith(APPLICATION), properties));
				loaders.add(restart((name) -> name.startsWith("io.github.redlock."), properties));
			}
			// Ignore the first and last class loaders. CGLIB retains the first class
			// loader through an exception in a static field. The JDK retains the last
			// class loader through a method handle.
			List<WeakReference<ClassLoader>> others = loaders.subList(1, loaders.size() - 1);
			await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
				System.gc();
				// Use refersTo() instead of get() so that neither the check nor an
				// assertion error creates a strong reference to a class loader.
				assertThat(others).allMatch((loader) -> loader.refersTo(null));
				assertThat(threadsExcept(Set.of())).isEmpty();
			});
			System.out.println("all collected");
		}

		@SuppressWarnings("unchecked")
		private static WeakReference<ClassLoader> restart(Predicate<String> own, String[] properties) {
			ClassLoader loader = new RestartClassLoader(own);
			ContextClassLoader.with(loader, () -> {
				Class<?> application = Class.forName(APPLICATION, true, loader);
				assertThat(application.getClassLoader()).isSameAs(loader);
				((Consumer<String[]>) application.getConstructor().newInstance()).accept(properties);
			});
			return new WeakReference<>(loader);
		}

	}

	/** Defines selected classes itself instead of delegating to its parent. */
	private static final class RestartClassLoader extends ClassLoader {

		private final Predicate<String> own;

		private RestartClassLoader(Predicate<String> own) {
			super(RestartClassLoader.class.getClassLoader());
			this.own = own;
		}

		@Override
		protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
			if (!this.own.test(name)) {
				return super.loadClass(name, resolve);
			}
			synchronized (getClassLoadingLock(name)) {
				Class<?> loaded = findLoadedClass(name);
				return (loaded != null) ? loaded : define(name);
			}
		}

		private Class<?> define(String name) throws ClassNotFoundException {
			try (InputStream stream = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
				if (stream == null) {
					throw new ClassNotFoundException(name);
				}
				byte[] code = stream.readAllBytes();
				return defineClass(name, code, 0, code.length);
			}
			catch (IOException ex) {
				throw new ClassNotFoundException(name, ex);
			}
		}

	}

}
