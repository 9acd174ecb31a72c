/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.modelcheck;

import java.util.Arrays;
import java.util.Comparator;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * A minimal model of fencing tokens on a quorum, with three nodes and three clients. The
 * model covers keys that expire at any time, delayed requests, lock handoffs within a
 * client, and data loss on one node.
 * <p>
 * A client proposes a token and reserves a block of tokens up to {@code end}. A node
 * grants the request if the key is free and the node's fencing counter is below the
 * token. The node then sets the counter to {@code end}. A client with two grants holds
 * the lock. The model does not check mutual exclusion, which depends on timing. Instead,
 * the model checks that fencing tokens increase, because increasing tokens protect the
 * resource if mutual exclusion fails.
 * <p>
 * In one variant of the model, one client locks a second resource, and both resources
 * share one fencing counter. In another variant, clients set the key and raise the
 * counter with two separate commands instead of one atomic script.
 */
final class TokenModel {

	static final int NODES = 3;

	static final int CLIENTS = 3;

	private static final int RESOURCES = 2;

	private static final int QUORUM = 2;

	/**
	 * The maximum difference between the clocks of two clients, in ticks of the model
	 * clock.
	 */
	private static final int SKEW = 1;

	/**
	 * The number of tokens per clock tick. This number must exceed the number of retries.
	 */
	private static final int TOKENS_PER_TICK = 10;

	private final Rules rules;

	TokenModel(Rules rules) {
		this.rules = rules;
	}

	State initial() {
		State state = new State();
		Arrays.fill(state.attemptsLeft, 1);
		state.attemptsLeft[CLIENTS - 1] = this.rules.attempts();
		return state;
	}

	/**
	 * Call the consumer for each possible successor of the given state. The consumer also
	 * receives a description of the step that leads to the successor.
	 */
	void successors(State state, BiConsumer<Supplier<String>, State> next) {
		for (int i = 0; i < CLIENTS; i++) {
			int client = i;
			startAttempt(state, client, next);
			handOff(state, client, next);
			for (int j = 0; j < NODES; j++) {
				int node = j;
				if (state.status[client][node] == Status.SENT) {
					next.accept(() -> "node " + node + " receives the request from client " + client,
							this.rules.twoCommands() ? setKey(state, client, node) : execute(state, client, node));
				}
				if (state.status[client][node].isHalfDone()) {
					next.accept(() -> "node " + node + " raises the fencing counter for client " + client,
							raiseCounter(state, client, node));
				}
				if (state.lateToken[client][node] > 0) {
					next.accept(() -> "node " + node + " receives a delayed request from client " + client,
							executeLate(state, client, node));
				}
			}
		}
		for (int i = 0; i < NODES; i++) {
			int node = i;
			for (int resource = 0; resource < RESOURCES; resource++) {
				if (state.holder[resource][node] != State.NONE) {
					State expired = state.copy();
					expired.holder[resource][node] = State.NONE;
					next.accept(() -> "the key on node " + node + " expires", expired);
				}
			}
			if (this.rules.dataLoss() && !state.wiped && state.fencingCounter[node] > 0) {
				State wiped = state.copy();
				wiped.wiped = true;
				for (int[] holder : wiped.holder) {
					holder[node] = State.NONE;
				}
				wiped.fencingCounter[node] = 0;
				next.accept(() -> "node " + node + " loses its data", wiped);
			}
		}
		if (this.rules.clock() && state.now + 1 < State.TICKS) {
			State later = state.copy();
			later.now++;
			next.accept(() -> "time passes", later);
		}
	}

