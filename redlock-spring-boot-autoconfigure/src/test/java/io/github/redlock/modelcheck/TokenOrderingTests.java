/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.modelcheck;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.github.redlock.modelcheck.TokenModel.Key;
import io.github.redlock.modelcheck.TokenModel.Rules;
import io.github.redlock.modelcheck.TokenModel.State;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Verifies fencing token ordering by exhaustively exploring the states of
 * {@link TokenModel}.
 */
@Tag("long")
class TokenOrderingTests {

	private static final Logger logger = LoggerFactory.getLogger(TokenOrderingTests.class);

	/**
	 * Each grant of the lock reserves a block of tokens. A client that requests the lock
	 * later must receive a token above that block. Two holders must never receive the
	 * same token. Both rules must hold despite arbitrary clocks, expiring keys and
	 * delayed requests.
	 */
	@Test
	void tokensIncreaseWhenNodesKeepTheirData() {
		assertNoViolation("no data loss, arbitrary clocks, token blocks",
				new Rules(1, 2, 1, false, false, true, true, false));
		assertNoViolation("no data loss, delayed requests", new Rules(2, 1, 0, false, false, true, true, false));
	}

	/**
	 * If two resources share a fencing counter, locking either resource raises the
	 * counter. A node may then reject a valid token, but it must never accept a stale
	 * token.
	 */
	@Test
	void tokensIncreaseWhenResourcesShareFencingCounter() {
		assertNoViolation("shared counter, arbitrary clocks",
				new Rules(1, 1, 1, false, false, true, true, false).withSharedCounter());
	}

	/**
	 * If a client sets the key and raises the fencing counter with separate commands,
	 * other clients can act between the two commands. This test takes about a minute.
	 */
	@Test
	@EnabledIfSystemProperty(named = "exploration.large", matches = "true")
	void tokensIncreaseWhenKeyAndCounterAreSetSeparately() {
		assertNoViolation("two commands", new Rules(1, 1, 0, false, false, true, true, false).withTwoCommands(true));
	}

	/**
	 * A node may count toward the quorum only if it both sets the key and raises its
	 * fencing counter. This test drops that rule and expects a token ordering violation.
	 */
	@Test
	void findsViolationWhenVoteIgnoresCounterUpdate() {
		assertThat(findCounterexample(new Rules(1, 1, 0, false, false, true, true, false).withTwoCommands(false)))
			.isNotEmpty();
	}

	/**
	 * Tokens are derived from wall clocks, so they still increase after one node loses
	 * its data. This guarantee requires the time between two holders to exceed the
	 * maximum clock skew.
	 */
	@Test
	void tokensIncreaseAfterDataLossWhenClockSkewIsBounded() {
		assertNoViolation("data loss on one node, clock skew below the time between holders",
				new Rules(1, 1, 0, true, true, true, true, false));
	}

	/** This test takes about a minute and needs several gigabytes of memory. */
	@Test
	@EnabledIfSystemProperty(named = "exploration.large", matches = "true")
	void tokensIncreaseWithDelayedRequestsAndTokenBlocks() {
		assertNoViolation("delayed requests and token blocks", new Rules(2, 2, 0, false, false, true, true, false));
	}

	@Test
	void findsViolationAfterDataLossWhenClockSkewIsUnbounded() {
		assertThat(findCounterexample(new Rules(1, 1, 1, false, true, true, true, false))).isNotEmpty();
	}

	/**
	 * Show that a naive alternative to the library's token scheme is unsafe. In that
	 * alternative, each node counts its grants, and the token is the highest count in the
	 * quorum.
	 */
	@Test
	void findsDuplicateTokenWhenEachNodeCountsItsGrants() {
		List<String> example = findCounterexample(new Rules(1, 1, 0, false, false, true, true, true));
		logger.info("Shortest counterexample for per-node counters:\n{}", String.join("\n", example));
		assertThat(example).isNotEmpty();
		assertThat(example.get(example.size() - 1)).contains("which was already issued");
	}

	@Test
	void findsViolationWhenNodeDoesNotRaiseCounter() {
		assertThat(findCounterexample(new Rules(1, 1, 1, false, false, false, true, false))).isNotEmpty();
	}

	@Test
	void findsViolationWhenNodeStoresFirstTokenOfBlock() {
		assertThat(findCounterexample(new Rules(1, 2, 1, false, false, true, false, false))).isNotEmpty();
	}

	private static void assertNoViolation(String description, Rules rules) {
		assertThat(findCounterexample(rules)).as(description).isEmpty();
	}

	/**
	 * Return the shortest sequence of steps that violates token ordering, or an empty
	 * list if no such sequence exists.
	 */
	private static List<String> findCounterexample(Rules rules) {
		TokenModel model = new TokenModel(rules);
		Map<Key, Key> reachedFrom = new HashMap<>();
		Deque<State> open = new ArrayDeque<>();
		State initial = model.initial();
		open.add(initial);
		reachedFrom.put(initial.key(rules), null);
		while (!open.isEmpty()) {
			State state = open.remove();
			Key key = state.key(rules);
			List<State> violations = new ArrayList<>();
			model.successors(state, (label, next) -> {
				if (next.violation() != null) {
					violations.add(next);
				}
				else if (reachedFrom.putIfAbsent(next.key(rules), key) == null) {
					open.add(next);
				}
			});
			if (!violations.isEmpty()) {
				return path(model, rules, reachedFrom, key);
			}
		}
		logger.info("Explored {} states for {}", reachedFrom.size(), rules);
		return List.of();
	}

	/** Replay the path to the violation and describe each step. */
	private static List<String> path(TokenModel model, Rules rules, Map<Key, Key> reachedFrom, Key last) {
		Deque<Key> keys = new ArrayDeque<>();
		for (Key key = last; key != null; key = reachedFrom.get(key)) {
			keys.push(key);
		}
		keys.remove();
		List<String> path = new ArrayList<>();
		State[] state = { model.initial() };
		while (state[0].violation() == null) {
			Key expected = keys.poll();
			State[] found = new State[1];
			model.successors(state[0], (label, next) -> {
				if (found[0] == null && ((expected != null)
						? next.violation() == null && next.key(rules).equals(expected) : next.violation() != null)) {
					found[0] = next;
					path.add(label.get());
				}
			});
			state[0] = found[0];
		}
		path.add(state[0].violation());
		return path;
	}

}
