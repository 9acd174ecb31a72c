/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.net.URI;
import java.util.Locale;
import java.util.regex.Pattern;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.jspecify.annotations.Nullable;

import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.web.servlet.HandlerInterceptor;

/**
 * Protects the demo endpoints against cross-site request forgery and DNS rebinding. The
 * host must be {@code localhost} or an IP address, and state-changing requests from a
 * browser must be same-origin. Requests without origin headers, such as those from curl,
 * are allowed.
 */
final class SameOriginInterceptor implements HandlerInterceptor {

	private static final Pattern ALLOWED_HOST = Pattern.compile("localhost|[0-9.]+|\\[[0-9a-f:.]+]");

	@Override
	public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler) {
		String host = request.getServerName().toLowerCase(Locale.ROOT);
		if (!ALLOWED_HOST.matcher(host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host).matches()) {
			throw new CrossOriginRequestException(
					"Host '" + host + "' is not allowed. Use localhost or an IP address.");
		}
		if (!HttpMethod.GET.matches(request.getMethod()) && isCrossOrigin(request)) {
			throw new CrossOriginRequestException("Cross-origin requests are not allowed");
		}
		return true;
	}

	private static boolean isCrossOrigin(HttpServletRequest request) {
		String site = request.getHeader("Sec-Fetch-Site");
		if (site != null && !site.equals("same-origin")) {
			return true;
		}
		String origin = request.getHeader(HttpHeaders.ORIGIN);
		return origin != null && !authorityOf(origin).equalsIgnoreCase(request.getHeader(HttpHeaders.HOST));
	}

	private static String authorityOf(String origin) {
		try {
			@Nullable String authority = URI.create(origin).getAuthority();
			return (authority != null) ? authority : "";
		}
		catch (IllegalArgumentException ex) {
			return "";
		}
	}

	/**
	 * Thrown when a request has a disallowed host or origin.
	 */
	static final class CrossOriginRequestException extends RuntimeException {

		private static final long serialVersionUID = 1L;

		CrossOriginRequestException(String message) {
			super(message);
		}

	}

}
