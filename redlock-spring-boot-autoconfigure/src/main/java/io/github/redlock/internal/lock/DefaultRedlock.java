package io.github.redlock.internal.lock;

import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

import io.github.redlock.AsyncLockCallback;
import io.github.redlock.DistributedReadWriteLock;
import io.github.redlock.DistributedReentrantLock;
import io.github.redlock.DistributedSemaphore;
import io.github.redlock.LeaderElection;
import io.github.redlock.LockCallback;
import io.github.redlock.LockHandle;
import io.github.redlock.LockInfo;
import io.github.redlock.LockMode;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockNotAcquiredException.Reason;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockException;
import io.github.redlock.RedlockStatus;
import io.github.redlock.RedlockStatus.NodeStatus;
import io.github.redlock.internal.concurrent.Awaiter;
import io.github.redlock.internal.concurrent.BackgroundLogger;
import io.github.redlock.internal.concurrent.CallbackFuture;
import io.github.redlock.internal.concurrent.CallerContext;
import io.github.redlock.internal.concurrent.StackReserve;
import io.github.redlock.internal.event.LockObservation;
import io.github.redlock.internal.membership.Membership;
import io.github.redlock.internal.node.Inspectable.State;
import io.github.redlock.internal.node.LockRequest;
import io.github.redlock.internal.options.AnnotationSupport;
import io.github.redlock.internal.options.LockOverrides;
import io.github.redlock.internal.options.LockRules;
import io.github.redlock.internal.quorum.ManagedNode;
import io.github.redlock.internal.quorum.NodeGroup;
import io.github.redlock.internal.scope.BoundedWait;
import io.github.redlock.internal.scope.CriticalSection;
import io.github.redlock.internal.scope.FutureSection;
import io.github.redlock.internal.scope.LockClaim;
import io.github.redlock.internal.scope.ThreadScopes;
import io.micrometer.observation.ObservationRegistry;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Default {@link Redlock} implementation, which runs the Redlock algorithm on independent
 * nodes. The protocol and its assumptions are described in {@code docs/design}.
 * <ul>
 * <li>{@link Acquisition} sends a request to all nodes in parallel and succeeds if a
 * quorum grants the request before the lock's {@linkplain Validity validity} ends.
 * Otherwise, the acquisition removes its keys and waits in the {@link WaitQueues}, with a
 * {@link Backoff} between polls.</li>
 * <li>{@link FencingTokenGenerator} proposes a fencing token. A node accepts the token
 * only if the token exceeds the node's fencing counter.</li>
 * <li>{@link Renewal} extends a held lock, and reports it as lost when its deadline
 * passes or its keys are missing from too many nodes.</li>
 * <li>{@link LockState} invalidates the lock locally before it releases the lock on the
 * nodes or hands it off to a local waiter.</li>
 * </ul>
 * <p>
 * Blocking and asynchronous calls share one non-blocking state machine. The state machine
 * is advanced by the waiting thread (see {@link Awaiter}) or by a timer. User code runs
 * only on the calling thread or the callback executor, never on a timer or I/O thread.
 * <p>
 * Thread-safe.
 *
 * @see <a href=
 * "https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/">Distributed
 * Locks with Redis</a>
 */
public final class DefaultRedlock implements Redlock, AnnotationSupport {

	private static final Logger logger = BackgroundLogger.of(DefaultRedlock.class);

	private final LockContext client;

	private final NodeGroup nodes;

	private final ActiveLocks active;

	private final Membership membership;

	private final Config config;

	private final Elections elections;

	/**
	 * The settings that were last computed from lock options. They are cached because
	 * most calls use the same options.
	 */
	private volatile @Nullable Resolved resolved;

	private final AtomicBoolean closed = new AtomicBoolean();

