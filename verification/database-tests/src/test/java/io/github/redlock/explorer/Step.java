/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.explorer;

import java.util.List;
import java.util.stream.Stream;

/**
 * One statement or block of a program, written as {@code [@]word[:resource][!][{body}]}.
 *
 * @param annotated whether to call an annotated method instead of the programmatic API
 * @param word the operation
 * @param resource the resource to lock or to book
 * @param fails whether the block ends with an exception, which its caller catches
 * @param body the steps inside a block
 */
record Step(boolean annotated, Word word, String resource, boolean fails, Program body) {

	static final String DEFAULT_RESOURCE = "a";

	/** Return the resources that this step locks or books. */
	List<String> resources() {
		return (this.word == Word.RUN_BOTH) ? List.of("b", DEFAULT_RESOURCE) : List.of(this.resource);
	}

	Step with(Program body) {
		return new Step(this.annotated, this.word, this.resource, this.fails, body);
	}

	/** Return the more ordinary steps that the {@link Shrinker} tries instead. */
	Stream<Step> plainerForms() {
		Word plainer = switch (this.word) {
			case LEASE -> Word.LOCK;
			case HANDLE, RUN_BOTH -> Word.RUN;
			case NEW, NESTED, READ_ONLY, SNAPSHOT_TX -> Word.TX;
			case LOCKED_NEW, WAITING_TX -> Word.LOCKED_TX;
			default -> this.word;
		};
		return Stream
			.of(new Step(false, this.word, this.resource, this.fails, this.body),
					new Step(this.annotated, plainer, this.resource, this.fails, this.body),
					new Step(this.annotated, this.word, DEFAULT_RESOURCE, this.fails, this.body),
					new Step(this.annotated, this.word, this.resource, false, this.body))
			.filter((form) -> !form.equals(this));
	}

	@Override
	public String toString() {
		String prefix = this.annotated ? "@" : "";
		String resource = this.resource.equals(DEFAULT_RESOURCE) ? "" : ":" + this.resource;
		String block = (this.fails ? "!{" : "{") + this.body + "}";
		return prefix + this.word + resource + (this.word.isBlock() ? block : "");
	}

}
