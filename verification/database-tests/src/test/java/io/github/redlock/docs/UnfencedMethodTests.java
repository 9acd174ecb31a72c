/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.docs;

import org.junit.jupiter.api.Test;
import org.mockito.exceptions.verification.NoInteractionsWanted;

import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Checks that the test from the testing guide fails for a method without
 * {@code @Transactional}. Such a method also throws a {@code LockLostException}, from the
 * repository's own transaction, but only after its body has begun to run.
 */
class UnfencedMethodTests extends FencingTests {

	@Test
	@Override
	void rejectsFormerHolder() {
		assertThatExceptionOfType(NoInteractionsWanted.class).isThrownBy(super::rejectsFormerHolder);
	}

	@TestConfiguration(proxyBeanMethods = false)
	static class WithoutTransaction {

		@Bean
		@Primary
		AccountService accountService() {
			return new AccountService();
		}

	}

}
