/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.key;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;

import kotlin.collections.CollectionsKt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.MockedStatic;

import org.springframework.core.NativeDetector;
import org.springframework.expression.EvaluationException;
import org.springframework.expression.spel.SpelEvaluationException;
import org.springframework.expression.spel.SpelMessage;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.expression.spel.support.ReflectiveMethodResolver;
import org.springframework.expression.spel.support.ReflectivePropertyAccessor;
import org.springframework.expression.spel.support.StandardEvaluationContext;
import org.springframework.util.StringUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.params.provider.Arguments.arguments;
import static org.mockito.Mockito.mockStatic;

/**
 * Tests {@link SupertypeMethodResolver} and {@link SupertypePropertyAccessor} against the
 * results on the JVM. These tests imitate a native image by ignoring the methods of each
 * class that has no hint. The application in {@code verification/native} checks a real
 * one.
 */
class HiddenMemberTests {

	private static final Set<Class<?>> CLASSES_WITH_HINTS = Set.of(Base.class, Registered.class, Long.class,
			String.class, StringUtils.class);

	private static boolean hasHint(Method method) {
		return method.getDeclaringClass().isInterface() || method.getDeclaringClass() == Object.class
				|| CLASSES_WITH_HINTS.contains(method.getDeclaringClass());
	}

	private static Object inImage(String expression, Object root) {
		StandardEvaluationContext context = new StandardEvaluationContext(root);
		context.setMethodResolvers(List.of(new SupertypeMethodResolver() {

			@Override
			protected boolean isCandidateForInvocation(Method method, Class<?> type) {
				return hasHint(method);
			}

		}));
		context.setPropertyAccessors(List.of(new SupertypePropertyAccessor() {

			@Override
			protected boolean isCandidateForProperty(Method method, Class<?> type) {
				return hasHint(method);
			}

		}));
		return new SpelExpressionParser().parseExpression(expression).getValue(context);
	}

	private static Object onJvm(String expression, Object root) {
		return new SpelExpressionParser().parseExpression(expression).getValue(root);
	}

	static Stream<Arguments> supported() {
		Object proxy = Proxy.newProxyInstance(Labels.class.getClassLoader(), new Class<?>[] { Labels.class },
				(instance, method, arguments) -> method.toString());
		return Stream.of(arguments("isEmpty()", List.of()), arguments("empty", List.of(1)),
				arguments("get(0)", Stream.of(7).toList()), arguments("indexOf(7)", Arrays.asList(7)),
				arguments("contains(7)", Set.of(7)), arguments("get('id')", Map.of("id", 7)),
				arguments("stream().sorted().toList()", List.of(3, 1, 2)),
				arguments("isEmpty()", CollectionsKt.emptyList()), arguments("size", CollectionsKt.emptyList()),
				arguments("fileName", Path.of("a", "b")), arguments("startsWith(#root)", Path.of("a")),
				arguments("get(0)", new CopyOnWriteArrayList<>(List.of(7))),
				arguments("apply(7)", (Function<Object, String>) String::valueOf), arguments("limit", new Hidden()),
				arguments("T(String).valueOf(7L)", "unused"),
				arguments("T(org.springframework.util.StringUtils).hasText(null)", "unused"),
				arguments("tied(7)", new Registered()), arguments("name", new Hidden()),
				arguments("isActive()", new Hidden()), arguments("label('a')", new Hidden()),
				arguments("inherited(1L)", new Hidden()), arguments("kind", new Hidden()), arguments("code(1L)", proxy),
				arguments("id", proxy), arguments("code(1L)", new Registered()), arguments("active", new Registered()),
				arguments("T(Long).toString(7L)", "unused"));
	}

	@ParameterizedTest(name = "{index}: {0}")
	@MethodSource("supported")
	void givesSameResultAsJvm(String expression, Object root) {
		assertThat(inImage(expression, root)).isEqualTo(onJvm(expression, root));
	}

	@ParameterizedTest
	@ValueSource(strings = { "code(1L)", "tag(1L)", "join('a')", "label(null)", "active", "id" })
	void failsIfClassCouldAddPreferredMember(String expression) {
		assertThat(onJvm(expression, new Hidden())).isNotNull();
		assertNotFound(expression, new Hidden());
	}