	/**
	 * Create a client and start connecting to the nodes in the background.
	 */
	DefaultRedlock(LockContext client, Membership membership, Elections elections, Config config) {
		this.elections = elections;
		this.client = client;
		this.nodes = client.nodes();
		this.active = client.active();
		this.membership = membership;
		this.config = config;
		this.nodes.ttls.warnIfShort(config.defaultTtl);
		AtomicInteger connecting = new AtomicInteger(this.nodes.members.size());
		this.nodes.members.forEach((member) -> member.start(() -> {
			if (connecting.decrementAndGet() == 0) {
				logger.info("{}", describe(nodes()));
			}
		}));
		membership.start();
	}

	/**
	 * Take a snapshot of the current acquisitions and locks, so that test support can
	 * clean up after a test.
	 * @return an action that ends the acquisitions and locks that started after the
	 * snapshot. The action takes a set of thread names. An automatically extended lock is
	 * ended only if one of those threads requested the lock.
	 */
	public Consumer<Set<String>> checkpoint() {
		Set<Object> checkpoint = this.active.checkpoint();
		return (threads) -> this.active.revokeSince(checkpoint, threads);
	}

	/**
	 * Return the summary that is logged after the first connection attempt to each node.
	 */
	static String describe(RedlockStatus status) {
		StringJoiner each = new StringJoiner(", ");
		for (NodeStatus node : status.nodes()) {
			each.add(node.name() + (node.available() ? node.server().map(" "::concat).orElse("") : " unavailable"));
		}
		int count = status.nodes().size();
		return status.name() + ": " + count + ((count == 1) ? " node" : " nodes") + ", quorum " + status.quorum() + ", "
				+ ((status.availableNodes() == count) ? "all" : status.availableNodes()) + " available (" + each + ")";
	}

	@Override
	public RedlockStatus status() {
		return status(this.nodes.members.stream().map(ManagedNode::status).toList());
	}

	private RedlockStatus status(List<NodeStatus> nodes) {
		return new RedlockStatus(this.config.name, this.nodes.quorum.size, nodes, this.active.locks(),
				this.active.waiters(), this.membership.status(),
				elections().stream().map(DefaultLeaderElection::status).toList());
	}

	/**
	 * Return the status of the nodes. Unlike {@link #status()}, the result lists no locks
	 * or waiters.
	 */
	public RedlockStatus nodes() {
		return new RedlockStatus(this.config.name, this.nodes.quorum.size,
				this.nodes.members.stream().map(ManagedNode::status).toList(), List.of(), List.of(),
				this.membership.status(), List.of());
	}

	/**
	 * Return the result of the startup check of the node list. The check takes at most 15
	 * seconds, and lock calls never wait for it.
	 * @return a stage that completes with a description of the conflict if
	 * {@link RedlockAssembler#failOnConflict failOnConflict} is enabled and a running
	 * instance has an incompatible node list. After a conflict, the caller must close
	 * this client.
	 */
	public CompletionStage<Optional<String>> startupConflict() {
		CompletableFuture<Optional<String>> result = this.membership.startup;
		return result.isDone() ? result.copy() : result.thenApplyAsync(Function.identity(), this.nodes.time);
	}

	@Override
	public Optional<LockInfo> inspect(String resource) {
		return inspection("inspect lock '" + resource + "'")
			.inspect(LockRules.require("resource", resource, LockRules::resource));
	}

	@Override
	public List<LockInfo> findLocks(String prefix, int limit) {
		Objects.requireNonNull(prefix, "prefix must not be null");
		return inspection("find locks with prefix '" + prefix + "'").find(prefix, limit);
	}

	@Override
	public boolean forceRelease(String resource) {
		return forceReleaseOnNodes(resource).values()
			.stream()
			.anyMatch((state) -> !state.isCompletedExceptionally() && !state.join().holders().isEmpty());
	}

	/** Force a release, and return the previous state of each node by its name. */
	public Map<String, CompletableFuture<State>> forceReleaseOnNodes(String resource) {
		LockRules.require("resource", resource, LockRules::resource);
		Inspection inspection = inspection("force the release of '" + resource + "'");
		logger.warn("{}: forcing the release of '{}'", this.config.name, resource);
		return inspection.forceRelease(resource);
	}

