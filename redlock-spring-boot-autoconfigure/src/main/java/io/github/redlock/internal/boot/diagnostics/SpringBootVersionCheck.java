/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.diagnostics;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.util.Objects;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.Manifest;
import java.util.regex.Pattern;

import io.github.redlock.RedlockConfigurationException;

import org.springframework.boot.SpringBootVersion;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.io.UrlResource;

/**
 * Rejects an unsupported Spring Boot version before any bean is defined. Older versions
 * would fail later with a linkage error. This class must work with those versions.
 * <p>
 * The version of Spring Boot's core is not enough. With Gradle's {@code platform()}, the
 * starter's POM raises that core, but none of the application's other modules. A web
 * application on Spring Boot 3.5 would then start without its server and its data source.
 */
final class SpringBootVersionCheck implements ApplicationContextInitializer<ConfigurableApplicationContext>, Ordered {

	private static final Pattern UNSUPPORTED = Pattern.compile("([1-3]\\.\\d+|4\\.[01])\\..*|4\\.2\\.0(-.*)?");

	private static final Pattern MODULE_JAR = Pattern.compile("/spring-boot-[^/]+\\.jar!/META-INF/");

	/**
	 * The modules whose version Spring Boot no longer manages. Another library can bring
	 * an old one into an application that is up to date.
	 */
	private static final Set<String> UNMANAGED = Set.of("spring-boot-starter-aop", "spring-boot-starter-undertow",
			"spring-boot-starter-pulsar-reactive", "spring-boot-loader-classic", "spring-boot-loader-tools");

	@Override
	public void initialize(ConfigurableApplicationContext context) {
		check("spring-boot", String.valueOf(SpringBootVersion.getVersion()));
		Objects.requireNonNull(context.getClassLoader())
			.resources("META-INF/MANIFEST.MF")
			.filter((url) -> MODULE_JAR.matcher(url.getPath()).find())
			.map(SpringBootVersionCheck::read)
			.forEach(SpringBootVersionCheck::checkModule);
	}

	private static Attributes read(URL manifest) {
		try (InputStream content = new UrlResource(manifest).getInputStream()) {
			return new Manifest(content).getMainAttributes();
		}
		catch (IOException ex) {
			throw new UncheckedIOException("Failed to read " + manifest, ex);
		}
	}

	private static void checkModule(Attributes manifest) {
		String module = String.valueOf(manifest.getValue("Automatic-Module-Name")).replace('.', '-');
		if (module.startsWith("spring-boot-") && "Spring".equals(manifest.getValue("Built-By"))
				&& !UNMANAGED.contains(module)) {
			check(module, String.valueOf(manifest.getValue(Attributes.Name.IMPLEMENTATION_VERSION)));
		}
	}

	private static void check(String module, String version) {
		if (UNSUPPORTED.matcher(version).matches()) {
			throw new RedlockConfigurationException(
					"Redlock requires Spring Boot 4.2.1 or later, but this application uses " + module + " " + version
							+ ".",
					"Upgrade Spring Boot, both in the dependency management and as the build plugin, and let it manage the"
							+ " versions of all its modules.");
		}
	}

	@Override
	public int getOrder() {
		return HIGHEST_PRECEDENCE;
	}

}
