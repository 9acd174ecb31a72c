/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.properties;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.github.redlock.Redlock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockEndpointAutoConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.MapPropertySource;
import org.springframework.mock.env.MockEnvironment;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests that a property that selects beans or a mode means the same in each spelling. */
class PropertySpellingTests {

	@ParameterizedTest
	@CsvSource(ignoreLeadingAndTrailingWhitespace = false,
			value = { "1,true", "yes,true", "ON,true", "true ,true", "0,false", "off,false", "false ,false" })
	void booleanSelectsFencingModeOfItsUsualSpelling(String value, boolean meaning) {
		assertThat(FencingSettings.mode(new MockEnvironment().withProperty(FencingSettings.ENABLED, value)))
			.isEqualTo(meaning ? FencingMode.REQUIRED : FencingMode.DISABLED);
	}

	@Test
	void emptyValueSelectsAutomaticFencing() {
		assertThat(FencingSettings.mode(new MockEnvironment().withProperty(FencingSettings.ENABLED, "")))
			.isEqualTo(FencingMode.AUTOMATIC);
	}

	@ParameterizedTest
	@CsvSource({ "redlock.mode, IN_MEMORY, in-memory, redis", "redlock.mode, 'inMemory ', in-memory, redis",
			"management.endpoint.redlock.access, 'Unrestricted ', unrestricted, read-only",
			"management.endpoint.redlock.access, READ_ONLY, read-only, unrestricted" })
	void enumSelectsBeansOfItsUsualSpelling(String property, String value, String meaning, String opposite) {
		assertSameBeans(property, value, meaning, opposite);
	}

	@ParameterizedTest
	@ValueSource(strings = { FencingSettings.ENABLED, CurrentProperties.DETECT_STALE_READS })
	void otherValueFailsStartup(String property) {
		runner(property, "maybe").run((context) -> assertThat(context).getFailure()
			.hasStackTraceContaining(property)
			.hasStackTraceContaining("maybe"));
	}

	@ParameterizedTest
	@ValueSource(strings = { "ON", "yes", "1", "true " })
	void enablingLibraryHasNoEffect(String value) {
		runner("redlock.enabled", value).run((context) -> assertThat(context).hasNotFailed());
	}

	@Test
	void noConditionComparesPropertyAsText() {
		noClasses().should()
			.dependOnClassesThat(belongToAnyOf(ConditionalOnProperty.class, ConditionalOnBooleanProperty.class))
			.check(new ClassFileImporter()
				.importUrl(Redlock.class.getProtectionDomain().getCodeSource().getLocation()));
	}

	private static void assertSameBeans(String property, String value, String meaning, String opposite) {
		assertThat(beans(property, value)).isEqualTo(beans(property, meaning)).isNotEqualTo(beans(property, opposite));
	}

	private static List<String> beans(String property, String value) {
		List<String> names = new ArrayList<>();
		runner(property, value).run((context) -> names.addAll(List.of(context.getBeanDefinitionNames())));
		return names;
	}

	private static ApplicationContextRunner runner(String property, String value) {
		return new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class,
					DistributedLockAutoConfiguration.class, RedlockEndpointAutoConfiguration.class))
			.withPropertyValues("redlock.mode=in-memory", "redlock.nodes=127.0.0.1:1",
					"management.endpoints.web.exposure.include=redlock")
			// Unlike withPropertyValues, this keeps a trailing space.
			.withInitializer((context) -> {
				context.getEnvironment().setConversionService(new ApplicationConversionService());
				context.getEnvironment()
					.getPropertySources()
					.addFirst(new MapPropertySource("spelling", Map.of(property, value)));
			});
	}

}
