package io.github.redlock.internal.redis.script;

import java.io.IOException;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

import io.github.redlock.internal.node.Vote;
import org.jspecify.annotations.Nullable;

import org.springframework.core.NestedExceptionUtils;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.dao.NonTransientDataAccessResourceException;
import org.springframework.dao.QueryTimeoutException;
import org.springframework.data.redis.RedisConnectionFailureException;

/**
 * Reads the errors of Redis that need an answer or an explanation.
 */
public final class NodeErrors {

	private NodeErrors() {
	}

	/** Lettuce has no type of its own for these. */
	private static final Pattern LETTUCE_NOT_CONNECTED = Pattern
		.compile("^(Currently not connected|Connection (is closed|closed|disconnected))");

	/**
	 * Whether the node does not know a script by its digest: it was restarted, failed
	 * over, or its scripts were flushed.
	 */
	public static boolean isNoScript(@Nullable Object answer) {
		return answer instanceof Throwable error && mentions(error, "NOSCRIPT");
	}

	/**
	 * Whether the answer shows that the connection is gone, or leads to the wrong server.
	 */
	public static boolean endsConnection(@Nullable Object answer) {
		return answer instanceof Throwable error && (isConnectionLost(error) || isMisplaced(error));
	}

	/**
	 * Whether the answer shows that the connection leads to the wrong server.
	 */
	public static boolean isMisplaced(Object answer) {
		if (answer instanceof Throwable error) {
			ServerError trouble = ServerError.of(error);
			return trouble != null && trouble.isMisplaced();
		}
		return false;
	}

	/**
	 * Whether the connection failed rather than the command. Some drivers report that
	 * command by command.
	 */
	static boolean isConnectionLost(Throwable error) {
		for (Throwable cause = error; cause != null; cause = cause.getCause()) {
			if (cause instanceof RedisConnectionFailureException || cause instanceof QueryTimeoutException
					|| cause instanceof IOException || cause instanceof TimeoutException
					|| (cause.getMessage() != null && LETTUCE_NOT_CONNECTED.matcher(cause.getMessage()).find())) {
				return true;
			}
		}
		return false;
	}

	public static boolean isTimeout(Throwable error) {
		Throwable cause = NestedExceptionUtils.getMostSpecificCause(error);
		return cause.getClass().getSimpleName().endsWith("TimeoutException");
	}

	/**
	 * Return whether the server reports a known condition other than a denied command.
	 */
	public static boolean isTemporary(Throwable error) {
		ServerError trouble = ServerError.of(error);
		return trouble != null && trouble != ServerError.NOPERM && trouble != ServerError.UNKNOWN_COMMAND;
	}

	/**
	 * The vote that an error stands for, with advice where we have some. Keys in several
	 * slots are found out by the server (CROSSSLOT), or before by Lettuce ("same slot")
	 * or Jedis ("same hashslot", since Jedis 8 "multiple hash slots").
	 */
	static Vote.Failed toVote(Throwable error) {
		if (mentions(error, "CROSSSLOT") || mentions(error, "same slot") || mentions(error, "same hashslot")
				|| mentions(error, "multiple hash slots")) {
			return new Vote.Failed(Vote.Failed.Reason.REFUSED, new NonTransientDataAccessResourceException(
					"The resources locked together lie in different slots of a Redis Cluster. Give them a common hash"
							+ " tag, such as {order:42}:stock and {order:42}:payment, so that one node can lock them"
							+ " atomically. A name with a closing brace outside a hash tag cannot be used there.",
					error));
		}
		if (mentions(error, "WRONGTYPE") || mentions(error, "REDLOCK ")) {
			return new Vote.Failed(Vote.Failed.Reason.REFUSED, error);
		}
		ServerError trouble = ServerError.of(error);
		if (trouble != null) {
			// A server that does not know a command repeats its arguments, among them the
			// value of a lock, which must not be shown.
			return new Vote.Failed(Vote.Failed.Reason.UNABLE,
					(trouble == ServerError.UNKNOWN_COMMAND) ? new DataAccessResourceFailureException(trouble.explain())
							: new DataAccessResourceFailureException(trouble.explain(), error));
		}
		return new Vote.Failed(
				isConnectionLost(error) ? Vote.Failed.Reason.UNREACHABLE : Vote.Failed.Reason.ERROR_REPLY, error);
	}

	/**
	 * The vote for an error reply, or for an answer that makes no sense.
	 */
	static Vote.Failed notAVote(@Nullable Object answer) {
		return toVote((answer instanceof Throwable error) ? error
				: new IllegalStateException("the node answered with something that is no vote: " + answer));
	}

	/**
	 * The vote of a node to which no connection could be opened, or whose connection was
	 * lost.
	 */
	public static Vote.Failed unreachable(Throwable error) {
		return (ServerError.of(error) != null) ? toVote(error) : new Vote.Failed(Vote.Failed.Reason.UNREACHABLE, error);
	}

	private static boolean mentions(Throwable error, String text) {
		for (Throwable cause = error; cause != null; cause = cause.getCause()) {
			if (cause.getMessage() != null && cause.getMessage().contains(text)) {
				return true;
			}
		}
		return false;
	}

}
