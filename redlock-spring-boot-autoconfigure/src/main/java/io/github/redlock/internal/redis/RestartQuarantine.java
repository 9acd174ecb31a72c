package io.github.redlock.internal.redis;

import java.time.Duration;
import java.util.Optional;

import org.jspecify.annotations.Nullable;

/**
 * How long a server must have been running before its votes count. A server that has lost
 * its memory in a restart could otherwise grant what another client still holds; after
 * the longest ttl in use, nothing of what it forgot can be valid any more.
 *
 * @see <a href=
 * "https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/">"Distributed
 * Locks with Redis", section "Performance, Crash Recovery and fsync"</a>
 */
final class RestartQuarantine {

	final Duration duration;

	private final long seconds;

	/**
	 * A quarantine.
	 * @param quarantine zero for none; rounded up to seconds, the unit in which a server
	 * tells its age
	 */
	RestartQuarantine(Duration quarantine) {
		this.duration = quarantine;
		this.seconds = quarantine.plusSeconds(1).minusNanos(1).toSeconds();
	}

	/**
	 * Look how long the server behind a new connection has been running.
	 * @return why it does not vote, {@code null} if it does
	 */
	@Nullable Throwable check(ServerInfo info) {
		if (this.seconds == 0) {
			return null;
		}
		Optional<String> uptime = info.get("uptime_in_seconds");
		if (uptime.isEmpty()) {
			return new IllegalStateException("it does not tell how long it has been running, and"
					+ " redlock.restart-quarantine is set; grant the INFO permission, or set the quarantine to 0");
		}
		// Both ends of the uptime are rounded down: it may be a second less.
		long left = this.seconds + 1 - Long.parseLong(uptime.get());
		return (left <= 0) ? null
				: new IllegalStateException(
						"it was restarted recently and may have forgotten locks; it votes when it has been running for "
								+ this.seconds + " s (redlock.restart-quarantine)",
						new IllegalStateException("now for " + uptime.get() + " s"));
	}

	boolean isEnabled() {
		return this.seconds > 0;
	}

}
