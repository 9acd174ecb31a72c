/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.github.redlock.LeaderElection;
import io.github.redlock.internal.client.Proxies;
import io.github.redlock.internal.core.options.MessageValues;
import io.github.redlock.internal.recipe.election.DefaultLeaderElection;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.SmartApplicationListener;

/**
 * Lets leader elections run only while the application can work. Election beans are
 * started when the application is ready. All elections are suspended before any other
 * component if the context is closed, and in the first phase if it is only stopped. They
 * are resumed when the context is restarted.
 */
public final class ElectionLifecycle implements SmartLifecycle, SmartApplicationListener {

	private static final long SLOW_RUNNERS_SECONDS = 10;

	private static final Logger logger = LoggerFactory.getLogger(LeaderElection.class);

	private final ConfigurableApplicationContext context;

	private final RedlockFactory factory;

	/** Runs a task when the application's runners count as slow. */
	private final Executor later;

	private volatile boolean running;

	/**
	 * Whether {@code SpringApplication} has yet to report that the application is ready.
	 */
	private volatile boolean awaitingReadiness;

	public ElectionLifecycle(ConfigurableApplicationContext context, RedlockFactory factory) {
		this(context, factory,
				CompletableFuture.delayedExecutor(SLOW_RUNNERS_SECONDS, TimeUnit.SECONDS, Runnable::run));
	}

	public ElectionLifecycle(ConfigurableApplicationContext context, RedlockFactory factory, Executor later) {
		this.later = later;
		this.context = context;
		this.factory = factory;
		this.awaitingReadiness = context.getBeanFactory().containsSingleton("springApplicationArguments");
	}

	@Override
	public boolean supportsEventType(Class<? extends ApplicationEvent> eventType) {
		return AvailabilityChangeEvent.class.isAssignableFrom(eventType)
				|| ContextClosedEvent.class.isAssignableFrom(eventType);
	}

	@Override
	public void onApplicationEvent(ApplicationEvent event) {
		if (!this.context.equals(event.getSource())) {
			return;
		}
		if (event instanceof ContextClosedEvent) {
			// Executors and schedulers reject tasks as soon as they receive this event.
			stop();
		}
		else if (this.awaitingReadiness && event instanceof AvailabilityChangeEvent<?> change
				&& change.getState() == ReadinessState.ACCEPTING_TRAFFIC) {
			// This event follows the runners and all listeners of ApplicationReadyEvent.
			this.awaitingReadiness = false;
			startElections();
		}
		else if (this.awaitingReadiness && event instanceof AvailabilityChangeEvent<?> change
				&& change.getState() == LivenessState.CORRECT && !waitingElections().isEmpty()) {
			// This event precedes the runners.
			this.later.execute(this::warnIfStillWaiting);
		}
	}

	private void warnIfStillWaiting() {
		List<String> waiting = (this.awaitingReadiness && this.running) ? waitingElections() : List.of();
		if (!waiting.isEmpty()) {
			logger.warn("Leader elections {} have not started, because the application is not ready after {}s."
					+ " They start when all runners and ApplicationReadyEvent listeners have returned. If one of those"
					+ " never returns, call start() on the election from there", waiting, SLOW_RUNNERS_SECONDS);
		}
	}

	/**
	 * Return the elections that wait for readiness, using the bean name of a lazy one.
	 */
	private List<String> waitingElections() {
		Stream<String> lazy = Stream.of(this.context.getBeanNamesForType(LeaderElection.class, false, false))
			.filter((bean) -> !this.context.getBeanFactory().containsSingleton(bean));
		return Stream
			.concat(elections().stream().filter(DefaultLeaderElection::isPending).map(DefaultLeaderElection::name),
					lazy)
			.map(MessageValues::format)
			.toList();
	}

	@Override
	public void start() {
		this.running = true;
		this.factory.deferElections(false);

		if (!this.awaitingReadiness) {
			startElections();
		}
	}

	private void startElections() {
		// This lookup also creates lazy beans.
		Collection<LeaderElection> beans = this.context.getBeansOfType(LeaderElection.class, false, true).values();
		synchronized (this) {
			if (this.running) {
				beans.stream().flatMap(ElectionLifecycle::unwrap).forEach(DefaultLeaderElection::startIfNew);
				elections().forEach(DefaultLeaderElection::resume);
			}
		}
	}

	@Override
	public void stop() {
		boolean closing = this.context.isClosed();
		List<DefaultLeaderElection> elections;
		synchronized (this) {
			elections = (this.running || closing) ? elections() : List.of();
			this.running = false;
			this.factory.deferElections(true);
			elections.forEach(DefaultLeaderElection::suspend);
		}
		Duration timeout = this.factory.shutdownPhaseTimeout();
		elections.forEach(closing ? (election) -> election.awaitReleaseOrAbandon(timeout)
				: (election) -> election.awaitRelease(timeout));
	}

	/**
	 * Return the elections of this context's clients, and the existing election beans,
	 * whose client can belong to a parent context.
	 */
	private List<DefaultLeaderElection> elections() {
		Stream<DefaultLeaderElection> beans = Stream
			.of(this.context.getBeanNamesForType(LeaderElection.class, false, false))
			.map(this.context.getBeanFactory()::getSingleton)
			.flatMap(ElectionLifecycle::unwrap);
		return Stream.concat(beans, this.factory.allClients().stream().flatMap((client) -> client.elections().stream()))
			.distinct()
			.toList();
	}

	private static Stream<DefaultLeaderElection> unwrap(@Nullable Object bean) {
		return (bean != null && Proxies.unwrap(bean) instanceof DefaultLeaderElection election) ? Stream.of(election)
				: Stream.empty();
	}

	@Override
	public boolean isRunning() {
		return this.running;
	}

	@Override
	public int getOrder() {
		return HIGHEST_PRECEDENCE;
	}

	@Override
	public boolean supportsAsyncExecution() {
		return false;
	}

}
