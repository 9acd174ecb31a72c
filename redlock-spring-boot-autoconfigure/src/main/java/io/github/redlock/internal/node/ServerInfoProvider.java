package io.github.redlock.internal.node;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A {@link LockNode} may implement this if it knows what server it leads to.
 *
 * @since 0.1.0
 */
public interface ServerInfoProvider {

	/**
	 * The server behind the connection in use. Thread-safe; never blocks.
	 * @return name and version, such as {@code Redis 7.0.15}, if known
	 */
	Optional<String> server();

	/**
	 * Return the unsafe settings found on the server. Thread-safe; never blocks.
	 * @return one description per finding, including the fix
	 */
	default List<String> warnings() {
		return List.of();
	}

	/**
	 * Return the minimum uptime of the server before it is used.
	 * @return the restart quarantine, or zero if there is none
	 */
	default Duration restartQuarantine() {
		return Duration.ZERO;
	}

}
