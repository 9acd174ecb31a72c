/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.lock;

import java.nio.ByteBuffer;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import io.github.redlock.internal.core.concurrent.DaemonThreads;
import io.github.redlock.internal.core.concurrent.TimeSource;

/**
 * Generates lock values from an owner prefix and 128 random bits. A guessable value would
 * let another client release the lock, and a repeated value would allow two holders.
 * <p>
 * Processes that are restored from the same memory snapshot share the generator state and
 * the buffered bytes. To keep such processes from generating the same values, the random
 * bits are mixed with the clock readings of all calls so far.
 */
public final class LockValueGenerator implements Supplier<String> {

	private static final int BYTES = 16;

	private static final int MAX_OWNER_LENGTH = 100;

	private static final int BUFFERED_VALUES = 64;

	/**
	 * The multiplier of Knuth's MMIX generator. It is odd, so the multiplication loses no
	 * information.
	 */
	private static final long MULTIPLIER = 0x5851f42d4c957f2dL;

	/**
	 * A buffer of random bytes for future lock values. Generating many random bytes in
	 * one call costs little more than generating a few.
	 */
	private final ByteBuffer pool = ByteBuffer.allocate(BUFFERED_VALUES * BYTES).limit(0);

	private final TimeSource time;

	/**
	 * A running hash of the monotonic clock readings. {@link #wallClockTimes} is the same
	 * kind of hash for the wall clock.
	 */
	private long monotonicTimes;

	private long wallClockTimes;

	private final String prefix;

	/**
	 * The random number generator. Seeding it is slow and therefore runs in the
	 * background while the client is being created.
	 */
	private final CompletableFuture<RandomGenerator> random;

	public LockValueGenerator(String owner, TimeSource time) {
		this(owner, time, LockValueGenerator::generator);
	}

	LockValueGenerator(String owner, TimeSource time, Supplier<RandomGenerator> generator) {
		this.time = time;
		this.random = CompletableFuture.supplyAsync(generator,
				(task) -> DaemonThreads.create("redlock-random", task).start());
		String readable = owner.replaceAll("[^!-~]", "-");
		this.prefix = readable.isEmpty() ? ""
				: readable.substring(0, Math.min(readable.length(), MAX_OWNER_LENGTH)) + ":";
	}

	/**
	 * Create a random number generator that reads system entropy only once. The default
	 * generator on Linux repeatedly reads from a file, and such blocking I/O must not
	 * happen on an event loop thread.
	 */
	private static RandomGenerator generator() {
		try {
			SecureRandom random = SecureRandom.getInstance("DRBG");
			// The first use seeds the generator.
			random.nextBytes(new byte[BYTES]);
			return random;
		}
		catch (NoSuchAlgorithmException _) {
			return new SecureRandom();
		}
	}

	/**
	 * Wait until the generator is seeded, so that later lock calls do not have to wait
	 * for the seeding.
	 */
	public void prepare() {
		this.random.join();
	}

	@Override
	public synchronized String get() {
		if (!this.pool.hasRemaining()) {
			this.random.join().nextBytes(this.pool.clear().array());
		}
		this.monotonicTimes = (this.monotonicTimes + this.time.nanoTime()) * MULTIPLIER;
		this.wallClockTimes = (this.wallClockTimes + this.time.wallClockMicros()) * MULTIPLIER;
		return this.prefix + HexFormat.of().toHexDigits(nextRandom() ^ this.monotonicTimes)
				+ HexFormat.of().toHexDigits(nextRandom() ^ this.wallClockTimes);
	}

	/**
	 * Take 64 random bits from the buffer and erase them.
	 */
	private long nextRandom() {
		long bits = this.pool.getLong(this.pool.position());
		this.pool.putLong(0);
		return bits;
	}

}
