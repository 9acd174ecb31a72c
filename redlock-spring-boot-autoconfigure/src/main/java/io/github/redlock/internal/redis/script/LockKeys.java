/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.script;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import io.github.redlock.internal.core.node.ReservedPrefixes;

/**
 * The names of the Redis keys and channels. Lock keys are compatible with other Redlock
 * clients; all other names are specific to this library.
 * <p>
 * Resources in the same Redis Cluster hash slot share a fencing counter, so a node has at
 * most {@value Slots#COUNT} counters per prefix. If the prefix contains a hash tag, all
 * keys are in one slot, and the counter is selected by the hash slot of the resource name
 * without the prefix.
 * <p>
 * A separate counter for each resource would use unbounded memory. If such counters
 * expired, a node would accept any token afterward, so the order of tokens would depend
 * on the client clocks alone.
 */
public final class LockKeys {

	public static final String PROBE = "redlock-probe";

	/**
	 * The prefix of the keys in which instances publish their node lists. This prefix
	 * starts with the text that is reserved for the keys of fencing counters. The hash
	 * tag in the prefix places all of these keys in the same slot.
	 */
	private static final String NODES = ReservedPrefixes.FENCE + "0}:nodes:";

	public final String prefix;

	public LockKeys(String prefix) {
		this.prefix = prefix;
	}

	public String lockKey(String resource) {
		return this.prefix.concat(resource);
	}

	/** Return the channel on which the waiters of a client are notified. */
	public String channel(String subscriber) {
		return this.prefix + "waiters:" + subscriber;
	}

	/**
	 * Return the key of a resource's queue. The queue key is in the same hash slot as the
	 * resource's lock key.
	 */
	public String queueKey(String resource) {
		return queueKey(resource, slot(resource));
	}

	private String queueKey(String resource, int slot) {
		return this.prefix + ReservedPrefixes.QUEUE + Tags.BY_SLOT[slot] + "}:" + resource;
	}

	/**
	 * Return the key that the probe script writes to when it checks a node. If a client
	 * holds a lock with the same key, the script leaves the key unchanged.
	 */
	public String probeKey() {
		return lockKey(PROBE);
	}

	/** Return the key that lists the holders whose release was recently forced. */
	public String revocationKey(String resource) {
		return fenceKey(resource) + ":revoked:" + resource;
	}

	/** Return a key for the probe script that is in the given hash slot. */
	public String probeKey(int slot) {
		return fenceKey(slot) + ":probe";
	}

	/** Return the key that shows whether a server has kept its data. */
	public String markerKey() {
		return this.prefix + ReservedPrefixes.FENCE + "0}:data-marker";
	}

	/** Return such a key for the shard that serves the given hash slot. */
	public String markerKey(int slot) {
		return fenceKey(slot) + ":data-marker";
	}

	/**
	 * Return the key of a resource's fencing counter. The counter key is in the same hash
	 * slot as the resource's lock key.
	 */
	public String fenceKey(String resource) {
		return fenceKey(slot(resource));
	}

	/** Return whether the prefix can place all keys in one hash slot. */
	public boolean hasHashTag() {
		return this.prefix.indexOf('{') >= 0;
	}

	private int slot(String resource) {
		return Slots.of(hasHashTag() ? resource : lockKey(resource));
	}

	/** Return the keys of a lock request in the order that {@code batch.lua} expects. */
	List<String> requestKeys(List<String> resources, boolean repair, boolean fenced) {
		if (resources.size() == 1 && !repair) {
			String resource = resources.getFirst();
			int slot = slot(resource);
			return fenced ? List.of(lockKey(resource), queueKey(resource, slot), fenceKey(slot))
					: List.of(lockKey(resource), queueKey(resource, slot));
		}
		List<String> keys = new ArrayList<>();
		resources.forEach((resource) -> keys.add(lockKey(resource)));
		resources.forEach((resource) -> keys.add(queueKey(resource)));
		if (repair) {
			resources.forEach((resource) -> keys.add(revocationKey(resource)));
		}
		if (fenced) {
			resources.stream().map(this::fenceKey).distinct().forEach(keys::add);
		}
		return keys;
	}

	/**
	 * Return the key of a receipt for released locks. The key is in the same hash slot as
	 * the lock key of the given resource.
	 */
	String receiptKey(String resource, String id) {
		return fenceKey(resource) + ":receipt:" + id;
	}

	/** Return the key of the fencing counter for a hash slot. */
	public String fenceKey(int number) {
		return this.prefix + ReservedPrefixes.FENCE + Tags.BY_SLOT[number] + '}';
	}

	/**
	 * Return the keys that store the heartbeat records and the synchronization marker for
	 * the node set with the given name.
	 */
	public List<String> membershipKeys(String group) {
		String groupPrefix = this.prefix + NODES + group + ':';
		return List.of(groupPrefix + "instances", groupPrefix + "synchronized");
	}

	public static byte[] bytes(String text) {
		return text.getBytes(StandardCharsets.UTF_8);
	}

	public static byte[][] bytes(List<String> texts) {
		byte[][] encoded = new byte[texts.size()][];
		Arrays.setAll(encoded, (i) -> bytes(texts.get(i)));
		return encoded;
	}

	/**
	 * A table of hash tags, one for each hash slot. Each tag is the smallest positive
	 * number that hashes to its slot. The table is built on first use, because computing
	 * it is slow.
	 */
	private static final class Tags {

		private static final int[] BY_SLOT = new int[Slots.COUNT];

		static {
			int missing = BY_SLOT.length;
			for (int number = 1; missing > 0; number++) {
				int slot = Slots.of(Integer.toString(number));
				if (BY_SLOT[slot] == 0) {
					BY_SLOT[slot] = number;
					missing--;
				}
			}
		}

	}

}
