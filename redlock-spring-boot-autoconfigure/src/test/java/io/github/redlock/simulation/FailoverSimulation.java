/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.internal.redis.ServerPolicy;
import io.github.redlock.internal.redis.SessionLockNode;
import io.github.redlock.internal.redis.driver.Address;
import io.github.redlock.internal.redis.driver.Topology;
import io.github.redlock.internal.redis.script.ConnectionFailure;
import io.github.redlock.internal.redis.topology.SentinelAgreement;
import io.github.redlock.simulation.ReplicatingServer.Restart;
import io.github.redlock.support.TestClients;
import io.github.redlock.support.VirtualTime;

/**
 * Simulates one node that consists of a master and up to two replicas, with busy, idle
 * and starting clients. Each run is a series of random events, such as a failover during
 * which the former master restarts, a replica joins it, and a Sentinel keeps naming it.
 * The events stay within the assumptions of {@code docs/operations/replicas.md}. The
 * invariants are:
 * <ul>
 * <li>A lock has no second holder, unless the master has lost it in a restart.</li>
 * <li>The release of a lock that the master has lost does not succeed.</li>
 * <li>A lock is lost only if a master crashes, or an address leads back to a former
 * master.</li>
 * <li>A call fails only within the documented time after an event.</li>
 * </ul>
 */
public final class FailoverSimulation implements LongFunction<String> {

	@Override
	public String apply(long seed) {
		return run(seed).failure();
	}

	static Result run(long seed) {
		return new Run(seed).run();
	}

	/** How the clients find the master. */
	enum Access implements LongPredicate {

		/** They ask three Sentinels, one of which can miss a failover. */
		SENTINELS(2000),

		/** An address follows a failover late, and the former master stays writable. */
		ENDPOINT(4500),

		/** A proxy leads to any master, until Sentinel demotes the former one. */
		PROXY(11_000);

		/** For how many milliseconds the former master can be found after a promotion. */
		private final long lag;

		Access(long lag) {
			this.lag = lag;
		}

