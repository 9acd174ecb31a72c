/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.diagnostics;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

import io.github.redlock.RedlockConfigurationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.MockedStatic;

import org.springframework.boot.Banner;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.core.io.DefaultResourceLoader;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.mockito.Mockito.mockStatic;

/** Tests for {@link SpringBootVersionCheck}. */
class SpringBootVersionCheckTests {

	@TempDir
	private Path directory;

	@Test
	void rejectsOldCore() {
		try (MockedStatic<SpringBootVersion> core = mockStatic(SpringBootVersion.class)) {
			core.when(SpringBootVersion::getVersion).thenReturn("4.1.4");
			assertThatExceptionOfType(RedlockConfigurationException.class)
				.isThrownBy(() -> start(getClass().getClassLoader()))
				.withMessageContainingAll("4.2.1 or later", "spring-boot 4.1.4");
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "2.7.18", "3.5.16", "4.0.11", "4.1.4", "4.2.0-M1", "4.2.0" })
	void rejectsOldModuleAlongsideCurrentCore(String version) {
		assertThatExceptionOfType(RedlockConfigurationException.class)
			.isThrownBy(() -> startWith("spring-boot-starter-web", version, "Spring"))
			.withMessageContainingAll("4.2.1 or later", "spring-boot-starter-web " + version);
	}

	@ParameterizedTest
	@ValueSource(strings = { "4.2.1", "4.2.10", "4.3.0-RC1", "4.10.1", "11.0.0" })
	void acceptsSupportedVersion(String version) {
		assertThatNoException().isThrownBy(() -> startWith("spring-boot-starter-web", version, "Spring"));
	}

	@ParameterizedTest
	@CsvSource({ "spring-boot-starter-aop, Spring", "spring-boot-admin-client, jenkins" })
	void acceptsOldJarThatSpringBootDoesNotManage(String module, String builder) {
		assertThatNoException().isThrownBy(() -> startWith(module, "3.5.16", builder));
	}

	@Test
	void ignoresManifestOfApplicationInDirectoryWithSimilarName() throws IOException {
		Path classes = this.directory.resolve("spring-boot-shop");
		Files.writeString(Files.createDirectories(classes.resolve("META-INF")).resolve("MANIFEST.MF"), "malformed\n");
		assertThatNoException().isThrownBy(() -> startWith(classes));
	}

	private void startWith(String module, String version, String builder) throws IOException {
		Manifest manifest = new Manifest();
		Attributes attributes = manifest.getMainAttributes();
		attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
		attributes.put(Attributes.Name.IMPLEMENTATION_VERSION, version);
		attributes.putValue("Automatic-Module-Name", module.replace('-', '.'));
		attributes.putValue("Built-By", builder);
		Path jar = this.directory.resolve(module + "-" + version + ".jar");
		new JarOutputStream(Files.newOutputStream(jar), manifest).close();
		startWith(jar);
	}

	private void startWith(Path entry) throws IOException {
		try (URLClassLoader loader = new URLClassLoader(new URL[] { entry.toUri().toURL() },
				getClass().getClassLoader())) {
			start(loader);
		}
	}

	private static void start(ClassLoader loader) {
		new SpringApplicationBuilder(new DefaultResourceLoader(loader), Object.class).web(WebApplicationType.NONE)
			.bannerMode(Banner.Mode.OFF)
			.run()
			.close();
	}

}
