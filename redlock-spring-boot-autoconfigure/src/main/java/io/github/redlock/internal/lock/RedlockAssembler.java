package io.github.redlock.internal.lock;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import io.github.redlock.LockOptions;
import io.github.redlock.RedlockListener;
import io.github.redlock.internal.concurrent.CallerContext;
import io.github.redlock.internal.concurrent.SystemTimeSource;
import io.github.redlock.internal.concurrent.TimeSource;
import io.github.redlock.internal.event.EventDispatcher;
import io.github.redlock.internal.event.RedlockObserver;
import io.github.redlock.internal.membership.Membership;
import io.github.redlock.internal.node.LockNode;
import io.github.redlock.internal.options.LockRules;
import io.github.redlock.internal.quorum.NodeGroup;
import io.github.redlock.internal.scope.UsingInterceptor;
import org.jspecify.annotations.Nullable;

/**
 * Assembles a {@link DefaultRedlock} from nodes of any kind. Applications use
 * {@link io.github.redlock.Redlock#builder()} instead, which also validates the nodes.
 * Not thread-safe.
 *
 * @since 0.1.0
 */
public final class RedlockAssembler {

	static final double DRIFT_FACTOR = 0.01;

	private List<LockNode> nodes = List.of();

	private final List<RedlockListener> listeners = new ArrayList<>();

	private final List<RedlockObserver> observers = new ArrayList<>();

	private String name = "redlock";

	private String owner = "";

	private Duration defaultTtl = Duration.ofSeconds(30);

	private Duration commandTimeout = Duration.ofMillis(200);

	private LockOptions options = LockOptions.defaults();

	private double extendAfter = 1.0 / 3;

	private boolean fencing = true;

	private boolean releaseHeldOnClose = false;

	private boolean failOnConflict;

	private Duration closeTimeout = Duration.ZERO;

	private Duration membershipPeriod = Membership.PERIOD;

	private @Nullable UsingInterceptor interceptor;

	private @Nullable TimeSource time;

	private @Nullable Executor callbackExecutor;

	private RandomGenerator random = () -> ThreadLocalRandom.current().nextLong();

	private @Nullable Supplier<String> values;

	/**
	 * Start with the defaults and no nodes.
	 */
	public RedlockAssembler() {
	}

	/**
	 * The nodes; closed together with the lock.
	 * @param nodes at least one; an odd number is best
	 * @return this
	 */
	public RedlockAssembler nodes(Collection<? extends LockNode> nodes) {
		this.nodes = List.copyOf(nodes);
		return this;
	}

	/**
	 * Add a listener.
	 * @param listener hears every event
	 * @return this
	 */
	public RedlockAssembler listener(RedlockListener listener) {
		this.listeners.add(Objects.requireNonNull(listener, "listener must not be null"));
		return this;
	}

	/**
	 * Add an observer.
	 * @param observer measures what happens
	 * @return this
	 */
	public RedlockAssembler observer(RedlockObserver observer) {
		this.observers.add(Objects.requireNonNull(observer, "observer must not be null"));
		return this;
	}

	/**
	 * What goes around the blocks that run under a lock.
	 * @param interceptor replaces the one set before
	 * @return this
	 */
	public RedlockAssembler interceptor(UsingInterceptor interceptor) {
		this.interceptor = Objects.requireNonNull(interceptor, "interceptor must not be null");
		return this;
	}

	/**
	 * What this client is called in logs and status.
	 * @param name not blank, default {@code redlock}
	 * @return this
	 */
	public RedlockAssembler name(String name) {
		this.name = Objects.requireNonNull(name, "name must not be null");
		return this;
	}

	/**
	 * Who holds the locks of this client, for people who look at a node: it is put in
	 * front of the random part of each owner value, with a colon between.
	 * @param owner up to 100 characters of ASCII, such as a host and a process number;
	 * others become dashes; empty, the default, for nothing
	 * @return this
	 */
	public RedlockAssembler owner(String owner) {
		this.owner = Objects.requireNonNull(owner, "owner must not be null");
		return this;
	}

