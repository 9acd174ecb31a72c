/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.github.redlock.CurrentLock;
import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.support.FakeCluster.Recorder;
import io.github.redlock.support.FakeCluster;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Test;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.support.ApplicationObjectSupport;
import org.springframework.core.annotation.AliasFor;
import org.springframework.samples.redlock.SampleService;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/**
 * Tests methods annotated with {@code @DistributedLock} against simulated Redis nodes.
 */
class DistributedLockTests {

	private final FakeCluster cluster = new FakeCluster(3);

	private final Recorder recorder = new Recorder();

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(DistributedLockAutoConfiguration.class, AopAutoConfiguration.class))
		.withBean(Redlock.class, () -> this.cluster.client((builder) -> builder.listener(this.recorder)))
		.withPropertyValues("app.name=prod", "app.ttl=7s", "app.unit=shop");

	/** The locks that were held while the annotated methods ran. */
	private static final List<LockHandle> captured = new ArrayList<>();

	private interface BeanTest<T> {

		void accept(T bean) throws Exception;

	}

	private <T> void with(Class<T> type, BeanTest<T> test) {
		captured.clear();
		this.runner.withBean(type).run((context) -> {
			assertThat(context).hasNotFailed();
			test.accept(context.getBean(type));
		});
	}

	private static void captureLock() {
		captured.add(CurrentLock.get());
	}

	private static List<String> capturedResources() {
		return captured.stream().flatMap((lock) -> lock.resources().stream()).toList();
	}

	public record Order(String id, List<String> items) {
	}

	static class Keys {

		@DistributedLock(key = "'order:' + #order.id")
		public void byName(Order order) {
			captureLock();
		}

		@DistributedLock(key = "#p0 + '-' + #a1")
		public void byPosition(String first, int second) {
			captureLock();
		}

		@DistributedLock(key = "#root.method.name + #root.target.prefix + #root.targetClass.simpleName + #root.args[0]")
		public void byRoot(String argument) {
			captureLock();
		}

		public String getPrefix() {
			return "/";
		}

		@DistributedLock(key = "@names.shop")
		public void byBean() {
			captureLock();
		}

		@DistributedLock(key = "nightly-report")
		public void literal() {
			captureLock();
		}

		@DistributedLock(key = "user-#{#id}")
		public void template(long id) {
			captureLock();
		}

		@DistributedLock(key = "'order#' + #id")
		public void literalWithHash(long id) {
			captureLock();
		}

		@DistributedLock(name = "order", key = "#id")
		public void named(long id) {
			captureLock();
		}

		@DistributedLock(name = "report")
		public void nameOnly() {
			captureLock();
		}

		@DistributedLock
		public void nothing() {
			captureLock();
		}

		@DistributedLock(name = "account", key = { "#from", "#to" })
		public void several(String from, String to) {
			captureLock();
		}

		@DistributedLock(key = "#order.items")
		public void collection(Order order) {
			captureLock();
		}

		@DistributedLock(key = "#ids")
		public void array(long[] ids) {
			captureLock();
		}

		@DistributedLock(name = "${app.unit}", key = "'${app.name}:' + #id")
		public void placeholders(long id) {
			captureLock();
		}

		@DistributedLock(key = "${app.name}-report")
		public void placeholderInLiteral() {
			captureLock();
		}

		@DistributedLock(key = "#list[0]")
		public void keyOfAMutatedArgument(List<String> list) {
			captureLock();
			list.set(0, "changed");
		}

	}

	public static class Names {

		public String getShop() {
			return "corner-shop";
		}

	}

	@Test
	void evaluatesKeyExpressionsToResourceNames() {
		this.runner.withBean("names", Names.class).withBean(Keys.class).run((context) -> {
			Keys keys = context.getBean(Keys.class);
			captured.clear();
			keys.byName(new Order("42", List.of()));
			keys.byPosition("a", 1);
			keys.byRoot("x");
			keys.byBean();
			keys.literal();
			keys.template(7);
			keys.literalWithHash(8);
			keys.named(9);
			keys.nameOnly();
			keys.nothing();
			keys.placeholders(5);
			keys.placeholderInLiteral();
			assertThat(capturedResources()).containsExactly("order:42", "a-1", "byRoot/Keysx", "corner-shop",
					"nightly-report", "user-7", "order#8", "order:9", "report", Keys.class.getName() + ".nothing",
					"shop:prod:5", "prod-report");
		});
	}

	@Test
	void severalKeysAreLockedTogetherByOneLock() {
		with(Keys.class, (keys) -> {
			keys.several("a", "b");
			keys.several("a", "a");
			keys.collection(new Order("1", List.of("x", "y")));
			keys.array(new long[] { 1, 2 });
			assertThat(captured).extracting(LockHandle::resources)
				.containsExactly(List.of("account:a", "account:b"), List.of("account:a"), List.of("x", "y"),
						List.of("1", "2"));
		});
	}

	@Test
	void evaluatesKeyOnceBeforeMethodRuns() {
		with(Keys.class, (keys) -> {
			keys.keyOfAMutatedArgument(new ArrayList<>(List.of("original")));
			assertThat(capturedResources()).containsExactly("original");
			assertThat(this.cluster.holding("original")).isZero();
		});
	}

	static class BadAtRuntime {

		@DistributedLock(key = "#order.id")
		public void pay(Order order) {
			throw new AssertionError("ran without a lock");
		}

	}

	@Test
	void invalidKeyFailsWithoutRunningMethod() {
		with(BadAtRuntime.class, (bean) -> {
			assertThatIllegalArgumentException().isThrownBy(() -> bean.pay(new Order(null, List.of())))
				.withMessageContaining("#order.id")
				.withMessageContaining("BadAtRuntime.pay(Order)")
				.withMessageContaining("null");
			assertThatIllegalArgumentException().isThrownBy(() -> bean.pay(new Order("  ", List.of())))
				.withMessageContaining("blank");
			assertThatIllegalArgumentException().isThrownBy(() -> bean.pay(null))
				.withMessageContaining("BadAtRuntime.pay(Order)");
		});
		with(Keys.class,
				(keys) -> assertThatIllegalArgumentException()
					.isThrownBy(() -> keys.collection(new Order("1", List.of())))
					.withMessageContaining("empty"));
	}

	static class Times {

		@DistributedLock(key = "a", ttl = 10_000)
		public void millis() {
			captureLock();
		}

		@DistributedLock(key = "a", ttl = 2, timeUnit = TimeUnit.MINUTES)
		public void unit() {
			captureLock();
		}

		@DistributedLock(key = "a", ttlString = "10s")
		public void text() {
			captureLock();
		}

		@DistributedLock(key = "a", ttlString = "PT20S")
		public void iso() {
			captureLock();
		}

		@DistributedLock(key = "a", ttlString = "15", timeUnit = TimeUnit.SECONDS)
		public void number() {
			captureLock();
		}

		@DistributedLock(key = "a", ttlString = "${app.ttl}")
		public void placeholder() {
			captureLock();
		}

		@DistributedLock(key = "a")
		public void unset() {
			captureLock();
		}

	}

	@Test
	void readsTtlFromNumberStringOrDefault() {
		with(Times.class, (times) -> {
			times.millis();
			times.unit();
			times.text();
			times.iso();
			times.number();
			times.placeholder();
			times.unset();
			assertThat(captured).extracting((lock) -> lock.ttl().toSeconds())
				.containsExactly(10L, 120L, 10L, 20L, 15L, 7L, 30L);
		});
	}

	static class Worker {

		@DistributedLock(key = "a", waitTime = 0)
		public void runWithoutWaiting() {
		}

		@DistributedLock(key = "a", waitTimeString = "3s")
		public void runWithWaitTime() {
		}

	}

	private Duration elapsed() {
		return this.cluster.time().elapsed();
	}

	@Test
	void waitTimeOfTheAnnotationIsUsed() {
		this.cluster.nodes().forEach((node) -> node.hold("a", "other-client", Duration.ofHours(1)));
		with(Worker.class, (worker) -> {
			Duration start = elapsed();
			assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(worker::runWithoutWaiting);
			assertThat(elapsed()).isEqualTo(start);
			assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(worker::runWithWaitTime);
			assertThat(elapsed().minus(start)).isEqualTo(Duration.ofSeconds(3));
		});
	}

	static class Outer {

		private final Inner inner;

		Outer(Inner inner) {
			this.inner = inner;
		}

		@DistributedLock(key = "a")
		public void nestedSame() {
			captureLock();
			this.inner.same();
			captureLock();
		}

		@DistributedLock(key = "a")
		public void nestedOther() {
			captureLock();
			this.inner.other();
			captureLock();
		}

		@DistributedLock(key = { "'a'", "'b'" })
		public void nestedSubset() {
			captureLock();
			this.inner.same();
		}

		@DistributedLock(key = "b")
		public void nestedOverlap() {
			this.inner.both();
		}

		@DistributedLock(key = "a")
		public void nestedBackAgain() {
			captureLock();
			this.inner.otherThen(() -> this.inner.same());
		}

		@DistributedLock(key = "a")
		public void nestedUnion() {
			captureLock();
			this.inner.otherThen(() -> this.inner.both());
		}

		@DistributedLock(key = "a", ttl = 1000, autoExtend = false)
		public void nestedAfter(Runnable action) {
			action.run();
			this.inner.same();
		}

	}

	static class Inner {

		@DistributedLock(key = "a")
		public void same() {
			captureLock();
		}

		@DistributedLock(key = "b")
		public void other() {
			captureLock();
		}

		@DistributedLock(key = "b")
		public void otherThen(Runnable action) {
			captureLock();
			action.run();
			captureLock();
		}

		@DistributedLock(key = { "'a'", "'b'" })
		public void both() {
			captureLock();
		}

	}

	private void withOuter(BeanTest<Outer> test) {
		captured.clear();
		this.runner.withBean(Inner.class)
			.withBean(Outer.class)
			.run((context) -> test.accept(context.getBean(Outer.class)));
	}

	@Test
	void nestedCallReentersLockOnSameResource() {
		withOuter((outer) -> {
			outer.nestedSame();
			outer.nestedSubset();
			assertThat(captured).hasSize(5);
			assertThat(captured.get(0)).isSameAs(captured.get(1)).isSameAs(captured.get(2));
			assertThat(captured.get(3)).isSameAs(captured.get(4));
			this.cluster.time().advance(Duration.ofMillis(1));
			assertThat(this.recorder.events("acquired")).hasSize(2);
			assertThat(this.recorder.events("released")).hasSize(2);
		});
	}

	@Test
	void releasesNestedLocksOnDifferentResourcesInReverseOrder() {
		withOuter((outer) -> {
			outer.nestedOther();
			assertThat(capturedResources()).containsExactly("a", "b", "a");
			this.cluster.time().advance(Duration.ofMillis(1));
			assertThat(this.recorder.events()).containsExactly("acquired [a]", "acquired [b]", "released [b] true",
					"released [a] true");
		});
	}

	@Test
	void currentLockReturnsInnermostLock() {
		withOuter((outer) -> {
			outer.nestedBackAgain();
			assertThat(capturedResources()).containsExactly("a", "b", "a", "b");
			assertThat(captured.get(2)).isSameAs(captured.get(0));
			assertThat(CurrentLock.find()).isEmpty();
			assertThatIllegalStateException().isThrownBy(CurrentLock::get).withMessageContaining("proxy");
		});
	}

	@Test
	void nestedCallWithPartiallyHeldResourcesFailsImmediately() {
		withOuter((outer) -> {
			assertThatIllegalStateException().isThrownBy(outer::nestedOverlap)
				.withMessageContaining("[b]")
				.withMessageContaining("[a, b]");
			assertThat(elapsed()).isZero();
		});
	}

	@Test
	void nestedCallReentersSeveralLocksThatCoverItsResources() {
		withOuter((outer) -> {
			outer.nestedUnion();
			assertThat(captured).hasSize(4);
			assertThat(captured.get(2)).as("most recently acquired lock").isSameAs(captured.get(1));
			assertThat(elapsed()).isZero();
		});
	}

	@Test
	void nestedCallDoesNotReenterLostLock() {
		withOuter((outer) -> {
			assertThatExceptionOfType(LockLostException.class)
				.isThrownBy(() -> outer.nestedAfter(() -> this.cluster.time().pause(Duration.ofSeconds(2))));
			assertThat(captured).isEmpty();
		});
	}

	@DistributedLock(name = "class-level")
	static class OnClass {

		public void locked() {
			captureLock();
		}

		@DistributedLock(name = "own")
		public void own() {
			captureLock();
		}

		void packagePrivate() {
			assertThat(CurrentLock.find()).isEmpty();
		}

		@Override
		public String toString() {
			return "OnClass";
		}

	}

	static class SubClass extends OnClass {

		@Override
		public void locked() {
			captureLock();
		}

	}

	interface Api {

		@DistributedLock(key = "#id")
		void onInterface(String id);

	}

	static class Implementation implements Api {

		@Override
		public void onInterface(String id) {
			captureLock();
		}

	}

	abstract static class Generic<T> {

		@DistributedLock(key = "#p0")
		public abstract void handle(T value);

	}

	static class Bridged extends Generic<String> {

		@Override
		public void handle(String value) {
			captureLock();
		}

	}

	@Retention(RetentionPolicy.RUNTIME)
	@Target(ElementType.METHOD)
	@DistributedLock(name = "composed", ttl = 5000)
	@interface Composed {

		@AliasFor(annotation = DistributedLock.class, attribute = "key")
		String[] key() default {};

	}

	static class WithComposed {

		@Composed(key = "#id")
		public void run(long id) {
			captureLock();
		}

	}

	@Test
	void findsAnnotationOnClassInterfaceSuperclassBridgeMethodOrComposedAnnotation() {
		with(OnClass.class, (bean) -> {
			bean.locked();
			bean.own();
			bean.packagePrivate();
			assertThat(capturedResources()).containsExactly("class-level", "own");
		});
		with(SubClass.class, (bean) -> {
			bean.locked();
			assertThat(capturedResources()).containsExactly("class-level");
		});
		with(Implementation.class, (bean) -> {
			bean.onInterface("i");
			assertThat(capturedResources()).containsExactly("i");
		});
		with(Bridged.class, (bean) -> {
			((Generic<String>) bean).handle("g");
			assertThat(capturedResources()).containsExactly("g");
		});
		with(WithComposed.class, (bean) -> {
			bean.run(3);
			assertThat(capturedResources()).containsExactly("composed:3");
			assertThat(captured.get(0).ttl()).isEqualTo(Duration.ofSeconds(5));
		});
	}

	@Test
	void annotationIsFoundThroughAJdkProxy() {
		captured.clear();
		this.runner.withPropertyValues("spring.aop.proxy-target-class=false")
			.withBean("impl", Implementation.class)
			.run((context) -> {
				assertThat(org.springframework.aop.support.AopUtils.isJdkDynamicProxy(context.getBean("impl")))
					.isTrue();
				context.getBean(Api.class).onInterface("i");
				assertThat(capturedResources()).containsExactly("i");
			});
	}

	@DistributedLock(name = "repository")
	interface Repository {

		void save();

	}

	static class Store {

		public void save() {
			captureLock();
		}

	}

	/**
	 * Spring Data repositories and HTTP interface clients are proxies whose target object
	 * does not implement the annotated interface.
	 */
	@Test
	void findsInterfaceAnnotationThroughThirdPartyProxy() {
		captured.clear();
		this.runner.withBean(Repository.class, () -> {
			ProxyFactory factory = new ProxyFactory(new Store());
			factory.addInterface(Repository.class);
			factory.addAdvice((MethodInterceptor) (invocation) -> {
				captureLock();
				return null;
			});
			return (Repository) factory.getProxy();
		})
			.withBean("jdkProxy", Api.class, () -> (Api) Proxy.newProxyInstance(getClass().getClassLoader(),
					new Class<?>[] { Api.class }, (proxy, method, arguments) -> {
						if (method.getDeclaringClass() == Api.class) {
							captureLock();
						}
						return method.getName().equals("hashCode") ? System.identityHashCode(proxy) : null;
					}))
			.run((context) -> {
				context.getBean(Repository.class).save();
				context.getBean(Api.class).onInterface("i");
				assertThat(capturedResources()).containsExactly("repository", "i");
			});
	}

	@DistributedLock(name = "service")
	static class WithFrameworkParent extends ApplicationObjectSupport {

		public void locked() {
			captureLock();
		}

		@Override
		public String toString() {
			assertThat(CurrentLock.find()).isEmpty();
			return "not locked";
		}

	}

	@Test
	void classAnnotationDoesNotApplyToInheritedOrObjectMethods() {
		with(WithFrameworkParent.class, (bean) -> {
			bean.locked();
			assertThat(bean.toString()).isEqualTo("not locked");
			assertThat(capturedResources()).containsExactly("service");
		});
	}

	@Test
	void locksWhenAopAutoConfigurationIsDisabled() {
		captured.clear();
		this.runner.withPropertyValues("spring.aop.auto=false").withBean(Keys.class).run((context) -> {
			context.getBean(Keys.class).literal();
			assertThat(capturedResources()).containsExactly("nightly-report");
		});
	}

	interface AnnotatedMethodInterface {

		@DistributedLock(key = "declared")
		void runDeclared();

	}

	@DistributedLock(name = "type")
	interface Type {

		void ofType();

	}

	static class PlainSuperclass {

		public void runDeclared() {
			captureLock();
		}

		public void ofType() {
			captureLock();
		}

		public void own() {
			assertThat(CurrentLock.find()).isEmpty();
		}

	}

	static class InheritsImplementation extends PlainSuperclass implements AnnotatedMethodInterface, Type {

	}

	interface Wide {

		Object narrowed();

	}

	interface Narrow {

		@DistributedLock(name = "narrow")
		String narrowed();

	}

	interface Both extends Wide, Narrow {

	}

	static class Narrowed {

		public String narrowed() {
			captureLock();
			return "";
		}

	}

	static class InheritsNarrowedImplementation extends Narrowed implements Both {

	}

	@Test
	void annotationIsFoundOnAnyOfTheInterfacesThatDeclareTheMethod() {
		with(InheritsNarrowedImplementation.class, (bean) -> {
			bean.narrowed();
			assertThat(capturedResources()).containsExactly("narrow");
		});
	}

	@Test
	void findsAnnotationInApplicationUnderSpringPackage() {
		with(SampleService.class, (bean) -> assertThat(bean.isLocked()).isTrue());
	}

	@Test
	void findsInterfaceAnnotationWhenSuperclassImplementsMethod() {
		with(InheritsImplementation.class, (bean) -> {
			bean.runDeclared();
			bean.ofType();
			bean.own();
			assertThat(capturedResources()).containsExactly("declared", "type");
		});
	}

}
