/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.explorer;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.springframework.util.Assert;

/**
 * A sequence of steps, such as {@code tx{read run{book}}}, with the edits that grow or
 * shrink it.
 */
record Program(List<Step> steps) {

	static final Program EMPTY = new Program(List.of());

	private static final Pattern TOKEN = Pattern
		.compile("(?<annotated>@)?(?<word>\\w+)(:(?<resource>[a-z]))?(?<fails>!)?(?<block>\\{)?|}");

	static Program parse(String text) {
		Program program = parseBlock(TOKEN.matcher(text));
		Assert.isTrue(program.toString().replace(" ", "").equals(text.replace(" ", "")),
				() -> "The program '" + text.strip() + "' is malformed. Did you mean '" + program + "'?");
		return program;
	}

	static List<Program> parseAll(String... texts) {
		return Stream.of(texts).map(Program::parse).toList();
	}

	private static Program parseBlock(Matcher token) {
		List<Step> steps = new ArrayList<>();
		while (token.find() && token.group("word") != null) {
			Step step = new Step(token.group("annotated") != null, Word.parse(token.group("word")),
					Objects.toString(token.group("resource"), Step.DEFAULT_RESOURCE), token.group("fails") != null,
					EMPTY);
			steps.add((token.group("block") != null) ? step.with(parseBlock(token)) : step);
		}
		return new Program(steps);
	}

	/** Return the steps at every depth. */
	Stream<Step> allSteps() {
		return this.steps.stream().flatMap((step) -> Stream.concat(Stream.of(step), step.body().allSteps()));
	}

	boolean has(Word word) {
		return allSteps().anyMatch((step) -> step.word() == word);
	}

	boolean isEmpty() {
		return this.steps.isEmpty();
	}

	/**
	 * Return every way to insert a statement, or to put a block around adjacent steps.
	 */
	List<Program> grownBy(Step added) {
		List<Program> grown = new ArrayList<>();
		for (int from = 0; from <= this.steps.size(); from++) {
			int limit = added.word().isBlock() ? this.steps.size() : from;
			for (int to = from; to <= limit; to++) {
				Program enclosed = new Program(this.steps.subList(from, to));
				grown.add(replace(from, to, List.of(added.with(enclosed))));
			}
		}
		grown.addAll(editEachBody((body) -> body.grownBy(added)));
		return grown;
	}

	/** Return every way to delete a step, to unwrap a block, or to use a plainer step. */
	List<Program> shrunk() {
		List<Program> shrunk = new ArrayList<>();
		for (int i = 0; i < this.steps.size(); i++) {
			Step step = this.steps.get(i);
			shrunk.add(replace(i, i + 1, List.of()));
			shrunk.add(replace(i, i + 1, step.body().steps));
			for (Step plainer : step.plainerForms().toList()) {
				shrunk.add(replace(i, i + 1, List.of(plainer)));
			}
		}
		shrunk.addAll(editEachBody(Program::shrunk));
		return shrunk;
	}

	private List<Program> editEachBody(Function<Program, List<Program>> edits) {
		List<Program> edited = new ArrayList<>();
		for (int i = 0; i < this.steps.size(); i++) {
			Step step = this.steps.get(i);
			if (step.word().isBlock()) {
				for (Program body : edits.apply(step.body())) {
					edited.add(replace(i, i + 1, List.of(step.with(body))));
				}
			}
		}
		return edited;
	}

	private Program replace(int from, int to, List<Step> replacement) {
		List<Step> steps = new ArrayList<>(this.steps.subList(0, from));
		steps.addAll(replacement);
		steps.addAll(this.steps.subList(to, this.steps.size()));
		return new Program(steps);
	}

	@Override
	public String toString() {
		return this.steps.stream().map(Step::toString).collect(Collectors.joining(" "));
	}

}
