/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.key;

import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.List;

import io.github.redlock.internal.core.options.LockRules.DistinctResources;
import io.github.redlock.support.Jvm;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Test;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.util.ClassUtils;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests keys with SpEL's compiler, which can be enabled only when a JVM starts. */
class CompilerModeTests {

	@Test
	void additionOfIntegersDoesNotTruncateLaterLong() throws Exception {
		Process process = new ProcessBuilder(
				Jvm.command(Additions.class, "-XX:TieredStopAtLevel=1", "-Dspring.expression.compiler.mode=mixed"))
			.redirectErrorStream(true)
			.start();
		assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
			.contains("[5000000001]");
	}

	interface Additions {

		List<String> next(Number id);

		static void main(String[] args) {
			Method method = ClassUtils.getMethod(Additions.class, "next", Number.class);
			LockKeyExpression key = LockKeyExpression.parse("#p0 + 1",
					new AnnotatedMethod(method, method, new MethodDescription(method)), null);
			DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
			MethodInterceptor evaluation = (invocation) -> {
				DistinctResources resources = new DistinctResources("");
				key.evaluate(invocation, beans, resources);
				return resources.toList();
			};
			Additions additions = ProxyFactory.getProxy(Additions.class, evaluation);
			// SpEL compiles an expression after 100 evaluations.
			for (int i = 0; i < 300; i++) {
				additions.next(i);
			}
			System.out.println(additions.next(5_000_000_000L));
		}

	}

}
