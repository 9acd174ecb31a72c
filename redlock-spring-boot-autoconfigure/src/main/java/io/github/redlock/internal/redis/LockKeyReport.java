package io.github.redlock.internal.redis;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

import io.github.redlock.internal.node.Inspectable;
import io.github.redlock.internal.node.Inspectable.Holder;
import org.jspecify.annotations.Nullable;

import org.springframework.core.NestedExceptionUtils;

/**
 * The state of a resource on one node.
 *
 * @param node the node name
 * @param state whether the resource is locked
 * @param owner the owner labels of the holders, if any
 * @param remaining the remaining TTL, if the lock expires
 * @param error the reason why the state is unknown
 */
public record LockKeyReport(String node, State state, Optional<String> owner, Optional<Duration> remaining,
		Optional<String> error) {

	static LockKeyReport of(String node, Inspectable.@Nullable State state, @Nullable Throwable error) {
		List<Holder> holders = (state != null) ? state.holders() : List.of();
		return new LockKeyReport(node, (state == null) ? State.UNKNOWN : holders.isEmpty() ? State.FREE : State.HELD,
				holders.stream()
					.map(Holder::owner)
					.filter((owner) -> !owner.isEmpty())
					.reduce((first, second) -> first + ", " + second),
				holders.stream()
					.map(Holder::ttlMillis)
					.max(Long::compare)
					.filter((ttl) -> ttl != Long.MAX_VALUE)
					.map(Duration::ofMillis),
				Optional.ofNullable(error).map((ex) -> NestedExceptionUtils.getMostSpecificCause(ex).toString()));
	}

	/** Whether a resource is locked. */
	public enum State {

		/** The resource is not locked. */
		FREE,

		/** The resource is locked. */
		HELD,

		/** The node failed or did not respond. */
		UNKNOWN

	}

}
