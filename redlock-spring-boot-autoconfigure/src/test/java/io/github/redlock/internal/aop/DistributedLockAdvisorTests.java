/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop;

import java.util.List;

import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import org.junit.jupiter.api.Test;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

class DistributedLockAdvisorTests {

	@Test
	void advisesMethodOfIntroducedInterface() throws Exception {
		DistributedLockAdvisor advisor = new DistributedLockAdvisor(() -> mock(Redlock.class),
				new DefaultListableBeanFactory(), List::of);
		ProxyFactory proxy = new ProxyFactory(Introduced.class);
		proxy.addAdvisor(advisor);
		assertThat(proxy.getInterceptorsAndDynamicInterceptionAdvice(Introduced.class.getMethod("run"), Target.class))
			.containsExactly(advisor.getAdvice());
	}

	@Test
	void advisorsOfDifferentContextsShareTheProxyClass() {
		assertThat(lockedProxy()).hasSameClassAs(lockedProxy());
	}

	private static Object lockedProxy() {
		ProxyFactory proxy = new ProxyFactory(new Locked());
		proxy.addAdvisor(
				new DistributedLockAdvisor(() -> mock(Redlock.class), new DefaultListableBeanFactory(), List::of));
		return proxy.getProxy();
	}

	static class Locked {

		@DistributedLock
		void run() {
		}

	}

	interface Introduced {

		@DistributedLock
		void run();

	}

	static class Target {

	}

}
