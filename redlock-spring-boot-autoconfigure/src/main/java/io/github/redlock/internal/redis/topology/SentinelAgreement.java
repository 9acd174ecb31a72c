/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.topology;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

import io.github.redlock.internal.redis.driver.Address;
import io.github.redlock.internal.redis.script.ConnectionFailure;
import io.github.redlock.internal.redis.script.NodeErrors;
import io.github.redlock.internal.redis.script.ServerError;
import org.jspecify.annotations.Nullable;

/**
 * Decides which server is the master, from the answers of the listed Sentinels. A single
 * Sentinel cannot be trusted, because it keeps naming the former master while it is
 * isolated from the others. The master is the server that at least half of the listed
 * Sentinels name, and that more of them name than any other server.
 * <p>
 * Sentinels are asked only until further answers cannot change the result. This class
 * performs no I/O itself, and is thread-safe.
 */
public final class SentinelAgreement {

	/** The Sentinels that named the master last time, which are asked first. */
	private volatile Set<Address> agreeing = Set.of();

	/**
	 * Return the master.
	 * @param current the master that is in use, if any. It is also returned if half of
	 * the Sentinels name it, because no other server can then be the master
	 * @param question returns the server that a Sentinel names, or throws an exception
	 * @throws ConnectionFailure if too few Sentinels agree
	 */
	public Address findMaster(List<Address> sentinels, @Nullable Address current, UnaryOperator<Address> question) {
		Set<Address> preferred = this.agreeing;
		Map<Address, Set<Address>> votes = new HashMap<>();
		if (current != null) {
			votes.put(current, new HashSet<>());
		}
		Set<String> answers = new TreeSet<>();
		int required = (sentinels.size() + 1) / 2;
		int unasked = sentinels.size();
		for (Address sentinel : sentinels.stream()
			.sorted(Comparator.comparing((each) -> !preferred.contains(each)))
			.toList()) {
			unasked--;
			try {
				Address named = question.apply(sentinel);
				Address server = votes.keySet().stream().filter(named::isSameServer).findFirst().orElse(named);
				votes.computeIfAbsent(server, (_) -> new HashSet<>()).add(sentinel);
				answers.add("Sentinel " + sentinel + " names " + named);
			}
			catch (RuntimeException ex) {
				if (NodeErrors.isLinkageError(ex)) {
					// Keep the cause, so that it is not reported as an outage.
					throw ex;
				}
				answers.add("Sentinel " + sentinel + ": " + describe(ex));
			}
			for (Map.Entry<Address, Set<Address>> vote : votes.entrySet()) {
				Address server = vote.getKey();
				if (vote.getValue().size() >= required && (server.equals(current) || lead(server, votes) > unasked)) {
					this.agreeing = vote.getValue();
					return server;
				}
			}
		}
		String all = String.join("; ", answers);
		String disagreement = "at least " + required + " of " + sentinels.size()
				+ " Sentinels must name the same master, without a tie (" + all
				+ "); restore those that fail or disagree, and remove only decommissioned Sentinels from sentinel.nodes";
		throw new ConnectionFailure((sentinels.size() == 1) ? all : disagreement, null);
	}

	/** Return how many more Sentinels name a server than any other server. */
	private static int lead(Address server, Map<Address, Set<Address>> votes) {
		Map<Address, Set<Address>> others = new HashMap<>(votes);
		int own = Objects.requireNonNull(others.remove(server)).size();
		return own - others.values().stream().mapToInt(Set::size).max().orElse(0);
	}

	private static String describe(RuntimeException error) {
		ServerError known = ServerError.of(error);
		return (known == ServerError.NOAUTH || known == ServerError.WRONGPASS)
				? "authentication failed, so check sentinel.password and sentinel.username"
				: NodeErrors.describe(error);
	}

	/** Return whether a Sentinel was needed for the latest result. */
	boolean reliesOn(Address sentinel) {
		return this.agreeing.contains(sentinel);
	}

}
