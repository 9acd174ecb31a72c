package io.github.redlock.autoconfigure;

import io.github.redlock.internal.lock.DefaultRedlock;
import io.github.redlock.internal.redis.RedisLockNodes;
import org.jspecify.annotations.Nullable;

/**
 * A node set and its client.
 *
 * @param name {@code redlock} for {@code redlock.nodes}, otherwise the name under
 * {@code redlock.sets}
 * @param redlock the client
 * @param nodes the Redis nodes, or {@code null} for in-memory locks
 */
record RedlockSet(String name, DefaultRedlock redlock, @Nullable RedisLockNodes nodes) {
}
