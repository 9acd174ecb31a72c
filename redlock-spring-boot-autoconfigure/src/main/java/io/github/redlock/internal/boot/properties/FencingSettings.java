/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.properties;

import java.time.Duration;
import java.util.function.Predicate;

import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.autoconfigure.RedlockProperties;
import io.github.redlock.autoconfigure.RedlockProperties.Fencing;
import io.github.redlock.internal.core.options.LockRules.UnitRule;
import io.github.redlock.internal.core.options.MessageValues;
import io.github.redlock.internal.transaction.fencing.FencingTableName;
import io.github.redlock.internal.transaction.fencing.FencingTables;
import io.github.redlock.internal.transaction.fencing.MissingTable;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.Environment;

/**
 * Reads the properties of the fencing table. They are bound directly, because a
 * post-processor needs them before the {@link RedlockProperties} bean exists.
 */
public final class FencingSettings {

	public static final String ENABLED = "redlock.fencing.jdbc.enabled";

	private FencingSettings() {
	}

	public static FencingMode mode(Environment environment) {
		return FencingMode.of(Binder.get(environment).bind(ENABLED, Boolean.class).orElse(null));
	}

	/** Read and check all properties. */
	public static FencingTables.Settings read(Environment environment) {
		Binder binder = Binder.get(environment);
		Fencing.Jdbc jdbc = binder.bindOrCreate("redlock.fencing", Fencing.class).jdbc();
		checkRetention(binder, jdbc.retention());
		return new FencingTables.Settings(FencingMode.of(jdbc.enabled()) == FencingMode.REQUIRED,
				new FencingTableName(jdbc.tableName()), mayCreate(jdbc), jdbc.retention(),
				jdbc.routedBeforeTransaction());
	}

	private static Predicate<MissingTable> mayCreate(Fencing.Jdbc jdbc) {
		Fencing.InitializeSchema setting = jdbc.initializeSchema();
		return (missing) -> (setting == null) ? missing.isSafeToCreate() : switch (setting) {
			case ALWAYS -> true;
			case EMBEDDED -> missing.isEmbedded();
			case NEVER -> false;
		};
	}

	private static void checkRetention(Binder binder, Duration retention) {
		ConfigurationPropertyName property = ConfigurationPropertyName.of("redlock.fencing.jdbc.retention");
		if (retention.compareTo(Duration.ofMinutes(1)) < 0) {
			throw new RedlockConfigurationException(
					property + " = " + MessageValues.format(retention) + " is shorter than one minute.",
					"Use a time that exceeds the longest pause of a holder, such as 1d.");
		}
		RedlockPropertyMapper.checkUnit(binder, property, UnitRule.ALWAYS);
	}

}