	/**
	 * Start a new attempt to acquire the lock. Requests from the client's previous
	 * attempt may still reach the nodes later.
	 */
	private void startAttempt(State state, int client, BiConsumer<Supplier<String>, State> next) {
		if (state.attemptsLeft[client] == 0 || state.isPending(client)) {
			return;
		}
		for (int ahead = 0; ahead <= this.rules.clocksAhead(); ahead++) {
			for (int i = 1; i <= this.rules.block(); i++) {
				int block = i;
				State started = state.copy();
				int clock = this.rules.clock() ? TOKENS_PER_TICK * (state.now + ((client == 0) ? SKEW : 0))
						: state.seen[client] + 1 + ahead;
				started.attemptsLeft[client]--;
				started.token[client] = Math.max(state.seen[client] + 1, clock);
				started.end[client] = started.token[client] + block - 1;
				started.seen[client] = started.end[client];
				started.next[client] = 0;
				int resource = resourceOf(client);
				started.floor[client] = state.highest[resource];
				started.clockFloor[client] = (state.now > SKEW) ? state.highestAt[resource][state.now - SKEW - 1] : 0;
				for (int node = 0; node < NODES; node++) {
					Status status = state.status[client][node];
					if (status == Status.SENT || status.isHalfDone()) {
						started.lateToken[client][node] = state.token[client];
						started.lateEnd[client][node] = state.end[client];
						started.lateKeySet[client][node] = status.isHalfDone();
					}
				}
				Arrays.fill(started.status[client], Status.SENT);
				Arrays.fill(started.grantCount[client], 0);
				next.accept(
						() -> "client " + client + " requests the lock"
								+ (this.rules.countsPerNode() ? ""
										: " with token " + started.token[client]
												+ ((block > 1) ? " for a block up to " + started.end[client] : "")),
						started);
			}
		}
	}

	private int resourceOf(int client) {
		return (this.rules.sharedCounter() && client == CLIENTS - 1) ? 1 : 0;
	}

	private State setKey(State state, int client, int node) {
		State result = state.copy();
		int[] holder = result.holder[resourceOf(client)];
		boolean free = holder[node] == State.NONE;
		if (free) {
			holder[node] = client;
		}
		result.status[client][node] = free ? Status.KEY_SET : Status.KEY_HELD;
		return result;
	}

	/**
	 * Execute the command that raises the fencing counter. This command runs even if the
	 * preceding command failed to set the key.
	 */
	private State raiseCounter(State state, int client, int node) {
		State result = state.copy();
		boolean raised = state.fencingCounter[node] < state.token[client];
		if (raised) {
			result.fencingCounter[node] = state.token[client];
		}
		boolean counts = raised || !this.rules.requiresRaise();
		boolean taken = counts && state.status[client][node] == Status.KEY_SET;
		result.status[client][node] = taken ? Status.GRANTED : Status.REJECTED;
		if (taken) {
			decide(result, client);
		}
		return result;
	}

	private State execute(State state, int client, int node) {
		State result = state.copy();
		int[] holder = result.holder[resourceOf(client)];
		if (holder[node] != State.NONE) {
			result.status[client][node] = Status.REJECTED;
		}
		else if (!this.rules.countsPerNode() && state.fencingCounter[node] >= state.token[client]) {
			result.status[client][node] = Status.REJECTED;
			result.seen[client] = Math.max(state.seen[client], state.fencingCounter[node]);
		}
		else {
			result.status[client][node] = Status.GRANTED;
			holder[node] = client;
			if (this.rules.countsPerNode()) {
				result.fencingCounter[node]++;
				result.grantCount[client][node] = result.fencingCounter[node];
			}
			else if (this.rules.raisesCounter()) {
				result.fencingCounter[node] = this.rules.storesEnd() ? state.end[client] : state.token[client];
			}
			decide(result, client);
		}
		return result;
	}

	/** Execute a delayed request whose reply the client no longer waits for. */
	private State executeLate(State state, int client, int node) {
		State result = state.copy();
		int[] holder = result.holder[resourceOf(client)];
		boolean above = state.fencingCounter[node] < state.lateToken[client][node];
		if (this.rules.twoCommands() && !state.lateKeySet[client][node]) {
			holder[node] = (holder[node] == State.NONE) ? client : holder[node];
			result.lateKeySet[client][node] = true;
			return result;
		}
		if (this.rules.twoCommands()) {
			result.fencingCounter[node] = above ? state.lateEnd[client][node] : state.fencingCounter[node];
		}
		else if (holder[node] == State.NONE && !this.rules.countsPerNode() && above) {
			holder[node] = client;
			result.fencingCounter[node] = state.lateEnd[client][node];
		}
		result.lateToken[client][node] = 0;
		result.lateEnd[client][node] = 0;
		result.lateKeySet[client][node] = false;
		return result;
	}

