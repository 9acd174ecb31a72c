/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.properties;

import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.autoconfigure.RedlockProperties;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.PropertyMatches;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.origin.Origin;
import org.springframework.core.ResolvableType;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.util.StringUtils;

/**
 * Rejects unknown {@code redlock.*} properties, such as {@code pasword}. Spring Boot's
 * {@code ignoreUnknownFields} is not used, because that option also rejects valid indexed
 * list entries if another property source overrides them with a comma-separated list.
 * <p>
 * A known property below {@code spring} is rejected too. It would be ignored, so an
 * application with its own Redis would lock there, with the default prefix and without
 * fencing. Any other root can belong to the application, as in {@code app.redlock.nodes}.
 */
public final class UnknownProperties {

	private static final ConfigurationPropertyName PREFIX = ConfigurationPropertyName.of("redlock");

	private static final ConfigurationPropertyName INDENTED = ConfigurationPropertyName.of("spring.redlock");

	/**
	 * The property sources in which unknown properties are tolerated. These sources may
	 * contain entries that are intended for other applications.
	 */
	private static final Set<String> UNCHECKED = Set.of("systemEnvironment", "systemProperties");

	private static final ConfigurationPropertyName LOCKS = PREFIX.append("locks");

	private static final ConfigurationPropertyName ENABLED = PREFIX.append("enabled");

	/** The values that Spring converts to {@code true}. */
	private static final Set<String> TRUE = Set.of("true", "on", "yes", "1");

	private static final Logger logger = LoggerFactory.getLogger(UnknownProperties.class);

	private static final Pattern DASH = Pattern.compile("-(.)");

	private UnknownProperties() {
	}