		static Access of(long seed) {
			return values()[(int) (seed % values().length)];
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

		private static final int EVENTS = 4;

		/** A pause would hide mistakes with replicas. See {@link PauseSimulation}. */
		private static final ServerPolicy NO_PAUSE = new ServerPolicy(Duration.ZERO, Duration.ZERO, false);

		/** The documented interruption after a replica has left. */
		private static final long DEPARTURE = 9000;

		/**
		 * The same for the last replica of a master that Sentinel manages behind a proxy.
		 */
		private static final long LAST_DEPARTURE = 19_000;

		/** Long enough for every event to end, and for its locks to expire. */
		private static final long EVENT_DURATION = 40_000;

		private static final List<Address> SENTINELS = List.of(new Address("s", 0), new Address("s", 1),
				new Address("s", 2));

		private final VirtualTime time = new VirtualTime();

		private final Random random;

		private final Access access;

		private final List<ReplicatingServer> replicas = new ArrayList<>();

		private final List<Holder> holders = new ArrayList<>();

		private final List<String> events = new ArrayList<>();

		/**
		 * The master that each Sentinel names, or {@code null} if it does not respond.
		 */
		private final ReplicatingServer[] named = new ReplicatingServer[SENTINELS.size()];

		private ReplicatingServer master;

		/** The former master, for as long as new connections can lead to it. */
		private ReplicatingServer former;

		private boolean mayStartClients = true;

		private long outageUntil;

		private long crashedAt = -1;

		private int ports;

		private int locks;

		private String failure;

		Run(long seed) {
			this.random = Scenario.random(seed, "failover", 0);
			this.access = Access.of(seed);
		}

		Result run() {
			this.master = newServer();
			Arrays.fill(this.named, this.master);
			IntStream.range(0, this.random.nextInt(1, 3)).forEach((i) -> join(this.master));
			this.time.advance(Duration.ofMillis(5000 + this.random.nextInt(1000)));
			List.of(150, 150, 700, 8000).forEach((pause) -> new Client().callRegularly(pause));
			startClientsRegularly();
			for (int i = 0; i < EVENTS && this.failure == null; i++) {
				this.time.advance(Duration.ofMillis(3000 + this.random.nextInt(1000)));
				nextEvent();
				this.time.advance(Duration.ofMillis(EVENT_DURATION));
			}
			return new Result(this.failure, this.locks);
		}

		private void nextEvent() {
			switch (this.replicas.isEmpty() ? this.random.nextInt(4) : this.random.nextInt(12)) {
				case 0, 1 -> {
					if (this.replicas.size() < 2) {
						record("a replica joins");
						join(this.master);
					}
				}
				case 2 -> {
					record("the master stalls");
					this.master.stall(1500);
				}
				case 3, 4 -> restartMaster();
				case 5, 6 -> removeReplica();
				default -> failOver();
			}
		}

		private ReplicatingServer newServer() {
			return new ReplicatingServer(this.time, this.random, ++this.ports, this.access != Access.ENDPOINT);
		}

		private void join(ReplicatingServer master) {
			ReplicatingServer replica = newServer();
			replica.follow(master);
			this.replicas.add(replica);
		}

		private void removeReplica() {
			ReplicatingServer replica = this.replicas.remove(this.random.nextInt(this.replicas.size()));
			long departure = (this.access == Access.PROXY && this.replicas.isEmpty()) ? LAST_DEPARTURE : DEPARTURE;
			if (this.random.nextInt(3) == 0) {
				record("a replica hangs");
				replica.hang();
				allowOutage(this.replicas.isEmpty() ? ReplicatingServer.REPLICATION_TIMEOUT + DEPARTURE + 1000
						: DEPARTURE + 3000);
				return;
			}
			record("a replica leaves");
			replica.crash();
			allowOutage(departure);
			if (this.random.nextBoolean()) {
				record("it restarts");
				this.replicas.add(replica);
				within(3000, () -> replica.start(Restart.EMPTY));
			}
		}

		private void restartMaster() {
			Restart restart = anyRestart();
			record("the master restarts: " + restart);
			this.master.save();
			allowOutage(1000 + DEPARTURE);
			within(500, () -> {
				crashMaster();
				within(this.random.nextBoolean() ? 20 : 500, () -> {
					this.master.start(restart);
					// A grant can still be on its way to the client.
					after(20, () -> this.holders.forEach(Holder::checkKey));
				});
			});
		}

		private Restart anyRestart() {
			return Restart.values()[this.random.nextInt(Restart.values().length)];
		}

		private void crashMaster() {
			this.crashedAt = now();
			this.master.crash();
		}

		private void failOver() {
			ReplicatingServer old = this.master;
			boolean crashes = this.random.nextBoolean();
			record(crashes ? "the master crashes" : "a planned failover");
			this.mayStartClients = false;
			old.save();
			// A master that restarts and is then replaced can hide the promotion.
			allowOutage(
					1500 + this.access.lag + ((crashes && this.access == Access.PROXY) ? LAST_DEPARTURE : DEPARTURE));
			within(500, () -> {
				if (crashes) {
					crashMaster();
					within(3000, () -> old.start((old == this.master) ? Restart.APPEND_ONLY_FILE : anyRestart()));
				}
				within(crashes ? 1000 : 1, this::promote);
			});
			after(EVENT_DURATION - 12_000, () -> {
				Arrays.fill(this.named, this.master);
				if (this.replicas.size() < 2) {
					old.follow(this.master);
					this.replicas.add(old);
				}
			});
		}

		private void promote() {
			ReplicatingServer old = this.master;
			this.former = old;
			this.master = this.replicas.remove(this.random.nextInt(this.replicas.size()));
			this.master.promote();
			if (this.replicas.isEmpty() && this.random.nextInt(3) == 0) {
				record("a replica joins the former master");
				after(1500, () -> join(old));
			}
			after(4000, () -> this.replicas.forEach((replica) -> replica.follow(this.master)));
			int odd = this.random.nextInt(SENTINELS.size());
			this.named[odd] = (this.random.nextInt(4) == 0) ? null : old;
			IntStream.range(0, SENTINELS.size())
				.filter((i) -> i != odd)
				.forEach((i) -> within(this.access.lag, () -> this.named[i] = this.master));
			after(this.access.lag, () -> {
				this.former = null;
				this.mayStartClients = true;
				if (this.access == Access.PROXY || this.random.nextInt(4) == 0) {
					old.disconnectClients();
				}
			});
			if (this.random.nextBoolean()) {
				within(20, old::disconnectClients);
			}
			within(this.access.lag, this.master::disconnectClients);
		}

		private void startClientsRegularly() {
			if (this.mayStartClients) {
				Client client = new Client();
				client.call(() -> after(10_000, client.node::close));
			}
			within(6000, this::startClientsRegularly);
		}

		private void allowOutage(long millis) {
			this.outageUntil = now() + millis;
		}

		private long now() {
			return this.time.elapsed().toMillis();
		}

		private void after(long millis, Runnable action) {
			this.time.schedule(TimeUnit.MILLISECONDS.toNanos(millis), action);
		}

		private void within(long millis, Runnable action) {
			after(this.random.nextLong(millis), action);
		}

		private void record(String event) {
			this.events.add(now() + "ms: " + event);
		}

		private void fail(String violation) {
			if (this.failure == null) {
				this.failure = violation + " at " + now() + "ms with " + this.access + " after " + this.events;
			}
		}

		/** One instance of an application. */
		private final class Client {

			private final Random random = Run.this.random;

			private final SentinelAgreement agreement = new SentinelAgreement();

			private final List<Address> sentinels = new ArrayList<>(SENTINELS);

			private final SessionLockNode node = new SessionLockNode("node", NO_PAUSE, Run.this.time,
					(Run.this.access == Access.SENTINELS) ? Topology.SENTINEL : Topology.DIRECT, this::connect);

			private final Redlock redlock;

			/** The chance of reaching the former master while the address changes. */
			private final double staleness = this.random.nextInt(3) / 2.0;

			private ReplicatingServer server;

			/** When the address last led from the new master back to the former one. */
			private long wentBackAt = -1;

			Client() {
				Collections.shuffle(this.sentinels, this.random);
				this.redlock = TestClients.builder()
					.nodes(List.of(this.node))
					.time(Run.this.time)
					.random(this.random)
					.values(() -> "value" + this.random.nextLong())
					.assemble();
			}

			private SessionLockNode.Connection connect() {
				if (Run.this.access != Access.SENTINELS) {
					boolean stale = Run.this.former != null && this.random.nextDouble() < this.staleness;
					if (stale && this.server == Run.this.master) {
						this.wentBackAt = now();
					}
					this.server = stale ? Run.this.former : Run.this.master;
					return this.server.connect(() -> false);
				}
				Address address = findMaster(null);
				return Stream.of(Run.this.named)
					.filter((server) -> server != null && server.address.equals(address))
					.findFirst()
					.orElseThrow()
					.connect(() -> hasMasterChanged(address));
			}

			private Address findMaster(Address current) {
				return this.agreement.findMaster(this.sentinels, current,
						(sentinel) -> Objects.requireNonNull(Run.this.named[sentinel.port()], "silent").address);
			}

			private boolean hasMasterChanged(Address current) {
				try {
					return !findMaster(current).equals(current);
				}
				catch (ConnectionFailure ex) {
					return false;
				}
			}

			void callRegularly(int pause) {
				within(2L * pause, () -> {
					call(() -> {
					});
					callRegularly(pause);
				});
			}

			/**
			 * Contend for a resource, which changes regularly in case its release is
			 * lost.
			 */
			void call(Runnable onEnd) {
				long start = now();
				String resource = "r" + start / 1500;
				this.redlock.tryAcquireAsync(List.of(resource), LockOptions.builder().autoExtend(true).build())
					.whenComplete((lock, error) -> {
						if (error != null && start > Run.this.outageUntil) {
							fail("outage: " + error.getMessage());
						}
						if (error != null || lock.isEmpty()) {
							onEnd.run();
							return;
						}
						Holder holder = new Holder(this, resource, lock.get(), start);
						within((this.random.nextInt(20) == 0) ? 25_000 : 600, () -> holder.release(onEnd));
					});
			}

		}

		/** A caller, from the grant of its lock until it begins the release. */
		private final class Holder {

			private final Client client;

			private final String resource;

			private final LockHandle lock;

			private final long requestedAt;

			private boolean keyLost;

			Holder(Client client, String resource, LockHandle lock, long requestedAt) {
				this.client = client;
				this.resource = resource;
				this.lock = lock;
				this.requestedAt = requestedAt;
				Run.this.locks++;
				for (Holder other : Run.this.holders) {
					if (other.resource.equals(resource) && other.lock.isValid() && !other.isLostInRestart()) {
						fail("exclusion: " + resource + " has a second holder");
					}
				}
				Run.this.holders.add(this);
			}

			private boolean isLostInRestart() {
				if (Run.this.former == null && this.requestedAt <= Run.this.crashedAt) {
					checkKey();
				}
				return this.keyLost;
			}

			void checkKey() {
				this.keyLost |= !this.lock.value().equals(Run.this.master.get(this.resource));
			}

			void release(Runnable onEnd) {
				Run.this.holders.remove(this);
				this.lock.releaseAsync().whenComplete((released, error) -> {
					if (Boolean.TRUE.equals(released) && this.keyLost) {
						fail("silent loss: " + this.resource + " was released successfully without its key");
					}
					if (Boolean.FALSE.equals(released)
							&& Math.max(Run.this.crashedAt, this.client.wentBackAt) < this.requestedAt) {
						fail("loss: " + this.resource + " was lost although no master has crashed");
					}
					onEnd.run();
				});
			}

		}

	}

}
