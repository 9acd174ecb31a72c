/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

import io.github.redlock.CurrentLock;
import io.github.redlock.LockContentionException;
import io.github.redlock.LockHandle;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockOptions;
import io.github.redlock.LockReleaseException;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.RedlockException;
import io.github.redlock.internal.aop.DistributedLockAdvisor;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.simulation.Oracle.Call;
import io.github.redlock.simulation.Oracle.Holder;
import io.github.redlock.support.Permits;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;

/**
 * One deterministic run in which processes compete for locks while faults occur. The
 * processes run the production code, and the servers run the production scripts. Only one
 * thread runs at a time, time is virtual, and every choice is derived from the seed. At
 * the end, all faults stop and the remaining state is checked.
 */
final class Simulation {

	private static final Duration MAX_WAIT = Duration.ofMinutes(5);

	/**
	 * The maximum number of round trips to the nodes in one acquisition attempt. The
	 * limit allows for a failed handoff and for immediate retries with a higher fencing
	 * token.
	 */
	private static final int ROUNDS_PER_ATTEMPT = 7;

	private static final long WALL_CLOCK_MICROS = 1_700_000_000_000_000L;

	private final Scenario scenario;

	private final Set<Integer> skipped;

	private final World world;

	private final Statistics statistics = new Statistics();

	private final List<SimulatedServer> servers = new ArrayList<>();

	private final List<SimulatedProcess> processes = new ArrayList<>();

	private final List<SimulatedProcess> allProcesses = new ArrayList<>();

	private final List<Caller> callers = new ArrayList<>();

	private final Map<CompletableFuture<?>, SimulatedProcess> futures = new LinkedHashMap<>();

	private final List<Holder> working = new ArrayList<>();

	private final Oracle oracle;

	private int processNumber;

	private Simulation(Scenario scenario, Set<Integer> skipped, boolean tracing) {
		this.scenario = scenario;
		this.skipped = skipped;
		this.world = new World(tracing);
		for (int i = 0; i < scenario.nodes(); i++) {
			Random random = Scenario.random(scenario.seed(), "server", i);
			this.servers.add(new SimulatedServer(this.world, "node" + i, random, rate(random)));
		}
		this.oracle = new Oracle(this.world, scenario, this.servers, this.statistics);
		this.servers.forEach((server) -> server.setOracle(this.oracle));
		this.world.afterStep(this.oracle::check);
	}

	static Result run(long seed) {
		return new Simulation(Scenario.of(seed), Set.of(), false).run();
	}

	/** Repeat a run with tracing enabled, skipping the given actions. */
	static Result run(long seed, Set<Integer> skipped) {
		return new Simulation(Scenario.of(seed), skipped, true).run();
	}

	/**
	 * The result of a run.
	 *
	 * @param failure the violation, or {@code null} if there is none
	 * @param trace the last trace lines, if tracing was enabled
	 * @param statistics the counts of operations and faults
	 */
	record Result(Scenario scenario, String failure, List<String> trace, Statistics statistics) {
	}

	private Result run() {
		try {
			for (int i = 0; i < this.scenario.processes(); i++) {
				this.processes.add(startProcess());
			}
			// Time may have advanced if a process paused during startup.
			long at = this.world.now();
			for (int i = 0; i < this.scenario.actions(); i++) {
				Random random = Scenario.random(this.scenario.seed(), "action", i);
				at += gap(random);
				if (!this.skipped.contains(i)) {
					int number = i;
					this.world.schedule(at - this.world.now(), () -> act(number, random));
				}
			}
			this.world.runUntil(at);
			recover();
		}
		finally {
			this.callers.forEach(Caller::kill);
		}
		this.statistics.ran(this.world.steps());
		return new Result(this.scenario, this.world.failure(), this.world.trace(), this.statistics);
	}

	private static long gap(Random random) {
		int kind = random.nextInt(100);
		return millis(random, (kind < 80) ? 30 : (kind < 95) ? 500 : 3000);
	}

	private static long millis(Random random, int bound) {
		return (long) (random.nextDouble() * bound * 1_000_000);
	}

