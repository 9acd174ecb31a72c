/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.options;

import java.util.regex.Pattern;

import io.github.redlock.RedlockConfigurationException;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a key prefix that a missing variable or the syntax of a file has changed. Such
 * a text is a valid prefix, so the instance would start, but exclude no other. No other
 * text property needs these checks, because such a mistake in it is either invalid or
 * does not move the locks.
 * <p>
 * The prefix is never corrected, because running instances may have the same mistake. A
 * corrected instance would then silently stop excluding them in a rolling update.
 */
public final class PrefixMistakes {

	private static final Pattern COMMENT = Pattern.compile("\\h(#|!|//)|^#\\h");

	private static final Pattern OUTER_SPACE = Pattern.compile("^[\\p{Z}\\p{Cf}]|[\\p{Z}\\p{Cf}]$");

	private static final Pattern OUTER_QUOTE = Pattern.compile("^[\"'\\p{Pi}]|[\"'\\p{Pf}]$");

	private static final String ROLLING_UPDATE = " If running instances have the same prefix, stop all of them first, or a"
			+ " lock can have two holders. To keep this prefix instead, remove the property, and set the prefix in a"
			+ " RedlockBuilderCustomizer.";

	private PrefixMistakes() {
	}

	/**
	 * Check the value of a property.
	 * @throws RedlockConfigurationException if it is probably not the intended prefix
	 */
	public static void check(String property, @Nullable String prefix) {
		if (prefix == null) {
			return;
		}
		String setting = property + " = " + MessageValues.format(prefix);
		// Spring Boot binds a placeholder without a value as it is written.
		rejectIf(prefix.contains("${"), setting + " contains a placeholder that has no value",
				"Set the property or environment variable of the placeholder to the same value as on the other instances.");
		rejectIf(prefix.chars().anyMatch(Character::isISOControl),
				setting + " contains a line break or another control character",
				"Remove that character. If the value comes from a file or a secret, check that it does not end with a line break."
						+ ROLLING_UPDATE);
		rejectIf(COMMENT.matcher(prefix).find(), setting + " includes a comment",
				"Move the comment to its own line." + ROLLING_UPDATE);
		rejectIf(OUTER_SPACE.matcher(prefix).find(), setting + " begins or ends with a space or an invisible character",
				"Remove that character. A properties file keeps the spaces at the end of a line." + ROLLING_UPDATE);
		rejectIf(OUTER_QUOTE.matcher(prefix).find(), setting + " includes quotes",
				"Remove the quotes. In a properties file or a variable, they are part of the value." + ROLLING_UPDATE);
	}

	private static void rejectIf(boolean mistaken, String problem, String action) {
		if (mistaken) {
			throw new RedlockConfigurationException(
					problem + ", so this instance would not see the locks of instances that have the intended prefix.",
					action);
		}
	}

}
