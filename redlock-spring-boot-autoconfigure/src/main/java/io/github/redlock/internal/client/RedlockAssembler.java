/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import io.github.redlock.LockOptions;
import io.github.redlock.RedlockListener;
import io.github.redlock.internal.concurrent.CallerContext;
import io.github.redlock.internal.concurrent.SystemTimeSource;
import io.github.redlock.internal.concurrent.TimeSource;
import io.github.redlock.internal.election.Elections;
import io.github.redlock.internal.event.EventDispatcher;
import io.github.redlock.internal.event.RedlockObserver;
import io.github.redlock.internal.lock.ActiveLocks;
import io.github.redlock.internal.lock.FencingTokenGenerator;
import io.github.redlock.internal.lock.LockContext;
import io.github.redlock.internal.lock.LockValueGenerator;
import io.github.redlock.internal.membership.Membership;
import io.github.redlock.internal.node.LockNode;
import io.github.redlock.internal.options.LockOverrides;
import io.github.redlock.internal.options.LockRules;
import io.github.redlock.internal.options.LockSettings;
import io.github.redlock.internal.quorum.NodeGroup;
import io.github.redlock.internal.scope.ScopeContext;
import io.github.redlock.internal.scope.TransactionHook;
import io.github.redlock.internal.waiting.AdmissionControl;
import io.github.redlock.internal.waiting.WaitQueues;
import io.micrometer.observation.ObservationRegistry;
import org.jspecify.annotations.Nullable;

/**
 * Assembles a {@link DefaultRedlock} from nodes of any kind. Applications use
 * {@link io.github.redlock.Redlock#builder()} instead. That builder documents the
 * settings. Not thread-safe.
 */
public final class RedlockAssembler {

	private List<LockNode> nodes = List.of();

	private final List<RedlockListener> listeners = new ArrayList<>();

	private final List<RedlockObserver> observers = new ArrayList<>();

	private String name = "redlock";

	private String keyPrefix = "";

	private String owner = "";

	private TransactionHook transactions = TransactionHook.NONE;

	private Duration defaultTtl = LockSettings.DEFAULTS.ttl().orElseThrow();

	private Duration commandTimeout = Duration.ofMillis(200);

	private LockOptions options = LockOptions.defaults();

	private double extendAfter = 1.0 / 3;

	private boolean failOnConflict;

	private Duration closeTimeout = Duration.ZERO;

	private Duration membershipPeriod = Membership.PERIOD;

	private Supplier<ObservationRegistry> observations = () -> ObservationRegistry.NOOP;

	private BooleanSupplier electionsDeferred = () -> false;

	private LockOverrides overrides = LockOverrides.NONE;

	private @Nullable TimeSource time;

	private @Nullable Executor callbackExecutor;

	private RandomGenerator random = () -> ThreadLocalRandom.current().nextLong();

	private @Nullable Supplier<String> values;

	/**
	 * Set the nodes. They are closed when the client is closed.
	 */
	public RedlockAssembler nodes(Collection<? extends LockNode> nodes) {
		this.nodes = List.copyOf(nodes);
		return this;
	}

	public RedlockAssembler listener(RedlockListener listener) {
		this.listeners.add(Objects.requireNonNull(listener, "listener must not be null"));
		return this;
	}

	public RedlockAssembler observer(RedlockObserver observer) {
		this.observers.add(observer);
		return this;
	}

	/**
	 * Set the supplier of the registry that observes {@code using} calls.
	 */
	public RedlockAssembler observations(Supplier<ObservationRegistry> observations) {
		this.observations = observations;
		return this;
	}

	public RedlockAssembler name(String name) {
		this.name = name;
		return this;
	}

	/** Set whether an election that is started now must wait until it is resumed. */
	public RedlockAssembler deferElections(BooleanSupplier deferred) {
		this.electionsDeferred = deferred;
		return this;
	}

	public RedlockAssembler overrides(LockOverrides overrides) {
		this.overrides = overrides;
		return this;
	}

	/**
	 * Set the key prefix of the nodes, which distinguishes the rows of the fencing table.
	 */
	public RedlockAssembler keyPrefix(String keyPrefix) {
		this.keyPrefix = keyPrefix;
		return this;
	}

	public RedlockAssembler transactions(TransactionHook transactions) {
		this.transactions = transactions;
		return this;
	}

	/**
	 * Set the owner name. It is used as the prefix of each lock value so that operators
	 * can see who holds a lock.
	 */
	public RedlockAssembler owner(String owner) {
		this.owner = owner;
		return this;
	}

	public RedlockAssembler defaultTtl(Duration defaultTtl) {
		this.defaultTtl = defaultTtl;
		return this;
	}

	public RedlockAssembler commandTimeout(Duration commandTimeout) {
		this.commandTimeout = LockRules.require("commandTimeout", commandTimeout, LockRules::timeout);
		return this;
	}

