/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.detach;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

import io.github.redlock.LockMode;
import io.github.redlock.LockOptions;
import io.github.redlock.internal.concurrent.Nanos;
import io.github.redlock.internal.node.LockRequest;
import io.github.redlock.internal.options.LockRules;
import io.github.redlock.internal.options.Validity;
import org.jspecify.annotations.Nullable;

/**
 * The parsed form of the reference string that {@code LockHandle.detach()} returns. The
 * string consists of a version, eight numbers, the Base64-encoded resource names and 128
 * random bits, separated by dots.
 * <p>
 * The lock value that the nodes store is a digest of the whole string. An altered
 * reference, such as one with a higher fencing token, therefore matches no key. The
 * digest also prevents anyone who can read Redis from reconstructing the reference.
 *
 * @param request the request that describes the keys on the nodes
 * @param acquiredAtMicros the wall clock time at which the lock was first acquired
 * @param expiresAtMicros the wall clock time at which the keys expire. This time is used
 * only to explain why resuming failed
 * @param holdAtLeast the minimum hold time, measured from the first acquisition
 * @param maxHold the maximum hold time, measured from the first acquisition, or
 * {@code null} for no limit
 */
record LockReference(LockRequest request, long acquiredAtMicros, long expiresAtMicros, Duration holdAtLeast,
		@Nullable Duration maxHold) {

	static final int MAX_LENGTH = 4096;

	private static final Pattern FORMAT = Pattern.compile("v1\\.((?:\\d{1,19}\\.){8})([\\w.-]+)\\.[0-9a-f]{32}");

	/**
	 * Format this reference as a string. The given random value makes the string
	 * unguessable.
	 */
	String format(String randomValue) {
		StringJoiner text = new StringJoiner(".").add("v1");
		LongStream
			.of(this.request.ttl().toMillis(), this.request.token(), this.request.maxHolders(), this.request.index(),
					this.acquiredAtMicros, this.expiresAtMicros, Nanos.of(this.holdAtLeast),
					(this.maxHold != null) ? Nanos.of(this.maxHold) : 0)
			.forEach((number) -> text.add(Long.toString(number)));
		for (String resource : this.request.resources()) {
			text.add(Base64.getUrlEncoder().withoutPadding().encodeToString(resource.getBytes(StandardCharsets.UTF_8)));
		}
		if (text.add(digest(randomValue)).length() > MAX_LENGTH) {
			throw new IllegalStateException(
					"Cannot detach the lock on " + this.request.resources() + ": its reference would exceed "
							+ MAX_LENGTH + " characters. Use fewer or shorter resource names");
		}
		return text.toString();
	}

	/** Return the options that the lock keeps when it is resumed. */
	LockOptions options() {
		boolean read = this.request.maxHolders() == LockRequest.SHARED;
		return LockOptions.builder()
			.ttl(this.request.ttl())
			.mode(read ? LockMode.READ : LockMode.EXCLUSIVE)
			.permits(read ? 1 : this.request.maxHolders())
			.holdAtLeast(this.holdAtLeast)
			.maxHold(Objects.requireNonNullElse(this.maxHold, LockRules.FOREVER))
			.build();
	}

	/**
	 * Parse an untrusted reference string.
	 * @throws IllegalArgumentException if the string is malformed. The exception message
	 * never includes the string.
	 */
	static LockReference parse(String text) {
		Matcher parts = FORMAT.matcher((text.length() <= MAX_LENGTH) ? text : "");
		try {
			if (parts.matches()) {
				long[] numbers = Arrays.stream(parts.group(1).split("\\.", 0)).mapToLong(Long::parseLong).toArray();
				List<String> resources = Arrays.stream(parts.group(2).split("\\.", -1))
					.map((name) -> new String(Base64.getUrlDecoder().decode(name), StandardCharsets.UTF_8))
					.toList();
				resources.forEach((name) -> LockRules.require("resource", name, LockRules::resource));
				Duration ttl = Duration.ofMillis(numbers[0]);
				Validity.check(ttl, 0);
				LockRequest request = new LockRequest(resources, valueOf(text), ttl, numbers[1], 1,
						Math.toIntExact(numbers[2]), Math.toIntExact(numbers[3]), null);
				return new LockReference(request, numbers[4], numbers[5], Duration.ofNanos(numbers[6]),
						(numbers[7] > 0) ? Duration.ofNanos(numbers[7]) : null);
			}
		}
		catch (IllegalArgumentException | ArithmeticException ex) {
			// Do not attach this exception as a cause, because its message can contain
			// parts of the secret reference.
		}
		throw new IllegalArgumentException("The lock reference is malformed or has an unsupported version."
				+ " Pass the string returned by LockHandle.detach() unchanged");
	}

	/**
	 * Return the lock value that the nodes store for the given reference string. The
	 * owner part of that value is always "detached".
	 */
	static String valueOf(String text) {
		return "detached:" + digest(text);
	}

	private static String digest(String text) {
		try {
			byte[] digest = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
			return HexFormat.of().formatHex(digest, 0, 16);
		}
		catch (NoSuchAlgorithmException ex) {
			throw new IllegalStateException(ex);
		}
	}

}