	/** Read the state of a resource on each node, including the unavailable ones. */
	public Map<String, CompletableFuture<State>> inspectNodes(String resource) {
		return inspection("inspect lock '" + resource + "'").onEachNode((node) -> node.inspect(resource));
	}

	private Inspection inspection(String action) {
		if (this.closed.get()) {
			throw new IllegalStateException("Cannot " + action + ": this Redlock is closed");
		}
		return new Inspection(this.nodes, action);
	}

	@Override
	public LeaderElection getLeaderElection(String name, LockOptions options) {
		List<String> resources = List.of(LockRules.require("name", name, LockRules::resource));
		LockOptions effective = DefaultLeaderElection.lockOptions(overrides().apply(resources, options));
		DefaultLeaderElection.check(options);
		Duration ttl = ttl(effective);
		LockSettings settings = settings(effective, true);
		check(ttl, settings);
		return new DefaultLeaderElection(name, ttl, this.nodes, this.elections,
				() -> acquireAndWait(resources, ttl, settings, true).lockOrThrow(), () -> inspect(name));
	}

	/** Return the leader elections that have been started and not closed. */
	public List<DefaultLeaderElection> elections() {
		return this.elections.list();
	}

	/**
	 * Return the number of locks that this client holds.
	 */
	public int countHeld() {
		return this.active.countHeld();
	}

	/**
	 * Return the number of callers that are waiting for a lock.
	 */
	public int countWaiting() {
		return this.active.countWaiting();
	}

	/**
	 * Probe each available node once. A node that does not respond within the command
	 * timeout is reported as unavailable.
	 * @return a future that completes with this client's {@link RedlockStatus} after all
	 * probes have ended
	 */
	public CompletableFuture<RedlockStatus> probe() {
		List<CompletableFuture<NodeStatus>> probes = this.nodes.members.stream().map(ManagedNode::check).toList();
		return CompletableFuture.allOf(probes.toArray(CompletableFuture<?>[]::new))
			.thenApplyAsync((done) -> status(probes.stream().map(CompletableFuture::join).toList()),
					this.client.callbacks());
	}

	@Override
	public LockOptions defaultOptions() {
		return this.config.defaultOptions;
	}

	@Override
	public void validate(LockOptions options) {
		check(ttl(options), settings(options, false));
		this.nodes.ttls.rejectIfAboveQuarantine(ttl(options));
	}

	@Override
	public LockOverrides overrides() {
		return this.config.overrides;
	}

	@Override
	public void proceeded(String name, Reason reason) {
		this.nodes.events.observe((observer) -> observer.proceeded(name, reason));
	}

	private Duration ttl(LockOptions options) {
		return Objects.requireNonNull(options, "options must not be null").ttl().orElse(this.config.defaultTtl);
	}

	private void check(Duration ttl, LockSettings settings) {
		settings.check(ttl);
		this.nodes.ttls.warnIfShort(ttl);
		this.nodes.ttls.warnIfAboveQuarantine("TTL", ttl);
		this.nodes.ttls.warnIfAboveQuarantine("holdAtLeast", settings.holdAtLeast());
	}

	@Override
	public LockHandle acquire(Collection<String> resources, LockOptions requested) {
		LockOptions options = overrides().apply(resources, requested);
		return mayDeadlock(options) ? acquireWithinOneTtl(resources, options)
				: acquireAndWait(resources, ttl(options), settings(options, false), isInterruptible(options))
					.lockOrThrow();
	}

	private LockHandle acquireWithinOneTtl(Collection<String> resources, LockOptions options) {
		LockSettings bounded = settings(BoundedWait.limit(options, defaultOptions()), false);
		try {
			return acquireAndWait(resources, ttl(options), bounded, isInterruptible(options)).lockOrThrow();
		}
		catch (LockNotAcquiredException ex) {
			throw BoundedWait.explain(ex);
		}
	}

