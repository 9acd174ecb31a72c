/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

import ch.qos.logback.classic.Level;
import io.github.redlock.CurrentLock;
import io.github.redlock.LockHandle;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.LockLossPolicy;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.LogCapture;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Mono;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.target.HotSwappableTargetSource;
import org.springframework.aop.target.SingletonTargetSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.test.context.bean.override.convention.TestBean;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.context.bean.override.mockito.MockitoSpyBean;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyCollection;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.BDDMockito.given;
import static org.mockito.BDDMockito.willReturn;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;

/**
 * Tests overriding a bean that has locked methods, and overriding the {@link Redlock}
 * bean.
 */
class BeanOverrideTests {

	@Configuration(proxyBeanMethods = false)
	@ImportAutoConfiguration({ RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class,
			AopAutoConfiguration.class })
	@Import({ Service.class, Caller.class })
	static class Application {

	}

	static class Service {

		@DistributedLock(key = "#id")
		public String book(String id) {
			return "booked " + id + " " + CurrentLock.find().isPresent();
		}

		@DistributedLock(key = "#id")
		public Mono<String> bookOnSubscription(String id) {
			return Mono.just("booked " + id);
		}

		@DistributedLock(key = "#id", onLost = LockLossPolicy.INTERRUPT)
		public CompletableFuture<String> bookLater(String id) {
			return CompletableFuture.completedFuture("booked " + id);
		}

	}

	static class Caller {

		private final Service service;

		Caller(Service service) {
			this.service = service;
		}

		String call() {
			return this.service.book("1");
		}

	}

	@Nested
	@SpringBootTest(classes = Application.class, properties = "redlock.mode=in-memory")
	class MockedService {

		@MockitoBean
		private Service service;

		@Autowired
		private Caller caller;

		@Test
		void returnsStubbedValue() {
			given(this.service.book(any())).willReturn("stubbed");
			assertThat(this.caller.call()).isEqualTo("stubbed");
		}

	}

	@Nested
	@SpringBootTest(classes = Application.class, properties = "redlock.mode=in-memory")
	class SpiedService {

		@MockitoSpyBean
		private Service service;

		@Autowired
		private Caller caller;

		@Test
		void spyAcquiresLockAndRecordsCall() {
			assertThat(this.caller.call()).isEqualTo("booked 1 true");
			verify(this.service).book("1");
		}

	}

	@Nested
	@SpringBootTest(classes = Application.class, properties = "redlock.mode=in-memory")
	class ServiceReplacedByTestBean {

		@TestBean
		private Service service;

		@Autowired
		private Caller caller;

		static Service service() {
			return new Service();
		}

		@Test
		void replacementBeanRunsWithoutLock() {
			assertThat(this.caller.call()).isEqualTo("booked 1 false");
		}

	}

	@Nested
	@SpringBootTest(classes = Application.class)
	class MockedRedlock {

		@MockitoBean
		private Redlock redlock;

		@Autowired
		private Service service;

		@Test
		void annotatedMethodFailsAndNamesAlternative() {
			assertThatIllegalStateException().isThrownBy(() -> this.service.book("1"))
				.withMessageContainingAll("mock", "@AutoConfigureRedlock");
			assertThat(this.service.bookLater("1")).isCompletedExceptionally();
		}

	}

	@Nested
	@SpringBootTest(classes = Application.class, properties = "redlock.mode=in-memory")
	class SpiedRedlock {

		@MockitoSpyBean
		private Redlock redlock;

		@Autowired
		private Service service;

		@Test
		void spyAcquiresLockAndRecordsCall() {
			assertThat(this.service.book("1")).isEqualTo("booked 1 true");
			verify(this.redlock).acquire(eq(List.of("1")), any());
		}

		@Test
		void mockedHandleIsRejectedAndReleased() {
			LockHandle lock = mock(LockHandle.class);
			willReturn(lock).given(this.redlock).acquire(anyCollection(), any());
			assertThatIllegalStateException().isThrownBy(() -> this.service.book("1"))
				.withMessageContaining("original handle");
			verify(lock).releaseAsync();
		}

		@Test
		void futureFailsInsteadOfHangingIfHandleIsRejected() {
			willReturn(CompletableFuture.completedFuture(mock(LockHandle.class))).given(this.redlock)
				.acquireAsync(anyCollection(), any());
			assertThatExceptionOfType(ExecutionException.class)
				.isThrownBy(() -> this.service.bookLater("1").get(20, TimeUnit.SECONDS))
				.withMessageContaining("original handle");
		}

	}

	@Nested
	class ProxiedRedlock {

		private final Redlock client = new FakeCluster(3).client();

		@ParameterizedTest
		@CsvSource({ "true, false", "false, false", "true, true" })
		void annotatedMethodReentersLockOfCallback(boolean singleton, boolean opaque) {
			ProxyFactory proxy = new ProxyFactory();
			proxy.addInterface(Redlock.class);
			proxy.setOpaque(opaque);
			proxy.setTargetSource(
					singleton ? new SingletonTargetSource(this.client) : new HotSwappableTargetSource(this.client));
			Redlock redlock = (Redlock) proxy.getProxy();
			ProxyFactory service = new ProxyFactory(new Service());
			service.addAdvisor(new DistributedLockAdvisor(() -> redlock, new DefaultListableBeanFactory(), List::of));
			String result = redlock.using("1", (lock) -> ((Service) service.getProxy()).book("1"));
			assertThat(result).isEqualTo("booked 1 true");
		}

	}

	@Nested
	class ManuallyRegisteredSingleton {

		@Test
		void beanRegisteredAsExistingInstanceRunsWithoutLock() {
			List<String> log = LogCapture.during(Level.INFO, () -> new ApplicationContextRunner()
				.withConfiguration(
						AutoConfigurations.of(DistributedLockAutoConfiguration.class, AopAutoConfiguration.class))
				.withBean(Redlock.class, () -> new FakeCluster(3).client())
				.withBean(Service.class)
				.withInitializer((context) -> context.addBeanFactoryPostProcessor((beanFactory) -> {
					beanFactory.registerSingleton(beanFactory.getBeanNamesForType(Service.class)[0], new Service());
				}))
				.run((context) -> {
					assertThat(context).hasNotFailed();
					assertThat(context.getBean(Service.class).book("1")).isEqualTo("booked 1 false");
				}));
			assertThat(log).filteredOn((line) -> line.contains("was registered as an existing instance")).hasSize(1);
		}

	}

}
