package io.github.redlock.internal.lock;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

import io.github.redlock.AsyncLockCallback;
import io.github.redlock.LeaderElection;
import io.github.redlock.LockCallback;
import io.github.redlock.LockHandle;
import io.github.redlock.LockInfo;
import io.github.redlock.LockMode;
import io.github.redlock.LockNotAcquiredException.Reason;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockException;
import io.github.redlock.RedlockStatus;
import io.github.redlock.RedlockStatus.NodeStatus;
import io.github.redlock.internal.concurrent.Awaiter;
import io.github.redlock.internal.concurrent.CallbackFuture;
import io.github.redlock.internal.concurrent.CallerContext;
import io.github.redlock.internal.concurrent.StackReserve;
import io.github.redlock.internal.membership.Membership;
import io.github.redlock.internal.node.LockNode;
import io.github.redlock.internal.node.LockRequest;
import io.github.redlock.internal.options.LockRules;
import io.github.redlock.internal.options.OptionsValidator;
import io.github.redlock.internal.quorum.ManagedNode;
import io.github.redlock.internal.quorum.NodeGroup;
import io.github.redlock.internal.scope.ThreadHold;
import io.github.redlock.internal.scope.UsingInterceptor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Redlock algorithm over N independent nodes.
 *
 * <h2>How it works</h2>
 * <p>
 * <b>Acquire.</b> {@link Acquisition} reads the monotonic clock, sends one request with a
 * fresh random value to all nodes at once, and decides as soon as a quorum has granted it
 * or cannot any more ({@code VotingRound}). It succeeds if a quorum granted and, counted
 * from that clock reading, some of the ttl is left after drift ({@link Validity}).
 * Otherwise, it rolls back its grants and waits. The nodes serve waiters in the order of
 * their tickets and notify the next one ({@link WaitQueues}); waiters also poll
 * ({@link Backoff}).
 * <p>
 * <b>Hold.</b> {@link Renewal} watches the deadline with one timer of a shared scheduler.
 * With auto-extension the timer goes off after a third of the ttl, and it asks the nodes
 * to prolong; it has the other two thirds to try again. When a quorum has lost the keys,
 * or the deadline passes, the lock is lost, and says so.
 * <p>
 * <b>Release.</b> The lock turns invalid here first, then every node is told; a node that
 * does not confirm is told again when it comes back ({@code PendingReleases}).
 * <p>
 * <b>Fencing.</b> Every acquisition proposes a number that the nodes accept only if it is
 * larger than any they have accepted ({@link FencingTokenGenerator}): any two quorums
 * share a node, so tokens grow from holder to holder, in the same round trip.
 *
 * <h2>What it assumes</h2>
 * <p>
 * That the clocks of nodes and clients run at speeds that differ by less than the drift
 * factor, that the wall clocks of nodes, by which Redis expires keys, do not step, and
 * that a node keeps its keys for their ttl. Neither messages nor processes are assumed to
 * be fast.
 *
 * <h2>Threads</h2>
 * <p>
 * One algorithm serves both forms. Its operations go on in steps, each of which looks at
 * the votes and the clock. A synchronous call takes the steps on the waiting thread
 * ({@link Awaiter}); else the timer takes them. Node threads and the timer run only code
 * of this package; user code runs on the calling thread or on the callback executor. A
 * caller's stack is checked for room before anything begins ({@link StackReserve}).
 *
 * <h2>Sources</h2>
 * <p>
 * "Distributed Locks with Redis" (redis.io); Gray and Cheriton, "Leases" (1989);
 * Kleppmann, "How to do distributed locking" (2016), for fencing tokens.
 * <p>
 * The file is long because it has this overview, and every form of a call.
 *
 * @since 0.1.0
 */
public final class DefaultRedlock implements Redlock, OptionsValidator {

	private static final Logger logger = LoggerFactory.getLogger(DefaultRedlock.class);

	private final LockContext client;

	private final NodeGroup nodes;

	private final ActiveLocks active;

	private final Membership membership;

	private final Config config;