	/**
	 * Return whether an endless wait could be part of a deadlock between transactions.
	 */
	private boolean mayDeadlock(LockOptions options) {
		if (!BoundedWait.isEndless(options, defaultOptions())) {
			return false;
		}
		boolean keptByOthers = LockClaim.isKeptByTransaction(options, defaultOptions());
		return (keptByOthers && this.client.transactions().isWriting()) || ThreadScopes.get().keepsLock();
	}

	@Override
	public Optional<LockHandle> tryAcquire(Collection<String> resources, LockOptions requested) {
		LockOptions options = overrides().applyExceptWaitTime(resources, requested);
		Duration ttl = ttl(options);
		if (options.waitTime().isPresent() && mayDeadlock(options)) {
			return Optional.of(acquireWithinOneTtl(resources, options));
		}
		// Without a wait time, the call blocks only briefly until the nodes respond, so
		// it does not need to be interruptible.
		return acquireAndWait(resources, ttl, settingsToTry(options),
				options.waitTime().isPresent() && isInterruptible(options))
			.lockIfFree();
	}

	@Override
	public LockHandle resume(String reference, LockOptions options) {
		StackReserve.check();
		LockReference parsed = LockReference.parse(Objects.requireNonNull(reference, "reference must not be null"));
		LockSettings settings = this.config.defaults.with(parsed)
			.with(Objects.requireNonNull(options, "options must not be null"), false);
		boolean exclusive = options.mode().orElse(null) == LockMode.EXCLUSIVE;
		if (settings.permits() != parsed.request().permits()
				|| (exclusive && settings.permits() == LockRequest.SHARED)) {
			throw new IllegalArgumentException(
					"A resumed lock keeps its mode and permits; remove 'mode' and 'permits' from the options");
		}
		Duration ttl = options.ttl().orElse(parsed.request().ttl());
		Validity.check(ttl, settings.driftFactor());
		this.nodes.ttls.warnIfAboveQuarantine("TTL", ttl);
		checkOpen(parsed.request().resources());
		this.membership.resume();
		return new Resumption(this.client, parsed, settings).run(ttl);
	}

	/**
	 * Run an acquisition on the calling thread until it ends.
	 */
	private Acquisition acquireAndWait(Collection<String> resources, Duration ttl, LockSettings settings,
			boolean interruptible) {
		Acquisition acquisition = prepare(resources, ttl, settings, null);
		try {
			register(acquisition);
			if (interruptible) {
				this.nodes.time.await(acquisition);
			}
			else {
				this.nodes.time.join(acquisition);
			}
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			acquisition.cancel("the waiting thread was interrupted");
		}
		catch (RuntimeException | Error ex) {
			acquisition.cancel("an error occurred while waiting: " + ex);
			throw ex;
		}
		return acquisition;
	}

	@Override
	public CompletableFuture<LockHandle> acquireAsync(Collection<String> resources, LockOptions requested) {
		LockOptions options = overrides().apply(resources, requested);
		return startAcquisition(resources, ttl(options), settings(options, false), Acquisition::lockOrThrow);
	}

	@Override
	public CompletableFuture<Optional<LockHandle>> tryAcquireAsync(Collection<String> resources,
			LockOptions requested) {
		LockOptions options = overrides().applyExceptWaitTime(resources, requested);
		return startAcquisition(resources, ttl(options), settingsToTry(options), Acquisition::lockIfFree);
	}

