/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.internal.redis.ServerPolicy;
import io.github.redlock.internal.redis.SessionLockNode;
import io.github.redlock.internal.redis.driver.Topology;
import io.github.redlock.simulation.ReplicatingServer.Restart;
import io.github.redlock.support.TestClients;
import io.github.redlock.support.VirtualTime;

import org.springframework.data.redis.RedisConnectionFailureException;

/**
 * Simulates one or three servers that restart at any time, also together. Clients contend
 * for one resource with renewed locks and leases, and can be cut off during a restart.
 * Renewals and repairs reach a restarted server immediately. The invariants are:
 * <ul>
 * <li>A lock never has a second holder. That is all that a quarantine would guarantee if
 * it kept every request from the server.</li>
 * <li>A renewed lock survives if three servers restart a few seconds apart.</li>
 * <li>A job that has lost its lock in a restart runs alone until it ends.</li>
 * <li>By default, a server that has kept its AOF does not pause, and neither does a
 * promoted replica that has its master's data.</li>
 * <li>An older copy of an AOF, and a promoted copy of an emptied master, pause. So does a
 * client that starts after the others have seen a loss.</li>
 * </ul>
 */
public final class PauseSimulation implements LongFunction<String> {

	@Override
	public String apply(long seed) {
		return run(seed).failure();
	}

	static Result run(long seed) {
		return new Run(seed).run();
	}

	/** The value of {@code redlock.restart-quarantine}. */
	enum Setting implements LongPredicate {

		/** As long as the TTL. Clients start at any time, and snapshots are outdated. */
		QUARANTINE(Run.TTL),

		/** The same, but only the lock's own TTL is long enough. */
		SHORT_QUARANTINE(Duration.ofSeconds(3)),

		/**
		 * Not set. In random restarts, all clients run, and an AOF is complete or gone.
		 */
		DEFAULT(null);

		private final Duration quarantine;

		Setting(Duration quarantine) {
			this.quarantine = quarantine;
		}

		static Setting of(long seed) {
			return List.of(values()).get((int) (seed % values().length));
		}

		@Override
		public boolean test(long seed) {
			return of(seed) == this;
		}

	}

	/**
	 * The result of a run.
	 *
	 * @param failure the first violated invariant, or {@code null} if there is none
	 * @param locks how many locks were acquired
	 */
	record Result(String failure, int locks) {
	}

	/** One run. All times are in milliseconds. */
	private static final class Run {

		private static final Duration TTL = Duration.ofSeconds(24);

		private static final int EVENTS = 8;

		private final VirtualTime time = new VirtualTime();

		private final Random random;

		private final Setting setting;

		private final List<ReplicatingServer> servers = new ArrayList<>();

		private final List<Client> clients = new ArrayList<>();

		private final List<LockHandle> holders = new ArrayList<>();

		private int locks;

		private String failure;

		Run(long seed) {
			this.random = Scenario.random(seed, "pause", 0);
			this.setting = Setting.of(seed);
			for (int i = (seed % 4 == 3) ? 1 : 3; i > 0; i--) {
				this.servers.add(new ReplicatingServer(this.time, this.random, i, false));
			}
		}

		Result run() {
			advance(TTL.toMillis() + 2000);
			IntStream.range(0, 3).forEach((i) -> this.clients.add(new Client()));
			advance(1000);
			if (this.setting == Setting.DEFAULT) {
				restartWithAof();
				restoreBackup();
				startAfterRestart();
				failOver(false);
				failOver(true);
				restartDuringJob();
			}
			if (this.servers.size() > 1) {
				restartOneByOne();
			}
			for (int i = 0; i < EVENTS && this.failure == null; i++) {
				this.servers.forEach(ReplicatingServer::save);
				advance(this.random.nextLong(2 * TTL.toMillis()));
				restartAtRandom();
			}
			advance(2 * TTL.toMillis());
			return new Result(this.failure, this.locks);
		}

