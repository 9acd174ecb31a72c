/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.test;

import java.time.Duration;
import java.util.List;

import io.github.redlock.CurrentLock;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.support.LogCapture;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.test.autoconfigure.json.JsonTest;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.webmvc.test.autoconfigure.WebMvcTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;
import org.springframework.test.web.servlet.MockMvc;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.get;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.content;

/**
 * Tests for {@link AutoConfigureRedlock} in test slices and full application contexts.
 */
class AutoConfigureRedlockTests {

	@SpringBootConfiguration(proxyBeanMethods = false)
	@Import(Controller.class)
	static class Application {

	}

	@RestController
	static class Controller {

		@GetMapping("/locked")
		@DistributedLock(key = "a")
		public String isLocked() {
			return String.valueOf(CurrentLock.find().isPresent());
		}

		@GetMapping("/busy")
		@DistributedLock(key = "busy", waitTime = 0)
		public String busy() {
			return "done";
		}

		@GetMapping("/requireLock")
		@DistributedLock(key = "a")
		public String requireLock() {
			CurrentLock.assertLocked("a");
			return "done";
		}

	}

	@Nested
	@WebMvcTest(Controller.class)
	@AutoConfigureRedlock
	class WebMvcSlice {

		@Autowired
		private MockMvc mvc;

		@Autowired
		private InMemoryLocks locks;

		@Test
		void annotatedMethodRunsWithLock() throws Exception {
			this.mvc.perform(get("/locked")).andExpect(content().string("true"));
			this.locks.hold("busy", Duration.ofHours(1));
			assertThatException().isThrownBy(() -> this.mvc.perform(get("/busy")))
				.withCauseInstanceOf(LockNotAcquiredException.class);
		}

	}

	/**
	 * A test slice that has neither web support nor the AOP auto-configuration.
	 */
	@Nested
	@JsonTest
	@AutoConfigureRedlock
	class JsonSlice {

		@Autowired
		private Controller controller;

		@Autowired
		private InMemoryLocks locks;

		@Test
		void annotatedMethodRunsWithLock() {
			assertThat(this.controller.isLocked()).isEqualTo("true");
			this.locks.hold("busy", Duration.ofHours(1));
			assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(this.controller::busy);
		}

	}

	@Nested
	@SpringBootTest(classes = Application.class, webEnvironment = SpringBootTest.WebEnvironment.NONE)
	@AutoConfigureRedlock
	class FullApplication {

		@Autowired
		private Controller controller;

		@Test
		void annotatedMethodRunsWithLock() {
			assertThat(this.controller.isLocked()).isEqualTo("true");
		}

	}

	@SpringJUnitConfig(Slice.class)
	static class TestWithoutRedlock {

		@Autowired
		private Controller controller;

	}

	@JsonTest(properties = "logging.level.io.github.redlock=warn")
	@ContextConfiguration(classes = Application.class)
	static class JsonTestWithoutRedlock extends TestWithoutRedlock {

	}

	@Configuration(proxyBeanMethods = false)
	@Import(Controller.class)
	static class Slice {

	}

	@Test
	void warnsWhenPlainContextLacksAnnotation() {
		TestWithoutRedlock test = new TestWithoutRedlock();
		List<String> log = LogCapture.during(() -> {
			try {
				new TestContextManager(TestWithoutRedlock.class).prepareTestInstance(test);
			}
			catch (Exception ex) {
				throw new IllegalStateException(ex);
			}
		});
		assertThat(log).singleElement()
			.asString()
			.contains("run without a lock in this test", "Controller", "Add @AutoConfigureRedlock");
		assertThat(test.controller.isLocked()).isEqualTo("false");
		assertThatIllegalStateException().isThrownBy(test.controller::requireLock)
			.withMessageContaining("slice lacks @AutoConfigureRedlock");
	}

	/**
	 * This test reads the captured console output, because Spring Boot reinitializes the
	 * logging system when the test context starts.
	 */
	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void warnsWhenSliceLacksAnnotation(CapturedOutput output) throws Exception {
		JsonTestWithoutRedlock test = new JsonTestWithoutRedlock();
		new TestContextManager(JsonTestWithoutRedlock.class).prepareTestInstance(test);
		assertThat(output).containsOnlyOnce("run without a lock in this test").contains("Add @AutoConfigureRedlock");
		assertThat(((TestWithoutRedlock) test).controller.isLocked()).isEqualTo("false");
	}

}