	private double rate(Random random) {
		double share = random.nextDouble() - 0.5;
		// With Fault.CLOCK_DRIFT, the rates of two clocks differ by at most 0.9%. That
		// difference is within the drift factor of 1%.
		return this.scenario.has(Fault.CLOCK_DRIFT_BEYOND_BOUND) ? 1 + 0.1 * share
				: this.scenario.has(Fault.CLOCK_DRIFT) ? 1 + 0.0089 * share : 1;
	}

	private SimulatedProcess startProcess() {
		int number = this.processNumber++;
		Random random = Scenario.random(this.scenario.seed(), "process", number);
		long skew = this.scenario.countersMayBeLost() ? random.nextInt(40_000)
				: random.nextInt(3) * random.nextInt(1_000_000_000);
		SimulatedProcess process = new SimulatedProcess(this.world, "p" + number, random, rate(random),
				WALL_CLOCK_MICROS + skew, this.scenario.pauseChance(), this.scenario.threadDelay(), (nanos) -> {
					this.oracle.recordFault(nanos);
					this.statistics.happened(Fault.PAUSE_ANYWHERE, 1);
				});
		double duplicates = this.scenario.has(Fault.DUPLICATE_DELIVERY) ? 0.3 : 0;
		double lateness = this.scenario.has(Fault.LATE_DELIVERY) ? 0.5 : 0;
		for (int i = 0; i < this.servers.size(); i++) {
			process.links()
				.add(new Link(this.world, this.oracle, process, this.servers.get(i),
						Scenario.random(this.scenario.seed(), "link" + i, number), this.scenario.latency().toNanos(),
						this.scenario.timeouts().readTimeout(), duplicates, lateness));
		}
		process.links().forEach((link) -> link.withoutPersistence = this.scenario.has(Fault.DATA_LOSS));
		process.setRedlock(this.scenario.assemble(process.builder(this.oracle).ttl(this.scenario.ttls().get(0))));
		this.allProcesses.add(process);
		return process;
	}

	private void act(int number, Random random) {
		SimulatedProcess process = this.processes.get(random.nextInt(this.processes.size()));
		List<Fault> faults = this.scenario.faults().stream().filter(Fault::isEvent).toList();
		boolean apiCall = faults.isEmpty() || random.nextDouble() < this.scenario.useShare();
		if (apiCall) {
			use(number, process, random);
		}
		else {
			Fault fault = faults.get(random.nextInt(faults.size()));
			this.world.trace(() -> "action " + number + ": " + fault);
			long nanos = (random.nextInt(3) > 0) ? millis(random, 500) : millis(random, 5000);
			if (fault == Fault.PAUSE && random.nextInt(4) == 0) {
				// Occasionally make the pause ten times as long so that it can exceed
				// the longest TTL.
				nanos *= 10;
			}
			if (!fault.isHarmless()) {
				// Allow for messages that are still in flight when the fault ends.
				this.oracle.recordFault(nanos + TimeUnit.SECONDS.toNanos(1));
			}
			if (inject(fault, process, nanos, random)) {
				this.statistics.happened(fault, 1);
			}
		}
	}

	/** Perform a random API call. */
	private void use(int number, SimulatedProcess process, Random random) {
		int kind = this.scenario.anyUse(random);
		CallSpec spec = new CallSpec(random);
		this.world.trace(() -> "action " + number + ": use " + kind + " in " + process + " with " + spec);
		process.run(() -> {
			switch (kind) {
				case 0 -> acquireAsync(process, spec);
				case 1 -> tryAcquireAsync(process, spec);
				case 2 -> call(process, "acquire", (caller) -> acquire(caller, spec));
				case 3 -> call(process, "using", (caller) -> using(caller, spec));
				case 4 -> usingAsync(process, spec);
				case 5 -> call(process, "annotated", (caller) -> annotated(caller, spec));
				default -> extend(random, spec);
			}
		});
	}

	/** The random parameters of an API call. */
	private final class CallSpec {

		private final List<String> resources;

		private final Duration ttl;

		private final Duration otherTtl;

		private final boolean extendsManually;

		private final boolean fails;

		private final boolean autoExtended;

		private final LockOptions options;

		private final Duration bound;

		private final long holdNanos;

