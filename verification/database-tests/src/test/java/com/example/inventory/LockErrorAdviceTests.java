/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.inventory;

import java.time.Duration;
import java.util.List;

import io.github.redlock.LockLostException;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.internal.scope.RetryEvidence;
import io.github.redlock.test.AutoConfigureRedlock;
import io.github.redlock.test.InMemoryLocks;
import org.junit.jupiter.api.Test;

import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.dao.QueryTimeoutException;
import org.springframework.test.web.servlet.MockMvc;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.context.WebApplicationContext;
import org.springframework.web.servlet.config.annotation.EnableWebMvc;

import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.not;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.get;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.content;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.header;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.status;

/**
 * Tests for the documented {@link LockErrorAdvice}.
 */
class LockErrorAdviceTests {

	private final WebApplicationContextRunner runner = new WebApplicationContextRunner()
		.withPropertyValues("redlock.mode=in-memory")
		.withUserConfiguration(Web.class, LockErrorAdvice.class);

	@Configuration(proxyBeanMethods = false)
	@EnableWebMvc
	@AutoConfigureRedlock
	static class Web {

	}

	@RestController
	static class Controller {

		@GetMapping("/")
		@DistributedLock(key = "secret-resource", waitTime = 0)
		public String get() {
			return "done";
		}

		@GetMapping("/rolled-back")
		public String rolledBack() {
			throw new LockLostException(List.of("secret-resource"), "redis1:6379 is gone", null, true);
		}

		@GetMapping("/timeout")
		public String timeout() {
			throw RetryEvidence.undoneByRollback(new QueryTimeoutException("Cannot fence secret-resource"));
		}

		@GetMapping("/lost")
		public String lost() {
			throw new LockLostException(List.of("secret-resource"), "redis1:6379 is gone", null);
		}

	}

	private static MockMvc mvc(WebApplicationContext context) {
		return MockMvcBuilders.webAppContextSetup(context).build();
	}

	@Test
	void lockFailuresAreMappedToProblemDetails() {
		this.runner.withBean(Controller.class).run((context) -> {
			MockMvc mvc = mvc(context);
			InMemoryLocks locks = context.getBean(InMemoryLocks.class);
			mvc.perform(get("/")).andExpect(status().isOk()).andExpect(content().string("done"));
			locks.hold("secret-resource", Duration.ofHours(1));
			mvc.perform(get("/"))
				.andExpect(status().isConflict())
				.andExpect(header().string("Retry-After", "1"))
				.andExpect(content().string(containsString("The resource is in use")))
				.andExpect(content().string(not(containsString("secret"))));
			locks.fail();
			mvc.perform(get("/"))
				.andExpect(status().isServiceUnavailable())
				.andExpect(header().string("Retry-After", "1"))
				.andExpect(content().string(not(containsString("node"))));
			for (String path : List.of("/rolled-back", "/timeout")) {
				mvc.perform(get(path))
					.andExpect(status().isServiceUnavailable())
					.andExpect(header().string("Retry-After", "1"))
					.andExpect(content().string(not(containsString("secret"))));
			}
			mvc.perform(get("/lost"))
				.andExpect(status().isInternalServerError())
				.andExpect(header().doesNotExist("Retry-After"))
				.andExpect(content().string(not(containsString("redis1"))));
		});
	}

}