	/**
	 * Start an acquisition whose future completes on the callback executor. If the caller
	 * completes or cancels the future first, the lock is released.
	 */
	private <T> CompletableFuture<T> startAcquisition(Collection<String> resources, Duration ttl, LockSettings settings,
			Function<Acquisition, T> result) {
		CompletableFuture<T> future = new CallbackFuture<>(new CallerContext(this.client.deliveries()));
		begin(prepare(resources, ttl, settings, (ended) -> {
			try {
				if (!future.complete(result.apply(ended))) {
					ended.cancel("its future was completed");
				}
			}
			catch (RedlockException ex) {
				future.completeExceptionally(ex);
			}
		}), future);
		return future;
	}

	/**
	 * Start an acquisition that is aborted when the given future completes.
	 */
	private void begin(Acquisition acquisition, CompletionStage<?> future) {
		try {
			register(acquisition);
			acquisition.advance();
		}
		catch (RuntimeException | Error ex) {
			acquisition.cancel("an error occurred while waiting: " + ex);
			throw ex;
		}
		future.whenComplete((result, error) -> acquisition.abort(Reason.INTERRUPTED, "its future was completed"));
	}

	private void register(Acquisition acquisition) {
		this.active.began(acquisition);
		this.membership.resume();
	}

	private LockSettings settings(LockOptions options, boolean autoExtendByDefault) {
		Resolved last = this.resolved;
		if (last == null || last.autoExtendByDefault != autoExtendByDefault || !last.options.equals(options)) {
			last = new Resolved(Objects.requireNonNull(options, "options must not be null"), autoExtendByDefault,
					this.config.defaults.with(options, autoExtendByDefault));
			this.resolved = last;
		}
		return last.settings;
	}

	/**
	 * Return the settings for {@code tryAcquire}. That method ignores the default wait
	 * time and retries.
	 */
	private LockSettings settingsToTry(LockOptions options) {
		LockSettings settings = settings(options, false);
		return options.waitTime().isPresent() ? settings : settings.once();
	}

	private boolean isInterruptible(LockOptions options) {
		return options.interruptible().orElse(this.config.defaultOptions.interruptible().orElse(true));
	}

	/**
	 * Validate the arguments and create an acquisition, without contacting the nodes.
	 */
	private Acquisition prepare(Collection<String> resources, Duration ttl, LockSettings settings,
			@Nullable Consumer<Acquisition> callback) {
		StackReserve.check();
		List<String> distinct = checkResources(resources);
		check(ttl, settings);
		if (settings.permits() != 1 && distinct.size() > 1) {
			throw new IllegalArgumentException("A read lock or a semaphore permit covers one resource, but " + distinct
					+ " were requested; acquire them separately or use an exclusive lock");
		}
		checkOpen(distinct);
		return new Acquisition(this.client, distinct, ttl, settings, callback);
	}

	private void checkOpen(List<String> resources) {
		if (this.closed.get()) {
			throw new IllegalStateException("Cannot lock " + resources + ": this Redlock is closed");
		}
	}

	private static List<String> checkResources(Collection<String> resources) {
		if (Objects.requireNonNull(resources, "resources must not be null").isEmpty()) {
			throw new IllegalArgumentException("resources must not be empty");
		}
		for (String resource : resources) {
			Optional<LockRules.Violation> violation = LockRules.resource(resource);
			if (violation.isPresent()) {
				throw violation.get().exception("one of the resources", resource);
			}
		}
		return (resources.size() == 1) ? List.of(resources.iterator().next()) : resources.stream().distinct().toList();
	}

	@Override
	public <T extends @Nullable Object, X extends Throwable> T using(Collection<String> resources, LockOptions options,
			LockCallback<T, X> callback) throws X {
		Objects.requireNonNull(callback, "callback must not be null");
		LockObservation observation = startObservation(options);
		return observation.<T, X>observe(() -> {
			CriticalSection section = newSection(resources, options, observation);
			return section.<T, X>run(() -> callback.call(section.handle()), this.client.transactions());
		});
	}

