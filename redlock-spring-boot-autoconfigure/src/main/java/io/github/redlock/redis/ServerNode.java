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
import io.github.redlock.spi.Vote;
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
	 * @param free whether to end the lock of these holders, by a second call
	 * @return completes within the connect time for each call
	 */
	CompletableFuture<LockKeyReport> inspect(String resource, boolean free) {
		return runInspect(resource).thenCompose((seen) -> {
			List<String> texts = QueryCall.texts(seen);
			return (!free || texts.isEmpty()) ? CompletableFuture.completedFuture(seen)
					: runInspect(resource, this.keys.channel(resource), texts.get(1))
						.thenApply((answer) -> (answer instanceof Vote.Failed) ? answer : seen);
		}).thenApply((answer) -> LockKeyReport.of(name(), answer));
	}

	private CompletableFuture<Object> runInspect(String resource, String... arguments) {
		long millis = this.connectTime.toMillis();
		Vote silent = NodeErrors.unreachable(new TimeoutException("no answer within " + millis + " ms"));
		return query(new QueryCall(LockScript.INSPECT, List.of(this.keys.lockKey(resource)), arguments))
			.completeOnTimeout(silent, millis, TimeUnit.MILLISECONDS);
	}

}