		private void restartWithAof() {
			restart(this.servers, Restart.APPEND_ONLY_FILE, this.random.nextLong(3 * TTL.toMillis()));
			advance(2000);
			if (acquire("free").isCompletedExceptionally()) {
				fail("outage: a server that has kept its AOF grants no lock");
			}
		}

		private void restoreBackup() {
			this.servers.forEach(ReplicatingServer::save);
			advance(this.random.nextLong(4000, 10_000));
			leaseAndDisconnect();
			this.servers.forEach(ReplicatingServer::restoreBackup);
			restart(this.servers, Restart.APPEND_ONLY_FILE, this.random.nextLong(2000));
			expectPause(this.clients.get(1), "an older copy of the AOF");
		}

		private void startAfterRestart() {
			leaseAndDisconnect();
			restart(this.servers, Restart.EMPTY, this.random.nextLong(2000));
			advance(this.random.nextLong(1500, 5000));
			Client late = new Client();
			this.clients.add(late);
			expectPause(late, "a client that has started after a restart");
		}

		private void failOver(boolean emptied) {
			List<ReplicatingServer> replicas = new ArrayList<>();
			for (ReplicatingServer master : this.servers) {
				replicas.add(new ReplicatingServer(this.time, this.random, master.address.port(), false));
				replicas.getLast().follow(master);
			}
			advance(this.random.nextLong(8000, 12_000));
			if (emptied) {
				leaseAndDisconnect();
				this.clients.forEach((client) -> client.cutOffUntil = Math.max(client.cutOffUntil, now() + 5000));
				restart(this.servers, Restart.EMPTY, 0);
				advance(4000);
			}
			this.servers.forEach(ReplicatingServer::crash);
			replicas.forEach(ReplicatingServer::promote);
			Collections.copy(this.servers, replicas);
			if (emptied) {
				expectPause(this.clients.get(1), "a promoted copy of an emptied master");
			}
			else if (!enters(this.clients.get(1), "other", TTL.dividedBy(2))) {
				fail("outage: a promoted replica grants no lock");
			}
		}

		/** Acquire a lease whose holder cannot see the next restart. */
		private void leaseAndDisconnect() {
			Client holder = this.clients.getFirst();
			CompletableFuture<LockHandle> lease = holder.redlock.acquireAsync(List.of("lease"), options(false));
			advance(500);
			if (lease.state() != Future.State.SUCCESS) {
				fail("outage: a free lease is not granted");
			}
			holder.cutOffUntil = now() + TTL.toMillis();
		}

		private void expectPause(Client rival, String cause) {
			if (enters(rival, "lease", TTL.minusSeconds(8))) {
				fail("exclusion: no pause for " + cause);
			}
			advance(TTL.toMillis());
		}

		private void restartDuringJob() {
			CompletableFuture<Boolean> work = new CompletableFuture<>();
			CompletableFuture<Boolean> job = this.clients.get(0).redlock.usingAsync("job", options(true), (_) -> work);
			advance(this.random.nextLong(1000, TTL.toMillis()));
			restart(this.servers, Restart.EMPTY, this.random.nextLong(2 * TTL.toMillis()));
			if (enters(this.clients.get(1), "job", TTL.multipliedBy(2))) {
				fail("overlap: a job that has lost its lock is started again");
			}
			work.complete(true);
			if (!enters(this.clients.get(1), "job", Duration.ofSeconds(3)) || !job.isCompletedExceptionally()) {
				fail("revival: a job that has lost its lock keeps it, or does not learn of the loss");
			}
		}

		/** Try to acquire a lock every second, and return whether that has succeeded. */
		private boolean enters(Client client, String resource, Duration time) {
			for (long end = now() + time.toMillis(); now() < end;) {
				CompletableFuture<Boolean> call = client.redlock.usingAsync(resource,
						options(true).toBuilder().waitTime(Duration.ZERO).build(),
						(_) -> CompletableFuture.completedFuture(true));
				advance(1000);
				if (call.state() == Future.State.SUCCESS) {
					return true;
				}
			}
			return false;
		}

