/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.properties;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

import io.github.redlock.LockOptions;
import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.autoconfigure.RedlockProperties;
import io.github.redlock.autoconfigure.RedlockProperties.Mode;
import io.github.redlock.internal.client.DefaultRedlockBuilder;
import io.github.redlock.internal.client.ProcessName;
import io.github.redlock.internal.core.options.LockOverrides;
import io.github.redlock.internal.core.options.LockRules.InvalidValueException;
import io.github.redlock.internal.core.options.LockRules.UnitRule;
import io.github.redlock.internal.core.options.MessageValues;
import io.github.redlock.internal.core.options.PrefixMistakes;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.bind.BindResult;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Passes the properties to the builders, which validate them. An error is restated with
 * the name of the property.
 *
 * @param properties the bound properties
 * @param environment provides the properties as they were written
 */
public record RedlockPropertyMapper(RedlockProperties properties, Environment environment) {

	private static final ConfigurationPropertyName LOCKS = ConfigurationPropertyName.of("redlock.locks");

	/** Check all properties now, even if the clients are created lazily. */
	public void check() {
		NodeCredentials.check(this.properties);
		// In-memory locks are not shared, so a test needs no variable of a deployment.
		if (this.properties.mode() != Mode.IN_MEMORY) {
			PrefixMistakes.check("redlock.key-prefix", this.properties.keyPrefix());
			this.properties.sets()
				.forEach((name, set) -> PrefixMistakes.check("redlock.sets." + name + ".key-prefix", set.keyPrefix()));
		}
		applyTo(new DefaultRedlockBuilder(), null);
		this.properties.sets().keySet().forEach((set) -> applyTo(new DefaultRedlockBuilder(), set));
	}

	/**
	 * Configure a builder.
	 * @param set the name under {@code redlock.sets}, or {@code null} for the primary set
	 */
	public void applyTo(DefaultRedlockBuilder builder, @Nullable String set) {
		RedlockProperties source = this.properties;
		Group group = new Group("redlock", Binder.get(this.environment),
				List.of(ConfigurationPropertyName.of("redlock")));
		group.map("key-prefix", source.keyPrefix(), builder::keyPrefix);
		if (set != null && source.sets().containsKey(set)) {
			group.map("sets." + set + ".key-prefix", source.sets().get(set).keyPrefix(), builder::keyPrefix);
		}
		group.map("ttl", source.ttl(), UnitRule.TTL, builder::ttl);
		group.map("connect-timeout", source.connectTimeout(), UnitRule.WAIT, builder::connectTimeout);
		group.map("command-timeout", source.commandTimeout(), UnitRule.WAIT, builder::commandTimeout);
		group.map("replica-timeout", source.replicaTimeout(), UnitRule.WAIT, builder::replicaTimeout);
		group.map("restart-quarantine", source.restartQuarantine(), UnitRule.ALWAYS, builder::restartQuarantine);
		group.map("allow-eviction", source.allowEviction(), builder::allowEviction);
		group.map("wait-for-replicas", source.waitForReplicas(), builder::waitForReplicas);
		group.map("auto-extend.after", source.autoExtend().after(), builder::autoExtendAfter);
		LockOptions.Builder options = LockOptions.builder();
		group.map("async-release", source.asyncRelease(), options::asyncRelease);
		group.map("retry.count", source.retry().count(), options::retryCount);
		group.map("retry.delay", source.retry().delay(), UnitRule.RETRY, options::retryDelay);
		group.map("retry.jitter", source.retry().jitter(), UnitRule.RETRY, options::retryJitter);
		group.map("wait-time", source.waitTime(), UnitRule.WAIT, options::waitTime);
		group.map("fail-fast-after", source.failFastAfter(), UnitRule.ALWAYS, options::failFastAfter);
		group.map("max-hold", source.maxHold(), UnitRule.ALWAYS, options::maxHold);
		group.map("drift-factor", source.driftFactor(), options::driftFactor);
		builder.defaultOptions(options.build())
			.owner(source.ownerInValues() ? ProcessName.of(this.environment) : "")
			.onConflictingNodes(source.onConflictingNodes())
			.overrides(overrides());
	}

	private LockOverrides overrides() {
		Map<String, LockOptions> byName = new HashMap<>();
		this.properties.locks().forEach((name, lock) -> byName.put(name, options(name, lock)));
		List<String> inFiles = lockNamesAsWritten(sources()
			.filter((source) -> !(source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource)));
		inFiles.stream()
			.distinct()
			.collect(Collectors.groupingBy(LockOverrides::normalize))
			.forEach((variable, spellings) -> {
				String name = spellings.getFirst();
				if (spellings.size() == 1 && !name.equals(variable) && byName.containsKey(name)
						&& byName.containsKey(variable)) {
					bindTogether(name, variable).map((lock) -> options(name, lock))
						.ifBound((merged) -> byName.putAll(Map.of(name, merged, variable, merged)));
				}
			});
		// Spring Boot merges an environment variable into the entry of a file, and then
		// uses the spelling of the variable.
		for (String spelling : lockNamesAsWritten(sources())) {
			Optional.ofNullable(byName.get(LockOverrides.normalize(spelling)))
				.ifPresent((options) -> byName.putIfAbsent(spelling, options));
		}
		return new LockOverrides(byName);
	}

