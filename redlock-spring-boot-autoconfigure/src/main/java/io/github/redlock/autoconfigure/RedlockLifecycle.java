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
 * Lets holders finish before connections are closed. It stops after whatever calls locked
 * methods (web servers, schedulers and listeners have higher phases) and before
 * connection factories, whose phase is 0. How long the context waits is
 * {@code spring.lifecycle.timeout-per-shutdown-phase}. Callers that wait for a lock are
 * not waited for; they are told when the lock closes.
 * <p>
 * Only a context that closes waits. One that is stopped or paused, as a test framework
 * does between two tests, goes on later, and so do its locks: it keeps the connections
 * that they need, and no others, because a snapshot of the process may be taken then.
 */
final class RedlockLifecycle implements SmartLifecycle {

	static final int PHASE = 100;

	/** How many locks the log names. */
	private static final int MAX_NAMED = 10;

	private static final Logger logger = LoggerFactory.getLogger(RedlockLifecycle.class);

	private final ConfigurableApplicationContext context;

	private final RedlockEventPublisher eventPublisher;

	private final RedlockFactory factory;

	private volatile boolean running;

	/**
	 * Create the lifecycle.
	 * @param context whose end waits for its locks
	 * @param eventPublisher publishes events from the start on
	 * @param factory has made the nodes
	 */
	RedlockLifecycle(ConfigurableApplicationContext context, RedlockEventPublisher eventPublisher,
			RedlockFactory factory) {
		this.context = context;
		this.eventPublisher = eventPublisher;
		this.factory = factory;
	}

	@Override
	public void start() {
		this.factory.checkServers();
		this.running = true;
		this.eventPublisher.start();
	}

	/**
	 * Goes on running, unless the context closes: it would not be waited for then. The
	 * context knows before it tells its listeners, of which one may throw.
	 */
	@Override
	public void stop() {
		this.running = !this.context.isClosed();
	}

	@Override
	public void stop(Runnable callback) {
		stop();
		if (this.running) {
			this.factory.disconnectIdle();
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
		all.whenComplete((nothing, error) -> callback.run());
	}

	/**
	 * Return the auto-configured clients and the beans of the application, without
	 * proxies.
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
			String named = held.stream()
				.limit(MAX_NAMED)
				.map((lock) -> lock.resources().toString())
				.collect(Collectors.joining(", "));
			logger.info(
					"Waiting for the release of {} locks, at most for spring.lifecycle.timeout-per-shutdown-phase: {}{}",
					held.size(), named, (held.size() > MAX_NAMED) ? ", ..." : "");
		}
	}

	/**
	 * A paused context keeps its locks.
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
