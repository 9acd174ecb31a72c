/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.aot;

import java.lang.reflect.Method;
import java.util.AbstractCollection;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.internal.boot.aot.library.Envelope;
import io.github.redlock.internal.boot.aot.shop.Shop;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.aot.generate.DefaultGenerationContext;
import org.springframework.aot.generate.InMemoryGeneratedFiles;
import org.springframework.aot.generate.NameGenerator;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.TypeReference;
import org.springframework.aot.hint.predicate.RuntimeHintsPredicates;
import org.springframework.beans.factory.aot.AotServices;
import org.springframework.beans.factory.aot.BeanFactoryInitializationAotProcessor;
import org.springframework.beans.factory.aot.BeanFactoryInitializationCode;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.javapoet.ClassName;
import org.springframework.mock.env.MockEnvironment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;
import static org.mockito.Mockito.mock;

/** Tests for {@link LockedMethodAotProcessor}. */
class LockedMethodAotProcessorTests {

	private static final RuntimeHints HINTS = process(Shop.class.getClassLoader());

	private static RuntimeHints process(ClassLoader classLoader) {
		DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
		beans.setBeanClassLoader(classLoader);
		beans.registerSingleton("environment", new MockEnvironment().withProperty("ticket.key", "#ticket.seat"));
		AutoConfigurationPackages.register(beans, Shop.class.getPackageName());
		beans.registerBeanDefinition("names", new RootBeanDefinition(Shop.namesClass()));
		beans.registerBeanDefinition("elsewhere", new RootBeanDefinition(BeanOfOtherPackage.class));
		DefaultGenerationContext generation = new DefaultGenerationContext(
				new NameGenerator(ClassName.get("com.example", "Application")), new InMemoryGeneratedFiles());
		AotServices.factories()
			.load(BeanFactoryInitializationAotProcessor.class)
			.stream()
			.filter(LockedMethodAotProcessor.class::isInstance)
			.forEach((processor) -> processor.processAheadOfTime(beans)
				.applyTo(generation, mock(BeanFactoryInitializationCode.class)));
		return generation.getRuntimeHints();
	}

	static Stream<Arguments> members() {
		return Stream.of(arguments(Shop.Invoice.class, "getCustomer"), arguments(Shop.Customer.class, "getName"),
				arguments(Shop.Line.class, "sku"), arguments(Shop.Sku.class, "value"),
				arguments(Shop.Item.class, "getId"), arguments(Shop.Part.class, "getId"),
				arguments(Shop.Created.class, "getAccountId"), arguments(Envelope.Simple.class, "getPayload"),
				arguments(Shop.Letter.class, "getText"), arguments(AbstractCollection.class, "toString"),
				arguments(Shop.Ticket.class, "lockKey"), arguments(Shop.Ticket.class, "getSeat"),
				arguments(Shop.namesClass(), "of"), arguments(Shop.Naming.class, "of"), arguments(Math.class, "abs"),
				arguments(Method.class, "getName"), arguments(Shop.Job.class, "isUrgent"),
				arguments(Shop.User.class, "getId"), arguments(Map.Entry.class, "getKey"),
				arguments(List.class, "contains"));
	}

	@ParameterizedTest
	@MethodSource("members")
	void registersMethod(Class<?> type, String name) {
		assertThat(methods(type, name)).isNotEmpty().allMatch((method) -> isInvocable(method, HINTS));
	}

	@Test
	void registersFieldsAndConstructors() throws Exception {
		assertThat(RuntimeHintsPredicates.reflection().onFieldAccess(Shop.Job.class.getField("permits")))
			.accepts(HINTS);
		assertThat(RuntimeHintsPredicates.reflection().onConstructorInvocation(StringBuilder.class.getConstructor()))
			.accepts(HINTS);
	}

	@Test
	void registersLockedClassesWithTheirSupertypes() {
		assertThat(List.of(Shop.Hidden.class, Shop.anonymous().getClass(), BeanOfOtherPackage.class, Shop.Base.class,
				LongConsumer.class))
			.allMatch((type) -> showsDeclaredMethods(type, HINTS));
		assertThat(showsDeclaredMethods(Shop.Customer.class, HINTS)).isFalse();
		assertThat(showsDeclaredMethods(Shop.Inactive.class, HINTS)).isFalse();
	}

	@Test
	void omitsMethodThatNoExpressionNames() {
		assertThat(methods(Shop.Customer.class, "getAddress")).noneMatch((method) -> isInvocable(method, HINTS));
	}

	/** The other collections of the JDK are called through these types. */
	@ParameterizedTest
	@ValueSource(classes = { ArrayList.class, HashSet.class, ConcurrentHashMap.class, Collection.class, List.class,
			Set.class, Map.class, AbstractCollection.class, AbstractMap.class })
	void registersUsualCollectionsWithTheirSupertypes(Class<?> type) throws Exception {
		assertThat(type.getDeclaredMethod("size")).matches((method) -> isInvocable(method, HINTS));
	}

	/** With such a hint, Jackson could no longer serialize these collections. */
	@Test
	void omitsCollectionsWithArrayConstructors() {
		assertThat(Stream.of(List.of(1, 2, 3), Set.of(1, 2, 3), Arrays.asList(1, 2, 3)))
			.allMatch((each) -> HINTS.reflection().getTypeHint(each.getClass()) == null);
	}

	@Test
	void classThatCannotBeLoadedDoesNotFailTheBuild() {
		RuntimeHints hints = process(new ClassLoader(Shop.class.getClassLoader()) {

			@Override
			protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
				if (name.equals(Shop.Created.class.getName())) {
					throw new NoClassDefFoundError("com/example/Optional");
				}
				return super.loadClass(name, resolve);
			}

		});
		assertThat(showsDeclaredMethods(Shop.Hidden.class, hints)).isTrue();
	}

	private static boolean showsDeclaredMethods(Class<?> type, RuntimeHints hints) {
		return RuntimeHintsPredicates.reflection()
			.onType(TypeReference.of(type.getName()))
			.withMemberCategory(MemberCategory.INVOKE_DECLARED_METHODS)
			.test(hints);
	}

	private static List<Method> methods(Class<?> type, String name) {
		return Stream.of(type.getDeclaredMethods()).filter((method) -> method.getName().equals(name)).toList();
	}

	private static boolean isInvocable(Method method, RuntimeHints hints) {
		return RuntimeHintsPredicates.reflection().onMethodInvocation(method).test(hints);
	}

	static class BeanOfOtherPackage {

		@DistributedLock
		void run() {
		}

	}

}