		private CallSpec(Random random) {
			Scenario scenario = Simulation.this.scenario;
			List<String> all = scenario.resources();
			this.resources = (random.nextInt(4) == 0) ? all : List.of(all.get(random.nextInt(all.size())));
			this.ttl = scenario.ttls().get(random.nextInt(scenario.ttls().size()));
			this.otherTtl = scenario.ttls().get(random.nextInt(scenario.ttls().size()));
			this.extendsManually = random.nextInt(3) == 0;
			this.fails = random.nextInt(6) == 0;
			Duration delay = Duration.ofMillis(random.nextInt(80));
			Duration jitter = Duration.ofMillis(random.nextInt(60));
			LockOptions.Builder options = LockOptions.builder().retryDelay(delay).retryJitter(jitter);
			Duration round = scenario.timeouts().limit().multipliedBy(ROUNDS_PER_ATTEMPT);
			int waitKind = random.nextInt(16);
			if (waitKind == 15) {
				options.retryCount(-1);
				this.bound = MAX_WAIT;
			}
			else if (waitKind < 4) {
				int count = random.nextInt(5);
				options.retryCount(count);
				// Add 1ms per attempt, because the client always waits at least 1ms
				// before a retry.
				this.bound = round.plus(delay).plus(jitter).plusMillis(1).multipliedBy(count + 1);
			}
			else {
				Duration wait = Duration.ofMillis(random.nextInt(2500));
				options.waitTime(wait);
				this.bound = wait.plus(round);
			}
			this.autoExtended = random.nextInt(3) > 0;
			if (scenario.isShared() && this.resources.size() == 1) {
				List<Integer> permits = List.of(1, 1, Scenario.PERMITS, Scenario.PERMITS, LockRequest.SHARED);
				Permits.set(options, permits.get(random.nextInt(permits.size())));
			}
			this.options = options.autoExtend(this.autoExtended).build();
			this.holdNanos = (random.nextDouble() < scenario.shortHoldShare())
					? millis(random, (int) scenario.shortHold().toMillis())
					: (long) (this.ttl.toNanos() * 2 * random.nextDouble());
		}

		@Override
		public String toString() {
			return this.resources + " for " + this.ttl + ", hold " + Duration.ofNanos(this.holdNanos);
		}

	}

	private Call waiting(SimulatedProcess process, String what, Duration bound) {
		this.statistics.called();
		// Add 10% to the time limit, because the clock of the process may run slow.
		return this.oracle.waiting(process, what, bound.multipliedBy(11).dividedBy(10));
	}

	private Call releasing(SimulatedProcess process) {
		// The command timeout starts when the preceding requests have been answered,
		// which can take as long as the read timeout of two command timeouts.
		return this.oracle.waiting(process, "release", this.scenario.timeouts().limit().multipliedBy(33).dividedBy(10));
	}

	private void acquireAsync(SimulatedProcess process, CallSpec spec) {
		async(process, spec, (redlock) -> redlock.acquireAsync(spec.resources, spec.options.withTtl(spec.ttl)),
				(lock) -> hold(process, lock, spec));
	}

	private void tryAcquireAsync(SimulatedProcess process, CallSpec spec) {
		async(process, spec, (redlock) -> redlock.tryAcquireAsync(spec.resources, spec.options.withTtl(spec.ttl)),
				(lock) -> lock.ifPresent((handle) -> hold(process, handle, spec)));
	}

	private <T> void async(SimulatedProcess process, CallSpec spec, Function<Redlock, CompletableFuture<T>> request,
			Consumer<T> use) {
		if (process.isClosed()) {
			return;
		}
		Call call = waiting(process, "acquireAsync", spec.bound);
		CompletableFuture<T> future = request.apply(process.redlock());
		this.futures.put(future, process);
		future.whenComplete((result, error) -> {
			this.oracle.waited(call);
			if (error != null) {
				checkFailure(process, error);
			}
			else {
				use.accept(result);
			}
		});
	}

	/** Hold a lock without occupying a thread. */
	private void hold(SimulatedProcess process, LockHandle lock, CallSpec spec) {
		Holder holder = this.oracle.granted(process, null, lock, spec.autoExtended);
		this.working.add(holder);
		process.schedule(spec.holdNanos, () -> {
			this.working.remove(holder);
			release(process, holder);
		});
	}

