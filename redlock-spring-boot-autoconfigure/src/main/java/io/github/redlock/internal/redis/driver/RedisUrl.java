/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.driver;

import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

import io.github.redlock.RedlockConfigurationException;
import org.jspecify.annotations.Nullable;

import org.springframework.util.StringUtils;

/**
 * A parsed URL of the form {@code redis://user:password@host:port/database}. The username
 * and password may be percent-encoded. Error messages never include the URL, because any
 * part of a malformed URL could be the password.
 */
public record RedisUrl(boolean tls, String host, int port, @Nullable String username, @Nullable String password,
		@Nullable Integer database) {

	public static final int DEFAULT_PORT = 6379;

	public static final int MAX_PORT = 65535;

	/**
	 * Detects a comma-separated list of URLs. The pattern matches a comma that follows
	 * the credentials or precedes a second URL. A comma in a password does not match.
	 */
	private static final Pattern MULTIPLE_URLS = Pattern.compile(",[^@]*$|,\\s*rediss?://");

	private static final Pattern DATABASE = Pattern.compile("/\\d{1,9}");

	private static final Pattern HOST = Pattern
		.compile("[\\p{L}\\d._-]+|\\[?[\\p{XDigit}.]*(:[\\p{XDigit}.]*){2,}(%[\\w.-]+)?]?");

	/**
	 * Return whether a text is a host name, or an IPv6 address with an optional zone.
	 * Neither can hold credentials.
	 */
	public static boolean isHost(@Nullable String text) {
		return text != null && HOST.matcher(text).matches();
	}

	public static RedisUrl of(String host, int port) {
		return new RedisUrl(false, host, port, null, null, null);
	}

	public static RedisUrl parse(String property, String text) {
		String trimmed = text.trim();
		if (MULTIPLE_URLS.matcher(trimmed).find() && !trimmed.endsWith(",")) {
			throw new RedlockConfigurationException(property + " contains more than one URL.",
					"Use a separate entry for each node, or set redlock.nodes to a comma-separated list of URLs.");
		}
		RedisUrl url;
		try {
			url = read(property, trimmed);
		}
		catch (RedlockConfigurationException ex) {
			AddressMistakes.explainUrl(property, trimmed);
			throw ex;
		}
		AddressMistakes.checkNumericHost(property, url.host());
		return url;
	}

	private static RedisUrl read(String property, String text) {
		URI uri;
		try {
			uri = new URI(text);
		}
		catch (URISyntaxException ex) {
			// Do not attach the original exception as the cause, because its message
			// contains the URL, including the password.
			throw invalid(property, "is not a valid URL (syntax error at index " + ex.getIndex() + ")");
		}
		boolean tls = "rediss".equalsIgnoreCase(uri.getScheme());
		if (!tls && !"redis".equalsIgnoreCase(uri.getScheme())) {
			throw invalid(property, "must start with redis:// or rediss://");
		}
		if (!StringUtils.hasText(uri.getHost())) {
			throw invalid(property,
					"has no valid host (if the host name contains an underscore, use the host and port properties)");
		}
		if (uri.getQuery() != null || uri.getFragment() != null) {
			throw invalid(property, "must not have a query or a fragment");
		}
		String path = uri.getPath();
		boolean hasDatabase = path.length() > 1;
		if (hasDatabase && !DATABASE.matcher(path).matches()) {
			throw invalid(property, "has a path that is not a database index");
		}
		String userInfo = StringUtils.hasLength(uri.getRawUserInfo()) ? uri.getRawUserInfo() : "";
		int colon = userInfo.indexOf(':');
		return new RedisUrl(tls, uri.getHost().replaceAll("[\\[\\]]", ""),
				(uri.getPort() >= 0) ? uri.getPort() : DEFAULT_PORT, decode(userInfo.substring(0, Math.max(colon, 0))),
				decode(userInfo.substring(colon + 1)), hasDatabase ? Integer.valueOf(path.substring(1)) : null);
	}

	public static void checkPort(String property, int port) {
		if (port < 1 || port > MAX_PORT) {
			throw new RedlockConfigurationException(property + ".port = " + port + " is not a valid port.",
					"Use a number from 1 to 65535.");
		}
	}

	private static @Nullable String decode(String text) {
		return text.isEmpty() ? null : URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
	}

	private static RedlockConfigurationException invalid(String property, String problem) {
		return new RedlockConfigurationException(property + " " + problem + ".",
				"Use the format redis://user:password@host:port/database, or rediss:// for TLS. Percent-encode special"
						+ " characters in the password.");
	}

	/**
	 * Return a description that omits the password.
	 */
	@Override
	public String toString() {
		return "RedisUrl[host=" + this.host + ", port=" + this.port + "]";
	}

}
