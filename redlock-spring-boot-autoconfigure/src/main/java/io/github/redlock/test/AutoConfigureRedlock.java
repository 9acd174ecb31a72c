/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.test;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;

/**
 * Enables in-memory locks in a test, so that no Redis server is needed. Test slices such
 * as {@code @WebMvcTest} and {@code @DataJpaTest} need this annotation, because they
 * would otherwise run annotated methods without a lock. <pre class="code">
 * &#64;WebMvcTest(PaymentController.class)
 * &#64;AutoConfigureRedlock
 * class PaymentControllerTests {
 * }
 * </pre>
 * <p>
 * With {@code @SpringBootTest}, this annotation is equivalent to setting
 * {@code redlock.mode=in-memory}. Inject {@link InMemoryLocks} to simulate contention and
 * failures. The locks are reset after each test method.
 * <p>
 * If your application sets {@code redlock.fencing.jdbc.enabled=true}, you do not have to
 * unset it for a slice without a transaction manager, such as {@code @WebMvcTest}. Such a
 * slice ignores the property.
 *
 * @since 1.0.0
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@ImportAutoConfiguration({ RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class,
		InMemoryLocksAutoConfiguration.class })
public @interface AutoConfigureRedlock {

}
