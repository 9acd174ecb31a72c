package io.github.redlock.redis;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

import io.github.redlock.spi.Vote;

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

	/**
	 * Read an answer of inspect.lua. Of a value only the part before the random one is
	 * shown.
	 */
	static LockKeyReport of(String node, Object answer) {
		List<String> texts = QueryCall.texts(answer);
		if (texts.isEmpty()) {
			Vote.Failed failure = (answer instanceof Vote.Failed failed) ? failed : NodeErrors.notAVote(answer);
			return new LockKeyReport(node, State.UNKNOWN, Optional.empty(), Optional.empty(),
					Optional.of(String.valueOf(failure.error())));
		}
		boolean held = texts.size() > 2;
		long millis = Long.parseLong(texts.get(0));
		Optional<String> owners = texts.stream()
			.skip(2)
			.filter((value) -> value.lastIndexOf(':') > 0)
			.map((value) -> value.substring(0, value.lastIndexOf(':')))
			.reduce((first, second) -> first + ", " + second);
		return new LockKeyReport(node, held ? State.HELD : State.FREE, owners,
				(held && millis >= 0) ? Optional.of(Duration.ofMillis(millis)) : Optional.empty(), Optional.empty());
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
