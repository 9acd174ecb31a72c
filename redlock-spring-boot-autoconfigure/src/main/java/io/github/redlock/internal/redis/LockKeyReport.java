package io.github.redlock.internal.redis;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

import io.github.redlock.internal.node.Inspectable;
import io.github.redlock.internal.node.Inspectable.Holder;
import org.jspecify.annotations.Nullable;

import org.springframework.core.NestedExceptionUtils;

/**
 * What one node says of a resource.
 *
 * @param node the name of the node
 * @param state whether it is locked there
 * @param owner the readable part of its value, if it has one
 * @param remaining how much longer it is locked there, if that ends by itself
 * @param error why the node said nothing, if it did not
 * @since 0.1.0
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

	/**
	 * What is known of the resource.
	 */
	public enum State {

		/** Nothing is there. */
		FREE,

		/** Somebody has it. */
		HELD,

		/** The node did not say. */
		UNKNOWN

	}

}