		private void restartOneByOne() {
			CompletableFuture<LockHandle> kept = acquire("kept");
			for (ReplicatingServer server : this.servers) {
				restart(List.of(server), Restart.EMPTY, this.random.nextLong(1500));
				advance(2000 + this.random.nextLong(3000));
			}
			advance(TTL.toMillis());
			if (kept.isCompletedExceptionally() || !kept.join().isValid()) {
				fail("loss: a renewed lock has not survived a rolling restart");
			}
		}

		private CompletableFuture<LockHandle> acquire(String resource) {
			CompletableFuture<LockHandle> lock = this.clients.get(0).redlock.acquireAsync(List.of(resource),
					options(true));
			advance(2000);
			return lock;
		}

		private void restartAtRandom() {
			for (Client client : this.clients) {
				client.cutOffUntil = now() + (this.random.nextBoolean() ? this.random.nextLong(TTL.toMillis()) : 0);
			}
			Restart kind = List.of(Restart.values()).get(this.random.nextInt(Restart.values().length));
			restart(this.servers.stream().filter((server) -> this.random.nextInt(4) > 0).toList(),
					(kind == Restart.SNAPSHOT && this.setting == Setting.DEFAULT) ? Restart.EMPTY : kind,
					this.random.nextLong(2000));
			if (this.setting != Setting.DEFAULT && this.random.nextBoolean()) {
				this.clients.add(new Client());
			}
		}

		private void restart(List<ReplicatingServer> restarted, Restart kind, long downtime) {
			restarted.forEach(ReplicatingServer::crash);
			advance(downtime);
			restarted.forEach((server) -> server.start(kind));
		}

		private static LockOptions options(boolean renewed) {
			return LockOptions.builder().ttl(TTL).autoExtend(renewed).build();
		}

		private long now() {
			return this.time.elapsed().toMillis();
		}

		private void advance(long millis) {
			this.time.advance(Duration.ofMillis(millis));
		}

		private void within(long millis, Runnable action) {
			this.time.schedule(TimeUnit.MILLISECONDS.toNanos(this.random.nextLong(millis)), action);
		}

		private void fail(String violation) {
			if (this.failure == null) {
				this.failure = violation + " at " + now() + "ms with " + this.setting;
			}
		}

		/** One instance of an application. */
		private final class Client {

			private final Redlock redlock;

			/** Until when this client cannot open a connection. */
			private long cutOffUntil;

			Client() {
				// A longer default TTL would prolong a short quarantine.
				Duration quarantine = Run.this.setting.quarantine;
				ServerPolicy policy = new ServerPolicy(quarantine, (quarantine != null) ? quarantine : TTL, false);
				this.redlock = TestClients.builder()
					.nodes(IntStream.range(0, Run.this.servers.size())
						.mapToObj((i) -> new SessionLockNode("node" + i, policy, Run.this.time, Topology.DIRECT,
								() -> connect(Run.this.servers.get(i))))
						.toList())
					.time(Run.this.time)
					.random(Run.this.random)
					.values(() -> "value" + Run.this.random.nextLong())
					.assemble();
				within(2000, this::contend);
			}

			private SessionLockNode.Connection connect(ReplicatingServer server) {
				if (now() < this.cutOffUntil) {
					throw new RedisConnectionFailureException("no route to host");
				}
				return server.connect(() -> false);
			}

			private void contend() {
				CompletionStage<Optional<LockHandle>> attempt = this.redlock.tryAcquireAsync(List.of("a"),
						options(Run.this.random.nextBoolean()));
				attempt.whenComplete((lock, error) -> {
					if (error == null) {
						lock.ifPresent(this::hold);
					}
					within(2000, this::contend);
				});
			}

			private void hold(LockHandle lock) {
				Run.this.locks++;
				if (Run.this.holders.stream().anyMatch(LockHandle::isValid)) {
					fail("exclusion: the lock has a second holder");
				}
				Run.this.holders.add(lock);
				within(2 * TTL.toMillis(), () -> {
					Run.this.holders.remove(lock);
					var _ = lock.releaseAsync();
				});
			}

		}

	}

}
