/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.options;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

import io.github.redlock.internal.core.node.ResourceList;
import org.jspecify.annotations.Nullable;

/** Formats the values that appear in log and exception messages. */
public final class MessageValues {

	private static final Pattern URLS = Pattern.compile("(?i)(jdbc:|(?<!\\w)\\w+://)\\S+");

	/** Ends the search for a root cause if the causes form a cycle. */
	private static final int MAX_CAUSES = 100;

	/** The characters kept from the start of a long error, which names the problem. */
	private static final int HEAD_LENGTH = 300;

	/** The characters kept from its end, where the library's errors give their advice. */
	private static final int TAIL_LENGTH = 700;

	private MessageValues() {
	}

	/**
	 * Format a value for use in a message. A duration is printed in the largest unit that
	 * represents it exactly, such as {@code 90s} or {@code 2m}. Control characters are
	 * escaped.
	 */
	public static String format(@Nullable Object value) {
		if (value instanceof List<?> names) {
			return ResourceList.of(names.stream().map(String::valueOf).toList()).toString();
		}
		if (!(value instanceof Duration duration)) {
			return ResourceList.escape(String.valueOf(value));
		}
		if (duration.getNano() != 0) {
			return BigDecimal.valueOf(duration.getSeconds())
				.movePointRight(3)
				.add(BigDecimal.valueOf(duration.getNano(), 6))
				.stripTrailingZeros()
				.toPlainString() + "ms";
		}
		long seconds = duration.getSeconds();
		if (seconds == 0 || seconds % 60 != 0) {
			return seconds + "s";
		}
		return (seconds % 86_400 == 0) ? duration.toDays() + "d"
				: (seconds % 3600 == 0) ? duration.toHours() + "h" : duration.toMinutes() + "m";
	}

	/** Return whether a text has a character that {@link #format} escapes. */
	public static boolean needsEscaping(@Nullable String text) {
		return text != null && text.chars().anyMatch(ResourceList::isControl);
	}

	/**
	 * Describe an exception and its root cause, for a log message without a stack trace.
	 * A wrapper alone can mislead. For example, Spring reports a missing privilege as
	 * "bad SQL grammar".
	 * <p>
	 * URLs are hidden, because they can contain passwords. Only the first line of the
	 * cause is shown, even if the wrapper repeats it, because a database can list the
	 * values of a row in the others. The wrapper and the cause are shortened separately,
	 * so that a long wrapper cannot hide its cause.
	 */
	public static String describe(Throwable error) {
		Throwable root = error.getCause();
		if (root == null) {
			return shorten(error.toString());
		}
		for (int i = 0; i < MAX_CAUSES && root.getCause() != null; i++) {
			root = root.getCause();
		}
		String reason = Objects.requireNonNullElseGet(root.getMessage(), root::toString).strip();
		String summary = reason.lines().findFirst().orElse("");
		String text = shorten(error.toString().replace(reason, summary));
		// A message alone can be only a host or a file, so always name the type.
		String cause = text.contains(shorten(summary)) ? root.getClass().getName()
				: shorten(root.toString().replace(reason, summary));
		return text.contains(cause) ? text : text + "; caused by " + cause;
	}

	/** Reduce a text to one line of limited length without URLs. */
	private static String shorten(String text) {
		String line = URLS.matcher(text).replaceAll("<URL>").replaceAll("\\R|\\p{Cc}", " ");
		return (line.length() <= HEAD_LENGTH + TAIL_LENGTH) ? line
				: line.substring(0, HEAD_LENGTH) + "..." + line.substring(line.length() - TAIL_LENGTH);
	}

}