	private final Set<DefaultLeaderElection> elections = ConcurrentHashMap.newKeySet();

	/** The settings made last: most calls pass the same options, and share them. */
	private volatile @Nullable Resolved resolved;

	private final AtomicBoolean closed = new AtomicBoolean();

	/**
	 * Begin to connect to the nodes, in the background.
	 */
	DefaultRedlock(LockContext client, Membership membership, Config config) {
		this.client = client;
		this.nodes = client.nodes();
		this.active = client.active();
		this.membership = membership;
		this.config = config;
		this.nodes.ttls.warnIfShort(config.defaultTtl);
		onAllNodes(ManagedNode::start, () -> logger.info("{}", describe(nodes())));
		membership.start();
	}

	/**
	 * Return the underlying nodes, for operations that bypass the quorum.
	 * @return the nodes in configuration order
	 */
	public List<LockNode> lockNodes() {
		return this.nodes.guards.stream().map((guard) -> guard.node).toList();
	}

	/**
	 * Remember the current acquisitions and locks. For test support only.
	 * @return an action that ends the acquisitions and locks that started later, except
	 * for auto-extended locks requested by threads other than those with the given names
	 */
	public Consumer<Set<String>> checkpoint() {
		Set<Object> checkpoint = this.active.checkpoint();
		return (threads) -> this.active.revokeSince(checkpoint, threads);
	}

	private void onAllNodes(BiConsumer<ManagedNode, Runnable> action, Runnable onEnd) {
		AtomicInteger left = new AtomicInteger(this.nodes.guards.size());
		for (ManagedNode guard : this.nodes.guards) {
			action.accept(guard, () -> {
				if (left.decrementAndGet() == 0) {
					onEnd.run();
				}
			});
		}
	}

	/**
	 * What the log says when each node has been tried once.
	 */
	static String describe(RedlockStatus status) {
		StringJoiner each = new StringJoiner(", ");
		for (NodeStatus node : status.nodes()) {
			each.add(node.name() + (node.available() ? node.server().map(" "::concat).orElse("") : " does not vote"));
		}
		int count = status.nodes().size();
		return status.name() + ": " + count + ((count == 1) ? " node" : " nodes") + ", quorum " + status.quorum() + ", "
				+ ((status.availableNodes() == count) ? "all" : status.availableNodes()) + " answer (" + each + ")";
	}

	@Override
	public RedlockStatus status() {
		return new RedlockStatus(this.config.name, this.nodes.quorum.size,
				this.nodes.guards.stream().map(ManagedNode::status).toList(), this.active.locks(),
				this.active.waiters(), this.membership.status());
	}

	/**
	 * What this client knows of its nodes, without its locks and callers.
	 * @return a status whose lists of locks and callers are empty
	 */
	public RedlockStatus nodes() {
		return new RedlockStatus(this.config.name, this.nodes.quorum.size,
				this.nodes.guards.stream().map(ManagedNode::status).toList(), List.of(), List.of(),
				this.membership.status());
	}

	/**
	 * Return the result of the startup check of the node list, which takes at most 15
	 * seconds. Lock calls never wait for this check.
	 * @return a stage that completes with a description of the conflict if
	 * {@link RedlockAssembler#failOnConflict failOnConflict} is enabled and a running
	 * instance has an incompatible node list; the caller must then close this client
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

	private Inspection inspection(String action) {
		if (this.closed.get()) {
			throw new IllegalStateException("Cannot " + action + ": this Redlock is closed");
		}
		return new Inspection(this.nodes, action);
	}

	@Override
	public LeaderElection getLeaderElection(String name, LockOptions options) {
		List<String> resources = List.of(LockRules.require("name", name, LockRules::resource));
		Duration ttl = ttl(options);
		LockSettings settings = settings(DefaultLeaderElection.lockOptions(options), true);
		check(ttl, settings);
		return new DefaultLeaderElection(name, ttl, this.nodes.time,
				() -> acquireAndWait(resources, ttl, settings, true).lockOrThrow(), (election) -> {
					this.elections.removeIf(DefaultLeaderElection::hasTerminated);
					this.elections.add(election);
					if (this.closed.get()) {
						throw new IllegalStateException(
								"Cannot start leader election '" + name + "': this Redlock is closed");
					}
				});
	}

	/** Close all leader elections without waiting for their callbacks. */
	public void withdrawFromElections() {
		this.elections.forEach(DefaultLeaderElection::withdraw);
	}

