/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.autoconfigure;

import java.util.List;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.util.ClassUtils;

/**
 * Explains why OpenFeign has no encoder. On Spring Boot 4, OpenFeign defines none if
 * Spring Data is present without Spring Boot's module for it. The starter brings Spring
 * Data, but cannot bring that module, which Spring Boot 3.5 lacks.
 * <p>
 * The action names a second fix, because the module alone lets the application start and
 * then silently drop query parameters.
 *
 * @see <a href=
 * "https://github.com/spring-cloud/spring-cloud-openfeign/issues/1323">OpenFeign's
 * issue</a>
 */
final class FeignEncoderFailureAnalyzer implements FailureAnalyzer {

	/** The class by which OpenFeign detects Spring Data. */
	static final String PAGEABLE = "org.springframework.data.domain.Pageable";

	/** The class that OpenFeign then needs, on Spring Boot 4 and on Spring Boot 3.5. */
	static final List<String> WEB_PROPERTIES = List.of(
			"org.springframework.boot.data.autoconfigure.web.DataWebProperties",
			"org.springframework.boot.autoconfigure.data.web.SpringDataWebProperties");

	private final @Nullable ClassLoader classLoader;

	FeignEncoderFailureAnalyzer() {
		this(FeignEncoderFailureAnalyzer.class.getClassLoader());
	}

	FeignEncoderFailureAnalyzer(@Nullable ClassLoader classLoader) {
		this.classLoader = classLoader;
	}

	@Override
	public @Nullable FailureAnalysis analyze(Throwable failure) {
		Throwable cause = NestedExceptionUtils.getMostSpecificCause(failure);
		if (!String.valueOf(cause.getMessage()).startsWith("No bean found of type interface feign.codec.Encoder")
				|| !isPresent(PAGEABLE) || WEB_PROPERTIES.stream().anyMatch(this::isPresent)) {
			return null;
		}
		return new FailureAnalysis(
				cause.getMessage() + ". OpenFeign defines no encoder, because it finds Spring Data, which the Redlock"
						+ " starter brings, but not Spring Boot's module for Spring Data.",
				"Add the dependency org.springframework.boot:spring-boot-data-commons. Also define a @Bean that returns a new"
						+ " org.springframework.cloud.openfeign.support.SpringFieldQueryMapEncoder, or a"
						+ " feign.querymap.FieldQueryMapEncoder if Spring Cloud OpenFeign is older than 5.0.4. Without that bean,"
						+ " OpenFeign reads the getters of a @SpringQueryMap argument instead of its fields, so a request silently"
						+ " loses the parameters of a record. If you already have a QueryMapEncoder bean, do not add"
						+ " another, because OpenFeign would ignore both (see Compatibility in the reference documentation).",
				cause);
	}

	private boolean isPresent(String className) {
		return ClassUtils.isPresent(className, this.classLoader);
	}

}
