/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.util.Locale;
import java.util.regex.Pattern;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.springframework.web.servlet.HandlerInterceptor;

/**
 * Protects the demo endpoints against DNS rebinding. The host must be {@code localhost}
 * or an IP address.
 */
final class LocalHostInterceptor implements HandlerInterceptor {

	private static final Pattern ALLOWED_HOST = Pattern.compile("localhost|[0-9.]+|\\[[0-9a-f:.]+]");

	@Override
	public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler) {
		String host = request.getServerName().toLowerCase(Locale.ROOT);
		if (!ALLOWED_HOST.matcher(host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host).matches()) {
			throw new DisallowedHostException("Host '" + host + "' is not allowed. Use localhost or an IP address.");
		}
		return true;
	}

	/**
	 * Thrown when a request has a disallowed host.
	 */
	static final class DisallowedHostException extends RuntimeException {

		private static final long serialVersionUID = 1L;

		DisallowedHostException(String message) {
			super(message);
		}

	}

}
