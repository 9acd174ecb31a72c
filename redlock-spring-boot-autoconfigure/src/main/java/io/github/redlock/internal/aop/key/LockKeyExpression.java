/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.key;

import java.lang.reflect.Array;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.github.redlock.internal.core.options.LockRules;
import io.github.redlock.internal.core.options.LockRules.DistinctResources;
import io.github.redlock.internal.core.options.MessageValues;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.expression.TypedValue;
import org.springframework.expression.common.ExpressionUtils;
import org.springframework.expression.spel.ExpressionState;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.Elvis;
import org.springframework.expression.spel.ast.InlineList;
import org.springframework.expression.spel.ast.OpPlus;
import org.springframework.expression.spel.ast.StringLiteral;
import org.springframework.expression.spel.ast.Ternary;
import org.springframework.expression.spel.support.StandardEvaluationContext;
import org.springframework.expression.spel.support.StandardTypeConverter;
import org.springframework.util.StringUtils;

/**
 * A key expression whose parts are converted to text by {@link ResourceName}. Standard
 * SpEL concatenation accepts {@code null} and calls {@code toString()} on any object, so
 * it can silently produce the wrong key.
 * <p>
 * This class evaluates the operands of {@code +}, {@code ?:} and inline lists
 * individually. SpEL evaluates all other parts of the expression, such as method
 * arguments, with a type converter that only accepts supported key types.
 *
 * @param expression the parsed key
 * @param nullPattern a pattern that finds the text "null" that SpEL inserts when it
 * concatenates a null value, or {@code null} if SpEL performs no concatenation for this
 * key
 */
public record LockKeyExpression(LockExpression expression, @Nullable Pattern nullPattern) {

	/**
	 * A key that contains none of these characters is treated as literal text, not as an
	 * expression.
	 */
	private static final String EXPRESSION_CHARACTERS = "#'\"@()[]{}";

	/**
	 * The expression used to let SpEL evaluate {@code +} when neither operand is a
	 * string. Unlike an {@code Expression}, a syntax tree is never compiled. All keys
	 * share this one, so with {@code spring.expression.compiler.mode}, code that was
	 * compiled for one key's {@code int} would truncate another key's {@code long}.
	 */
	private static final SpelNode ADDITION = LockExpression.node("#root[0] + #root[1]");

	/**
	 * Parse a key whose placeholders have been resolved.
	 * @param classLoader the application's class loader
	 * @throws io.github.redlock.RedlockConfigurationException if the key is invalid
	 */
	public static LockKeyExpression parse(String text, AnnotatedMethod method, @Nullable ClassLoader classLoader) {
		if (!StringUtils.hasText(text)) {
			throw method.description().invalid("key", text, "is blank", "Specify a value or remove the attribute");
		}
		boolean literal = isLiteral(text);
		if (literal && method.parameterNames()
			.stream()
			.anyMatch((name) -> text.equals(name) || text.startsWith(name + "."))) {
			throw method.description()
				.invalid("key", text,
						"starts with a parameter name but is literal text, so all calls would share one lock",
						"Did you mean #" + text + "? To use the literal text, write '" + text + "' in single quotes");
		}
		LockExpression expression = LockExpression.parse("key", literal ? "'" + text + "'" : text, method, classLoader);
		return new LockKeyExpression(expression, nullPattern(expression.node()));
	}

	static boolean isLiteral(String text) {
		return text.chars().noneMatch((character) -> EXPRESSION_CHARACTERS.indexOf(character) >= 0);
	}

	/**
	 * Build a pattern that finds the word "null" in an evaluated key. The word must be
	 * delimited by non-letter characters or by string literals from the key expression,
	 * so the pattern does not match inside a word such as "annulled".
	 */
	private static @Nullable Pattern nullPattern(SpelNode node) {
		List<SpelNode> added = evaluatedBySpel(node).flatMap(LockExpression::nodes)
			.filter(OpPlus.class::isInstance)
			.flatMap(LockExpression::children)
			.toList();
		String delimiters = "[^\\p{L}]" + added.stream()
			.filter(StringLiteral.class::isInstance)
			.map((literal) -> String.valueOf(((StringLiteral) literal).getLiteralValue().getValue()))
			.filter(StringUtils::hasLength)
			.map((text) -> "|" + Pattern.quote(text))
			.collect(Collectors.joining());
		return added.isEmpty() ? null : Pattern.compile("(?<=^|" + delimiters + ")null(?=$|" + delimiters + ")",
				Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE);
	}

	/** Return the key if it is literal text. */
	public Optional<String> constant() {
		return (this.expression.node() instanceof StringLiteral literal)
				? Optional.of(String.valueOf(literal.getLiteralValue().getValue())) : Optional.empty();
	}

	private static Stream<SpelNode> evaluatedBySpel(SpelNode node) {
		List<SpelNode> parts = LockExpression.parts(node);
		return parts.isEmpty() ? Stream.of(node) : parts.stream().flatMap(LockKeyExpression::evaluatedBySpel);
	}