	/**
	 * Bind a name in brackets together with its environment variables, which Spring Boot
	 * takes for another entry.
	 */
	private BindResult<RedlockProperties.Lock> bindTogether(String name, String variable) {
		List<ConfigurationPropertyName> entries = List.of(LOCKS.append("[" + name + "]"),
				LOCKS.append("[" + variable + "]"));
		ConfigurationPropertySource settings = (setting) -> sources()
			.flatMap((source) -> entries.stream()
				.flatMap((entry) -> Stream.ofNullable(source.getConfigurationProperty(entry.append(setting)))))
			.findFirst()
			.orElse(null);
		return new Binder(List.of(settings), new PropertySourcesPlaceholdersResolver(this.environment)).bind("",
				RedlockProperties.Lock.class);
	}

	private LockOptions options(String name, RedlockProperties.Lock lock) {
		String prefix = "redlock.locks." + name;
		Group group = new Group(prefix, Binder.get(this.environment),
				List.of(ConfigurationPropertyName.adapt(prefix, '.'), LOCKS.append("[" + name + "]")));
		LockOptions.Builder options = LockOptions.builder();
		group.map("ttl", lock.ttl(), UnitRule.TTL, options::ttl);
		group.map("wait-time", lock.waitTime(), UnitRule.WAIT, options::waitTime);
		group.map("fail-fast-after", lock.failFastAfter(), UnitRule.ALWAYS, options::failFastAfter);
		group.map("hold-at-least", lock.holdAtLeast(), UnitRule.ALWAYS, options::holdAtLeast);
		// Building the options compares the two hold times.
		group.map("max-hold", lock.maxHold(), UnitRule.ALWAYS, (maxHold) -> options.maxHold(maxHold).build());
		group.map("permits", lock.permits(), options::permits);
		group.map("retry.count", lock.retry().count(), options::retryCount);
		group.map("retry.delay", lock.retry().delay(), UnitRule.RETRY, options::retryDelay);
		group.map("retry.jitter", lock.retry().jitter(), UnitRule.RETRY, options::retryJitter);
		return options.build();
	}

	private Stream<ConfigurationPropertySource> sources() {
		return StreamSupport.stream(ConfigurationPropertySources.get(this.environment).spliterator(), false);
	}

	private static List<String> lockNamesAsWritten(Stream<ConfigurationPropertySource> sources) {
		return sources
			.flatMap((source) -> (source instanceof IterableConfigurationPropertySource names) ? names.stream()
					: Stream.empty())
			.filter(LOCKS::isAncestorOf)
			.map((name) -> name.getElement(LOCKS.getNumberOfElements(), ConfigurationPropertyName.Form.ORIGINAL))
			.toList();
	}

	/**
	 * Reject a duration that is written as a number and was probably meant as seconds.
	 */
	static void checkUnit(Binder binder, ConfigurationPropertyName name, UnitRule rule) {
		String text = binder.bind(name, Bindable.of(Object.class)).map(Object::toString).orElseGet(() -> "").trim();
		if (text.matches("\\+?0*\\d{1,18}") && rule.needsUnit(Long.parseLong(text))) {
			throw new RedlockConfigurationException(
					name + " = " + text + " has no unit, so it would be read as milliseconds.",
					"Add a unit: " + text + "s for seconds, or " + text + "ms for milliseconds.");
		}
	}

	/**
	 * The properties with a common prefix.
	 *
	 * @param prefix the prefix for messages
	 * @param binder reads the properties as they were written
	 * @param spellings the ways in which the prefix can be written
	 */
	private record Group(String prefix, Binder binder, List<ConfigurationPropertyName> spellings) {

		<T> void map(String name, @Nullable T value, Consumer<T> setter) {
			try {
				Optional.ofNullable(value).ifPresent(setter);
			}
			catch (InvalidValueException ex) {
				throw new RedlockConfigurationException(this.prefix + "." + name + " = " + MessageValues.format(value)
						+ " " + ex.violation().problem() + ".", ex.violation().action() + ".");
			}
		}

		void map(String name, @Nullable Duration value, UnitRule rule, Consumer<Duration> setter) {
			this.spellings.forEach((spelling) -> checkUnit(this.binder, spelling.append(name), rule));
			map(name, value, setter);
		}

	}

}