	private void decide(State state, int client) {
		if (state.granted(client) != QUORUM) {
			return;
		}
		int token = state.token[client];
		int end = state.end[client];
		if (this.rules.countsPerNode()) {
			token = Arrays.stream(state.grantCount[client]).max().orElseThrow();
			end = token;
		}
		issue(state, client, token);
		// If tokens come from clocks, a new token only has to exceed the tokens that
		// were granted more than SKEW ticks before the request.
		int floor = this.rules.clock() ? state.clockFloor[client] : state.floor[client];
		if (token <= floor) {
			state.violation = "client " + client + " holds token " + token + ", but tokens up to " + floor
					+ " were granted before its request";
		}
		state.next[client] = (token < end) ? token + 1 : 0;
		int resource = resourceOf(client);
		if (!this.rules.clock()) {
			state.highest[resource] = Math.max(state.highest[resource], end);
		}
		for (int i = state.now; i < State.TICKS - SKEW - 1; i++) {
			state.highestAt[resource][i] = Math.max(state.highestAt[resource][i], end);
		}
	}

	private void issue(State state, int client, int token) {
		if (this.rules.clock()) {
			return;
		}
		int resource = resourceOf(client);
		if ((state.issued[resource] & (1L << token)) != 0) {
			state.violation = "client " + client + " holds token " + token + ", which was already issued";
		}
		state.issued[resource] |= 1L << token;
		state.lastIssued[resource] = token;
	}

	/**
	 * Hand off the lock to another caller of the same client, using the next token of the
	 * block that the client reserved.
	 */
	private void handOff(State state, int client, BiConsumer<Supplier<String>, State> next) {
		int resource = resourceOf(client);
		if (state.next[client] == 0 || state.holding(client, resource) < QUORUM) {
			return;
		}
		State handedOff = state.copy();
		int token = state.next[client];
		issue(handedOff, client, token);
		if (!this.rules.clock() && token <= state.lastIssued[resource]) {
			handedOff.violation = "client " + client + " hands off token " + token + " after "
					+ state.lastIssued[resource];
		}
		handedOff.next[client] = (token < state.end[client]) ? token + 1 : 0;
		next.accept(() -> "client " + client + " hands off the lock with token " + token, handedOff);
	}

	/**
	 * The parameters of an exploration.
	 *
	 * @param attempts the number of attempts of the last client; other clients make one
	 * attempt
	 * @param block the maximum size of a token block
	 * @param clocksAhead the maximum amount by which a token may exceed the lowest valid
	 * token
	 * @param clock whether tokens come from clocks that differ by at most one tick,
	 * rather than from arbitrary clocks
	 * @param dataLoss whether one node may lose its data once
	 * @param raisesCounter whether a node raises its fencing counter when it grants a
	 * request
	 * @param storesEnd whether a node stores the last token of the block rather than the
	 * first
	 * @param countsPerNode whether to use the naive scheme, in which each node counts its
	 * grants and the token is the highest count
	 * @param sharedCounter whether the last client locks another resource that shares the
	 * fencing counter
	 * @param twoCommands whether the key and the counter are set by separate commands
	 * @param requiresRaise whether setting the key counts as a vote only if the separate
	 * counter command also succeeds
	 */
	record Rules(int attempts, int block, int clocksAhead, boolean clock, boolean dataLoss, boolean raisesCounter,
			boolean storesEnd, boolean countsPerNode, boolean sharedCounter, boolean twoCommands,
			boolean requiresRaise) {

		Rules(int attempts, int block, int clocksAhead, boolean clock, boolean dataLoss, boolean raisesCounter,
				boolean storesEnd, boolean countsPerNode) {
			this(attempts, block, clocksAhead, clock, dataLoss, raisesCounter, storesEnd, countsPerNode, false, false,
					true);
		}

		/**
		 * Return a copy of these rules in which one client locks a second resource. Both
		 * resources share one fencing counter.
		 */
		Rules withSharedCounter() {
			return new Rules(this.attempts, this.block, this.clocksAhead, this.clock, this.dataLoss, this.raisesCounter,
					this.storesEnd, this.countsPerNode, true, this.twoCommands, this.requiresRaise);
		}

		/**
		 * Return a copy of these rules in which the key and the fencing counter are set
		 * by two separate commands instead of one atomic script.
		 */
		Rules withTwoCommands(boolean requiresRaise) {
			return new Rules(this.attempts, this.block, this.clocksAhead, this.clock, this.dataLoss, this.raisesCounter,
					this.storesEnd, this.countsPerNode, this.sharedCounter, true, requiresRaise);
		}

	}

	private enum Status {

		IDLE, SENT, GRANTED, REJECTED,

		/**
		 * The node has set the key, and the command that raises the fencing counter is
		 * still in flight.
		 */
		KEY_SET,

		/**
		 * The node found that the key was already held, and the command that raises the
		 * fencing counter is still in flight.
		 */
		KEY_HELD;

