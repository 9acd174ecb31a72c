package io.github.redlock.autoconfigure;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

import io.github.redlock.LockHandle;
import io.github.redlock.Redlock;
import io.github.redlock.internal.lock.DefaultRedlock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;

/**
 * Delays shutdown until all held locks are released, for at most
 * {@code spring.lifecycle.timeout-per-shutdown-phase}. Its phase stops after web servers,
 * schedulers and message listeners, which may call locked methods, and before connection
 * factories (phase 0). Callers that are still waiting for a lock do not delay shutdown;
 * they fail when the client is closed.
 * <p>
 * A context that is only stopped or paused does not wait, and its locks remain valid. A
 * stopped context closes its connections as soon as they are idle, so that a checkpoint
 * of the process can be taken.
 */
final class RedlockLifecycle implements SmartLifecycle {

	static final int PHASE = 100;

	/**
	 * The maximum number of locks to list in the shutdown log message.
	 */
	private static final int MAX_LOGGED_LOCKS = 10;

	private static final Logger logger = LoggerFactory.getLogger(RedlockLifecycle.class);

	private final ConfigurableApplicationContext context;

	private final RedlockFactory factory;

	private volatile boolean running;

	RedlockLifecycle(ConfigurableApplicationContext context, RedlockFactory factory) {
		this.context = context;
		this.factory = factory;
	}

	@Override
	public void start() {
		this.factory.start();
		this.running = true;
	}

	/**
	 * Remain running unless the context is closing, because a later close would skip a
	 * stopped bean. The context is queried directly, because a failing listener can
	 * prevent the delivery of a {@code ContextClosedEvent}.
	 */
	@Override
	public void stop() {
		this.running = !this.context.isClosed();
	}

	@Override
	public void stop(Runnable callback) {
		stop();
		if (this.running) {
			this.factory.sets().forEach(RedlockSet::disconnectWhenIdle);
			callback.run();
			return;
		}
		Collection<DefaultRedlock> redlocks = clients();
		redlocks.forEach(DefaultRedlock::withdrawFromElections);
		logHeld(redlocks.stream().flatMap((redlock) -> redlock.held().stream()).toList());
		CompletableFuture<?>[] released = redlocks.stream()
			.map((redlock) -> redlock.whenReleased().toCompletableFuture())
			.toArray(CompletableFuture<?>[]::new);
		CompletionStage<Void> all = CompletableFuture.allOf(released);
		all.whenComplete((ignored, error) -> callback.run());
	}

	/**
	 * Return the auto-configured and user-defined clients, unwrapping any proxies.
	 */
	private Collection<DefaultRedlock> clients() {
		Set<DefaultRedlock> clients = new LinkedHashSet<>();
		this.factory.sets().forEach((set) -> clients.add(set.redlock()));
		for (Redlock bean : this.context.getBeansOfType(Redlock.class, true, false).values()) {
			if (Objects.requireNonNullElse(AopProxyUtils.getSingletonTarget(bean),
					bean) instanceof DefaultRedlock client) {
				clients.add(client);
			}
		}
		return clients;
	}

	private static void logHeld(List<LockHandle> held) {
		if (!held.isEmpty()) {
			String resources = held.stream()
				.limit(MAX_LOGGED_LOCKS)
				.map((lock) -> lock.resources().toString())
				.collect(Collectors.joining(", "));
			logger.info(
					"Waiting for the release of {} locks (limited by spring.lifecycle.timeout-per-shutdown-phase): {}{}",
					held.size(), resources, (held.size() > MAX_LOGGED_LOCKS) ? ", ..." : "");
		}
	}

	/**
	 * Return {@code false}, so that a paused context keeps its connections and locks.
	 */
	@Override
	public boolean isPauseable() {
		return false;
	}

	@Override
	public boolean isRunning() {
		return this.running;
	}

	@Override
	public int getPhase() {
		return PHASE;
	}

}
