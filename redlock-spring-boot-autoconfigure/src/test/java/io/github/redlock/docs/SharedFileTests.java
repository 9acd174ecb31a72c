/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.docs;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import com.example.counter.CounterApplication;
import io.github.redlock.test.AutoConfigureRedlock;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;

import static org.assertj.core.api.Assertions.assertThat;

/** Increments a counter in a file through a locked controller. */
@SpringBootTest(classes = CounterApplication.class, webEnvironment = WebEnvironment.NONE)
@AutoConfigureRedlock
class SharedFileTests {

	@Test
	void losesNoIncrement(@Autowired CounterApplication application) throws Exception {
		Path counter = Files.writeString(Path.of("target/counter-1"), "0\n");
		Callable<Void> increment = () -> {
			application.increment(1);
			return null;
		};
		ExecutorService executor = Executors.newFixedThreadPool(8);
		try {
			executor.invokeAll(Collections.nCopies(1000, increment));
		}
		finally {
			executor.shutdown();
		}
		assertThat(counter).hasContent("1000");
	}

}