	/**
	 * The ttl where a call names none.
	 * @param defaultTtl a positive whole number of milliseconds, default 30 s
	 * @return this
	 */
	public RedlockAssembler defaultTtl(Duration defaultTtl) {
		this.defaultTtl = Objects.requireNonNull(defaultTtl, "defaultTtl must not be null");
		return this;
	}

	/**
	 * How long to wait for one node's answer. Far below the ttl; the quorum makes a
	 * generous value harmless, a short one marks healthy nodes down on a machine that
	 * stalls.
	 * @param commandTimeout from a millisecond to a day, default 200 ms
	 * @return this
	 */
	public RedlockAssembler commandTimeout(Duration commandTimeout) {
		this.commandTimeout = LockRules.require("commandTimeout", commandTimeout, LockRules::timeout);
		return this;
	}

	/**
	 * The defaults of the per-call options. Not set means: no wait time, 3 retries after
	 * 200 ms +- 100 ms, drift factor 0.01, no holdAtLeast, no maxHold. Auto-extension
	 * that is switched off here is off unless a call switches it on.
	 * @param options the defaults
	 * @return this
	 */
	public RedlockAssembler defaults(LockOptions options) {
		Objects.requireNonNull(options, "options must not be null");
		if (options.mode().isPresent() || options.permits().isPresent()) {
			throw new IllegalArgumentException("mode and permits cannot be default options; set them per lock");
		}
		this.options = options;
		options.ttl().ifPresent(this::defaultTtl);
		return this;
	}

	/**
	 * When auto-extension begins.
	 * @param share the share of the ttl that has passed by then: more than 0, at most
	 * 0.9; default one third
	 * @return this
	 */
	public RedlockAssembler extendAfter(double share) {
		this.extendAfter = LockRules.require("extendAfter", share, LockRules::extendAfter);
		return this;
	}

	/**
	 * Whether locks carry fencing tokens.
	 * @param fencing default {@code true}
	 * @return this
	 */
	public RedlockAssembler fencing(boolean fencing) {
		this.fencing = fencing;
		return this;
	}

	/**
	 * Whether locks that are still held when the lock closes are released on the nodes. A
	 * holder that goes on working, having not seen that its lock is lost, may then have
	 * another one beside it at once; without it, not before the ttl is over.
	 * @param releaseHeldOnClose default {@code false}
	 * @return this
	 */
	public RedlockAssembler releaseHeldOnClose(boolean releaseHeldOnClose) {
		this.releaseHeldOnClose = releaseHeldOnClose;
		return this;
	}

	/**
	 * Set whether an incompatible node list found at startup is reported through
	 * {@link DefaultRedlock#startupConflict()} instead of as an alarm. If enabled, the
	 * caller must wait for that result before using the lock.
	 * @param failOnConflict {@code false} by default; the auto-configuration sets it from
	 * {@code redlock.on-conflicting-nodes}
	 * @return this builder
	 */
	public RedlockAssembler failOnConflict(boolean failOnConflict) {
		this.failOnConflict = failOnConflict;
		return this;
	}

	/**
	 * Set how long {@link DefaultRedlock#close()} waits for held locks to be released.
	 * @param closeTimeout zero or more; zero by default, and up to 5s with the
	 * auto-configuration
	 * @return this builder
	 */
	public RedlockAssembler closeTimeout(Duration closeTimeout) {
		this.closeTimeout = LockRules.require("closeTimeout", closeTimeout, LockRules::retryPause);
		return this;
	}

	/**
	 * How often clients tell each other which nodes they use. The same for all clients.
	 */
	public RedlockAssembler membershipPeriod(Duration period) {
		this.membershipPeriod = period;
		return this;
	}

	/**
	 * The source of time; closed by its owner, not by the lock.
	 * @param time default: the clocks of the JVM and one daemon thread
	 * @return this
	 */
	public RedlockAssembler time(TimeSource time) {
		this.time = Objects.requireNonNull(time, "time must not be null");
		return this;
	}