	@ParameterizedTest
	@ValueSource(strings = { "getDefault()", "default" })
	void ignoresStaticMethodOfInterfaceAsJvmDoes(String expression) {
		assertThatExceptionOfType(SpelEvaluationException.class).isThrownBy(() -> onJvm(expression, new Hidden()));
		assertNotFound(expression, new Hidden());
	}

	@Test
	void failsIfOrderOfMethodsWouldDecide() {
		assertThatExceptionOfType(EvaluationException.class).isThrownBy(() -> inImage("tied(7L)", new Registered()))
			.withMessageContainingAll("tied(long)", "tied(java.lang.Object)", "Rename");
	}

	/** For these codes, the library's message names the hint to add. */
	private static void assertNotFound(String expression, Object root) {
		assertThatExceptionOfType(SpelEvaluationException.class).isThrownBy(() -> inImage(expression, root))
			.extracting(SpelEvaluationException::getMessageCode)
			.isIn(SpelMessage.METHOD_NOT_FOUND, SpelMessage.PROPERTY_OR_FIELD_NOT_READABLE);
	}

	@Test
	void prefersMostGeneralDeclaration() {
		assertThat(Supertypes.of(List.class)).containsSubsequence(Iterable.class, Collection.class);
	}

	@Test
	void searchesSupertypesOnlyInImage() {
		StandardEvaluationContext context = new StandardEvaluationContext();
		new ExpressionResolvers(null).applyTo(context);
		assertThat(context.getMethodResolvers()).hasExactlyElementsOfTypes(ReflectiveMethodResolver.class);
		assertThat(context.getPropertyAccessors()).hasExactlyElementsOfTypes(ReflectivePropertyAccessor.class);
		try (MockedStatic<NativeDetector> detector = mockStatic(NativeDetector.class)) {
			detector.when(NativeDetector::inNativeImage).thenReturn(true);
			new ExpressionResolvers(null).applyTo(context);
		}
		assertThat(context.getMethodResolvers()).hasExactlyElementsOfTypes(SupertypeMethodResolver.class);
		assertThat(context.getPropertyAccessors()).hasExactlyElementsOfTypes(SupertypePropertyAccessor.class);
	}

	public interface Labels {

		static String getDefault() {
			return "static";
		}

		default String getName() {
			return "name";
		}

		default String getKind() {
			return "getter";
		}

		default String id() {
			return "accessor";
		}

		default boolean isActive() {
			return false;
		}

		default String label(String value) {
			return "string";
		}

		default String tag(Object value) {
			return "object";
		}

		default String tag(String first, String second) {
			return "two arguments";
		}

		default String code(Object value) {
			return "object";
		}

		default String join(String... values) {
			return "several";
		}

	}

	/** Has the members that the image would prefer if it saw only what is listed. */
	public static class Base {

		public final boolean active = false;

		public final int limit = 7;

		public String kind() {
			return "accessor";
		}

		public String label(Object value) {
			return "object";
		}

		public String inherited(Object value) {
			return "inherited";
		}

	}

	public static class Hidden extends Base implements Labels {

		@Override
		public String getName() {
			return "hidden name";
		}

		@Override
		public String getKind() {
			return "hidden getter";
		}

		@Override
		public String id() {
			return "hidden accessor";
		}

		@Override
		public boolean isActive() {
			return false;
		}

		@Override
		public String label(String value) {
			return "hidden string";
		}

		@Override
		public String code(Object value) {
			return "hidden object";
		}

		@Override
		public String join(String... values) {
			return "hidden several";
		}

		@Override
		public String tag(String first, String second) {
			return "hidden";
		}

		public String tag(Long value) {
			return "added";
		}

		public String getId() {
			return "added";
		}

		public boolean getActive() {
			return true;
		}

		public String code(Long value) {
			return "added";
		}

		public String join(String value) {
			return "added";
		}

	}

	public static class Registered implements Labels {

		public String code(Number value) {
			return "added";
		}

		public String tied(long value) {
			return "primitive";
		}

		public String tied(Object value) {
			return "object";
		}

	}

}
