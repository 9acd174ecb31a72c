/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.benchmarks;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;

import io.github.redlock.LockMode;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.benchmarks.Interfaces.Call;
import io.github.redlock.benchmarks.Interfaces.Feature;
import io.github.redlock.benchmarks.Interfaces.Style;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * This library's side of {@link Interfaces}, in an application that sets only its node. A
 * write lock is an exclusive lock, except that it has its own {@link Lock}.
 */
final class RedlockCalls implements AutoCloseable {

	private final ConfigurableApplicationContext application;

	private final Redlock redlock;

	private final Service service;

	RedlockCalls(Nodes nodes) {
		this.application = new SpringApplicationBuilder(StartupTime.Application.class, Service.class)
			.web(WebApplicationType.NONE)
			.bannerMode(Banner.Mode.OFF)
			.run(nodes.properties().toArray(String[]::new));
		this.redlock = this.application.getBean(Redlock.class);
		this.service = this.application.getBean(Service.class);
	}

	/** Return the call, or {@code null} if the interface does not offer the feature. */
	@Nullable Call find(Feature feature, Style style) {
		LockOptions options = switch (feature) {
			case EXCLUSIVE, WRITE, SEVERAL -> LockOptions.defaults();
			case READ -> LockOptions.builder().mode(LockMode.READ).build();
			case PERMIT -> LockOptions.builder().permits(Feature.PERMITS).build();
		};
		return switch (style) {
			case ANNOTATION -> (resources) -> callAnnotated(feature, resources);
			case CALLBACK -> (resources) -> this.redlock.using(resources, options, (lock) -> true);
			case HANDLE -> (resources) -> this.redlock.acquire(resources, options).close();
			case LOCK -> switch (feature) {
				case EXCLUSIVE -> locking(this.redlock::getLock);
				case READ -> locking((resource) -> this.redlock.getReadWriteLock(resource).readLock());
				case WRITE -> locking((resource) -> this.redlock.getReadWriteLock(resource).writeLock());
				case PERMIT, SEVERAL -> null;
			};
			case FUTURE -> (resources) -> this.redlock
				.usingAsync(resources, options, (lock) -> CompletableFuture.completedFuture(true))
				.get();
			case PUBLISHER -> (resources) -> publisher(feature, resources).block();
		};
	}

	private static Call locking(Function<String, Lock> locks) {
		return (resources) -> Interfaces.lockAndUnlock(locks.apply(resources.get(0)));
	}

	private void callAnnotated(Feature feature, List<String> resources) {
		switch (feature) {
			case EXCLUSIVE, WRITE -> this.service.exclusive(resources.get(0));
			case READ -> this.service.read(resources.get(0));
			case PERMIT -> this.service.permit(resources.get(0));
			case SEVERAL -> this.service.several(resources);
		}
	}

	private Mono<Boolean> publisher(Feature feature, List<String> resources) {
		return switch (feature) {
			case EXCLUSIVE, WRITE -> this.service.exclusiveMono(resources.get(0));
			case READ -> this.service.readMono(resources.get(0));
			case PERMIT -> this.service.permitMono(resources.get(0));
			case SEVERAL -> this.service.severalMono(resources);
		};
	}

	@Override
	public void close() {
		this.application.close();
	}

	static class Service {

		@DistributedLock(key = "#resource")
		public void exclusive(String resource) {
		}

		@DistributedLock(key = "#resource", mode = LockMode.READ)
		public void read(String resource) {
		}

		@DistributedLock(key = "#resource", permits = Feature.PERMITS)
		public void permit(String resource) {
		}

		@DistributedLock(key = "#resources")
		public void several(List<String> resources) {
		}

		@DistributedLock(key = "#resource")
		public Mono<Boolean> exclusiveMono(String resource) {
			return Mono.just(true);
		}

		@DistributedLock(key = "#resource", mode = LockMode.READ)
		public Mono<Boolean> readMono(String resource) {
			return Mono.just(true);
		}

		@DistributedLock(key = "#resource", permits = Feature.PERMITS)
		public Mono<Boolean> permitMono(String resource) {
			return Mono.just(true);
		}

		@DistributedLock(key = "#resources")
		public Mono<Boolean> severalMono(List<String> resources) {
			return Mono.just(true);
		}

	}

}
