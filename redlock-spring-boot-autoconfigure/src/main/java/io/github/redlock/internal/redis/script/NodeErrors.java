/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.script;

import java.io.IOException;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.regex.Pattern;

import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.internal.core.node.Vote;
import org.jspecify.annotations.Nullable;

import org.springframework.core.NestedExceptionUtils;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.dao.NonTransientDataAccessResourceException;

/** Classifies the errors of Redis servers and drivers. */
public final class NodeErrors {

	private static final Pattern NO_SCRIPT = Pattern.compile("NOSCRIPT");

	private static final Pattern CROSS_SLOT = Pattern.compile("CROSSSLOT|same slot|multiple hash slots");

	private static final Pattern UNEXPECTED_DATA = Pattern.compile("WRONGTYPE|REDLOCK ");

	private static final Pattern NOT_MASTER = Pattern.compile("cannot be used with (replica|slave) instances");

	private NodeErrors() {
	}

	/**
	 * Return whether a reply reports that the script is missing from the server's script
	 * cache. This happens after a restart, a failover or a {@code SCRIPT FLUSH} command.
	 */
	public static boolean isNoScript(@Nullable Object reply) {
		return reply instanceof Throwable error && matches(error, NO_SCRIPT);
	}

	/**
	 * Return whether a reply rejects a command because of its keys: the Redis user may
	 * not access one of them, or they are on different shards.
	 */
	public static boolean rejectsKeys(@Nullable Object reply) {
		return reply instanceof Throwable error
				&& (matches(error, CROSS_SLOT) || ServerError.of(error) == ServerError.NOPERM);
	}

	/** Return whether a reply shows that a command is denied or not available. */
	public static boolean isUnsupported(@Nullable Object reply) {
		ServerError known = (reply instanceof Throwable error) ? ServerError.of(error) : null;
		return known == ServerError.NOPERM || known == ServerError.UNKNOWN_COMMAND;
	}

	/**
	 * Return whether a reply can mean that its command is not available, which a proxy
	 * can say in any words. This excludes the errors with which Redis reports its own
	 * state or a failed authentication.
	 */
	public static boolean mayBeUnsupported(@Nullable Object reply) {
		return isUnsupported(reply) || (reply instanceof Throwable error && anyCause(error, NodeErrors::isErrorReply)
				&& !isTemporary(error) && !matches(error, NOT_MASTER));
	}

	/**
	 * Return whether an exception is a reply of the server, and not raised by the driver.
	 */
	private static boolean isErrorReply(Throwable error) {
		// Compare names, because either driver can be missing from the classpath.
		return Set.of("JedisDataException", "RedisCommandExecutionException")
			.contains(error.getClass().getSimpleName());
	}

	/** Return whether a reply shows that the connection must be replaced. */
	public static boolean endsConnection(@Nullable Object reply) {
		return reply instanceof Throwable error && (isConnectionLost(error) || requiresReconnect(error));
	}

	/**
	 * Return whether a reply shows that the address or the credentials may be outdated.
	 */
	private static boolean requiresReconnect(Object reply) {
		ServerError known = (reply instanceof Throwable error) ? ServerError.of(error) : null;
		return known != null && known.requiresReconnect();
	}

	/**
	 * Return whether an error was caused by a connection failure rather than by the
	 * command. Some drivers report a connection failure as the result of each command
	 * instead of throwing an exception.
	 */
	static boolean isConnectionLost(Throwable error) {
		return anyCause(error, (cause) -> cause instanceof IOException
				|| cause instanceof DataAccessResourceFailureException || cause instanceof TimeoutException);
	}

	/**
	 * Return whether an error is a known {@link ServerError} other than a denied or
	 * unsupported command.
	 */
	public static boolean isTemporary(Throwable error) {
		ServerError known = ServerError.of(error);
		return known != null && known != ServerError.NOPERM && known != ServerError.UNKNOWN_COMMAND;
	}

	/**
	 * Convert an error to a vote, and add a suggested fix if one is known. The message
	 * for keys in different hash slots depends on which component detects the problem:
	 * the server reports "CROSSSLOT", Lettuce reports "same slot", and Jedis reports
	 * "multiple hash slots".
	 */
	static Vote.Failed toVote(Throwable error) {
		if (matches(error, CROSS_SLOT)) {
			return new Vote.Failed(FailureReason.REJECTED, new Vote.InvalidRequestException(
					"the keys are not in the same Redis Cluster slot; lock each resource with a separate annotation on the"
							+ " same method or with separate calls in sorted order, or put all locks into one slot with a"
							+ " common hash tag, as in redlock.key-prefix={redlock}:"
							+ " (do not change the prefix in a rolling update)",
					error));
		}
		if (matches(error, UNEXPECTED_DATA)) {
			return new Vote.Failed(FailureReason.REJECTED, rejection(error));
		}
		ServerError known = ServerError.of(error);
		if (known != null) {
			// The cause is the reply of the server, except for "unknown command". That
			// message repeats the command arguments, which include the secret lock
			// value.
			return new Vote.Failed(FailureReason.UNHEALTHY,
					(known == ServerError.UNKNOWN_COMMAND) ? new DataAccessResourceFailureException(known.description())
							: new DataAccessResourceFailureException(known.description(),
									NestedExceptionUtils.getMostSpecificCause(error)));
		}
		return isConnectionLost(error) ? unreachable(error)
				: new Vote.Failed(FailureReason.ERROR_REPLY, rejection(error));
	}

	private static Throwable rejection(Throwable error) {
		Throwable reply = NestedExceptionUtils.getMostSpecificCause(error);
		return new NonTransientDataAccessResourceException(Vote.Failed.describe(reply), reply);
	}

	/** Convert an error reply or a malformed reply to a vote. */
	static Vote.Failed toFailure(@Nullable Object reply) {
		return toVote((reply instanceof Throwable error) ? error
				: new IllegalStateException("Unexpected reply from Redis: " + reply));
	}

	/** Convert a connection failure to a vote. */
	public static Vote.Failed unreachable(Throwable error) {
		return (ServerError.of(error) != null) ? toVote(error)
				: new Vote.Failed(FailureReason.UNREACHABLE, ConnectionFailure.of(error));
	}

	/** See {@link Vote.Failed#isLinkageError}. */
	public static boolean isLinkageError(Throwable error) {
		return Vote.Failed.isLinkageError(error);
	}

	/** Describe why a server could not be queried. */
	public static String describe(Throwable error) {
		return unreachable(error).describe();
	}

	private static boolean matches(Throwable error, Pattern pattern) {
		return anyCause(error, (cause) -> pattern.matcher(String.valueOf(cause.getMessage())).find());
	}

	private static boolean anyCause(@Nullable Throwable error, Predicate<Throwable> condition) {
		return error != null && (condition.test(error) || anyCause(error.getCause(), condition));
	}

}