	/**
	 * Where listeners, dependent actions of futures and asynchronous routines run. They
	 * may block, so it must not be bounded to fewer threads than that takes. A task that
	 * the executor rejects runs on the default pool.
	 * @param executor default: a pool of daemon threads that grows as needed
	 * @return this
	 */
	public RedlockAssembler callbackExecutor(Executor executor) {
		this.callbackExecutor = Objects.requireNonNull(executor, "executor must not be null");
		return this;
	}

	/**
	 * The source of jitter, for tests that want to repeat a run.
	 * @param random default: that of the JVM
	 * @return this
	 */
	public RedlockAssembler random(RandomGenerator random) {
		this.random = Objects.requireNonNull(random, "random must not be null");
		return this;
	}

	/**
	 * The source of owner values, for tests that want to repeat a run. Values must be
	 * unique and impossible to guess.
	 * @param values default: 128 bits of {@link java.security.SecureRandom}
	 * @return this
	 */
	public RedlockAssembler values(Supplier<String> values) {
		this.values = Objects.requireNonNull(values, "values must not be null");
		return this;
	}

	private LockSettings settings() {
		LockSettings defaults = new LockSettings("", null, 3, Duration.ofMillis(200), Duration.ofMillis(100),
				DRIFT_FACTOR, true, Duration.ZERO, null, 1, false);
		return defaults.with(this.options, true);
	}

	/**
	 * Build the lock and begin to connect to the nodes, in the background.
	 * @return a new lock
	 * @throws IllegalArgumentException if there is no node, or the default ttl cannot
	 * work
	 */
	public DefaultRedlock build() {
		return build(() -> {
		});
	}

	/**
	 * Build the client with resources that must be closed after its nodes.
	 * @param closeResources called when the client is closed
	 * @return a new client
	 */
	public DefaultRedlock build(Runnable closeResources) {
		LockSettings defaults = settings();
		defaults.check(this.defaultTtl);
		List<Runnable> onClose = new ArrayList<>(List.of(closeResources));
		TimeSource time = (this.time != null) ? this.time : ownTime(onClose);
		Executor callbacks = (this.callbackExecutor != null) ? submittingFrom(time, this.callbackExecutor) : time;
		EventDispatcher events = new EventDispatcher(this.name, this.listeners, new CallerContext(callbacks),
				this.observers.stream().map((each) -> each.forClient(this.name)).toList());
		NodeGroup group = new NodeGroup(this.name, this.nodes, this.commandTimeout, time, this.random, events);
		group.ttls.rejectIfAboveQuarantine(this.defaultTtl);
		Supplier<String> values = (this.values != null) ? this.values : new LockValueGenerator(this.owner, time);
		ActiveLocks active = new ActiveLocks(callbacks, this.releaseHeldOnClose);
		Membership membership = new Membership(this.name, group,
				new Membership.Settings(this.membershipPeriod, this.failOnConflict, this.fencing), active);
		LockContext client = new LockContext(group, new WaitQueues(group), active, new AdmissionControl(group), values,
				this.fencing ? new FencingTokenGenerator(time::wallClockMicros) : null, this.extendAfter, callbacks);
		DefaultRedlock redlock = new DefaultRedlock(client, membership,
				new DefaultRedlock.Config(this.name, this.defaultTtl,
						defaults.over(this.options).withTtl(this.defaultTtl), defaults, this.interceptor, onClose,
						this.closeTimeout));
		if (values instanceof LockValueGenerator own) {
			own.prepare();
		}
		return redlock;
	}

	private static TimeSource ownTime(List<Runnable> onClose) {
		SystemTimeSource time = new SystemTimeSource();
		onClose.add(time::close);
		return time;
	}

	/**
	 * Submit tasks from a callback thread, because a custom executor may block, reject a
	 * task or run it on the submitting thread.
	 */
	private static Executor submittingFrom(Executor callbacks, Executor custom) {
		return (task) -> callbacks.execute(() -> {
			Runnable once = new FutureTask<>(task, true);
			try {
				custom.execute(once);
			}
			catch (RuntimeException | Error ex) {
				once.run();
			}
		});
	}

}
