/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.key;

import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.OpPlus;
import org.springframework.expression.spel.ast.StringLiteral;

/**
 * The part of a resource name that is known before a call.
 *
 * @param start the text with which each such name begins
 * @param complete whether nothing follows that text
 */
public record KnownText(String start, boolean complete) {

	/** Stands for a name that can be any text. */
	public static final KnownText NOTHING = new KnownText("", false);

	/** Return what is known of literal text, which may still contain a placeholder. */
	public static KnownText of(String text) {
		int placeholder = text.indexOf("${");
		return (placeholder < 0) ? new KnownText(text, true) : new KnownText(text.substring(0, placeholder), false);
	}

	/** Return what is known of the results of a key expression. */
	public static KnownText ofKey(String key) {
		if (key.contains("${")) {
			return NOTHING;
		}
		return LockKeyExpression.isLiteral(key) ? of(key) : of(LockExpression.node(key));
	}

	private static KnownText of(SpelNode node) {
		if (node instanceof StringLiteral literal) {
			return new KnownText(String.valueOf(literal.getLiteralValue().getValue()), true);
		}
		return (node instanceof OpPlus && node.getChildCount() == 2)
				? of(node.getChild(0)).followedBy(of(node.getChild(1))) : NOTHING;
	}

	public KnownText followedBy(KnownText next) {
		return this.complete ? new KnownText(this.start + next.start, next.complete) : this;
	}

	/** Return whether the two names can be equal. */
	public boolean mayEqual(KnownText other) {
		return allows(other.start) || other.allows(this.start);
	}

	private boolean allows(String text) {
		return this.complete ? text.equals(this.start) : text.startsWith(this.start);
	}

}
