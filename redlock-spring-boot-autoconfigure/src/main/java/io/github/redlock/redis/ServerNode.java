package io.github.redlock.redis;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.github.redlock.spi.CatchingUp;
import io.github.redlock.spi.Connecting;
import io.github.redlock.spi.DescribedServer;
import io.github.redlock.spi.MembershipStore;
import org.jspecify.annotations.Nullable;

/**
 * A node with a real server behind it, whichever transport leads there.
 */
abstract class ServerNode extends ScriptLockNode implements Connecting, CatchingUp, DescribedServer, MembershipStore {

	final ServerIdentities identities;

	private final Duration connectTime;

	ServerNode(String name, LockKeys keys, @Nullable ReleaseSubscription notices, ServerIdentities identities,
			Duration connectTime) {
		super(name, keys, notices);
		this.identities = identities;
		this.connectTime = connectTime;
	}

	/**
	 * Close the connection when what was sent is answered. The next call opens another
	 * one.
	 */
	abstract void closeConnection();

	@Override
	public Optional<String> server() {
		return this.identities.server(name());
	}

	@Override
	public Optional<String> identity() {
		return this.identities.runId(name());
	}

	@Override
	public Duration connectTime() {
		return this.connectTime;
	}

	/**
	 * Ask who holds a resource.
	 * @param free whether to delete its key, too
	 * @return completes within the connect time
	 */
	CompletableFuture<LockKeyReport> inspect(String resource, boolean free) {
		List<String> key = List.of(this.keys.lockKey(resource));
		long millis = this.connectTime.toMillis();
		return query(free ? new QueryCall(LockScript.INSPECT, key, this.keys.channel(resource))
				: new QueryCall(LockScript.INSPECT, key))
			.completeOnTimeout(NodeErrors.unreachable(new TimeoutException("no answer within " + millis + " ms")),
					millis, TimeUnit.MILLISECONDS)
			.thenApply((answer) -> LockKeyReport.of(name(), answer));
	}

}
