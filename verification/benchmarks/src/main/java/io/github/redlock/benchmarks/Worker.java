/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.benchmarks;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Scanner;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

import com.sun.management.OperatingSystemMXBean;
import org.slf4j.LoggerFactory;

/**
 * A process that runs one implementation and executes commands from standard input.
 * {@code RUN} makes threads compete for a resource, {@code RATE} measures uncontended
 * locks, {@code KEEP} acquires and holds many locks, and {@code CPU} prints the CPU time
 * used so far. Each response ends with a {@code DONE} line.
 */
final class Worker {

	private final Contender contender;

	private final PrintStream out;

	/** Locks that are held until the process exits. */
	private final List<Object> kept = new ArrayList<>();

	private final AtomicLong resources = new AtomicLong();

	private Worker(Contender contender, PrintStream out) {
		this.contender = contender;
		this.out = out;
	}

	/**
	 * Run the worker.
	 * @param args the implementation name, the comma-separated server ports and the TTL
	 * in milliseconds
	 */
	public static void main(String[] args) throws Exception {
		PrintStream out = System.out;
		System.setOut(System.err);
		List<Integer> ports = Arrays.stream(args[1].split(",")).map(Integer::valueOf).toList();
		Duration ttl = Duration.ofMillis(Long.parseLong(args[2]));
		Worker worker = new Worker(Contender.create(args[0], ports, ttl), out);
		out.println(WorkerProcess.DONE);
		BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
		for (String line = commands.readLine(); line != null; line = commands.readLine()) {
			try {
				worker.execute(line.split(" "));
			}
			catch (Exception ex) {
				// Exit, because the threads of a client would keep the parent waiting.
				LoggerFactory.getLogger(Worker.class).error("Command '{}' failed", line, ex);
				Runtime.getRuntime().halt(1);
			}
			out.println(WorkerProcess.DONE);
			out.flush();
		}
		// The parent process has exited, so there is no need to release locks.
		Runtime.getRuntime().halt(0);
	}

	private void execute(String[] command) throws Exception {
		switch (command[0]) {
			case "RUN" -> compete(command[1], Integer.parseInt(command[2]),
					Duration.ofMillis(Long.parseLong(command[3])), Duration.ofMillis(Long.parseLong(command[4])));
			case "RATE" -> this.out.println(Comparison.repeat(this::lockNewResource, Integer.parseInt(command[1]),
					Duration.ofMillis(Long.parseLong(command[2]))));
			case "KEEP" -> keep(command[1], Integer.parseInt(command[2]));
			case "CPU" -> this.out.println(cpuNanos());
			default -> throw new IOException("Unknown command: " + command[0]);
		}
	}

	private void lockNewResource() throws Exception {
		this.contender
			.unlock(Objects.requireNonNull(this.contender.lock("resource-" + this.resources.incrementAndGet())));
	}

	private static long cpuNanos() {
		return ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getProcessCpuTime();
	}

	private void compete(String resource, int threads, Duration time, Duration work) throws InterruptedException {
		List<List<Hold>> holds = new ArrayList<>();
		CountDownLatch go = new CountDownLatch(1);
		CountDownLatch done = new CountDownLatch(threads);
		long[] end = new long[1];
		for (int i = 0; i < threads; i++) {
			List<Hold> threadHolds = new ArrayList<>();
			holds.add(threadHolds);
			int number = i;
			new Thread(() -> {
				try {
					go.await();
					while (System.nanoTime() - end[0] < 0) {
						threadHolds.add(hold(resource, number, work));
					}
				}
				catch (Exception ex) {
					throw new IllegalStateException("Worker thread failed", ex);
				}
				finally {
					done.countDown();
				}
			}).start();
		}
		end[0] = System.nanoTime() + time.toNanos();
		go.countDown();
		done.await();
		holds.forEach((threadHolds) -> threadHolds.forEach(this.out::println));
	}

	private Hold hold(String resource, int thread, Duration work) throws Exception {
		long requested = System.nanoTime();
		Object lock = this.contender.lock(resource);
		if (lock == null) {
			return new Hold(thread, requested, 0, 0);
		}
		long granted = System.nanoTime();
		if (!work.isZero()) {
			Thread.sleep(work.toMillis());
		}
		long releasing = System.nanoTime();
		this.contender.unlock(lock);
		return new Hold(thread, requested, granted, releasing);
	}

	/**
	 * Acquire the locks, then print the elapsed milliseconds and the heap bytes per lock.
	 */
	private void keep(String prefix, int count) throws InterruptedException {
		long before = usedHeap();
		long start = System.nanoTime();
		int threads = 16;
		CountDownLatch done = new CountDownLatch(threads);
		Semaphore remaining = new Semaphore(count);
		for (int i = 0; i < threads; i++) {
			String threadPrefix = prefix + i + "-";
			new Thread(() -> {
				try {
					for (int n = 0; remaining.tryAcquire(); n++) {
						Object lock = this.contender.lock(threadPrefix + n);
						synchronized (this.kept) {
							this.kept.add(lock);
						}
					}
				}
				catch (Exception ex) {
					throw new IllegalStateException("Worker thread failed", ex);
				}
				finally {
					done.countDown();
				}
			}).start();
		}
		done.await();
		long millis = Duration.ofNanos(System.nanoTime() - start).toMillis();
		this.out.println(millis);
		this.out.println((usedHeap() - before) / count);
	}

	private static long usedHeap() {
		for (int i = 0; i < 3; i++) {
			System.gc();
		}
		return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
	}

	/**
	 * One lock attempt. Timestamps come from the monotonic clock. On Linux and macOS, all
	 * processes of a host share that clock.
	 *
	 * @param thread the index of the thread within its process
	 * @param requested when the lock was requested
	 * @param granted when the lock was granted, or zero if the attempt timed out
	 * @param releasing when the release started
	 */
	record Hold(int thread, long requested, long granted, long releasing) {

		static Hold parse(String line) {
			Scanner parts = new Scanner(line);
			return new Hold(parts.nextInt(), parts.nextLong(), parts.nextLong(), parts.nextLong());
		}

		boolean isGranted() {
			return this.granted != 0;
		}

		@Override
		public String toString() {
			return this.thread + " " + this.requested + " " + this.granted + " " + this.releasing;
		}

	}

}
