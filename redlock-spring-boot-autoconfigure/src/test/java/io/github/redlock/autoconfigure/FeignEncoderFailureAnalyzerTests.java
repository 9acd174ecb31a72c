/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.autoconfigure;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.BeanCreationException;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.test.context.FilteredClassLoader;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link FeignEncoderFailureAnalyzer}. The compatibility tests start an
 * application with OpenFeign.
 */
class FeignEncoderFailureAnalyzerTests {

	private static final String DATA_MODULE = "org.springframework.boot.data.";

	private static final String NO_ENCODER = "No bean found of type interface feign.codec.Encoder for prices";

	private static FailureAnalysis analyze(String message, ClassLoader classLoader) {
		return new FeignEncoderFailureAnalyzer(classLoader)
			.analyze(new BeanCreationException("prices", "Failed", new IllegalStateException(message)));
	}

	@Test
	void namesStarterAndBothFixes() {
		FailureAnalysis analysis = analyze(NO_ENCODER, new FilteredClassLoader(DATA_MODULE));
		assertThat(analysis.getDescription()).contains(NO_ENCODER, "Redlock starter");
		assertThat(analysis.getAction()).contains("spring-boot-data-commons", "FieldQueryMapEncoder",
				"do not add another");
	}

	@ParameterizedTest
	@ValueSource(strings = { "org.springframework.boot.data.autoconfigure.web.DataWebProperties",
			"org.springframework.boot.autoconfigure.data.web.SpringDataWebProperties" })
	void ignoresMissingEncoderIfSpringBootSupportsSpringData(String properties) {
		assertThat(analyze(NO_ENCODER, new StubClassLoader(properties, DATA_MODULE))).isNull();
	}

	@Test
	void ignoresMissingEncoderWithoutSpringData() {
		assertThat(analyze(NO_ENCODER, new FilteredClassLoader(DATA_MODULE, "org.springframework.data."))).isNull();
	}

	@Test
	void ignoresOtherFailures() {
		ClassLoader classLoader = new FilteredClassLoader(DATA_MODULE);
		assertThat(analyze("No bean found of type interface feign.codec.Decoder for prices", classLoader)).isNull();
		assertThat(analyze(null, classLoader)).isNull();
	}

}
