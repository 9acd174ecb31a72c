package io.github.redlock.internal.aop.key;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.expression.BeanFactoryResolver;
import org.springframework.context.expression.MethodBasedEvaluationContext;
import org.springframework.expression.Expression;
import org.springframework.expression.common.CompositeStringExpression;
import org.springframework.expression.common.LiteralExpression;
import org.springframework.expression.common.TemplateParserContext;
import org.springframework.expression.spel.ExpressionState;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.Elvis;
import org.springframework.expression.spel.ast.InlineList;
import org.springframework.expression.spel.ast.OpPlus;
import org.springframework.expression.spel.ast.SpelNodeImpl;
import org.springframework.expression.spel.ast.StringLiteral;
import org.springframework.expression.spel.ast.Ternary;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.expression.spel.support.StandardEvaluationContext;

/**
 * A SpEL expression in an attribute of one locked method, parsed and checked at start-up,
 * evaluated at every call.
 *
 * @param attribute where it stands
 * @param text the expression, or a template, placeholders resolved
 * @param method the method that is locked
 * @param node the parsed expression
 */
public record LockExpression(String attribute, String text, AnnotatedMethod method, SpelNode node) {

	private static final SpelExpressionParser PARSER = new SpelExpressionParser();

	/**
	 * Parse an expression.
	 * @throws io.github.redlock.RedlockConfigurationException if it cannot work
	 */
	public static LockExpression parse(String attribute, String text, AnnotatedMethod method) {
		SpelNode node;
		try {
			node = text.contains("#{") ? node(PARSER.parseExpression(text, new TemplateParserContext()))
					: node(PARSER.parseExpression(text));
		}
		catch (RuntimeException ex) {
			// Not only the documented exception: the parser throws others for some
			// malformed texts.
			throw method.locked()
				.invalid(attribute, text, "is not a valid expression: " + ex.getMessage(),
						"Put literal text in single quotes, as in \"'order#' + #id\", or write a template, as in"
								+ " \"order-#{#id}\"",
						ex);
		}
		LockExpression parsed = new LockExpression(attribute, text, method, node);
		parsed.checkVariables();
		return parsed;
	}

	/**
	 * The parsed form of an expression. A template is a sum that begins with a text.
	 */
	private static SpelNodeImpl node(Expression expression) {
		if (expression instanceof CompositeStringExpression template) {
			SpelNodeImpl sum = literal("");
			for (Expression part : template.getExpressions()) {
				sum = new OpPlus(0, 0, sum, node(part));
			}
			return sum;
		}
		return (expression instanceof LiteralExpression literal) ? literal(literal.getExpressionString())
				: (SpelNodeImpl) ((SpelExpression) expression).getAST();
	}

	private static SpelNodeImpl literal(String text) {
		return new StringLiteral(text, 0, 0, "'" + text.replace("'", "''") + "'");
	}

	private void checkVariables() {
		List<String> known = this.method.variables();
		boolean named = !this.method.parameterNames().isEmpty() || this.method.method().getParameterCount() == 0;
		nodes(this.node).filter(VariableReference.class::isInstance)
			.map(SpelNode::toStringAST)
			.filter((variable) -> !known.contains(variable))
			.findFirst()
			.ifPresent((variable) -> {
				throw this.method.locked()
					.invalid(this.attribute, this.text, "uses " + variable + ", which is not a parameter",
							(named ? "Use" : "The names of the parameters are not in the class file: compile with"
									+ " -parameters, or use") + " one of " + known);
			});
	}

	/**
	 * A node and all that lie below it.
	 */
	static Stream<SpelNode> nodes(SpelNode node) {
		return Stream.concat(Stream.of(node), children(node).flatMap(LockExpression::nodes));
	}

	static Stream<SpelNode> children(SpelNode node) {
		return IntStream.range(0, node.getChildCount()).mapToObj(node::getChild);
	}

	/**
	 * The parts of a node that are evaluated one by one, without the condition of
	 * {@code ?:}; none if SpEL evaluates it as a whole.
	 */
	static List<SpelNode> parts(SpelNode node) {
		boolean composed = node instanceof OpPlus || node instanceof Ternary || node instanceof Elvis
				|| node instanceof InlineList;
		return composed ? children(node).skip((node instanceof Ternary) ? 1 : 0).toList() : List.of();
	}

	/**
	 * The value for one call.
	 * @throws IllegalArgumentException if the expression fails
	 */
	public @Nullable Object value(MethodInvocation invocation, BeanFactory beanFactory) {
		try {
			return this.node.getValue(new ExpressionState(context(invocation, beanFactory)));
		}
		catch (RuntimeException ex) {
			throw unusable("an error: " + ex.getMessage(), ex);
		}
	}

	/**
	 * What the expression sees of one call.
	 */
	StandardEvaluationContext context(MethodInvocation invocation, BeanFactory beanFactory) {
		MethodBasedEvaluationContext context = new MethodBasedEvaluationContext(
				new LockKeyRoot(this.method.method(), invocation), this.method.declaration(), invocation.getArguments(),
				AnnotatedMethod.PARAMETER_NAMES);
		context.setBeanResolver(new BeanFactoryResolver(beanFactory));
		return context;
	}

	public IllegalArgumentException unusable(@Nullable String what, @Nullable Throwable cause) {
		return new IllegalArgumentException("The " + this.attribute + " \"" + this.text + "\" of "
				+ this.method.locked().annotation() + " evaluated to " + what + "; the method was not run", cause);
	}

}