		private boolean isHalfDone() {
			return this == KEY_SET || this == KEY_HELD;
		}

	}

	/**
	 * A snapshot of all nodes and clients.
	 */
	static final class State {

		private static final int NONE = -1;

		private static final int TICKS = 3;

		private final int[] fencingCounter = new int[NODES];

		private final int[][] holder = { { NONE, NONE, NONE }, { NONE, NONE, NONE } };

		private final int[] attemptsLeft = new int[CLIENTS];

		private final int[] token = new int[CLIENTS];

		private final int[] end = new int[CLIENTS];

		private final int[] seen = new int[CLIENTS];

		private final int[] next = new int[CLIENTS];

		private final int[] floor = new int[CLIENTS];

		private final int[] clockFloor = new int[CLIENTS];

		private final int[][] highestAt = new int[RESOURCES][TICKS];

		private final Status[][] status = new Status[CLIENTS][NODES];

		private final int[][] grantCount = new int[CLIENTS][NODES];

		private final int[][] lateToken = new int[CLIENTS][NODES];

		private final int[][] lateEnd = new int[CLIENTS][NODES];

		private final boolean[][] lateKeySet = new boolean[CLIENTS][NODES];

		private final int[] highest = new int[RESOURCES];

		private final int[] lastIssued = new int[RESOURCES];

		private final long[] issued = new long[RESOURCES];

		private int now;

		private boolean wiped;

		private String violation;

		private State() {
			for (Status[] row : this.status) {
				Arrays.fill(row, Status.IDLE);
			}
		}

		private State copy() {
			State copy = new State();
			System.arraycopy(this.fencingCounter, 0, copy.fencingCounter, 0, NODES);
			System.arraycopy(this.attemptsLeft, 0, copy.attemptsLeft, 0, CLIENTS);
			System.arraycopy(this.token, 0, copy.token, 0, CLIENTS);
			System.arraycopy(this.end, 0, copy.end, 0, CLIENTS);
			System.arraycopy(this.seen, 0, copy.seen, 0, CLIENTS);
			System.arraycopy(this.next, 0, copy.next, 0, CLIENTS);
			System.arraycopy(this.floor, 0, copy.floor, 0, CLIENTS);
			System.arraycopy(this.clockFloor, 0, copy.clockFloor, 0, CLIENTS);
			for (int i = 0; i < RESOURCES; i++) {
				System.arraycopy(this.holder[i], 0, copy.holder[i], 0, NODES);
				System.arraycopy(this.highestAt[i], 0, copy.highestAt[i], 0, TICKS);
				copy.highest[i] = this.highest[i];
				copy.lastIssued[i] = this.lastIssued[i];
				copy.issued[i] = this.issued[i];
			}
			for (int i = 0; i < CLIENTS; i++) {
				System.arraycopy(this.status[i], 0, copy.status[i], 0, NODES);
				System.arraycopy(this.grantCount[i], 0, copy.grantCount[i], 0, NODES);
				System.arraycopy(this.lateToken[i], 0, copy.lateToken[i], 0, NODES);
				System.arraycopy(this.lateEnd[i], 0, copy.lateEnd[i], 0, NODES);
				System.arraycopy(this.lateKeySet[i], 0, copy.lateKeySet[i], 0, NODES);
			}
			copy.now = this.now;
			copy.wiped = this.wiped;
			return copy;
		}

		String violation() {
			return this.violation;
		}

		private int granted(int client) {
			return (int) Arrays.stream(this.status[client]).filter(Status.GRANTED::equals).count();
		}

		/** Return whether the outcome of the client's attempt is still undecided. */
		private boolean isPending(int client) {
			long rejected = Arrays.stream(this.status[client]).filter(Status.REJECTED::equals).count();
			boolean sent = Arrays.stream(this.status[client])
				.anyMatch((status) -> status == Status.SENT || status.isHalfDone());
			return sent && granted(client) < QUORUM && rejected <= NODES - QUORUM;
		}

		/** Count the nodes that granted the request and still have the client's key. */
		private int holding(int client, int resource) {
			int count = 0;
			for (int node = 0; node < NODES; node++) {
				if (this.holder[resource][node] == client && this.status[client][node] == Status.GRANTED) {
					count++;
				}
			}
			return count;
		}

		/**
		 * Return a canonical key for this state, so that equivalent states are explored
		 * only once. States that differ only in the order of the nodes have the same key.
		 * Most states that differ only in the order of interchangeable clients also have
		 * the same key.
		 */
		Key key(Rules rules) {
			State state = copy();
			state.clearObsoleteValues();
			return state.encode(rules);
		}

