/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.properties;

import java.util.List;

import io.github.redlock.RedlockConfigurationException;

import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.CompositePropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.util.StringUtils;

/**
 * Detects node lists that are overridden by accident. Spring Boot does not merge lists,
 * so a single environment variable such as {@code REDLOCK_NODES_0_PASSWORD} replaces the
 * entire list from a configuration file. A list of three nodes can thus shrink to one
 * node. A comma-separated list such as {@code REDLOCK_NODES=localhost:7001} is treated as
 * an intentional override.
 */
public final class NodeListSources {

	/**
	 * The property sources that typically override individual values. Profile-specific
	 * files are not included, because a node list in such a file is assumed to be
	 * complete.
	 */
	private static final List<String> OVERRIDE_SOURCES = List.of("systemEnvironment", "systemProperties",
			"commandLineArgs");

	private NodeListSources() {
	}

	/**
	 * Check the node list with the given property name.
	 * @throws RedlockConfigurationException if indexed properties in an overriding
	 * property source replace a longer node list, if a plain address hides them, or if
	 * the list continues on a line that is ignored
	 */
	public static void check(Environment environment, String property) {
		ConfigurationPropertyName list = ConfigurationPropertyName.adapt(property, '.');
		int firstSize = 0;
		String firstName = "";
		for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
			String name = (source.getUnderlyingSource() instanceof PropertySource<?> each) ? each.getName() : "";
			ConfigurationProperty commaSeparated = source.getConfigurationProperty(list);
			int size = (commaSeparated != null)
					? StringUtils.commaDelimitedListToStringArray(String.valueOf(commaSeparated.getValue())).length
					: countEntries(source, list);
			if (firstSize == 0 && (size > 0 || commaSeparated != null)) {
				checkPlainAddresses(environment, source, list);
				if (commaSeparated != null) {
					StrayAddresses.check(environment, commaSeparated);
				}
				if (commaSeparated != null || !OVERRIDE_SOURCES.contains(name)) {
					return;
				}
				firstSize = size;
				firstName = name;
			}
			else if (size > firstSize) {
				throw new RedlockConfigurationException(property + " lists " + size + " nodes in " + name + " but only "
						+ firstSize + " in " + firstName
						+ ", which takes precedence. Spring Boot does not merge lists from different property sources.",
						"Define the complete list in one property source. To set a password separately, name the node ("
								+ property
								+ "[0].name=first) and set redlock.credentials.<name>.password, for example with the"
								+ " environment variable REDLOCK_CREDENTIALS_FIRST_PASSWORD.");
			}
		}
	}

	/**
	 * Spring Boot silently ignores the settings of an entry if the list or the entry is a
	 * plain address, even an empty one. The node would then use the wrong server or
	 * database, or connect without TLS. A composite source is not checked, because the
	 * plain address can be in a file that overrides the others on purpose.
	 */
	private static void checkPlainAddresses(Environment environment, ConfigurationPropertySource source,
			ConfigurationPropertyName list) {
		if (!(source instanceof IterableConfigurationPropertySource names)
				|| source.getUnderlyingSource() instanceof CompositePropertySource) {
			return;
		}
		for (ConfigurationPropertyName name : names.filter(list::isAncestorOf)) {
			ConfigurationPropertyName entry = name.chop(list.getNumberOfElements() + 1);
			ConfigurationPropertyName plain = (source.getConfigurationProperty(list) != null) ? list : entry;
			boolean describesNode = name.equals(entry) ? entry.isLastElementIndexed()
					: UnknownProperties.isSettingOfNode(name, entry);
			if (describesNode && plain.isAncestorOf(name) && source.getConfigurationProperty(plain) != null
					&& hasValue(environment, source, name)) {
				throw new RedlockConfigurationException(
						name + " would be ignored, because " + plain + " is a plain address or empty.",
						"Remove that value, and move each address into its entry: a URL to " + entry
								+ ".url, and any other address to " + entry
								+ ".host and port. If that changes the server or database, stop all instances first.");
			}
		}
	}

	private static boolean hasValue(Environment environment, ConfigurationPropertySource source,
			ConfigurationPropertyName name) {
		ConfigurationProperty property = source.getConfigurationProperty(name);
		return property != null
				&& StringUtils.hasText(environment.resolvePlaceholders(String.valueOf(property.getValue())));
	}

	private static int countEntries(ConfigurationPropertySource source, ConfigurationPropertyName list) {
		int count = 0;
		ConfigurationPropertyName entry = list.append("[0]");
		while (source.getConfigurationProperty(entry) != null
				|| source.containsDescendantOf(entry) == ConfigurationPropertyState.PRESENT) {
			count++;
			entry = list.append("[" + count + "]");
		}
		return count;
	}

}
