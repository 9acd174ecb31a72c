/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.driver;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.github.redlock.RedlockConfigurationException;

/**
 * Names the common mistakes in the address of a node. A mistake is never repaired,
 * because a wrong guess would change the quorum. For example, an empty entry can be a
 * node whose variable is empty. No message repeats any part of an address, which could be
 * a password.
 */
public final class AddressMistakes {

	private static final String SEPARATE = "Separate the addresses with commas, as in a:6379,b:6379, or give each one its own entry.";

	private static final String BRACKETS = "Put the address in brackets, followed by the port, as in [::1]:6379.";

	private static final String ENCODE = "Percent-encode the special characters of a password in a URL: @ as %40, # as %23,"
			+ " / as %2F, ? as %3F, % as %25 and a comma as %2C. Alternatively, set the password in its own property.";

	/** The mistakes in the text around an address. The first match applies. */
	private static final List<Mistake> PUNCTUATION = List.of(
			new Mistake("\\h#", "includes a comment", "Move the comment to its own line."),
			new Mistake("[\"']", "includes quotes",
					"Remove the quotes. In a properties file or a variable, they are part of the value."),
			new Mistake(",$", "ends with a comma", "Remove the comma."),
			new Mistake(";", "contains a semicolon", SEPARATE), new Mistake("\\R", "contains a line break", SEPARATE),
			new Mistake("\\h", "contains a space", "Remove the space. " + SEPARATE));

	private static final Mistake COMMA = new Mistake(",", "contains more than one address",
			"Use a separate entry for each address, or write the whole list as one comma-separated value.");

	private static final Mistake CREDENTIALS = new Mistake("@", "is not a valid host, because it contains credentials",
			"Use a URL such as redis://user:password@host:port in place of the host, or set the username and password properties. "
					+ ENCODE);

	private static final Mistake ONLY_PORT = new Mistake("^\\d{1,5}$",
			"is only a number, such as a port without its host",
			"Write the host before each port, as in a:6380,a:6381.");

	private static final Mistake DOT_BEFORE_PORT = new Mistake("^\\d+(\\.\\d+){4}$", "has a dot before its port",
			"Use a colon, as in 10.0.0.1:6379.");

	private static final Mistake SEVERAL_COLONS = new Mistake(":.*:",
			"has several colons, but is not a valid IPv6 address",
			"Use the format host:port, with one port for each host.");

	private static final Mistake UNENCODED = new Mistake("[@#/?\\[\\]\\s\"<>\\\\^`{|}]|%(?!\\p{XDigit}{2})",
			"is not a valid URL, because its username or password contains a special character, such as '@' or '#'",
			ENCODE);

	private static final Mistake CUT_PASSWORD = new Mistake("^[\\w.-]*:[^\\d\\s/]",
			"has no valid host and port, which also happens if a comma in its password splits a list of URLs",
			"Use the format redis://user:password@host:port. " + ENCODE);

	private static final Pattern BEFORE_NEXT_URL = Pattern.compile("(?i)[;\\s](?=\\h*rediss?://)");

	/**
	 * Matches a host that ends like a port. Shorter numbers are usual in IPv6 addresses.
	 */
	private static final Pattern ENDS_LIKE_PORT = Pattern.compile("(.*):\\d{4,5}");

	private AddressMistakes() {
	}

	/**
	 * Check a host that is not part of a URL.
	 * @param hasPort whether the port has been given separately
	 * @throws RedlockConfigurationException if the host has a common mistake
	 */
	public static void checkHost(String property, String host, boolean hasPort) {
		if (host.isEmpty()) {
			throw new RedlockConfigurationException(property
					+ " has an empty address, as after a trailing comma, between two commas or from an empty variable.",
					"Add the missing address, or remove the extra comma. To continue a list on the next line of a properties"
							+ " file, end the line with a backslash.");
		}
		CREDENTIALS.check(property, host);
		checkPunctuation(property, host);
		COMMA.check(property, host);
		checkNumericHost(property, host);
		if (!hasPort && isIpv6WithPort(host)) {
			throw new RedlockConfigurationException(
					property + " is an IPv6 address without brackets, so its last number could be the port.",
					BRACKETS + " If the property is 'host', set 'port' instead.");
		}
		if (!isIpv6(host.replaceAll("[\\[\\]]", ""))) {
			SEVERAL_COLONS.check(property, host);
		}
	}

	/**
	 * Reject a host that is a port or ends with one, which would get the default port.
	 */
	static void checkNumericHost(String property, String host) {
		ONLY_PORT.check(property, host);
		DOT_BEFORE_PORT.check(property, host);
	}

	/**
	 * Look for the reason why a URL is invalid.
	 * @throws RedlockConfigurationException if the URL has a common mistake
	 */
	static void explainUrl(String property, String url) {
		Matcher separator = BEFORE_NEXT_URL.matcher(url);
		if (separator.find()) {
			checkPunctuation(property, separator.group());
		}
		int scheme = url.indexOf("://");
		if (scheme < 0) {
			return;
		}
		String rest = url.substring(scheme + "://".length());
		int at = rest.lastIndexOf('@');
		String address = rest.substring(at + 1);
		String server = address.replaceFirst("/.*", "");
		if (isIpv6(server) || isIpv6WithPort(server)) {
			throw new RedlockConfigurationException(property + " has an IPv6 address without brackets.", BRACKETS);
		}
		if (at < 0) {
			CUT_PASSWORD.check(property, address);
		}
		checkPunctuation(property, address);
		UNENCODED.check(property, rest.substring(0, Math.max(at, 0)));
	}

	private static void checkPunctuation(String property, String text) {
		PUNCTUATION.forEach((mistake) -> mistake.check(property, text));
	}

	private static boolean isIpv6WithPort(String text) {
		Matcher parts = ENDS_LIKE_PORT.matcher(text);
		return parts.matches() && isIpv6(parts.group(1));
	}

	/** Check the syntax of an address with an optional zone, without a name lookup. */
	private static boolean isIpv6(String text) {
		try {
			return new URI("//[" + text.replaceFirst("%[\\w.-]+$", "") + "]").getHost() != null;
		}
		catch (URISyntaxException _) {
			return false;
		}
	}

	private record Mistake(Pattern pattern, String problem, String action) {

		Mistake(String pattern, String problem, String action) {
			this(Pattern.compile(pattern), problem, action);
		}

		void check(String property, String text) {
			if (this.pattern.matcher(text).find()) {
				throw new RedlockConfigurationException(property + " " + this.problem + ".", this.action);
			}
		}

	}

}