	private void release(SimulatedProcess process, Holder holder) {
		boolean validBefore = this.oracle.isValid(holder);
		this.oracle.releasing(holder);
		Call call = releasing(process);
		holder.lock().releaseAsync().whenComplete((wasValid, error) -> {
			this.oracle.waited(call);
			if (error != null) {
				checkFailure(process, error);
			}
			else {
				this.oracle.released(holder, wasValid, validBefore);
			}
		});
	}

	private void usingAsync(SimulatedProcess process, CallSpec spec) {
		if (process.isClosed()) {
			return;
		}
		Call call = waiting(process, "usingAsync", spec.bound);
		CompletableFuture<String> future = process.redlock()
			.usingAsync(spec.resources, spec.options.withTtl(spec.ttl), (lock) -> {
				this.oracle.waited(call);
				Holder holder = this.oracle.granted(process, null, lock, spec.autoExtended);
				CompletableFuture<String> work = new CompletableFuture<>();
				this.working.add(holder);
				process.schedule(spec.holdNanos, () -> {
					this.working.remove(holder);
					this.oracle.releasing(holder);
					work.complete("done");
				});
				work.whenComplete((result, error) -> this.oracle.releasing(holder));
				return work;
			});
		this.futures.put(future, process);
		future.whenComplete((result, error) -> {
			this.oracle.waited(call);
			if (error != null) {
				checkFailure(process, error);
			}
		});
	}

	private void call(SimulatedProcess process, String what, Work work) {
		Caller caller = new Caller(this.world, process, what + " " + this.callers.size());
		this.callers.add(caller);
		caller.start(() -> {
			try {
				work.run(caller);
			}
			catch (RedlockException | IllegalStateException ex) {
				checkFailure(process, ex);
			}
			catch (Failure ex) {
				this.world.trace(() -> caller + " failed as planned");
			}
			catch (InterruptedException ex) {
				this.world.trace(() -> caller + " was interrupted");
			}
		});
	}

	private void acquire(Caller caller, CallSpec spec) throws InterruptedException {
		SimulatedProcess process = caller.process();
		Call call = waiting(process, "acquire", spec.bound);
		LockHandle lock;
		try {
			lock = process.redlock().acquire(spec.resources, spec.options.withTtl(spec.ttl));
		}
		finally {
			this.oracle.waited(call);
		}
		Holder holder = this.oracle.granted(process, caller, lock, spec.autoExtended);
		try {
			caller.work(spec.holdNanos / 2);
			if (spec.extendsManually) {
				lock.extend(spec.otherTtl);
			}
			caller.work(spec.holdNanos / 2);
		}
		finally {
			boolean validBefore = this.oracle.isValid(holder);
			this.oracle.releasing(holder);
			Call releasing = releasing(process);
			try {
				this.oracle.released(holder, lock.release(), validBefore);
			}
			finally {
				this.oracle.waited(releasing);
			}
		}
	}

	private void using(Caller caller, CallSpec spec) throws InterruptedException {
		SimulatedProcess process = caller.process();
		Call call = waiting(process, "using", spec.bound);
		try {
			process.redlock()
				.<Void, InterruptedException>usingChecked(spec.resources, spec.options.withTtl(spec.ttl), (lock) -> {
					this.oracle.waited(call);
					work(caller, lock, spec);
					return null;
				});
		}
		finally {
			this.oracle.waited(call);
		}
	}

	private void work(Caller caller, LockHandle lock, CallSpec spec) throws InterruptedException {
		Holder holder = this.oracle.granted(caller.process(), caller, lock, spec.autoExtended);
		try {
			caller.work(spec.holdNanos);
			if (spec.fails) {
				throw new Failure();
			}
		}
		finally {
			this.oracle.releasing(holder);
		}
	}