		/** Reset values that cannot affect future steps. */
		private void clearObsoleteValues() {
			for (int client = 0; client < CLIENTS; client++) {
				boolean pending = isPending(client);
				if (this.attemptsLeft[client] == 0 && !pending) {
					this.seen[client] = 0;
				}
				if (!pending) {
					this.floor[client] = 0;
					this.clockFloor[client] = 0;
				}
				if (!pending && this.next[client] == 0) {
					boolean sent = false;
					for (int node = 0; node < NODES; node++) {
						Status status = this.status[client][node];
						if (status == Status.SENT || status.isHalfDone()) {
							sent = true;
						}
						else {
							this.status[client][node] = Status.REJECTED;
						}
					}
					if (!sent) {
						this.token[client] = 0;
						this.end[client] = 0;
					}
				}
			}
		}

		private Key encode(Rules rules) {
			Integer[] order = { 0, 1, 2 };
			// Sort the clients into a canonical order. A client whose clock is ahead, or
			// that locks a different resource, is not interchangeable and keeps its
			// position.
			Arrays.sort(order,
					Comparator.comparingLong((Integer client) -> (client == 0 && rules.clock()) ? Long.MIN_VALUE
							: (client == CLIENTS - 1 && rules.sharedCounter()) ? Long.MAX_VALUE : signature(client)));
			int[] rank = new int[CLIENTS];
			for (int i = 0; i < CLIENTS; i++) {
				rank[order[i]] = i;
			}
			byte[][] columns = new byte[NODES][1 + RESOURCES + 5 * CLIENTS];
			for (int node = 0; node < NODES; node++) {
				columns[node][0] = (byte) this.fencingCounter[node];
				for (int resource = 0; resource < RESOURCES; resource++) {
					int holder = this.holder[resource][node];
					columns[node][1 + resource] = (byte) ((holder == NONE) ? NONE : rank[holder]);
				}
				for (int client = 0; client < CLIENTS; client++) {
					int at = 1 + RESOURCES + 5 * rank[client];
					columns[node][at] = (byte) this.status[client][node].ordinal();
					columns[node][at + 1] = (byte) this.grantCount[client][node];
					columns[node][at + 2] = (byte) this.lateToken[client][node];
					columns[node][at + 3] = (byte) this.lateEnd[client][node];
					columns[node][at + 4] = (byte) (this.lateKeySet[client][node] ? 1 : 0);
				}
			}
			Arrays.sort(columns, Arrays::compare);
			byte[] bytes = new byte[NODES * columns[0].length + 7 * CLIENTS + RESOURCES * (TICKS + 10) + 2];
			int at = 0;
			for (byte[] column : columns) {
				System.arraycopy(column, 0, bytes, at, column.length);
				at += column.length;
			}
			for (int[] row : new int[][] { this.attemptsLeft, this.token, this.end, this.seen, this.next, this.floor,
					this.clockFloor }) {
				for (int client : order) {
					bytes[at++] = (byte) row[client];
				}
			}
			for (int resource = 0; resource < RESOURCES; resource++) {
				for (int number : this.highestAt[resource]) {
					bytes[at++] = (byte) number;
				}
				bytes[at++] = (byte) this.highest[resource];
				bytes[at++] = (byte) this.lastIssued[resource];
				for (int shift = 0; shift < 64; shift += 8) {
					bytes[at++] = (byte) (this.issued[resource] >>> shift);
				}
			}
			bytes[at++] = (byte) this.now;
			bytes[at++] = (byte) (this.wiped ? 1 : 0);
			return new Key(bytes);
		}

		private long signature(int client) {
			long signature = 0;
			for (int number : new int[] { this.token[client], this.end[client], this.seen[client], this.next[client],
					this.floor[client], this.attemptsLeft[client], granted(client) }) {
				signature = 64 * signature + number;
			}
			long rejected = Arrays.stream(this.status[client]).filter(Status.REJECTED::equals).count();
			return 4 * signature + rejected;
		}

	}

	/**
	 * The canonical form of a state.
	 *
	 * @param bytes the encoded state
	 */
	record Key(byte[] bytes) {

		@Override
		public boolean equals(Object other) {
			return other instanceof Key key && Arrays.equals(this.bytes, key.bytes);
		}

		@Override
		public int hashCode() {
			return Arrays.hashCode(this.bytes);
		}

	}

}
