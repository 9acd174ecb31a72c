/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.script;

import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.stream.Stream;

import io.github.redlock.internal.core.node.Vote;
import org.jspecify.annotations.Nullable;

import org.springframework.core.NestedExceptionUtils;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.util.StringUtils;

/**
 * A failed connection, with a message that names the underlying problem. The drivers wrap
 * that problem in several generic exceptions, or attach it as a suppressed exception.
 */
public final class ConnectionFailure extends DataAccessResourceFailureException {

	private static final long serialVersionUID = 1L;

	private static final String NO_RESPONSE = "no response in time" + Vote.Failed.TIMEOUT_CAUSES;

	public ConnectionFailure(String message, @Nullable Throwable cause) {
		super(message, cause);
	}

	/**
	 * Describe the failure of an established connection, unless it is already described.
	 */
	static Throwable of(Throwable error) {
		if (error instanceof ConnectionFailure) {
			return error;
		}
		return new ConnectionFailure(isTimeout(error) ? NO_RESPONSE : describe(error), error);
	}

	/**
	 * Describe a failed attempt to open a connection. A server with another TLS setting
	 * accepts the socket, and then closes it or waits for more data. Silence has many
	 * other causes, so a timeout mentions TLS only as a possibility.
	 * @param tls whether the client uses TLS
	 */
	public static RuntimeException onOpening(RuntimeException error, boolean tls) {
		if (ServerError.of(error) != null || error instanceof ConnectionFailure) {
			return error;
		}
		String problem = describe(error);
		if (Vote.Failed.isLinkageError(error) || !isHandshakeFailure(error)) {
			return new ConnectionFailure(problem, error);
		}
		if (isTimeout(error)) {
			return new ConnectionFailure(NO_RESPONSE + (tls ? "; a port without TLS can also stay silent" : ""), error);
		}
		if (tls) {
			return new ConnectionFailure("the TLS handshake failed (" + problem
					+ "); check that the server is running with TLS, and check the trusted and client certificates in ssl.bundle",
					error);
		}
		return new ConnectionFailure("the connection failed during the handshake (" + problem
				+ "); if the server requires TLS, use rediss:// or ssl.enabled=true", error);
	}

	/**
	 * Return whether the server has accepted the socket, but has not sent a valid reply.
	 */
	private static boolean isHandshakeFailure(Throwable error) {
		Throwable root = rootCause(error);
		String message = String.valueOf(root.getMessage());
		// The JDK reports timeouts of connecting and of reading with the same type.
		// Their texts come from the JDK itself, and are never translated.
		boolean notConnected = isUnknownHost(error) || root instanceof ConnectException
				|| root instanceof NoRouteToHostException
				|| (root instanceof SocketTimeoutException && message.equalsIgnoreCase("connect timed out"));
		// A factory that is not running throws this exception without opening a socket.
		boolean stopped = error instanceof IllegalStateException;
		return !notConnected && !stopped && !message.startsWith("ERR ");
	}

	public static boolean isTimeout(Throwable error) {
		Throwable cause = NestedExceptionUtils.getMostSpecificCause(error);
		return cause.getClass().getSimpleName().endsWith("TimeoutException");
	}

	private static String describe(Throwable error) {
		Throwable root = rootCause(error);
		if (Vote.Failed.isLinkageError(error)) {
			return Vote.Failed.describe(error);
		}
		if (isUnknownHost(error)) {
			return "unknown host";
		}
		String text = StringUtils
			.uncapitalizeAsProperty(StringUtils.trimTrailingCharacter(Vote.Failed.describe(root), '.'));
		if (root instanceof ConnectException) {
			// Netty's timeout has its own type. The errors of the operating system, such
			// as a refusal, differ only in a text that the system translates.
			return isTimeout(root) ? "connect timed out" : "cannot connect: " + text;
		}
		return text;
	}

	private static boolean isUnknownHost(Throwable error) {
		return error instanceof UnknownHostException || rootCause(error) instanceof UnknownHostException
				|| (error.getCause() != null && isUnknownHost(error.getCause()));
	}

	private static Throwable rootCause(Throwable error) {
		Throwable root = NestedExceptionUtils.getMostSpecificCause(error);
		return Stream.of(root.getSuppressed()).filter(IOException.class::isInstance).findFirst().orElse(root);
	}

}
