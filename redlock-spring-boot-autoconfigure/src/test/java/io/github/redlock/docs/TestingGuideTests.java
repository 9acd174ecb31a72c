/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.docs;

import java.time.Duration;
import java.util.List;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.library.ProxyRules;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.test.InMemoryLocks;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Runs the examples of the testing guide that do not need a Spring Boot application. The
 * other examples are in the {@code com.example} package.
 */
class TestingGuideTests {

	@Test
	void returnsEmptyIfLockIsHeld() {
		try (InMemoryLocks locks = InMemoryLocks.create()) {
			locks.hold("report", Duration.ofMinutes(1));
			assertThat(locks.getRedlock().tryAcquire("report")).isEmpty();
		}
	}

	@Test
	void lockedMethodsAreNotSelfInvoked() {
		ProxyRules
			.no_classes_should_directly_call_other_methods_declared_in_the_same_class_that_are_annotated_with(
					DistributedLock.class)
			.check(new ClassFileImporter().importPackages("com.example"));
	}

	@Test
	void ruleDetectsSelfInvocation() {
		assertThatExceptionOfType(AssertionError.class)
			.isThrownBy(() -> ProxyRules
				.no_classes_should_directly_call_other_methods_declared_in_the_same_class_that_are_annotated_with(
						DistributedLock.class)
				.check(new ClassFileImporter().importClasses(Checkout.class)))
			.withMessageContainingAll("Checkout.payAll", "Checkout.pay(");
	}

	static class Checkout {

		void payAll(List<String> orders) {
			for (String order : orders) {
				pay(order);
			}
		}

		@DistributedLock(key = "#order")
		public void pay(String order) {
		}

	}

}
