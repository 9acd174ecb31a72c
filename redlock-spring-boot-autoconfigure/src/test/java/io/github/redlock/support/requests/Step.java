/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support.requests;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A program or a part of one, such as {@code view{ find:1 lockedTx:2{ debit:1 } }}.
 *
 * @param word what the step does
 * @param number the row or the key that it uses
 * @param body the steps of a block
 */
record Step(Word word, int number, List<Step> body) {

	static Step parse(String text) {
		return parse(new ArrayDeque<>(List.of(text.replace("{", " ").replace("}", " } ").trim().split("\\s+"))));
	}

	private static Step parse(Deque<String> tokens) {
		String[] parts = tokens.remove().split(":", -1);
		Word word = Stream.of(Word.values())
			.filter((each) -> each.toString().equals(parts[0]))
			.findFirst()
			.orElseThrow(() -> new IllegalArgumentException("Unknown word '" + parts[0] + "'"));
		List<Step> body = new ArrayList<>();
		if (word.isBlock()) {
			while (!tokens.element().equals("}")) {
				body.add(parse(tokens));
			}
			tokens.remove();
		}
		return new Step(word, (parts.length > 1) ? Integer.parseInt(parts[1]) : 1, body);
	}

	boolean has(Predicate<Word> condition) {
		return condition.test(this.word) || this.body.stream().anyMatch((step) -> step.has(condition));
	}

	/** Return the variants that lack one step, or replace one block with its body. */
	List<Step> simplifications() {
		List<Step> variants = new ArrayList<>();
		for (int i = 0; i < this.body.size(); i++) {
			Step step = this.body.get(i);
			variants.add(replace(i, List.of()));
			if (!step.body.isEmpty()) {
				variants.add(replace(i, step.body));
			}
			for (Step simpler : step.simplifications()) {
				variants.add(replace(i, List.of(simpler)));
			}
		}
		return variants;
	}

	private Step replace(int index, List<Step> replacement) {
		List<Step> steps = new ArrayList<>(this.body);
		steps.remove(index);
		steps.addAll(index, replacement);
		return new Step(this.word, this.number, steps);
	}

	@Override
	public String toString() {
		String head = this.word + ((this.number > 1) ? ":" + this.number : "");
		return this.word.isBlock()
				? this.body.stream().map((step) -> step + " ").collect(Collectors.joining("", head + "{ ", "}")) : head;
	}

}
