package io.github.redlock.internal.redis.script;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

import org.springframework.data.redis.connection.ClusterSlotHashUtil;

/**
 * The names of keys on a node: the wire format shared with every other implementation of
 * Redlock, and the fence keys that are ours.
 * <p>
 * Lock keys share a fence if they share a hash slot of Redis Cluster, so a node has at
 * most {@value ClusterSlotHashUtil#SLOT_COUNT} of them for a prefix, however many
 * resources there are. Where the prefix has a hash tag, all lock keys lie in one slot;
 * the name of the resource alone then decides.
 */
public final class LockKeys {

	public static final String PROBE = "redlock-probe";

	private static final String FENCE = "fence:{";

	/** One slot for all of them. No resource may have such a name, as with fences. */
	private static final String NODES = FENCE + "0}:nodes:";

	public final String prefix;

	/**
	 * Create names.
	 * @param prefix put in front of every resource; empty to share keys with node-redlock
	 */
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
	 * The key by which a probe finds out whether the node can be written to. Should
	 * somebody lock a resource of that name, the probe leaves it alone.
	 */
	public String probeKey() {
		return lockKey(PROBE);
	}

	/**
	 * The key of the fence that the resource shares with others. It lies in the same
	 * Redis Cluster slot as the lock key.
	 */
	public String fenceKey(String resource) {
		return fenceKey(slot(resource));
	}

	private int slot(String resource) {
		return ClusterSlotHashUtil.calculateSlot(bytes((this.prefix.indexOf('{') >= 0) ? resource : lockKey(resource)));
	}

	/**
	 * The fences of resources, each of them once.
	 */
	List<String> fenceKeys(List<String> resources) {
		return (resources.size() == 1) ? List.of(fenceKey(resources.get(0)))
				: resources.stream().map(this::fenceKey).distinct().toList();
	}

	/**
	 * The key of a fence by its number, which is that of a slot.
	 */
	public String fenceKey(int number) {
		return this.prefix + FENCE + Tags.BY_SLOT[number] + '}';
	}

	/**
	 * The keys by which the clients of a group tell each other which nodes they use.
	 */
	public List<String> membershipKeys(String group) {
		String ofGroup = this.prefix + NODES + group + ':';
		return List.of(ofGroup + "instances", ofGroup + "synchronized");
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
	 * For each slot the smallest number that, as a hash tag, leads to it. To find them
	 * takes a while.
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
