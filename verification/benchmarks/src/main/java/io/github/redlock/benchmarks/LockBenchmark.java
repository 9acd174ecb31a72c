/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.benchmarks;

import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Measures uncontended acquisition and release. Each operation uses a new resource.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SampleTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class LockBenchmark {

	/** The name of the lock implementation. */
	@Param("redlock")
	public String contender = "";

	/** The number of servers. */
	@Param("3")
	public int nodes;

	/**
	 * The fault to inject into one server: {@code none}, {@code frozen} or {@code
	 * killed}.
	 */
	@Param("none")
	public String nodeFault = "";

	private @Nullable Nodes servers;

	private @Nullable Contender lock;

	@Setup
	public void start() throws Exception {
		boolean tls = this.contender.contains("-tls");
		Nodes servers = new Nodes(this.nodes, tls, false);
		Contender lock = Contender.create(this.contender, tls ? servers.tlsPorts() : servers.ports(), Contender.TTL);
		this.servers = servers;
		this.lock = lock;
		lock.unlock(Objects.requireNonNull(lock.lock("first")));
		switch (this.nodeFault) {
			case "frozen" -> servers.freeze(1);
			case "killed" -> servers.kill(1);
			default -> {
			}
		}
	}

	@TearDown
	public void stop() {
		Objects.requireNonNull(this.lock).close();
		Objects.requireNonNull(this.servers).close();
	}

	@Benchmark
	public void lockAndUnlock(Caller caller) throws Exception {
		Contender lock = Objects.requireNonNull(this.lock);
		lock.unlock(Objects.requireNonNull(lock.lock(caller.nextResource())));
	}

	/**
	 * Generates unique resource names for one benchmark thread.
	 */
	@State(Scope.Thread)
	public static class Caller {

		private static final AtomicInteger count = new AtomicInteger();

		private final String prefix = "resource-" + count.incrementAndGet() + "-";

		private int next;

		String nextResource() {
			return this.prefix + this.next++;
		}

	}

}
