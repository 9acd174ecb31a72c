package io.github.redlock.internal.aop.key;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.expression.Expression;
import org.springframework.expression.common.ExpressionUtils;
import org.springframework.expression.spel.ExpressionState;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.Elvis;
import org.springframework.expression.spel.ast.InlineList;
import org.springframework.expression.spel.ast.OpPlus;
import org.springframework.expression.spel.ast.StringLiteral;
import org.springframework.expression.spel.ast.Ternary;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.expression.spel.support.StandardEvaluationContext;
import org.springframework.expression.spel.support.StandardTypeConverter;
import org.springframework.util.ObjectUtils;
import org.springframework.util.StringUtils;

/**
 * One key of one locked method. Each part of a text that it puts together is a name: SpEL
 * itself writes {@code null} for a part that is missing, and the {@code toString()} of
 * any object.
 * <p>
 * The parts of {@code +}, of a list and of {@code ?:} are evaluated one by one. What lies
 * inside of something else, such as an argument of a method, is left to SpEL, with a
 * conversion to text that knows names only.
 *
 * @param expression the parsed key
 * @param missing what a text looks like to which SpEL itself added a part that was
 * missing; {@code null} if it adds none
 */
public record LockKeyExpression(LockExpression expression, @Nullable Pattern missing) {

	/** Text without any of these is taken literally. */
	private static final String EXPRESSION_CHARACTERS = "#'\"@()[]{}";

	/** Adds what is no text. */
	private static final Expression SUM = new SpelExpressionParser().parseExpression("#root[0] + #root[1]");

	/**
	 * Parse a key.
	 * @param text the key, placeholders resolved
	 * @param method the method that is locked
	 * @throws io.github.redlock.RedlockConfigurationException if it cannot work
	 */
	public static LockKeyExpression parse(String text, AnnotatedMethod method) {
		if (!StringUtils.hasText(text)) {
			throw method.locked().invalid("key", text, "is blank", "Name what to lock, or leave key out");
		}
		boolean literal = text.chars().noneMatch((character) -> EXPRESSION_CHARACTERS.indexOf(character) >= 0);
		if (literal && method.parameterNames()
			.stream()
			.anyMatch((name) -> text.equals(name) || text.startsWith(name + "."))) {
			throw method.locked()
				.invalid("key", text,
						"is literal text, the same for every call, although it starts with the name of a parameter",
						"Did you mean #" + text + "? If you do mean the text, write '" + text + "' in single quotes");
		}
		LockExpression expression = LockExpression.parse("key", literal ? "'" + text + "'" : text, method);
		return new LockKeyExpression(expression, missing(expression.node()));
	}

	/**
	 * The word null between the literals that the key has beside it, or alone. In the
	 * middle of other letters it is a part of a word.
	 */
	private static @Nullable Pattern missing(SpelNode node) {
		List<SpelNode> added = evaluatedBySpel(node).flatMap(LockExpression::nodes)
			.filter(OpPlus.class::isInstance)
			.flatMap(LockExpression::children)
			.toList();
		String edges = "[^\\p{L}]" + added.stream()
			.filter(StringLiteral.class::isInstance)
			.map((literal) -> String.valueOf(((StringLiteral) literal).getLiteralValue().getValue()))
			.filter(StringUtils::hasLength)
			.map((text) -> "|" + Pattern.quote(text))
			.collect(Collectors.joining());
		return added.isEmpty() ? null : Pattern.compile("(?<=^|" + edges + ")null(?=$|" + edges + ")",
				Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE);
	}

	private static Stream<SpelNode> evaluatedBySpel(SpelNode node) {
		List<SpelNode> parts = LockExpression.parts(node);
		return parts.isEmpty() ? Stream.of(node) : parts.stream().flatMap(LockKeyExpression::evaluatedBySpel);
	}

	/**
	 * The keys for one call: one, or one per element of a collection or array.
	 * @throws IllegalArgumentException if a key is no name, null or blank, or the
	 * expression fails
	 */
	public List<String> evaluate(MethodInvocation invocation, BeanFactory beanFactory) {
		StandardEvaluationContext context = this.expression.context(invocation, beanFactory);
		context.setTypeConverter(new NamesOnly());
		try {
			List<String> keys = new ArrayList<>();
			for (Object element : elements(value(this.expression.node(), new ExpressionState(context)))) {
				keys.add(key(element));
			}
			if (keys.isEmpty()) {
				throw new NoName("an empty collection");
			}
			return keys;
		}
		catch (NoName ex) {
			throw this.expression.unusable(ex.getMessage(), null);
		}
		catch (RuntimeException ex) {
			throw this.expression.unusable("an error: " + ex.getMessage(), ex);
		}
	}

	private static Collection<?> elements(@Nullable Object value) {
		if (value instanceof Collection<?> several) {
			return several;
		}
		// These are the content of something, and not a list.
		boolean content = value instanceof byte[] || value instanceof char[];
		return (ObjectUtils.isArray(value) && !content) ? Arrays.asList(ObjectUtils.toObjectArray(value))
				: Collections.singletonList(value);
	}

	private String key(@Nullable Object value) {
		String key = name(value, "null");
		if (!StringUtils.hasText(key)) {
			throw new NoName("a blank key");
		}
		if (this.missing != null && this.missing.matcher(key).find()) {
			throw new NoName("\"" + key + "\", which most likely has null as a part of it");
		}
		return key;
	}

	private static @Nullable Object value(SpelNode node, ExpressionState state) {
		if (node instanceof OpPlus && node.getChildCount() == 2) {
			Object left = value(node.getChild(0), state);
			Object right = value(node.getChild(1), state);
			return (left instanceof String || right instanceof String) ? namePart(left) + namePart(right)
					: SUM.getValue(state.getEvaluationContext(), new Object[] { left, right });
		}
		if (node instanceof Ternary) {
			SpelNode condition = node.getChild(0);
			Boolean first = ExpressionUtils.convertTypedValue(state.getEvaluationContext(),
					condition.getTypedValue(state), Boolean.class);
			if (first == null) {
				throw new IllegalArgumentException(
						"the condition " + condition.toStringAST() + " is null, neither true nor false");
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
		return name(value, "null as a part of a text");
	}

	private static String name(@Nullable Object value, String missing) {
		String name = ResourceName.of(value);
		if (name == null) {
			throw new NoName((value != null)
					? "a " + value.getClass().getTypeName() + ", which cannot be used as a key. " + ResourceName.RULE
					: missing);
		}
		return name;
	}

	/**
	 * Converts to text only what is a name.
	 */
	private static final class NamesOnly extends StandardTypeConverter {

		@Override
		public boolean canConvert(@Nullable TypeDescriptor sourceType, TypeDescriptor targetType) {
			return targetType.getType() == String.class || super.canConvert(sourceType, targetType);
		}

		@Override
		public @Nullable Object convertValue(@Nullable Object value, @Nullable TypeDescriptor sourceType,
				TypeDescriptor targetType) {
			return (value != null && targetType.getType() == String.class) ? namePart(value)
					: super.convertValue(value, sourceType, targetType);
		}

	}

	/**
	 * Says what there is instead of a name.
	 */
	private static final class NoName extends RuntimeException {

		private static final long serialVersionUID = 1L;

		private NoName(String what) {
			super(what);
		}

	}

}
