/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.autoconfigure;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.internal.options.LockRules;
import io.github.redlock.internal.options.LockRules.Violation;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.Environment;

/**
 * Validates the configuration at startup. Each error message names the property and its
 * value, and suggests a fix.
 */
final class RedlockSettingsValidator {

	/**
	 * Maps each duration property to the smallest number that may be written without a
	 * unit.
	 */
	private static final Map<String, Long> MIN_WITHOUT_UNIT = Map.ofEntries(Map.entry("ttl", 1000L),
			Map.entry("max-hold", Long.MAX_VALUE), Map.entry("restart-quarantine", Long.MAX_VALUE),
			Map.entry("wait-time", 100L), Map.entry("connect-timeout", 100L), Map.entry("command-timeout", 100L),
			Map.entry("replica-timeout", 100L), Map.entry("retry.delay", 10L), Map.entry("retry.jitter", 10L),
			Map.entry("hold-at-least", Long.MAX_VALUE), Map.entry("fail-fast-after", Long.MAX_VALUE));

	private RedlockSettingsValidator() {
	}

	/**
	 * Reject a duration if it has no unit and was probably meant as seconds. Spring Boot
	 * would read such values as milliseconds.
	 */
	static void checkUnits(Environment environment, RedlockProperties properties) {
		Binder binder = Binder.get(environment);
		checkUnits(binder, ConfigurationPropertyName.of("redlock"));
		for (String lock : properties.locks().keySet()) {
			checkUnits(binder, ConfigurationPropertyName.adapt("redlock.locks." + lock, '.'));
			checkUnits(binder, ConfigurationPropertyName.of("redlock.locks").append("[" + lock + "]"));
		}
	}

	private static void checkUnits(Binder binder, ConfigurationPropertyName prefix) {
		MIN_WITHOUT_UNIT.forEach((name, minimum) -> {
			String text = binder.bind(prefix.append(name), Bindable.of(Object.class))
				.map(Object::toString)
				.orElseGet(() -> "");
			long number = text.trim().matches("\\d{1,18}") ? Long.parseLong(text.trim()) : 0;
			if ((number > 0 && number < minimum) || (name.equals("ttl") && LockRules.looksLikeSeconds(number))) {
				throw new RedlockConfigurationException(
						prefix.append(name) + " = " + number + " has no unit, so it would be read as milliseconds.",
						"Add a unit: " + number + "s for seconds, or " + number + "ms for milliseconds.");
			}
		});
	}

	/** Check the settings of the fencing table, which must be enabled. */
	static void check(RedlockProperties.Fencing fencing) {

		require("redlock.fencing.jdbc.retention", fencing.jdbc().retention(),
				(retention) -> (retention.compareTo(Duration.ofMinutes(1)) >= 0) ? Optional.empty()
						: Optional.of(new Violation("is shorter than one minute",
								"Use a time that exceeds the longest pause of a holder, such as 1d")));
	}

	static void check(RedlockProperties properties) {
		NodeCredentials.check(properties);
		require("redlock.key-prefix", properties.keyPrefix(), LockRules::keyPrefix);
		properties.sets()
			.forEach((name, set) -> require("redlock.sets." + name + ".key-prefix", set.keyPrefix(),
					LockRules::keyPrefix));
		require("redlock.ttl", properties.ttl(), LockRules::ttl);
		require("redlock.connect-timeout", properties.connectTimeout(), LockRules::timeout);
		require("redlock.command-timeout", properties.commandTimeout(), LockRules::timeout);
		require("redlock.replica-timeout", properties.replicaTimeout(), LockRules::timeout);
		require("redlock.restart-quarantine", properties.restartQuarantine(), LockRules::restartQuarantine);
		if (properties.waitForReplicas() != null) {
			require("redlock.wait-for-replicas", properties.waitForReplicas(), LockRules::waitForReplicas);
		}
		require("redlock.retry.count", properties.retry().count(), LockRules::retryCount);
		require("redlock.retry.delay", properties.retry().delay(), LockRules::notNegative);
		require("redlock.retry.jitter", properties.retry().jitter(), LockRules::notNegative);
		require("redlock.wait-time", properties.waitTime(), LockRules::waitTime);
		require("redlock.fail-fast-after", properties.failFastAfter(), LockRules::notNegative);
		properties.locks().forEach((name, lock) -> check("redlock.locks." + name + ".", lock));
		require("redlock.max-hold", properties.maxHold(), LockRules::maxHold);
		require("redlock.drift-factor", properties.driftFactor(), LockRules::driftFactor);
		require("redlock.auto-extend.after", properties.autoExtend().after(), LockRules::extendAfter);
		Duration quarantine = properties.restartQuarantine();
		if (!quarantine.isZero() && quarantine.compareTo(properties.ttl()) < 0) {
			throw new RedlockConfigurationException(
					"redlock.restart-quarantine = " + quarantine.toMillis() + "ms is shorter than redlock.ttl = "
							+ properties.ttl().toMillis() + "ms, so a restarted node could grant a lock twice.",
					"Set redlock.restart-quarantine to at least the longest TTL in use, or to 0 to disable it.");
		}
	}

	private static void check(String prefix, RedlockProperties.Lock lock) {
		require(prefix + "ttl", lock.ttl(), LockRules::ttl);
		require(prefix + "wait-time", lock.waitTime(), LockRules::waitTime);
		require(prefix + "fail-fast-after", lock.failFastAfter(), LockRules::notNegative);
		require(prefix + "hold-at-least", lock.holdAtLeast(), LockRules::holdAtLeast);
		require(prefix + "max-hold", lock.maxHold(), (maxHold) -> LockRules.maxHold(maxHold)
			.or(() -> LockRules.maxHold(maxHold, Objects.requireNonNullElse(lock.holdAtLeast(), Duration.ZERO))));
		require(prefix + "permits", lock.permits(), LockRules::permits);
		require(prefix + "retry.count", lock.retry().count(), LockRules::retryCount);
		require(prefix + "retry.delay", lock.retry().delay(), LockRules::notNegative);
		require(prefix + "retry.jitter", lock.retry().jitter(), LockRules::notNegative);
	}

	private static <T> void require(String property, @Nullable T value, Function<T, Optional<Violation>> rule) {
		if (value != null) {
			rule.apply(value).ifPresent((violation) -> {
				throw new RedlockConfigurationException(
						property + " = " + LockRules.format(value) + " " + violation.problem() + ".",
						violation.action() + ".");
			});
		}
	}

}
