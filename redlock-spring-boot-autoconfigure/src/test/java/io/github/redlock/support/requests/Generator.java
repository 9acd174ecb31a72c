/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support.requests;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.github.redlock.support.requests.Word.Kind;
import io.github.redlock.support.requests.Word.Topic;

/** Creates random programs that take a lock. The same seed gives the same programs. */
final class Generator {

	private static final int MAX_DEPTH = 4;

	/** Repeats the topics that have the most words. */
	private static final List<Topic> TOPICS = List.of(Topic.ACCOUNTS, Topic.ACCOUNTS, Topic.ACCOUNTS, Topic.VALUES,
			Topic.VALUES, Topic.DEFAULTS, Topic.ITEMS, Topic.ITEMS, Topic.ITEMS, Topic.LINES, Topic.TAGS,
			Topic.SOFT_DELETES, Topic.CALLBACKS, Topic.CONVERTED, Topic.JSON);

	private final Random random;

	private List<Topic> topics = List.of();

	private boolean rival;

	Generator(long seed) {
		this.random = new Random(seed);
	}

	Step next() {
		this.rival = chance(20);
		Topic first = this.rival ? pick(List.of(Topic.BOOKINGS, Topic.BOOKINGS, Topic.ACCOUNTS)) : pick(TOPICS);
		// The check of an older entity could take the snapshot before a booking does.
		Topic second = (first == Topic.BOOKINGS) ? Topic.ACCOUNTS : first;
		this.topics = List.of(first, first, chance(30) ? pick(TOPICS) : second);
		Word root = chance(65) ? Word.VIEW : Word.REQUEST;
		while (true) {
			Step program = new Step(root, 1, steps(Scope.REQUEST, 0));
			if (program.has(Word::locks)) {
				return program;
			}
		}
	}

	private List<Step> steps(Scope scope, int depth) {
		List<Step> steps = new ArrayList<>();
		for (int count = ((depth == 0) ? 2 : 1) + this.random.nextInt(4); count > 0; count--) {
			Step step = step(scope, depth);
			if (this.rival && chance(70)) {
				// The rival has the row when the request asks for it, and commits first.
				if (step.word().topic == Topic.BOOKINGS) {
					steps.add(new Step(Word.RIVAL_BOOKS, 1, List.of()));
				}
				else if (locksAccount(step.word()) && !scope.inner()) {
					steps.add(new Step(Word.RIVAL_DEBITS, step.number(), List.of()));
				}
			}
			steps.add(step);
		}
		return steps;
	}

	private static boolean locksAccount(Word word) {
		return word.topic == Topic.ACCOUNTS && word != Word.SAVE && (word.kind == Kind.WRITE || word.kind == Kind.SQL);
	}

	private Step step(Scope scope, int depth) {
		while (true) {
			Predicate<Word> family = family(depth);
			int number = chance(scope.inner() ? 50 : 8) ? Scope.INNER_ACCOUNT : (chance(75) ? 1 : 2);
			List<Word> words = Stream.of(Word.values())
				.filter((word) -> family.test(word) && scope.allows(word, number))
				.toList();
			if (!words.isEmpty()) {
				Word word = pick(words);
				return new Step(word, number, word.isBlock() ? steps(scope.inside(word), depth + 1) : List.of());
			}
		}
	}

	private Predicate<Word> family(int depth) {
		Topic topic = pick(this.topics);
		if (!chance(45 * (MAX_DEPTH - depth) / MAX_DEPTH)) {
			Topic chosen = chance(15) ? Topic.ANY : topic;
			return (word) -> word.topic == chosen && !word.isBlock() && word.kind != Kind.RIVAL;
		}
		return pick(List.of(Word::locks, Word::locks, (word) -> word == Word.LOCKED_TX, (word) -> word == Word.TX,
				(word) -> word.kind == Kind.TRANSACTION, (word) -> word.kind == Kind.LOOP && word.topic == topic));
	}

	private boolean chance(int percent) {
		return this.random.nextInt(100) < percent;
	}

	private <T> T pick(List<T> values) {
		return values.get(this.random.nextInt(values.size()));
	}

}
