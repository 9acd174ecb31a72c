/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.benchmarks;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

import io.github.redlock.benchmarks.Interfaces.Call;
import io.github.redlock.benchmarks.Interfaces.Feature;
import io.github.redlock.benchmarks.Interfaces.Style;
import org.redisson.api.RLock;
import org.redisson.api.RLockReactive;
import org.redisson.api.RPermitExpirableSemaphore;
import org.redisson.api.RPermitExpirableSemaphoreReactive;
import org.redisson.api.RedissonClient;
import org.redisson.api.RedissonReactiveClient;

/**
 * Redisson's side of {@link Interfaces}. Redisson has no annotation, callback or handle,
 * so its blocking calls stand for those.
 */
final class RedissonCalls implements AutoCloseable {

	/** A semaphore keeps its key, which a lock of the same name could not use. */
	private static final String SEMAPHORE = "semaphore:";

	private static final long LEASE_SECONDS = Contender.TTL.toSeconds();

	private final RedissonClient client;

	private final RedissonReactiveClient reactive;

	/** An asynchronous call has no thread that could own its lock. */
	private final AtomicLong owners = new AtomicLong();

	RedissonCalls(Nodes nodes) {
		this.client = RedissonContender.client(nodes.ports().get(0), Contender.TTL);
		this.reactive = this.client.reactive();
	}

	void createSemaphores(List<List<String>> calls) {
		calls.forEach((resources) -> semaphore(resources).trySetPermits(Feature.PERMITS));
	}

	Call find(Feature feature, Style style) {
		return switch (feature) {
			case EXCLUSIVE -> locking(style, (resources) -> this.client.getLock(resources.get(0)),
					(resources) -> this.reactive.getLock(resources.get(0)));
			case READ -> locking(style, (resources) -> this.client.getReadWriteLock(resources.get(0)).readLock(),
					(resources) -> this.reactive.getReadWriteLock(resources.get(0)).readLock());
			case WRITE -> locking(style, (resources) -> this.client.getReadWriteLock(resources.get(0)).writeLock(),
					(resources) -> this.reactive.getReadWriteLock(resources.get(0)).writeLock());
			case SEVERAL -> locking(style,
					(resources) -> this.client
						.getMultiLock(resources.stream().map(this.client::getLock).toArray(RLock[]::new)),
					(resources) -> this.reactive
						.getMultiLock(resources.stream().map(this.reactive::getLock).toArray(RLockReactive[]::new)));
			case PERMIT -> takingPermit(style);
		};
	}

	private Call locking(Style style, Function<List<String>, RLock> locks,
			Function<List<String>, RLockReactive> reactiveLocks) {
		return switch (style) {
			case ANNOTATION, CALLBACK, HANDLE, LOCK -> (resources) -> Interfaces.lockAndUnlock(locks.apply(resources));
			case FUTURE -> (resources) -> {
				RLock lock = locks.apply(resources);
				long owner = this.owners.decrementAndGet();
				lock.lockAsync(owner).thenCompose((locked) -> lock.unlockAsync(owner)).toCompletableFuture().get();
			};
			case PUBLISHER -> (resources) -> {
				RLockReactive lock = reactiveLocks.apply(resources);
				long owner = this.owners.decrementAndGet();
				lock.lock(owner).then(lock.unlock(owner)).block();
			};
		};
	}

	private Call takingPermit(Style style) {
		return switch (style) {
			case ANNOTATION, CALLBACK, HANDLE, LOCK -> (resources) -> {
				RPermitExpirableSemaphore semaphore = semaphore(resources);
				semaphore.release(semaphore.acquire(LEASE_SECONDS, TimeUnit.SECONDS));
			};
			case FUTURE -> (resources) -> {
				RPermitExpirableSemaphore semaphore = semaphore(resources);
				semaphore.acquireAsync(LEASE_SECONDS, TimeUnit.SECONDS)
					.thenCompose(semaphore::releaseAsync)
					.toCompletableFuture()
					.get();
			};
			case PUBLISHER -> (resources) -> {
				RPermitExpirableSemaphoreReactive semaphore = this.reactive
					.getPermitExpirableSemaphore(SEMAPHORE + resources.get(0));
				semaphore.acquire(LEASE_SECONDS, TimeUnit.SECONDS).flatMap(semaphore::release).block();
			};
		};
	}

	private RPermitExpirableSemaphore semaphore(List<String> resources) {
		return this.client.getPermitExpirableSemaphore(SEMAPHORE + resources.get(0));
	}

	@Override
	public void close() {
		this.client.shutdown();
	}

}