	private void annotated(Caller caller, CallSpec spec) throws InterruptedException {
		SimulatedProcess process = caller.process();
		String item = spec.resources.get(0);
		LockedShop shop = shop(process);
		Call call = waiting(process, "annotated method",
				Duration.ofMillis(900).plus(this.scenario.timeouts().limit().multipliedBy(ROUNDS_PER_ATTEMPT)));
		try {
			shop.sell(item, () -> {
				this.oracle.waited(call);
				LockHandle lock = CurrentLock.get();
				// The nested call must reenter the lock without waiting.
				Call reentering = this.oracle.waiting(process, "nested method", Duration.ZERO);
				try {
					if (spec.extendsManually) {
						shop.sell(item, () -> checkReentered(lock));
					}
				}
				catch (LockContentionException ex) {
					this.world.fail("a nested method waited for the lock of its caller");
				}
				finally {
					this.oracle.waited(reentering);
				}
				work(caller, lock, spec);
			});
		}
		finally {
			this.oracle.waited(call);
		}
	}

	private void checkReentered(LockHandle lock) {
		if (CurrentLock.get() != lock) {
			this.world.fail("a nested method did not reenter the lock of its caller");
		}
	}

	private static LockedShop shop(SimulatedProcess process) {
		ProxyFactory factory = new ProxyFactory(new LockedShop.Implementation());
		factory.addAdvisor(new DistributedLockAdvisor(process::redlock, new DefaultListableBeanFactory(), List::of));
		return (LockedShop) factory.getProxy(LockedShop.class.getClassLoader());
	}

	private void extend(Random random, CallSpec spec) {
		anyHolder(random).ifPresent((holder) -> holder.process().run(() -> {
			CompletableFuture<LockHandle> extended = holder.lock().extendAsync(spec.ttl);
			this.futures.put(extended, holder.process());
			extended.whenComplete((lock, error) -> {
				if (error != null) {
					checkFailure(holder.process(), error);
				}
			});
		}));
	}

	private Optional<Holder> anyHolder(Random random) {
		List<Holder> holders = this.oracle.holders();
		return holders.isEmpty() ? Optional.empty() : Optional.of(holders.get(random.nextInt(holders.size())));
	}

	/** Check that a call has failed for a legitimate reason. */
	private void checkFailure(SimulatedProcess process, Throwable error) {
		Throwable cause = (error instanceof CompletionException) ? error.getCause() : error;
		this.world.trace(() -> process + " received an error: " + cause.getMessage());
		boolean expected = cause instanceof RedlockException || cause instanceof CancellationException
				|| cause instanceof IllegalStateException;
		if (!expected || cause instanceof RedlockConfigurationException) {
			this.world.fail("unexpected " + cause);
		}
		if (String.valueOf(cause.getMessage()).contains("unexpected error")) {
			this.world.fail("crash: " + cause.getMessage());
		}
		boolean outage = cause instanceof LockReleaseException || cause instanceof LockNotAcquiredException failure
				&& failure.getReason() == LockNotAcquiredException.Reason.NO_QUORUM;
		if (outage && this.scenario.isFaultFree() && !process.isClosed()) {
			this.world.fail("an outage was reported although all nodes were available: " + cause.getMessage());
		}
	}

	/** Inject a fault and return whether it was applicable. */
	private boolean inject(Fault fault, SimulatedProcess process, long nanos, Random random) {
		SimulatedServer server = this.servers.get(random.nextInt(this.servers.size()));
		Link link = process.links().get(this.servers.indexOf(server));
		switch (fault) {
			case SLOW_LINK -> link.slowDown(millis(random, 1000), nanos);
			case BROKEN_CONNECTION, LATE_DELIVERY, DUPLICATE_DELIVERY -> link.breakConnection();
			case PARTITION -> link.block(nanos);
			case CRASH -> server.crash(true, nanos);
			case FREEZE -> server.freeze(nanos);
			case SCRIPT_FLUSH -> server.redis().scriptFlush();
			case ERROR_REPLIES -> server.failFor(new IllegalStateException(errorReply(random)), nanos);
			case WALL_CLOCK_JUMP -> moveWallClock(process, random);
			case PAUSE -> process.pauseFor(nanos);
			case INTERRUPT -> {
				return anyOf(this.callers.stream().filter((caller) -> !caller.hasEnded()).toList(), random,
						Caller::interrupt);
			}
			case CANCEL -> {
				return anyOf(this.futures.keySet().stream().filter((future) -> !future.isDone()).toList(), random,
						(future) -> this.futures.get(future).run(() -> future.cancel(true)));
			}
			case FOREIGN_RELEASE -> {
				return anyHolder(random).map((holder) -> {
					holder.process().run(() -> {
						release(holder.process(), holder);
					});
					return true;
				}).orElse(false);
			}
			case CLOSE -> {
				process.run(() -> {
					process.markClosed();
					process.redlock().close();
				});
				replace(process);
			}
			case KILL -> {
				process.end();
				replace(process);
			}
			case DATA_LOSS -> server.crash(false, nanos);
			case SERVER_CLOCK_JUMP ->
				server.moveClock(Duration.ofMillis(random.nextInt(4) - 1L).multipliedBy(1 + random.nextInt(1500)));
			default -> {
				return false;
			}
		}
		return true;
	}

