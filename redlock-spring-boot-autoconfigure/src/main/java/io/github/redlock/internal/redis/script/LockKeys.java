package io.github.redlock.internal.redis.script;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

import org.springframework.data.redis.connection.ClusterSlotHashUtil;

/**
 * The names of the Redis keys and channels. Lock keys are compatible with other Redlock
 * clients; all other names are specific to this library.
 * <p>
 * Resources in the same Redis Cluster hash slot share a fencing counter, so a node has at
 * most {@value ClusterSlotHashUtil#SLOT_COUNT} counters per prefix. If the prefix
 * contains a hash tag, all keys are in one slot, and the resource name alone selects the
 * counter.
 */
public final class LockKeys {

	public static final String PROBE = "redlock-probe";

	private static final String FENCE = "fence:{";

	/**
	 * Membership keys share one slot and use the reserved prefix of fencing counters.
	 */
	private static final String NODES = FENCE + "0}:nodes:";

	public final String prefix;

	public LockKeys(String prefix) {
		this.prefix = prefix;
	}

	public String lockKey(String resource) {
		return this.prefix.concat(resource);
	}

	/** Return the channel on which the waiters of a client are notified. */
	public String channel(String client) {
		return this.prefix + "waiters:" + client;
	}

	/**
	 * Return the key of a resource's queue, which is in the hash slot of its lock key.
	 */
	public String queueKey(String resource) {
		return this.prefix + "lock-queue:{" + Tags.BY_SLOT[slot(resource)] + "}:" + resource;
	}

	/**
	 * Return the key that a probe writes to. The probe leaves the key unchanged if a
	 * client has locked a resource with the same name.
	 */
	public String probeKey() {
		return lockKey(PROBE);
	}

	/**
	 * Return the key of a resource's fencing counter, which is in the hash slot of its
	 * lock key.
	 */
	public String fenceKey(String resource) {
		return fenceKey(slot(resource));
	}

	private int slot(String resource) {
		return ClusterSlotHashUtil.calculateSlot(bytes((this.prefix.indexOf('{') >= 0) ? resource : lockKey(resource)));
	}

	List<String> fenceKeys(List<String> resources) {
		return (resources.size() == 1) ? List.of(fenceKey(resources.get(0)))
				: resources.stream().map(this::fenceKey).distinct().toList();
	}

	/** Return the key of the fencing counter for a hash slot. */
	public String fenceKey(int number) {
		return this.prefix + FENCE + Tags.BY_SLOT[number] + '}';
	}

	/** Return the keys of a group's heartbeat records and synchronization marker. */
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
	 * The smallest numeric hash tag for each slot. The table is built on first use,
	 * because computing it is slow.
	 */
	private static final class Tags {

		private static final int[] BY_SLOT = new int[ClusterSlotHashUtil.SLOT_COUNT];

		static {
			int missing = BY_SLOT.length;
			for (int number = 1; missing > 0; number++) {
				int slot = ClusterSlotHashUtil.calculateSlot(Integer.toString(number));
				if (BY_SLOT[slot] == 0) {
					BY_SLOT[slot] = number;
					missing--;
				}
			}
		}

	}

}
