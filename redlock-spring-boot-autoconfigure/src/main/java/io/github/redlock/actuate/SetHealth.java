package io.github.redlock.actuate;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.github.redlock.RedlockStatus;
import io.github.redlock.RedlockStatus.NodeStatus;

/**
 * The health of one set of nodes, in terms that no version of Spring Boot changes. Up as
 * long as a quorum votes, with a detail {@code degraded} where nodes are missing, and
 * down below a quorum.
 *
 * @param isUp whether a quorum votes
 * @param details what an operator sees
 * @since 0.1.0
 */
public record SetHealth(boolean isUp, Map<String, Object> details) {

	/** A node that does not answer fails after the command timeout. */
	private static final Duration PATIENCE = Duration.ofSeconds(10);

	private static final double NANOS_PER_MILLI = 1_000_000;

	/**
	 * Look at the nodes. Each node that votes is probed once; nothing is scanned.
	 * @param set what to look at
	 * @return its health now
	 */
	public static SetHealth of(RedlockSet set) {
		Map<String, Object> details = new LinkedHashMap<>();
		RedlockStatus status = probed(set, details);
		details.put("voting", status.voting() + " of " + status.nodes().size());
		details.put("quorum", status.quorum());
		if (status.margin() >= 0 && status.voting() < status.nodes().size()) {
			details.put("degraded", (status.margin() == 0) ? "one more failure, and nothing can be locked"
					: status.margin() + " more failures are survived");
		}
		status.membership().conflict().ifPresent((conflict) -> details.put("conflict", conflict));
		details.put("nodes", nodes(status));
		return new SetHealth(status.margin() >= 0, details);
	}

	private static RedlockStatus probed(RedlockSet set, Map<String, Object> details) {
		try {
			return set.redlock().probe().get(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
		catch (ExecutionException | TimeoutException ex) {
			details.put("probe", String.valueOf(ex));
		}
		return set.redlock().status();
	}

	/**
	 * Nodes by their names, as health and endpoint show them.
	 */
	static Map<String, Object> nodes(RedlockStatus status) {
		Map<String, Object> nodes = new LinkedHashMap<>();
		for (NodeStatus node : status.nodes()) {
			Map<String, Object> details = new LinkedHashMap<>();
			details.put("voting", node.isVoting());
			details.put("unchangedFor", node.unchangedFor().truncatedTo(ChronoUnit.SECONDS).toString());
			node.server().ifPresent((server) -> details.put("server", server));
			node.roundTrip().ifPresent((time) -> details.put("roundTripMillis", time.toNanos() / NANOS_PER_MILLI));
			node.reason().ifPresent((reason) -> details.put("failure", reason.name()));
			node.error().ifPresent((error) -> details.put("error", error));
			if (!node.warnings().isEmpty()) {
				details.put("warnings", node.warnings());
			}
			nodes.put(node.name(), details);
		}
		return nodes;
	}

}