	/**
	 * Evaluate the key for a call, and add it to the resources of that call. A collection
	 * or array produces one key per element.
	 * @throws IllegalArgumentException if the evaluation fails, if a key is null, blank,
	 * too long or of an unsupported type, or if there are too many keys
	 */
	public void evaluate(MethodInvocation invocation, BeanFactory beanFactory, DistinctResources resources) {
		StandardEvaluationContext context = this.expression.context(invocation, beanFactory);
		context.setTypeConverter(new KeyTypeConverter());
		try {
			Object value = value(this.expression.node(), new ExpressionState(context));
			Iterator<?> elements = elements(value);
			if (elements == null) {
				add(key(value), resources);
			}
			else if (!elements.hasNext()) {
				throw new InvalidKeyException("an empty collection");
			}
			else {
				elements.forEachRemaining((element) -> add(key(element), resources));
			}
		}
		catch (InvalidKeyException ex) {
			throw this.expression.invalidResult(ex.getMessage());
		}
		catch (RuntimeException | Error ex) {
			throw this.expression.evaluationFailed(ex);
		}
	}

	/** Return the elements without copying them, or {@code null} for a single value. */
	private static @Nullable Iterator<?> elements(@Nullable Object value) {
		if (value instanceof Collection<?> collection) {
			return collection.iterator();
		}
		// Byte and character arrays represent a single value, not a list of keys.
		if (value == null || !value.getClass().isArray() || value instanceof byte[] || value instanceof char[]) {
			return null;
		}
		return IntStream.range(0, Array.getLength(value)).mapToObj((i) -> Array.get(value, i)).iterator();
	}

	private static void add(String key, DistinctResources resources) {
		resources.add(key).ifPresent((violation) -> {
			throw new InvalidKeyException("too many keys: the call " + violation.describe());
		});
	}

	private String key(@Nullable Object value) {
		String key = name(value, "null");
		if (!StringUtils.hasText(key)) {
			throw new InvalidKeyException("a blank key");
		}
		if (this.nullPattern != null && this.nullPattern.matcher(key).find()) {
			throw new InvalidKeyException(
					"\"" + MessageValues.format(key) + "\", which appears to contain a null value");
		}
		return key;
	}

	private static @Nullable Object value(SpelNode node, ExpressionState state) {
		if (node instanceof OpPlus && node.getChildCount() == 2) {
			Object left = value(node.getChild(0), state);
			Object right = value(node.getChild(1), state);
			return (left instanceof String || right instanceof String) ? namePart(left) + namePart(right)
					: ADDITION.getValue(new ExpressionState(state.getEvaluationContext(),
							new TypedValue(new Object[] { left, right })));
		}
		if (node instanceof Ternary) {
			SpelNode condition = node.getChild(0);
			Boolean first = ExpressionUtils.convertTypedValue(state.getEvaluationContext(),
					condition.getTypedValue(state), Boolean.class);
			if (first == null) {
				throw new IllegalArgumentException("the condition " + condition.toStringAST() + " is null");
			}
			return value(node.getChild(first ? 1 : 2), state);
		}
		if (node instanceof Elvis) {
			Object first = value(node.getChild(0), state);
			Object present = (first instanceof Optional<?> optional) ? optional.orElse(null) : first;
			return (present == null || present.equals("")) ? value(node.getChild(1), state) : present;
		}
		return (node instanceof InlineList)
				? LockExpression.parts(node).stream().map((part) -> value(part, state)).toList() : node.getValue(state);
	}

	private static String namePart(@Nullable Object value) {
		return name(value, "a string with a null part");
	}

	private static String name(@Nullable Object value, String nullDescription) {
		if (value == null) {
			throw new InvalidKeyException(nullDescription);
		}
		return supported(value, ResourceName.of(value, LockKeyExpression::checkLength));
	}

	private static void checkLength(CharSequence text) {
		LockRules.length(text).ifPresent((violation) -> {
			throw new InvalidKeyException("a text that " + violation.describe());
		});
	}

	private static String supported(Object value, @Nullable String name) {
		if (name == null) {
			throw new InvalidKeyException(
					ResourceName.describeUnsupported(value) + ", which cannot be used as a key. " + ResourceName.RULE);
		}
		return name;
	}

	/**
	 * Type converter that converts a value to a string only if the value has a supported
	 * key type. The length is not limited, because a method can reduce a long argument to
	 * a short key, such as its digest.
	 */
	private static final class KeyTypeConverter extends StandardTypeConverter {

		@Override
		public boolean canConvert(@Nullable TypeDescriptor sourceType, TypeDescriptor targetType) {
			return targetType.getType() == String.class || super.canConvert(sourceType, targetType);
		}

		@Override
		public @Nullable Object convertValue(@Nullable Object value, @Nullable TypeDescriptor sourceType,
				TypeDescriptor targetType) {
			return (value != null && targetType.getType() == String.class) ? supported(value, ResourceName.of(value))
					: super.convertValue(value, sourceType, targetType);
		}

	}

	/**
	 * Signals an invalid key. The message describes the offending value.
	 */
	private static final class InvalidKeyException extends RuntimeException {

		private static final long serialVersionUID = 1L;

		private InvalidKeyException(String problem) {
			super(problem);
		}

	}

}