	private static <T> boolean anyOf(List<T> candidates, Random random, Consumer<T> action) {
		if (candidates.isEmpty()) {
			return false;
		}
		action.accept(candidates.get(random.nextInt(candidates.size())));
		return true;
	}

	private void moveWallClock(SimulatedProcess process, Random random) {
		if (!this.scenario.countersMayBeLost()) {
			process.moveWallClock(Duration.ofMillis((random.nextInt(3) - 1L) * random.nextInt(3_600_000)));
		}
	}

	private static String errorReply(Random random) {
		List<String> errors = List.of("LOADING Redis is loading the dataset in memory",
				"READONLY You can't write against a read only replica.",
				"OOM command not allowed when used memory > 'maxmemory'.",
				"MISCONF Redis is configured to save RDB snapshots", "BUSY Redis is busy running a script.");
		return errors.get(random.nextInt(errors.size()));
	}

	private void replace(SimulatedProcess process) {
		int index = this.processes.indexOf(process);
		if (index >= 0) {
			this.processes.set(index, startProcess());
		}
	}

	/** Stop all faults, wait for all callers, and check the remaining state. */
	private void recover() {
		this.world.trace(() -> "all faults have stopped");
		Random random = Scenario.random(this.scenario.seed(), "recovery", 0);
		List<SimulatedProcess> alive = this.allProcesses.stream().filter((process) -> !process.hasEnded()).toList();
		advance(Duration.ofSeconds(8));
		alive.forEach(SimulatedProcess::disablePauses);
		long limit = this.world.now() + MAX_WAIT.toNanos();
		while (!isIdle() && this.world.now() < limit && !this.world.failed()) {
			advance(Duration.ofMillis(100));
		}
		if (!isIdle()) {
			this.world.fail("hang: " + unfinished());
		}
		advance(Duration.ofSeconds(6));
		this.oracle.checkNothingLeft();
		// Each process may keep one timer until its notification subscriptions have
		// ended.
		checkTimers(alive, 1);
		advance(Scenario.LONGEST_TTL.plusSeconds(10));
		checkTimers(alive, 0);
		this.oracle.checkNoKeys();
		expectTimeout(this.processes.get(0));
		Set<SimulatedServer> down = new LinkedHashSet<>();
		while (down.size() < this.scenario.nodes() - this.scenario.quorum()) {
			down.add(this.servers.get(random.nextInt(this.servers.size())));
		}
		down.forEach((server) -> server.crash(true, Duration.ofMinutes(2).toNanos()));
		for (SimulatedProcess process : this.processes) {
			expect(process, null);
		}
		this.servers.stream()
			.filter((server) -> !down.contains(server))
			.findAny()
			.ifPresent((server) -> server.crash(true, Duration.ofMinutes(2).toNanos()));
		for (SimulatedProcess process : this.processes) {
			expect(process, LockNotAcquiredException.Reason.NO_QUORUM);
		}
		List<CompletableFuture<Void>> idle = this.processes.stream()
			.filter((process) -> !process.isClosed())
			.map((process) -> process.redlock().active().whenIdle())
			.toList();
		advance(Duration.ofSeconds(1));
		if (!this.world.failed() && !idle.stream().allMatch((stage) -> stage.toCompletableFuture().isDone())) {
			this.world.fail("hang: a process without locks or waiters is not idle");
		}
		for (SimulatedProcess process : alive) {
			process.markClosed();
			process.redlock().close();
		}
		advance(Duration.ofSeconds(30));
		checkTimers(alive, 0);
		this.oracle.checkEvents();
	}

