/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.explorer;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;

import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.io.ClassPathResource;

import static org.assertj.core.api.Assertions.assertThat;

/** An entry of {@code scenarios.yaml}, whose header describes the components. */
record NamedScenario(String name, String run, @DefaultValue Set<Database> databases, Boolean snapshot,
		@DefaultValue List<String> stored, @DefaultValue Set<Cost> costs, @DefaultValue Set<Fault> faults) {

	static List<NamedScenario> all() {
		try {
			var sources = new YamlPropertySourceLoader().load("scenarios", new ClassPathResource("scenarios.yaml"));
			return new Binder(ConfigurationPropertySources.from(sources))
				.bind("scenarios", Bindable.listOf(NamedScenario.class),
						new NoUnboundElementsBindHandler(BindHandler.DEFAULT))
				.get();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	Scenario scenario() {
		return Scenario.parse(this.run);
	}

	/** The expected results are those of JDBC. JPA delays its writes until a flush. */
	boolean appliesTo(Setup setup) {
		return (this.databases.isEmpty() || this.databases.contains(setup.database()))
				&& (this.snapshot == null || this.snapshot == setup.hasSnapshots()) && !setup.has(Setup.Option.JPA);
	}

	void verify(Oracle oracle) {
		Verdict verdict = oracle.judge(scenario());
		List<String> stored = verdict.run().stored().stream().map((booking) -> booking.name).toList();
		assertThat(List.of(verdict.faults(), verdict.costs(), stored))
			.as("faults, costs and bookings of %s: %s", this.name, verdict.summary())
			.isEqualTo(List.of(this.faults, this.costs, this.stored));
	}

}