	@Override
	public <T> CompletableFuture<T> usingAsync(Collection<String> resources, LockOptions options,
			AsyncLockCallback<T> callback) {
		Objects.requireNonNull(callback, "callback must not be null");
		LockObservation observation = startObservation(options);
		return observation.observeFuture(() -> {
			CriticalSection section = newSection(resources, options, observation);
			return new FutureSection<T>(section).run(
					() -> Objects.requireNonNull(callback.call(section.handle()),
							"The callback must return a CompletionStage, but returned null"),
					CompletableFuture::failedFuture);
		});
	}

	private LockObservation startObservation(LockOptions options) {
		StackReserve.check();
		return LockObservation.start(this.config.observations.get(),
				Objects.requireNonNull(options, "options must not be null"), null);
	}

	private CriticalSection newSection(Collection<String> resources, LockOptions options, LockObservation observation) {
		List<String> distinct = checkResources(resources);
		return new CriticalSection(List.of(LockClaim.of(this, distinct, overrides().apply(distinct, options))),
				observation);
	}

	@Override
	public DistributedReentrantLock getLock(String name, LockOptions options) {
		return new DefaultLock(this, name, overrides().applyExceptWaitTime(Collections.singletonList(name), options),
				this.client.transactions());
	}

	@Override
	public DistributedReadWriteLock getReadWriteLock(String name, LockOptions options) {
		return DefaultLock.readWrite(this, name,
				overrides().applyExceptWaitTime(Collections.singletonList(name), options), this.client.transactions());
	}

	@Override
	public DistributedSemaphore getSemaphore(String name, int permits, LockOptions options) {
		int configured = overrides().permits(name, options, permits);
		return Redlock.super.getSemaphore(name, configured,
				(configured == permits) ? options : options.toBuilder().permits(configured).build());
	}

	/**
	 * Return an unordered snapshot of the locks that this client holds.
	 */
	public List<LockHandle> held() {
		return this.active.held().stream().<LockHandle>map((lock) -> new DefaultLockHandle((LockState) lock)).toList();
	}

	/**
	 * Return a stage that completes when no lock is held and no caller is waiting.
	 * Calling this method does not prevent new acquisitions, because running work may
	 * need more locks to finish.
	 */
	public CompletionStage<Void> whenIdle() {
		return this.active.whenIdle();
	}

	/**
	 * Return a stage that completes when no lock is held. Waiting callers are ignored,
	 * because they may wait indefinitely.
	 */
	public CompletionStage<Void> whenReleased() {
		return this.active.whenReleased();
	}

	/**
	 * Suspend probes, heartbeats and subscriptions until the next lock call, so that the
	 * connections can be closed.
	 */
	public void pause() {
		this.membership.pause();
		this.client.queues().unsubscribe();
		this.nodes.members.forEach((member) -> member.health.pause());
	}

	@Override
	public void close() {
		if (this.closed.compareAndSet(false, true)) {
			this.elections.close();
			this.active.drain(this.config.closeTimeout);
			this.membership.close();
			this.active.close();
			this.client.queues().unsubscribe();
			this.nodes.members.forEach(ManagedNode::close);
			this.config.onClose.forEach(Runnable::run);
			BackgroundLogger.flush(Duration.ofSeconds(1));
		}
	}

	/**
	 * The configuration of a client.
	 *
	 * @param name the name of the node set
	 * @param defaultTtl the TTL for calls that specify none
	 * @param defaultOptions the default options, as reported to the application
	 * @param defaults the settings that result from the default options
	 * @param overrides the settings of individual locks
	 * @param observations supplies the registry that observes {@code using} calls
	 * @param onClose the actions to run after the nodes have been closed
	 * @param closeTimeout how long {@code close()} waits for held locks to be released
	 */
	record Config(String name, Duration defaultTtl, LockOptions defaultOptions, LockSettings defaults,
			LockOverrides overrides, Supplier<ObservationRegistry> observations, List<Runnable> onClose,
			Duration closeTimeout) {

	}

	private record Resolved(LockOptions options, boolean autoExtendByDefault, LockSettings settings) {

	}

}
