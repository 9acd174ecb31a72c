/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.util.Map;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.jspecify.annotations.Nullable;

import org.springframework.http.HttpMethod;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.HandlerMapping;

/**
 * Refuses changes through the REST API to the shows of the sales and of the fencing
 * scenario. The page derives its results from those shows, so it would report such a
 * change as the work of its own buyers.
 */
class DemoShowInterceptor implements HandlerInterceptor {

	@Override
	public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler) {
		if (HttpMethod.POST.matches(request.getMethod())) {
			if (request.getAttribute(HandlerMapping.URI_TEMPLATE_VARIABLES_ATTRIBUTE) instanceof Map<?, ?> variables) {
				variables.values().forEach(DemoShowInterceptor::check);
			}
			check(request.getParameter("to"));
		}
		return true;
	}

	private static void check(@Nullable Object show) {
		if (show instanceof String name && (name.startsWith(Sale.SHOW_PREFIX) || name.equals(FencingScenario.SHOW))) {
			throw new IllegalArgumentException(
					"Show '" + name + "' belongs to the demo page. Use another show, such as 'concert'.");
		}
	}

}