	/**
	 * How many locks are held.
	 * @return as many as {@link #held()} has
	 */
	public int countHeld() {
		return this.active.countHeld();
	}

	/**
	 * How many callers have no lock yet.
	 * @return zero or more
	 */
	public int countWaiting() {
		return this.active.countWaiting();
	}

	/**
	 * Ask each node that votes once whether it can do what a lock needs. Who does not
	 * answer within the command timeout has failed.
	 * @return the status after that
	 */
	public CompletableFuture<RedlockStatus> probe() {
		CompletableFuture<RedlockStatus> status = new CompletableFuture<>();
		onAllNodes(ManagedNode::check, () -> this.client.callbacks().execute(() -> status.complete(status())));
		return status;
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
	public LockHandle acquire(Collection<String> resources, LockOptions options) {
		return acquireAndWait(resources, ttl(options), settings(options, false), isInterruptible(options))
			.lockOrThrow();
	}

	@Override
	public Optional<LockHandle> tryAcquire(Collection<String> resources, LockOptions options) {
		// A caller that waits only for the nodes has nothing that an interrupt could end.
		return acquireAndWait(resources, ttl(options), settingsToTry(options),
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
					"A resumed lock keeps its mode and permits; remove them from the options");
		}
		Duration ttl = options.ttl().orElse(parsed.request().ttl());
		Validity.check(ttl, settings.driftFactor());
		this.nodes.ttls.warnIfAboveQuarantine("TTL", ttl);
		checkOpen(parsed.request().resources());
		this.membership.resume();
		return new Resumption(this.client, parsed, settings).run(ttl);
	}

