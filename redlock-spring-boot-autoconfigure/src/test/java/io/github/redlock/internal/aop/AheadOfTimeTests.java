/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop;

import java.io.File;

import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.LockFailurePolicy;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockProperties;
import io.github.redlock.internal.aop.key.LockKeyRoot;
import org.junit.jupiter.api.Test;

import org.springframework.aot.generate.DefaultGenerationContext;
import org.springframework.aot.generate.InMemoryGeneratedFiles;
import org.springframework.aot.generate.NameGenerator;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.predicate.RuntimeHintsPredicates;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.aot.ApplicationContextAotGenerator;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.javapoet.ClassName;
import org.springframework.mock.env.MockEnvironment;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the runtime hints that AOT processing generates.
 */
class AheadOfTimeTests {

	static class Service {

		@DistributedLock(key = "#id", onContention = LockFailurePolicy.FALLBACK, fallback = "busy")
		public String run(String id) {
			return "ran";
		}

		private String busy(String id) {
			return "busy";
		}

		String other() {
			return "";
		}

	}

	private static RuntimeHints hints() {
		DefaultGenerationContext generation = new DefaultGenerationContext(
				new NameGenerator(ClassName.get("com.example", "Application")), new InMemoryGeneratedFiles());
		try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
			MockEnvironment environment = new MockEnvironment();
			environment.setProperty("redlock.mode", "in-memory");
			environment.setProperty("redlock.sets.other.key-prefix", "x");
			context.setEnvironment(environment);
			context.register(RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class);
			context.registerBean(Service.class);
			new ApplicationContextAotGenerator().processAheadOfTime((GenericApplicationContext) context, generation);
		}
		generation.writeGeneratedContent();
		return generation.getRuntimeHints();
	}

	@Test
	void registersHintForBindingNodeFromAddress() throws Exception {
		assertThat(RuntimeHintsPredicates.reflection()
			.onMethodInvocation(RedlockProperties.Node.class.getMethod("of", String.class))).accepts(hints());
	}

	@Test
	void registersHintsForScriptsExpressionsAndFallbacks() throws Exception {
		RuntimeHints hints = hints();
		String scripts = "io/github/redlock/internal/redis/script/";
		assertThat(new File("src/main/resources", scripts).list()).isNotEmpty()
			.allMatch((script) -> RuntimeHintsPredicates.resource().forResource(scripts + script).test(hints));
		assertThat(RuntimeHintsPredicates.reflection().onType(redis.clients.jedis.Connection.class)).accepts(hints);
		assertThat(RuntimeHintsPredicates.reflection()
			.onMethodInvocation(Service.class.getDeclaredMethod("busy", String.class))).accepts(hints);
		assertThat(RuntimeHintsPredicates.reflection().onMethodInvocation(LockKeyRoot.class.getMethod("getTarget")))
			.accepts(hints);
		assertThat(RuntimeHintsPredicates.reflection().onMethodInvocation(Service.class.getMethod("run", String.class)))
			.as("annotated method")
			.accepts(hints);
	}

}
