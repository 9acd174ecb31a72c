package io.github.redlock.internal.lock;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import io.github.redlock.internal.concurrent.DaemonThreads;
import io.github.redlock.internal.concurrent.TimeSource;

/**
 * Random owner values of 128 bits. A value that could be guessed would let somebody else
 * release the lock; one that repeats would make two holders one.
 * <p>
 * Processes that were restored from one snapshot of the memory have the same stock of
 * values and the same generator. What they do not share is the time at which they draw,
 * in nanoseconds. Each value is combined with the times of all draws so far, so that they
 * part for ever with the first draw.
 */
final class LockValueGenerator implements Supplier<String> {

	private static final int BYTES = 16;

	private static final int MAX_OWNER = 100;

	private static final int VALUES_AT_ONCE = 64;

	/**
	 * Odd, so that a multiplication loses nothing; it spreads a difference (Knuth's
	 * MMIX).
	 */
	private static final long MULTIPLIER = 0x5851f42d4c957f2dL;

	/** A generator takes nearly as long for one value as for many. */
	private final byte[] pool = new byte[VALUES_AT_ONCE * BYTES];

	private final ByteBuffer numbers = ByteBuffer.wrap(this.pool);

	private final TimeSource time;

	/** The times of all draws by the monotonic clock, and by the wall clock. */
	private long monotonicTimes;

	private long wallClockTimes;

	/** The owner, and then the digits of the value that is being drawn. */
	private final byte[] text;

	private int used = this.pool.length;

	/**
	 * To seed one takes a while, and there is something else to do meanwhile.
	 */
	private final CompletableFuture<RandomGenerator> random;

	/**
	 * Values that name an owner.
	 * @param owner put in front of each value, empty for nothing
	 * @param time tells draws of different processes apart
	 */
	LockValueGenerator(String owner, TimeSource time) {
		this(owner, time, LockValueGenerator::generator);
	}

	LockValueGenerator(String owner, TimeSource time, Supplier<RandomGenerator> generator) {
		this.time = time;
		this.random = CompletableFuture.supplyAsync(generator,
				(task) -> DaemonThreads.create("redlock-random", task).start());
		String readable = owner.replaceAll("[^!-~]", "-");
		String prefix = readable.isEmpty() ? "" : readable.substring(0, Math.min(readable.length(), MAX_OWNER)) + ":";
		this.text = Arrays.copyOf(prefix.getBytes(StandardCharsets.US_ASCII), prefix.length() + 2 * BYTES);
	}

	/**
	 * One that reads from the system once. The usual one of Linux opens a file for every
	 * value, which an event loop must not wait for.
	 */
	private static RandomGenerator generator() {
		try {
			SecureRandom random = SecureRandom.getInstance("DRBG");
			// It reads when it is used for the first time: now.
			random.nextBytes(new byte[BYTES]);
			return random;
		}
		catch (NoSuchAlgorithmException ex) {
			return new SecureRandom();
		}
	}

	/**
	 * Wait for the seed now, so that no caller and no event loop has to later.
	 */
	void prepare() {
		this.random.join();
	}

	@Override
	public synchronized String get() {
		if (this.used == this.pool.length) {
			this.random.join().nextBytes(this.pool);
			this.used = 0;
		}
		this.monotonicTimes = (this.monotonicTimes + this.time.nanoTime()) * MULTIPLIER;
		this.wallClockTimes = (this.wallClockTimes + this.time.wallClockMicros()) * MULTIPLIER;
		putHex(this.numbers.getLong(this.used) ^ this.monotonicTimes, this.text.length - 2 * BYTES);
		putHex(this.numbers.getLong(this.used + Long.BYTES) ^ this.wallClockTimes, this.text.length - BYTES);
		// The stock keeps nothing that was given away.
		Arrays.fill(this.pool, this.used, this.used + BYTES, (byte) 0);
		this.used += BYTES;
		return new String(this.text, StandardCharsets.ISO_8859_1);
	}

	private void putHex(long bits, int at) {
		for (int i = 0; i < 2 * Long.BYTES; i++) {
			this.text[at + i] = (byte) HexFormat.of().toLowHexDigit((int) (bits >>> (4 * i)));
		}
	}

}
