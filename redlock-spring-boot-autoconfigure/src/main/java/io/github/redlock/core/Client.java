package io.github.redlock.core;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

import io.github.redlock.spi.LockRequest;
import org.jspecify.annotations.Nullable;

/**
 * What all acquisitions and locks of one {@code Redlock} share.
 *
 * @param nodes the nodes
 * @param queues the waiters of this process
 * @param active what waits and what is held
 * @param admission holds attempts back while the nodes are busy
 * @param values the source of lock values
 * @param tokens the source of fencing tokens, {@code null} where fencing is switched off
 * @param extendAfter the share of the ttl after which auto-extension begins
 * @param callbacks runs the code of users
 */
record Client(NodeGroup nodes, WaitQueues queues, ActiveLocks active, Admission admission, Supplier<String> values,
		@Nullable FencingTokens tokens, double extendAfter, Executor callbacks) {

	/**
	 * The request of one attempt, with a fresh value.
	 * @param wantedTokens how many fencing tokens to reserve, if possible
	 */
	LockRequest nextRequest(List<String> resources, Duration ttl, int wantedTokens) {
		if (this.tokens == null) {
			return new LockRequest(resources, this.values.get(), ttl, LockRequest.NO_TOKEN);
		}
		int block = this.tokens.affordable(wantedTokens);
		return new LockRequest(resources, this.values.get(), ttl, this.tokens.next(block), block);
	}

}
