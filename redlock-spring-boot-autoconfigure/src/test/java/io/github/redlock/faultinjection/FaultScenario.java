/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.faultinjection;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.RedlockException;
import io.github.redlock.autoconfigure.TestConnections;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.client.DefaultRedlockBuilder;
import io.github.redlock.internal.redis.RedisLockNodes;
import io.github.redlock.support.TlsServers;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import redis.clients.jedis.Jedis;

/**
 * Runs two callers concurrently and injects a transport error into one of them. The other
 * caller, called the bystander, must still be able to acquire locks. This class is loaded
 * by an isolated {@link FaultClassLoader}, so it can exchange only JDK types with the
 * test.
 */
public final class FaultScenario implements Function<List<Integer>, Object> {

	private static final Duration TTL = Duration.ofMillis(700);

	private static final Duration TIMEOUT = Duration.ofSeconds(20);

	private final List<Jedis> servers = new ArrayList<>();

	private final List<String> violations = new ArrayList<>();

	/**
	 * Run the scenario.
	 * @param arguments the server ports, followed by two values. The first value is the
	 * call site at which to inject the error, or -1 to discover the call sites. The
	 * second value is 1 to start the bystander thread after the error, or 0 to start it
	 * before the error.
	 * @return the discovered call sites, or a description of the violations (empty if
	 * there are none)
	 */
	@Override
	public Object apply(List<Integer> arguments) {
		int site = arguments.get(arguments.size() - 2);
		boolean delayBystander = arguments.get(arguments.size() - 1) == 1;
		RedisLockNodes nodes = TestConnections.nodes("redlock:");
		for (int port : arguments.subList(0, arguments.size() - 2)) {
			nodes.add(TestConnections.named("node" + port), TestConnections.to(port));
			this.servers.add(TlsServers.connect(port, null));
		}
		// TestClients is not usable here, because the isolated loader does not load the
		// support classes.
		try (DefaultRedlock redlock = new DefaultRedlockBuilder().closeTimeout(Duration.ZERO)
			.nodes(nodes.nodes())
			.assemble()) {
			return run(redlock, site, delayBystander);
		}
		finally {
			FaultPoint.disarm();
			nodes.close();
			this.servers.forEach(Jedis::close);
		}
	}

	private Object run(DefaultRedlock redlock, int site, boolean delayBystander) {
		lockAndRelease(redlock, "warm");
		AtomicBoolean stop = new AtomicBoolean();
		AtomicLong granted = new AtomicLong();
		Thread bystander = new Thread(() -> {
			while (!stop.get()) {
				try {
					redlock.acquire("bystander", TTL).release();
					granted.incrementAndGet();
				}
				catch (RedlockException ex) {
					// The error injected into the other thread may fail one of this
					// thread's requests, so a failed lock operation is tolerated.
				}
			}
		});
		if (!delayBystander) {
			bystander.start();
		}
		Thread victim = new Thread(() -> {
			if (site < 0) {
				FaultPoint.record();
			}
			else {
				FaultPoint.arm(site);
			}
			lockAndRelease(redlock, "victim");
			FaultPoint.disarm();
		});
		victim.start();
		join(victim, "The failing caller");
		if (delayBystander) {
			bystander.start();
		}
		verifyProgress(redlock, granted);
		stop.set(true);
		join(bystander, "The bystander");
		CompletionStage<Void> idle = redlock.active().whenIdle();
		awaitCompletion(idle.toCompletableFuture(), "all waiters and locks to be cleaned up");
		return (site < 0) ? List.copyOf(FaultPoint.recordedSites())
				: this.violations.isEmpty() ? "" : this.violations.toString();
	}

	/**
	 * Acquire and release a lock. Tolerate any failure that is caused by the injected
	 * error.
	 */
	private void lockAndRelease(DefaultRedlock redlock, String resource) {
		try {
			Optional<LockHandle> lock = redlock.tryAcquire(List.of(resource), LockOptions.defaults().withTtl(TTL));
			if (lock.isPresent()) {
				long holding = this.servers.stream()
					.filter((server) -> lock.get().value().equals(server.get("redlock:" + resource)))
					.count();
				if (lock.get().isValid() && holding < 2) {
					this.violations.add(resource + " is valid but held on only " + holding + " nodes");
				}
				lock.get().release();
			}
		}
		catch (RedlockException | StackOverflowError ex) {
			// These failures are expected in the thread that receives the injected
			// error.
		}
	}

	/**
	 * Verify that other callers can still acquire locks. They must also be able to lock
	 * any resource that the failing caller left locked.
	 */
	private void verifyProgress(DefaultRedlock redlock, AtomicLong granted) {
		long before = granted.get();
		CompletableFuture<Boolean> others = CompletableFuture.supplyAsync(() -> {
			LockOptions options = LockOptions.builder().waitTime(Duration.ofSeconds(10)).build();
			for (String resource : new String[] { "victim", "other" }) {
				redlock.acquire(List.of(resource), options.withTtl(TTL)).release();
			}
			return true;
		});
		awaitCompletion(others, "other callers to acquire locks");
		try {
			Awaitility.await().atMost(TIMEOUT).until(() -> granted.get() > before);
		}
		catch (ConditionTimeoutException ex) {
			this.violations.add("The bystander can no longer acquire a lock");
		}
	}

	private void awaitCompletion(CompletableFuture<?> future, String description) {
		try {
			future.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
		}
		catch (TimeoutException | ExecutionException ex) {
			this.violations.add("Failed while waiting for " + description + ": " + ex);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	private void join(Thread thread, String description) {
		try {
			thread.join(TIMEOUT.toMillis());
			if (thread.isAlive()) {
				this.violations.add(description + " hangs at " + List.of(thread.getStackTrace()));
			}
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

}
