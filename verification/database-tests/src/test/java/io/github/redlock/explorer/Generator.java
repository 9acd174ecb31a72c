/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.explorer;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Grows programs from the smallest ones, one step at a time. Enumeration finds a fault
 * that needs one exact arrangement of a few steps, which a random sample tends to miss.
 * Sampling reaches programs that are too large to enumerate.
 */
final class Generator {

	/** Each way to make one booking under a lock. */
	private static final List<Program> SMALLEST = Program.parseAll("lockedTx{book}", "waitingTx{book}", "run{tx{book}}",
			"lock tx{book}", "lease tx{book}", "handle{tx{book}}", "tx{lockedTx{book}}", "tx{lockedNew{book}}",
			"tx{run{book}}", "tx{lock book}", "tx{lease book}", "tx{handle{book}}");

	/** The steps that the generator adds to a program. */
	private static final Program STEPS = Program
		.parse("book read write ddl deadlock lock lease unlock run{} run!{} @run{} try{}"
				+ " tx{} tx!{} @tx{} readOnly{} new{} new!{} @new{} nested{} nested!{} @nested!{} none{}"
				+ " lockedTx{} lockedTx!{} lockedNew{} lockedNone{} waitingTx{}"
				+ " beforeCommit{} beforeCompletion{} afterCommit{} afterCompletion{}"
				+ " book:b lock:b unlock:b run:b{} lockedNew:b{} handle:b{} runBoth{} snapshotTx{}");

	/**
	 * The programs that the {@link #TOPICS} start from: a lock first, and a lock inside.
	 */
	private static final List<Program> TOPIC_STARTS = Program.parseAll("lockedTx{book}", "tx{lock book}");

	/**
	 * Groups of steps that affect each other, so that each pair of them is worth a run.
	 */
	private static final List<Program> TOPICS = Program.parseAll("read unlock new{} none{} lockedNew{}",
			"book new{} new!{}", "run{} nested!{}", "run{} beforeCommit{} beforeCompletion{}",
			"lockedNew{} afterCommit{} afterCompletion{}");

	private static final int MIN_RANDOM_STEPS = 3;

	private static final int MAX_RANDOM_STEPS = 6;

	/** A random program uses only a few kinds of steps, so that they meet more often. */
	private static final int KINDS_OF_RANDOM_STEPS = 4;

	private final Setup setup;

	Generator(Setup setup) {
		this.setup = setup;
	}

	List<Program> smallest() {
		return SMALLEST;
	}

	/** Return all programs that add one step to one of the smallest programs. */
	List<Program> withOneMoreStep() {
		return grow(SMALLEST.stream(), STEPS.steps()).filter(this::isWorthRunning).toList();
	}

	/** Return all programs that add two steps of one topic. */
	List<Program> withTwoRelatedSteps() {
		return TOPICS.stream()
			.flatMap((topic) -> grow(grow(TOPIC_STARTS.stream(), topic.steps()), topic.steps()))
			.distinct()
			.filter(this::isWorthRunning)
			.toList();
	}

	/** Return random programs, which depend only on the seed and the setup. */
	List<Program> sample(long seed, int count) {
		Random random = new Random(seed);
		return Stream.generate(() -> randomProgram(random)).distinct().limit(count).toList();
	}

	private Program randomProgram(Random random) {
		List<Step> kinds = new ArrayList<>(Program.parse("book").steps());
		for (int i = 0; i < KINDS_OF_RANDOM_STEPS; i++) {
			kinds.add(pick(STEPS.steps(), random));
		}
		Program program = pick(SMALLEST, random);
		for (int left = random.nextInt(MIN_RANDOM_STEPS, MAX_RANDOM_STEPS + 1); left > 0; left--) {
			List<Program> grown = program.grownBy(pick(kinds, random));
			Collections.shuffle(grown, random);
			program = grown.stream().filter(this::isWorthRunning).findFirst().orElse(program);
		}
		return program;
	}

	private static Stream<Program> grow(Stream<Program> programs, List<Step> steps) {
		return programs.flatMap((program) -> steps.stream().flatMap((step) -> program.grownBy(step).stream()))
			.distinct();
	}

	private boolean isWorthRunning(Program program) {
		return this.setup.supports(program) && Guarantee.covers(program, this.setup)
				&& !Analysis.of(program).contains(Trait.REDUNDANT);
	}

	static <T> T pick(List<T> choices, RandomGenerator random) {
		return choices.get(random.nextInt(choices.size()));
	}

}