	/**
	 * Check all enumerable property sources.
	 * @throws RedlockConfigurationException if a property is unknown or below
	 * {@code spring}
	 */
	public static void check(Environment environment) {
		// Many starters must be enabled with such a property, so users set it by habit.
		String enabled = Binder.get(environment).bind(ENABLED.toString(), String.class).orElseGet(() -> "true");
		if (!TRUE.contains(enabled.strip().toLowerCase(Locale.ROOT))) {
			throw new RedlockConfigurationException(
					"redlock.enabled = " + enabled
							+ " is not supported, because locked methods must never run without a lock.",
					"Remove the property. To run without Redis, for example in tests, set redlock.mode=in-memory.");
		}
		for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
			if (source instanceof IterableConfigurationPropertySource names) {
				names.filter((name) -> PREFIX.isAncestorOf(name) && !name.equals(ENABLED))
					.forEach((name) -> check(name, source));
				names.filter(INDENTED::isAncestorOf).forEach((name) -> checkIndentation(name, source));
			}
		}
	}

	private static void checkIndentation(ConfigurationPropertyName name, ConfigurationPropertySource source) {
		if (isKnown(name.subName(INDENTED.getNumberOfElements()))) {
			throw new RedlockConfigurationException(
					name + origin(name, source) + " would be ignored, because the properties of this library begin"
							+ " with 'redlock', not with 'spring.redlock'.",
					"In YAML, remove the indentation of the 'redlock:' block, so that it is at the same level as 'spring:'."
							+ " Elsewhere, remove 'spring' from the start of the name.");
		}
	}

	/** Return whether a name without its root is a property of this library. */
	private static boolean isKnown(ConfigurationPropertyName name) {
		ResolvableType type = ResolvableType.forClass(RedlockProperties.class);
		for (int i = 0; i < name.getNumberOfElements(); i++) {
			ResolvableType member = member(type, name, i);
			if (member == null) {
				// An environment variable can split a name, as in KEY_PREFIX.
				return isSetting(type.toClass(), name.subName(i).toString().replaceAll("[.-]", ""));
			}
			type = member;
		}
		return !type.toClass().isRecord() || type.toClass() == RedlockProperties.Node.class;
	}

	private static void check(ConfigurationPropertyName name, ConfigurationPropertySource source) {
		ResolvableType type = ResolvableType.forClass(RedlockProperties.class);
		for (int i = PREFIX.getNumberOfElements(); i < name.getNumberOfElements(); i++) {
			ResolvableType member = member(type, name, i);
			if (member == null) {
				if (!(source.getUnderlyingSource() instanceof PropertySource<?> underlying
						&& UNCHECKED.contains(underlying.getName()))) {
					throw new RedlockConfigurationException("Unknown property " + name + origin(name, source) + ".",
							isNodeSetting(name, i, type) ? nodeSettingAdvice(name, i)
									: suggestion(name, i, type) + "Correct the name or remove the property.");
				}
				warnAboutLockSetting(name, source);
				return;
			}
			type = member;
		}
		checkServiceLink(name, source);
	}

	private static String origin(ConfigurationPropertyName name, ConfigurationPropertySource source) {
		Origin origin = Origin.from(source.getConfigurationProperty(name));
		return (origin != null) ? " (" + origin + ")" : "";
	}

	/**
	 * Report an environment variable that splits the name of a lock, such as
	 * {@code REDLOCK_LOCKS_ORDER_IMPORT_TTL}.
	 */
	private static void warnAboutLockSetting(ConfigurationPropertyName name, ConfigurationPropertySource source) {
		if (LOCKS.isAncestorOf(name)) {
			String setting = name.subName(LOCKS.getNumberOfElements() + 1).toString().replaceAll("[.-]", "");
			if (!isSetting(RedlockProperties.Lock.class, setting)) {
				logger.warn("Ignoring the unknown property {}{}. In an environment variable, omit the dashes from the"
						+ " name of a lock, as in REDLOCK_LOCKS_ORDERIMPORT_TTL", name, origin(name, source));
			}
		}
	}

	/** Return whether a name is a known setting below the given entry of a node list. */
	static boolean isSettingOfNode(ConfigurationPropertyName name, ConfigurationPropertyName entry) {
		String path = name.subName(entry.getNumberOfElements()).toString().replaceAll("[.-]|\\[\\d+]", "");
		return entry.isLastElementIndexed() && isSetting(RedlockProperties.Node.class, path);
	}

	/** Return whether a path without separators leads to a value of the given type. */
	private static boolean isSetting(Class<?> type, String path) {
		if (!type.isRecord()) {
			return path.isEmpty();
		}
		return Stream.of(type.getRecordComponents())
			.anyMatch((component) -> StringUtils.startsWithIgnoreCase(path, component.getName())
					&& isSetting(component.getType(), path.substring(component.getName().length())));
	}

	/** Return whether a setting of a node, such as its password, is next to the list. */
	private static boolean isNodeSetting(ConfigurationPropertyName name, int index, ResolvableType type) {
		return (type.toClass() == RedlockProperties.class || type.toClass() == RedlockProperties.NodeSet.class)
				&& member(ResolvableType.forClass(RedlockProperties.Node.class), name, index) != null;
	}

	private static String nodeSettingAdvice(ConfigurationPropertyName name, int index) {
		String setting = name.subName(index).toString();
		return "Set it for each node, in the same property source as its address, as in " + name.chop(index)
				+ ".nodes[0]." + setting + (isSetting(RedlockProperties.Credentials.class, setting)
						? ", or as redlock.credentials.<node name>." + setting + "." : ".");
	}

	/**
	 * Suggest a known property with a similar name, or return an empty string.
	 * @param index the position of the unknown element in the name
	 */
	private static String suggestion(ConfigurationPropertyName name, int index, ResolvableType type) {
		String written = DASH.matcher(name.getElement(index, Form.ORIGINAL))
			.replaceAll((match) -> match.group(1).toUpperCase(Locale.ROOT));
		return Stream.of(PropertyMatches.forField(written, type.toClass()).getPossibleMatches())
			.min(Comparator.comparing((match) -> !match.startsWith(written)))
			.map((match) -> "Did you mean " + name.chop(index).append(DataObjectPropertyName.toDashedForm(match))
					+ "? ")
			.orElse("");
	}

	/**
	 * Reject a port that comes from a Kubernetes service link. For example, a service
	 * named {@code redlock-nodes-0} sets {@code REDLOCK_NODES_0_PORT=tcp://...} in each
	 * container.
	 */
	private static void checkServiceLink(ConfigurationPropertyName name, ConfigurationPropertySource source) {
		ConfigurationProperty property = source.getConfigurationProperty(name);
		if (property != null && name.getLastElement(Form.UNIFORM).equals("port")
				&& String.valueOf(property.getValue()).contains("://")) {
			throw new RedlockConfigurationException(
					name + " = " + property.getValue() + origin(name, source)
							+ " is not a valid port. Kubernetes sets this variable for a service named "
							+ name.getParent().toString().replaceAll("[.\\[]", "-").replace("]", "") + ".",
					"Set 'enableServiceLinks: false' in the pod specification, or rename the service.");
		}
	}

	private static @Nullable ResolvableType member(ResolvableType type, ConfigurationPropertyName name, int index) {
		Class<?> owner = type.toClass();
		if (Map.class.isAssignableFrom(owner)) {
			return type.asMap().getGeneric(1);
		}
		if (Collection.class.isAssignableFrom(owner)) {
			return name.isNumericIndex(index) ? type.asCollection().getGeneric() : null;
		}
		if (owner.isRecord()) {
			for (RecordComponent component : owner.getRecordComponents()) {
				if (component.getName().equalsIgnoreCase(name.getElement(index, Form.UNIFORM))) {
					return ResolvableType.forMethodReturnType(component.getAccessor());
				}
			}
		}
		return null;
	}

}
