/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.autoconfigure;

import java.io.IOException;
import java.net.URL;
import java.util.List;
import java.util.function.Predicate;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.github.redlock.Redlock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.aot.BeanFactoryInitializationAotProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetailsFactory;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.core.io.UrlResource;
import org.springframework.core.io.support.PropertiesLoaderUtils;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.TestExecutionListener;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the files that name the library's classes as strings. Spring Boot silently skips
 * a failure analyzer that it cannot find, and never misses a class that is not listed.
 */
class RegistrationTests {

	private static final URL LIBRARY = Redlock.class.getProtectionDomain().getCodeSource().getLocation();

	private static final JavaClasses CLASSES = new ClassFileImporter().importUrl(LIBRARY);

	@ParameterizedTest
	@ValueSource(classes = { FailureAnalyzer.class, ApplicationContextInitializer.class, ConnectionDetailsFactory.class,
			ContextCustomizerFactory.class, TestExecutionListener.class })
	void springFactoriesListEachImplementation(Class<?> type) throws IOException {
		assertListsImplementations("META-INF/spring.factories", type);
	}

	@Test
	void aotFactoriesListEachProcessor() throws IOException {
		assertListsImplementations("META-INF/spring/aot.factories", BeanFactoryInitializationAotProcessor.class);
	}

	@Test
	void importsListEachAutoConfiguration() {
		assertThat(ImportCandidates.load(AutoConfiguration.class, getClass().getClassLoader()).getCandidates())
			.filteredOn((name) -> name.startsWith("io.github.redlock."))
			.contains(RedlockMetricsAutoConfiguration.class.getName())
			.containsExactlyInAnyOrderElementsOf(names((each) -> each.isAnnotatedWith(AutoConfiguration.class)));
	}

	private static void assertListsImplementations(String file, Class<?> type) throws IOException {
		String listed = PropertiesLoaderUtils.loadProperties(new UrlResource(LIBRARY).createRelative(file))
			.getProperty(type.getName(), "");
		assertThat(listed.split(",", -1))
			.containsExactlyInAnyOrderElementsOf(names((each) -> each.isAssignableTo(type)));
	}

	private static List<String> names(Predicate<JavaClass> filter) {
		return CLASSES.stream().filter(filter).map(JavaClass::getName).toList();
	}

}
