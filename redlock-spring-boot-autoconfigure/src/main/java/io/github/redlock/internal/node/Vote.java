package io.github.redlock.internal.node;

import java.math.BigInteger;
import java.time.Duration;

import io.github.redlock.NodeResult;
import io.github.redlock.NodeResult.Status;
import io.github.redlock.RedlockStatus.FailureReason;

/**
 * One node's answer to one request. "Somebody else has it" and "the node is broken" are
 * different votes and are never mixed up.
 * <p>
 * All implementations are immutable.
 *
 * @since 0.1.0
 */
public sealed interface Vote {

	/**
	 * Return the highest ticket number in the queues of the requested resources.
	 * @return the number, or 0 if there is no waiter or the node did not report it
	 */
	default long highestTicket() {
		return 0;
	}

	/**
	 * Convert this vote to its public form.
	 * @param node the name of the node
	 * @param latency the response time
	 * @return the result
	 */
	default NodeResult toResult(String node, Duration latency) {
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
			return new NodeResult(node, Status.FAILED, failed.reason() + ": " + failed.error(), latency);
		}
		return new NodeResult(node, (this instanceof Granted) ? Status.GRANTED : Status.MISSING, "", latency);
	}

	/**
	 * The node has locked, extended, healed or released all resources.
	 *
	 * @param highestTicket see {@link Vote#highestTicket()}
	 */
	record Granted(long highestTicket) implements Vote {

		/** A grant that reports no waiters. */
		public static final Granted INSTANCE = new Granted(0);

	}

	/**
	 * Another caller holds at least one resource or is ahead in its queue.
	 *
	 * @param remaining the time until that holder or waiter expires, never negative
	 * @param highestTicket see {@link Vote#highestTicket()}
	 * @param holder a digest that identifies the exclusive holder across nodes, or an
	 * empty string if unknown
	 * @param owner the owner that the exclusive holder's value names, or an empty string
	 * if unknown
	 */
	record Held(Duration remaining, long highestTicket, String holder, String owner) implements Vote {

		/** The remaining time reported for a foreign key without a TTL: 2^40 ms. */
		public static final Duration WITHOUT_EXPIRY = Duration.ofMillis(1L << 40);

	}

	/**
	 * The keys were free, but the fencing counter is not below the token. The node should
	 * set the keys anyway, so that the client can store a higher token with
	 * {@link LockCommand#EXTEND}. Otherwise, the client has to start a new attempt. Only
	 * an acquisition can get this answer.
	 *
	 * @param highest the highest fencing token the node has stored
	 */
	record Stale(long highest) implements Vote {
	}

	/**
	 * The caller is eligible for a permit, but the requested index is in use.
	 *
	 * @param bitmap has bit n set if permit index n is in use
	 * @param highestTicket see {@link Vote#highestTicket()}
	 */
	record Taken(BigInteger bitmap, long highestTicket) implements Vote {
	}

	/**
	 * At least one key is absent or, for a release, holds a foreign value. Nothing was
	 * changed, except by a release, which deletes those keys that are ours.
	 */
	record Missing() implements Vote {

		/** The only value worth having: a missing vote carries no data. */
		public static final Missing INSTANCE = new Missing();

	}

	/**
	 * The node did not answer, or not with anything that could be counted. Whether it
	 * carried out the request is unknown, unless the reason is {@link Reason#DOWN}.
	 *
	 * @param reason what kind of failure it was
	 * @param error the failure itself
	 */
	record Failed(Reason reason, Throwable error) implements Vote {

		/**
		 * Whether the node has said nothing at all, and may have done what was asked, or
		 * do it yet.
		 * @return {@code true} for {@link Reason#UNREACHABLE} and {@link Reason#TIMEOUT}
		 */
		public boolean isUnanswered() {
			return this.reason == Reason.UNREACHABLE || this.reason == Reason.TIMEOUT;
		}

		/**
		 * Why a node's answer does not count.
		 */
		public enum Reason {

			/** The connection could not be opened or broke before the answer came. */
			UNREACHABLE,

			/** No answer within the command timeout. */
			TIMEOUT,

			/**
			 * The node answered with an error that nothing is known about, or with
			 * something unintelligible.
			 */
			ERROR_REPLY,

			/**
			 * The node refuses this request and may serve others: its keys lie in
			 * different slots, or hold what no lock has written.
			 */
			REFUSED,

			/**
			 * The node answers, but cannot serve now: a read-only replica, full, loading,
			 * busy, without a right or a login. It is asked again when a probe that
			 * writes succeeds.
			 */
			UNABLE,

			/**
			 * The server was restarted too recently ({@code redlock.restart-quarantine}),
			 * and may have forgotten who holds its locks.
			 */
			QUARANTINED,

			/** The node is marked down; the request was not sent. */
			DOWN;

			/**
			 * Convert this reason for the status and the metrics.
			 * @return the public equivalent
			 */
			public FailureReason toFailureReason() {
				return switch (this) {
					case REFUSED -> FailureReason.REJECTED;
					case UNABLE -> FailureReason.UNHEALTHY;
					default -> FailureReason.valueOf(name());
				};
			}

		}

	}

}
