/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.node;

import java.math.BigInteger;
import java.time.Duration;

import io.github.redlock.NodeResult;
import io.github.redlock.NodeResult.Status;
import io.github.redlock.RedlockStatus.FailureReason;
import org.jspecify.annotations.Nullable;

/**
 * The immutable response of one node to one request. Contention ({@link Held}) and node
 * failure ({@link Failed}) are separate votes, because callers handle them differently.
 */
public sealed interface Vote {

	/**
	 * Return the highest ticket number in the queues of the requested resources, or 0 if
	 * there is no waiter or the node did not report it.
	 */
	default long highestTicket() {
		return 0;
	}

	/**
	 * Convert this vote to its representation in the public API, a {@link NodeResult}.
	 * @param granted the status of a {@link Granted} vote
	 */
	default NodeResult toResult(String node, Duration latency, Status granted) {
		if (this instanceof Held held) {
			return new NodeResult(node, Status.HELD, (held.remaining().compareTo(Held.WITHOUT_EXPIRY) < 0)
					? held.remaining().toMillis() + "ms left" : "without expiry", latency);
		}
		if (this instanceof Stale stale) {
			return new NodeResult(node, Status.STALE, "fencing counter at " + stale.highest(), latency);
		}
		if (this instanceof Taken taken) {
			return new NodeResult(node, Status.TAKEN, taken.bitmap().bitCount() + " permits in use", latency);
		}
		if (this instanceof Failed failed) {
			return new NodeResult(node, Status.FAILED, failed.reason() + ": " + failed.describe(), latency);
		}
		return new NodeResult(node, (this instanceof Granted) ? granted : Status.MISSING, "", latency);
	}

	/**
	 * The node has locked, extended, repaired or released all resources.
	 *
	 * @param highestTicket see {@link Vote#highestTicket()}
	 */
	record Granted(long highestTicket) implements Vote {

		/** A grant that reports no waiters. */
		public static final Granted INSTANCE = new Granted(0);

	}

	/**
	 * Another caller holds at least one of the resources or is ahead of this caller in
	 * the queue for that resource.
	 *
	 * @param remaining the time until that holder or waiter expires, never negative
	 * @param highestTicket see {@link Vote#highestTicket()}
	 * @param holder a digest that identifies the exclusive holder across nodes, or an
	 * empty string if unknown
	 * @param owner the owner label in the exclusive holder's lock value, or an empty
	 * string if unknown
	 */
	record Held(Duration remaining, long highestTicket, String holder, String owner) implements Vote {

		/**
		 * The remaining time (2^40 ms) that is reported when another client has created
		 * the lock key without a TTL.
		 */
		public static final Duration WITHOUT_EXPIRY = Duration.ofMillis(1L << 40);

	}

	/**
	 * The resources were free, but the caller's fencing token is not higher than the
	 * node's fencing counter. The node locks the resources anyway, so that the client can
	 * store a higher token with {@link LockCommand#EXTEND} instead of starting a new
	 * attempt. Only an acquisition can result in this vote.
	 *
	 * @param highest the highest fencing token that the node has stored
	 */
	record Stale(long highest) implements Vote {
	}

	/**
	 * It is the caller's turn to acquire a semaphore permit, but the permit with the
	 * requested index is in use.
	 *
	 * @param bitmap has bit n set if permit index n is in use
	 * @param highestTicket see {@link Vote#highestTicket()}
	 */
	record Taken(BigInteger bitmap, long highestTicket) implements Vote {
	}

	/**
	 * At least one of the resources is not held by the caller. In this case, a release
	 * still deletes the keys that the caller does hold, whereas other commands change
	 * nothing.
	 */
	record Missing() implements Vote {

		public static final Missing INSTANCE = new Missing();

	}

	/**
	 * The node did not respond or returned an error. The request may have been executed,
	 * unless the reason is {@link FailureReason#DOWN}.
	 *
	 * @param reason the category of the failure
	 * @param error the cause
	 */
	record Failed(FailureReason reason, Throwable error) implements Vote {

		/** The vote for a request that has waited too long in this instance. */
		public static final Failed EXPIRED = new Failed(FailureReason.DOWN,
				new IllegalStateException("The request expired before it could be sent"));

		/** The end of a message about a timeout. */
		public static final String TIMEOUT_CAUSES = " (the server or the network is slow, or the application's CPU is saturated)";

		/** Describe the failure in a few words, without class names. */
		public String describe() {
			return describe(this.error);
		}

		/**
		 * Return the server's own error in parentheses, or an empty string. It names
		 * details for the log, such as the denied command.
		 */
		public String quoteReply() {
			Throwable reply = isUnanswered() ? null : this.error.getCause();
			return (reply != null) ? " (" + reply.getMessage() + ")" : "";
		}

		/**
		 * Describe an error of a node. Nodes report errors whose message is written for
		 * operators, and attach the exception of the driver as the cause.
		 */
		public static String describe(Throwable error) {
			LinkageError linkage = findLinkageError(error);
			if (linkage != null) {
				return "the Redis driver is incompatible or incomplete (" + linkage
						+ "); use the versions of Jedis, Lettuce, Netty and Spring Data Redis that Spring Boot manages";
			}
			return (error.getMessage() != null) ? error.getMessage() : error.getClass().getSimpleName();
		}

		/**
		 * Return whether the application's classpath has caused an error. That is not an
		 * outage, although the node cannot be used.
		 */
		public static boolean isLinkageError(Throwable error) {
			return findLinkageError(error) != null;
		}

		private static @Nullable LinkageError findLinkageError(@Nullable Throwable error) {
			return (error == null) ? null
					: (error instanceof LinkageError linkage) ? linkage : findLinkageError(error.getCause());
		}

		/**
		 * Return whether the node responded, but could not process this particular
		 * request.
		 */
		public boolean isError() {
			return this.reason == FailureReason.REJECTED || this.reason == FailureReason.ERROR_REPLY;
		}

		/**
		 * Return whether the request failed without a response, in which case the node
		 * may still execute the request later.
		 */
		public boolean isUnanswered() {
			return this.reason == FailureReason.UNREACHABLE || this.reason == FailureReason.TIMEOUT;
		}

	}

	/**
	 * The error of a request that its node will never accept, however often it is
	 * retried.
	 */
	final class InvalidRequestException extends RuntimeException {

		private static final long serialVersionUID = 1L;

		public InvalidRequestException(String message, Throwable cause) {
			super(message, cause);
		}

	}

}