	public RedlockAssembler defaults(LockOptions options) {
		Objects.requireNonNull(options, "options must not be null");
		if (options.mode().isPresent() || options.permits().isPresent() || !options.autoExtend().orElse(true)) {
			throw new IllegalArgumentException(
					"'mode', 'permits' and 'autoExtend' cannot be default options; set them per lock");
		}
		this.options = options;
		options.ttl().ifPresent(this::defaultTtl);
		return this;
	}

	public RedlockAssembler extendAfter(double share) {
		this.extendAfter = LockRules.require("extendAfter", share, LockRules::extendAfter);
		return this;
	}

	/**
	 * Set whether an incompatible node list found at startup is reported through
	 * {@link DefaultRedlock#startupConflict()} instead of through an error log and an
	 * event. If this option is enabled, the caller must wait for the result of
	 * {@code startupConflict()} before using the client.
	 */
	public RedlockAssembler failOnConflict(boolean failOnConflict) {
		this.failOnConflict = failOnConflict;
		return this;
	}

	public RedlockAssembler closeTimeout(Duration closeTimeout) {
		this.closeTimeout = LockRules.require("closeTimeout", closeTimeout, LockRules::notNegative);
		return this;
	}

	/**
	 * Set the heartbeat interval, which must be the same for all instances.
	 */
	public RedlockAssembler membershipPeriod(Duration period) {
		this.membershipPeriod = period;
		return this;
	}

	/**
	 * Set a shared time source. Closing the client does not close this time source.
	 */
	public RedlockAssembler time(TimeSource time) {
		this.time = time;
		return this;
	}

	/**
	 * Set the executor for listeners, asynchronous callbacks and dependent stages. If the
	 * executor rejects a task, the task runs on the default callback pool.
	 */
	public RedlockAssembler callbackExecutor(Executor executor) {
		this.callbackExecutor = Objects.requireNonNull(executor, "executor must not be null");
		return this;
	}

	/**
	 * Set the source of randomness, so that tests can reproduce a run.
	 */
	public RedlockAssembler random(RandomGenerator random) {
		this.random = random;
		return this;
	}

	/**
	 * Set the source of lock values, so that tests can reproduce a run.
	 */
	public RedlockAssembler values(Supplier<String> values) {
		this.values = values;
		return this;
	}

	/**
	 * Build the client and start connecting to the nodes in the background.
	 * @throws IllegalArgumentException if there are no nodes or the default TTL is
	 * invalid
	 */
	public DefaultRedlock build() {
		return build(() -> {
		});
	}

	/**
	 * Build the client. The given action runs after the client's nodes have been closed.
	 */
	public DefaultRedlock build(Runnable closeResources) {
		LockOptions defaults = this.options.withTtl(this.defaultTtl).withDefaults(LockSettings.DEFAULTS);
		LockSettings.of(LockRules.renewedByDefault(LockOptions.defaults()), defaults).check();
		List<Runnable> onClose = new ArrayList<>(List.of(closeResources));
		TimeSource time = (this.time != null) ? this.time : ownTime(onClose);
		Executor callbacks = forUserCode(time);
		EventDispatcher events = new EventDispatcher(this.name, this.listeners, new CallerContext(callbacks),
				this.observers.stream().map((each) -> each.forClient(this.name)).toList());
		NodeGroup group = new NodeGroup(this.name, this.nodes, this.commandTimeout, time, this.random, events);
		group.ttls.rejectIfAboveQuarantine(this.defaultTtl);
		Supplier<String> values = (this.values != null) ? this.values : new LockValueGenerator(this.owner, time);
		ActiveLocks active = new ActiveLocks(callbacks);
		Membership membership = new Membership(this.name, group,
				new Membership.Settings(this.membershipPeriod, this.failOnConflict), active);
		LockContext context = new LockContext(group, new WaitQueues(group), active, new AdmissionControl(group), values,
				new FencingTokenGenerator(time::wallClockMicros), this.extendAfter, callbacks,
				forUserCode(time::deliver), forUserCode(time::notifyOfLoss));
		ScopeContext scopes = new ScopeContext(defaults, this.transactions, this.name + '\n' + this.keyPrefix + '\n');
		DefaultRedlock redlock = new DefaultRedlock(context, scopes, membership,
				new Elections(events, this.electionsDeferred),
				new DefaultRedlock.Config(this.name, this.overrides, this.observations, onClose, this.closeTimeout));
		if (values instanceof LockValueGenerator own) {
			own.prepare();
		}
		return redlock;
	}

	private Executor forUserCode(Executor threads) {
		return (this.callbackExecutor != null) ? submittingFrom(threads, this.callbackExecutor) : threads;
	}

	private static TimeSource ownTime(List<Runnable> onClose) {
		SystemTimeSource time = new SystemTimeSource();
		onClose.add(time::close);
		time.reserveThreads();
		return time;
	}

	/**
	 * Return an executor that submits each task to the custom executor from one of the
	 * library's callback threads. Timer and I/O threads must not call a custom executor
	 * directly, because that executor may block, reject the task or run the task on the
	 * submitting thread.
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