	/**
	 * Run an acquisition to its end on this thread.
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
			acquisition.cancel("waiting for it failed: " + ex);
			throw ex;
		}
		return acquisition;
	}

	@Override
	public CompletableFuture<LockHandle> acquireAsync(Collection<String> resources, LockOptions options) {
		return acquireLater(resources, ttl(options), settings(options, false), Acquisition::lockOrThrow);
	}

	@Override
	public CompletableFuture<Optional<LockHandle>> tryAcquireAsync(Collection<String> resources, LockOptions options) {
		return acquireLater(resources, ttl(options), settingsToTry(options), Acquisition::lockIfFree);
	}

	/**
	 * The future completes on the callback executor. If the caller has completed it
	 * first, the lock is released.
	 */
	private <T> CompletableFuture<T> acquireLater(Collection<String> resources, Duration ttl, LockSettings settings,
			Function<Acquisition, T> result) {
		CompletableFuture<T> future = new CallbackFuture<>(new CallerContext(this.client.callbacks()));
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
	 * Begin an acquisition that is given up when the future of its caller is completed.
	 */
	private void begin(Acquisition acquisition, CompletionStage<?> future) {
		try {
			register(acquisition);
			acquisition.advance();
		}
		catch (RuntimeException | Error ex) {
			acquisition.cancel("waiting for it failed: " + ex);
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
	 * {@code tryAcquire} waits only if its own options say so.
	 */
	private LockSettings settingsToTry(LockOptions options) {
		LockSettings settings = settings(options, false);
		return options.waitTime().isPresent() ? settings : settings.once();
	}

	private boolean isInterruptible(LockOptions options) {
		return options.interruptible().orElse(this.config.defaultOptions.interruptible().orElse(true));
	}

	/**
	 * Check the arguments, and ask no node yet.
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
			throw new IllegalStateException("This Redlock is closed; " + resources + " cannot be locked any more");
		}
	}

	private static List<String> checkResources(Collection<String> resources) {
		if (Objects.requireNonNull(resources, "resources must not be null").isEmpty()) {
			throw new IllegalArgumentException("resources must not be empty; name at least one");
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
		UsingInterceptor interceptor = this.config.interceptor;
		return (interceptor == null) ? runLocked(resources, options, callback)
				: interceptor.using(options, callback, (routine) -> runLocked(resources, options, routine));
	}

	private <T extends @Nullable Object, X extends Throwable> T runLocked(Collection<String> resources,
			LockOptions options, LockCallback<T, X> routine) throws X {
		StackReserve.check();
		Duration ttl = ttl(options);
		ThreadHold hold = ThreadHold.reenter(this, checkResources(resources), options);
		return ScopedCallbacks.run(routine, (hold != null) ? hold : ThreadHold.first(this,
				acquireAndWait(resources, ttl, settings(options, true), isInterruptible(options)).lockOrThrow()));
	}

	@Override
	public Lock getLock(String name, LockOptions options) {
		return new DefaultLock(this, name, options);
	}

	@Override
	public ReadWriteLock getReadWriteLock(String name, LockOptions options) {
		return DefaultLock.readWrite(this, name, options);
	}

	@Override
	public <T> CompletableFuture<T> usingAsync(Collection<String> resources, LockOptions options,
			AsyncLockCallback<T> callback) {
		Objects.requireNonNull(callback, "callback must not be null");
		UsingInterceptor interceptor = this.config.interceptor;
		return (interceptor == null) ? start(resources, options, callback)
				: interceptor.usingAsync(options, callback, (routine) -> start(resources, options, routine));
	}

	private <T> CompletableFuture<T> start(Collection<String> resources, LockOptions options,
			AsyncLockCallback<T> routine) {
		CompletableFuture<T> future = new CompletableFuture<>();
		begin(prepare(resources, ttl(options), settings(options, true),
				(ended) -> ScopedCallbacks.start(this, routine, ended, future)), future);
		return future;
	}

	/**
	 * The locks that this client holds.
	 * @return a snapshot, in no order
	 */
	public List<LockHandle> held() {
		return this.active.held();
	}

	/**
	 * Wait for the end of everything that waits or is held now; new locks may still be
	 * taken, so that work under way can finish.
	 * @return a stage that completes when no lock is held and no caller waits
	 */
	public CompletionStage<Void> whenIdle() {
		return this.active.whenIdle();
	}

	/**
	 * Wait for the holders only. Callers that wait for a lock do not count: they may have
	 * to wait for ever.
	 * @return a stage that completes when no lock is held
	 */
	public CompletionStage<Void> whenReleased() {
		return this.active.whenReleased();
	}

	/**
	 * Ask no node whether it is back until the next lock is wanted, so that their
	 * connections can be closed.
	 */
	public void pause() {
		this.membership.pause();
		this.client.queues().unsubscribe();
		this.nodes.guards.forEach((guard) -> guard.health.pause());
	}

	@Override
	public void close() {
		if (this.closed.compareAndSet(false, true)) {
			withdrawFromElections();
			this.elections.forEach(DefaultLeaderElection::close);
			this.active.drain(this.config.closeTimeout);
			this.membership.close();
			this.active.close();
			this.client.queues().unsubscribe();
			this.nodes.guards.forEach(ManagedNode::close);
			this.config.onClose.forEach(Runnable::run);
		}
	}

	/**
	 * What the builder was told.
	 *
	 * @param name of the client, for messages
	 * @param defaultTtl the ttl where a call names none
	 * @param defaultOptions the options where a call names none
	 * @param defaults what these options stand for
	 * @param interceptor goes around blocks, {@code null} for none
	 * @param onClose closes what the client owns besides its nodes
	 * @param closeTimeout how long closing waits for held locks
	 */
	record Config(String name, Duration defaultTtl, LockOptions defaultOptions, LockSettings defaults,
			@Nullable UsingInterceptor interceptor, List<Runnable> onClose, Duration closeTimeout) {

	}

	private record Resolved(LockOptions options, boolean autoExtendByDefault, LockSettings settings) {

	}

}
