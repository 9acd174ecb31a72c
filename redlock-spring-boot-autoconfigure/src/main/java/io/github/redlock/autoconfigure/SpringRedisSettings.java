/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.autoconfigure;

import java.util.Map;
import java.util.Set;

import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.handler.IgnoreTopLevelConverterNotFoundBindHandler;
import org.springframework.core.env.Environment;

/** Shows which {@code spring.data.redis.*} properties are set, before any bean exists. */
final class SpringRedisSettings {

	private SpringRedisSettings() {
	}

	/**
	 * Return the names directly below the prefix, such as {@code host} and
	 * {@code sentinel}. As in Spring Boot's own binding, a value of the prefix itself is
	 * ignored. A YAML key has such a value if all of its children are commented out.
	 */
	static Set<String> names(Environment environment) {
		return Binder.get(environment)
			.bind("spring.data.redis", Bindable.mapOf(String.class, Object.class),
					new IgnoreTopLevelConverterNotFoundBindHandler())
			.orElseGet(Map::of)
			.keySet();
	}

}
