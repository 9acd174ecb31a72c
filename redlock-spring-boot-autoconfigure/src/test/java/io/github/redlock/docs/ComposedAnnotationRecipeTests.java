/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.docs;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.List;

import io.github.redlock.CurrentLock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.test.AutoConfigureRedlock;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.core.annotation.AliasFor;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs the recipe for custom lock annotations. */
@SpringJUnitConfig({ AopAutoConfiguration.class, ComposedAnnotationRecipeTests.Accounts.class })
@AutoConfigureRedlock
class ComposedAnnotationRecipeTests {

	@Test
	void composedAnnotationCombinesLockNameWithKey(@Autowired Accounts accounts) {
		assertThat(accounts.resources("alice")).containsExactly("account:alice");
	}

	@Target(ElementType.METHOD)
	@Retention(RetentionPolicy.RUNTIME)
	@DistributedLock(name = "account", waitTimeString = "5s")
	public @interface AccountLock {

		@AliasFor(annotation = DistributedLock.class)
		String[] key();

	}

	static class Accounts {

		@AccountLock(key = "#id")
		public List<String> resources(String id) {
			return CurrentLock.get().resources();
		}

	}

}
