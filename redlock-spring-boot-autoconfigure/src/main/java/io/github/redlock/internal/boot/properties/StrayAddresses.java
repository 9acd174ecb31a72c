/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.properties;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.github.redlock.RedlockConfigurationException;

import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.origin.PropertySourceOrigin;
import org.springframework.boot.origin.TextResourceOrigin;
import org.springframework.core.env.Environment;
import org.springframework.core.io.Resource;

/**
 * Detects the addresses of a node list on separate lines of a properties file. Spring
 * Boot reads a line such as {@code redis2:6379} as a property named {@code redis2}, and
 * keeps only the last of several {@code redlock.nodes} lines. Three nodes would silently
 * become one.
 * <p>
 * Only the text of the file tells {@code redis2:6379} from {@code timeout=6379}. To leave
 * other properties alone, only the lines next to the list are examined.
 */
final class StrayAddresses {

	private static final Pattern ADDRESS = Pattern.compile("([\\w.-]+|\\[[\\w:.%]+])(?::(\\d{1,5}))?");

	private static final Pattern URL_OR_IP = Pattern
		.compile("rediss?://.+|(\\d+(\\.\\d+){3}|\\[.*:.*]|localhost)(:\\d+)?|\\$\\{[^}]+}(:[^=\\s]+)?");

	private static final String DEFAULT_PORT = "6379";

	private StrayAddresses() {
	}

	/**
	 * Check a comma-separated list.
	 * @throws RedlockConfigurationException if a neighboring line belongs to the list
	 */
	static void check(Environment environment, ConfigurationProperty list) {
		if (!(list.getOrigin() instanceof PropertySourceOrigin property
				&& property.getOrigin() instanceof TextResourceOrigin origin && origin.getResource() != null
				&& origin.getLocation() != null)) {
			return;
		}
		// In YAML, a value can continue on the next line.
		if (String.valueOf(origin.getResource().getFilename()).matches("(?i).*\\.ya?ml")) {
			return;
		}
		List<String> lines = read(origin.getResource());
		Predicate<String> setsList = Pattern.compile(Pattern.quote(property.getPropertyName()) + "\\s*[=:].*")
			.asMatchPredicate();
		int first = Math.min(origin.getLocation().getLine(), lines.size() - 1);
		while (first >= 0 && !setsList.test(lines.get(first))) {
			first--;
		}
		if (first < 0) {
			return;
		}
		String value = environment.resolvePlaceholders(String.valueOf(list.getValue()));
		String file = origin.getResource().getDescription();
		if (first > 0 && setsList.test(lines.get(first - 1)) && !lines.get(first - 1).equals(lines.get(first))
				&& !(lines.get(first - 1) + lines.get(first)).contains(",")) {
			throw ignored(list, first - 1, file);
		}
		int next = first + 1;
		while (next < lines.size() && (lines.get(next - 1).endsWith("\\") || isBlankOrComment(lines.get(next)))) {
			next++;
		}
		if (next < lines.size() && isAddress(lines.get(next).strip().split("\\s*[,\\\\]", -1)[0], value)) {
			throw ignored(list, next, file);
		}
	}

	private static List<String> read(Resource file) {
		try {
			return file.getContentAsString(StandardCharsets.ISO_8859_1).lines().map(String::stripLeading).toList();
		}
		catch (IOException _) {
			// The properties can come from a source that cannot be read again.
			return List.of();
		}
	}

	private static boolean isBlankOrComment(String line) {
		return line.isEmpty() || line.startsWith("#") || line.startsWith("!");
	}

	private static boolean isAddress(String text, String list) {
		if (URL_OR_IP.matcher(text).matches()) {
			return true;
		}
		Matcher stray = ADDRESS.matcher(text);
		return stray.matches() && Arrays.stream(list.split(",", -1))
			.map((entry) -> ADDRESS.matcher(entry.strip().replaceAll("^rediss?://(.*@)?|/.*$", "")))
			.anyMatch((listed) -> listed.matches() ? resembles(stray, listed) : hasPort(stray, DEFAULT_PORT));
	}

	private static boolean resembles(Matcher stray, Matcher listed) {
		return hasPort(stray, Objects.requireNonNullElse(listed.group(2), DEFAULT_PORT))
				|| withoutNumbering(stray.group(1)).equals(withoutNumbering(listed.group(1)));
	}

	/** A line such as {@code spring.data.redis.port:6379} is an ordinary property. */
	private static boolean hasPort(Matcher stray, String port) {
		return port.equals(stray.group(2)) && !stray.group(1).matches("(?i).*port|(redlock|spring)\\..*");
	}

	/**
	 * Remove what tells {@code redis1} from {@code redis2}, or {@code redis-a} from
	 * {@code redis-b}.
	 */
	private static String withoutNumbering(String host) {
		return host.replaceAll("\\d+[a-z]?\\b|\\d|(?<=-)[a-z]\\b", "");
	}

	/** Name the line by its number, because a URL can contain a password. */
	private static RedlockConfigurationException ignored(ConfigurationProperty list, int line, String file) {
		return new RedlockConfigurationException(
				"Line " + (line + 1) + " of " + file + " looks like an address that " + list.getName()
						+ " would ignore, because a value ends with its line.",
				"List all addresses on one line, separated by commas, or end each line but the last with a comma and a"
						+ " backslash. If that adds nodes to a running application, stop all instances first."
						+ " If the line is not meant to add a node, move or remove it.");
	}

}
