/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the links from the demo page to the manual.
 */
class ManualLinkTests {

	@Test
	void eachLinkLeadsToExistingPage() throws IOException {
		String page = Files.readString(Path.of("src/main/resources/static/index.html"));
		assertThat(Pattern.compile("/blob/main/([^\"]+)").matcher(page).results().map((link) -> link.group(1)))
			.isNotEmpty()
			.allSatisfy((file) -> assertThat(Path.of("..", file)).isRegularFile());
	}

}
