/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.docs;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

import io.github.redlock.autoconfigure.RedlockProperties;

import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.PropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.json.JsonParserFactory;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.io.ByteArrayResource;

import static org.assertj.core.api.Assertions.assertThat;

/** Validates properties against the configuration metadata on the classpath. */
final class PropertyNames {

	private static final String METADATA = "META-INF/spring-configuration-metadata.json";

	/**
	 * Properties of {@code spring-boot-jdbc} and {@code spring-boot-flyway}. Those
	 * modules are not on the test classpath, because they would add a data source to
	 * every test application.
	 */
	private static final Set<String> DATA_SOURCE = Set.of("spring.datasource.url", "spring.datasource.username",
			"spring.datasource.password", "spring.datasource.hikari.transaction-isolation",
			"spring.datasource.hikari.connection-init-sql", "spring.flyway.postgresql.transactional-lock");

	private final Map<String, Map<String, Object>> byName = new TreeMap<>();

	PropertyNames() {
		try {
			for (URL url : Collections.list(getClass().getClassLoader().getResources(METADATA))) {
				this.byName.putAll(read(url));
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/** Return the configuration metadata of this library, keyed by property name. */
	static Map<String, Map<String, Object>> redlockProperties() {
		Map<String, Map<String, Object>> properties = read(PropertyNames.class.getResource("/" + METADATA));
		assertThat(properties).containsKey("redlock.nodes");
		return properties;
	}

	@SuppressWarnings("unchecked")
	private static Map<String, Map<String, Object>> read(URL url) {
		Map<String, Map<String, Object>> properties = new TreeMap<>();
		try (InputStream stream = url.openStream()) {
			for (Object property : (List<Object>) JsonParserFactory.getJsonParser()
				.parseMap(new String(stream.readAllBytes(), StandardCharsets.UTF_8))
				.get("properties")) {
				Map<String, Object> description = (Map<String, Object>) property;
				properties.put((String) description.get("name"), description);
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		return properties;
	}

	/**
	 * Bind the {@code redlock.*} properties and check that every other property name is
	 * {@linkplain #isKnown known}.
	 * @param location the location of the text, for failure messages
	 * @param text the content in YAML or properties format
	 * @param suffix the file extension that identifies the format
	 */
	void check(String location, String text, String suffix) {
		StandardEnvironment environment = new StandardEnvironment();
		environment.getPropertySources().forEach((source) -> environment.getPropertySources().remove(source.getName()));
		for (PropertySource<?> source : load(location, text, suffix)) {
			environment.getPropertySources().addLast(source);
			for (String name : ((EnumerablePropertySource<?>) source).getPropertyNames()) {
				assertThat(isKnown(name))
					.as("%s uses property '%s', which is missing from the metadata", location, name)
					.isTrue();
			}
		}
		Binder.get(environment)
			.bind("redlock", Bindable.of(RedlockProperties.class),
					new NoUnboundElementsBindHandler(BindHandler.DEFAULT));
	}

	private static List<PropertySource<?>> load(String location, String text, String suffix) {
		PropertySourceLoader loader = suffix.equals(".yaml") ? new YamlPropertySourceLoader()
				: new PropertiesPropertySourceLoader();
		try {
			return loader.load(location, new ByteArrayResource(text.getBytes(StandardCharsets.UTF_8)));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/**
	 * Return whether the name is in the metadata, is an entry of a known map or list, or
	 * is application-specific. Names under {@code redlock} are always accepted here,
	 * because binding the properties already validates those names.
	 */
	private boolean isKnown(String name) {
		if (name.startsWith("redlock.") || this.byName.containsKey(name) || DATA_SOURCE.contains(name)) {
			return true;
		}
		for (String parent = parent(name); !parent.isEmpty(); parent = parent(parent)) {
			Object type = this.byName.getOrDefault(parent, Map.of()).get("type");
			if (type != null && (type.toString().startsWith("java.util.") || name.startsWith(parent + "["))) {
				return true;
			}
		}
		String family = name.split("[.\\[]")[0] + ".";
		return this.byName.keySet().stream().noneMatch((known) -> known.startsWith(family));
	}

	private static String parent(String name) {
		return name.substring(0, Math.max(0, Math.max(name.lastIndexOf('.'), name.lastIndexOf('['))));
	}

}
