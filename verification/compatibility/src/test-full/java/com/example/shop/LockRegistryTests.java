/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.shop;

import java.util.concurrent.locks.Lock;

import com.example.shop.Shops.Driver;
import io.github.redlock.Redlock;
import io.github.redlock.adapter.RedlockLockRegistry;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the {@link RedlockLockRegistry} with Spring Integration 6 and 7. */
class LockRegistryTests {

	@Test
	void tryLockFailsWhileAnotherInstanceHoldsLock() throws Exception {
		try (Shops shops = new Shops().onServers(Driver.DEFAULT)) {
			Lock first = new RedlockLockRegistry(shops.start().getBean(Redlock.class), "shop").obtain("a");
			Lock second = new RedlockLockRegistry(shops.start().getBean(Redlock.class), "shop").obtain("a");
			first.lock();
			assertThat(second.tryLock()).isFalse();
			first.unlock();
			assertThat(second.tryLock()).isTrue();
			second.unlock();
		}
	}

}