	private void advance(Duration duration) {
		this.world.runUntil(this.world.now() + duration.toNanos());
	}

	private boolean isIdle() {
		return unfinished().isEmpty();
	}

	private List<Object> unfinished() {
		List<Object> unfinished = new ArrayList<>(this.oracle.holders());
		this.allProcesses.stream()
			.filter((process) -> !process.hasEnded() && process.isPaused())
			.forEach(unfinished::add);
		unfinished.addAll(this.working.stream().filter((holder) -> !holder.process().hasEnded()).toList());
		unfinished.addAll(this.oracle.calls());
		this.futures.forEach((future, process) -> {
			if (!future.isDone() && !process.hasEnded()) {
				unfinished.add("a future of " + process);
			}
		});
		unfinished.addAll(
				this.callers.stream().filter((caller) -> !caller.hasEnded() && !caller.process().hasEnded()).toList());
		return unfinished;
	}

	private void checkTimers(List<SimulatedProcess> alive, int allowed) {
		for (SimulatedProcess process : alive) {
			if (process.scheduled() > allowed) {
				this.world.fail("timers: " + process.scheduled() + " are still set in " + process
						+ (process.isPaused() ? ", which is paused" : ""));
			}
		}
	}

	/**
	 * Check that a release ends after the command timeout if no server responds. The read
	 * timeout of the connections would end the release only after twice that time.
	 */
	private void expectTimeout(SimulatedProcess process) {
		if (this.world.failed()) {
			return;
		}
		LockOptions options = LockOptions.builder().ttl(Scenario.LONGEST_TTL).autoExtend(false).build();
		Duration timeout = this.scenario.timeouts().limit();
		Duration bound = timeout.multipliedBy(3).dividedBy(2).plus(this.scenario.threadDelay().multipliedBy(5));
		CompletableFuture<LockHandle> acquired = process.redlock().acquireAsync(this.scenario.resources(), options);
		advance(Duration.ofSeconds(3));
		acquired.thenAccept((lock) -> {
			this.servers.forEach((server) -> server.freeze(timeout.multipliedBy(3).toNanos()));
			Call call = this.oracle.waiting(process, "release on frozen servers", bound);
			lock.releaseAsync().whenComplete((wasValid, error) -> this.oracle.waited(call));
		});
		advance(Duration.ofSeconds(10));
	}

	/**
	 * Check that a free resource can be acquired if a quorum of nodes is available. If no
	 * quorum is available, check that the acquisition fails and reports the missing
	 * quorum.
	 */
	private void expect(SimulatedProcess process, LockNotAcquiredException.Reason expected) {
		if (this.world.failed()) {
			return;
		}
		LockOptions options = LockOptions.builder().waitTime(Duration.ofMillis(500)).build();
		Call call = waiting(process, "acquire",
				Duration.ofMillis(500).plus(this.scenario.timeouts().limit().multipliedBy(2)));
		CompletableFuture<LockHandle> future = process.redlock()
			.acquireAsync(this.scenario.resources(), options.withTtl(Duration.ofSeconds(30)));
		LockNotAcquiredException.Reason[] reason = new LockNotAcquiredException.Reason[1];
		future.whenComplete((lock, error) -> {
			this.oracle.waited(call);
			if (lock != null) {
				lock.releaseAsync();
			}
			else if (error instanceof LockNotAcquiredException rejected) {
				reason[0] = rejected.getReason();
			}
		});
		advance(Duration.ofSeconds(3));
		if (!this.world.failed() && (!future.isDone() || reason[0] != expected)) {
			this.world.fail("liveness: " + process + " requested a free resource and expected " + expected
					+ ", but got " + (future.isDone() ? reason[0] : "no result"));
		}
	}

	/** An exception thrown by a critical section. */
	@SuppressWarnings("serial")
	private static final class Failure extends RuntimeException {

	}

	@FunctionalInterface
	private interface Work {

		void run(Caller caller) throws InterruptedException;

	}

}
