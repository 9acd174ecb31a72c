package io.github.redlock.internal.redis;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.github.redlock.internal.concurrent.SystemTimeSource;
import io.github.redlock.internal.concurrent.TimeSource.Cancellable;
import io.github.redlock.internal.node.Inspectable;
import io.github.redlock.internal.node.Inspectable.Holder;
import io.github.redlock.internal.node.Inspectable.State;
import io.github.redlock.internal.node.LockCommand;
import io.github.redlock.internal.node.LockRequest;
import io.github.redlock.internal.node.MembershipStore;
import io.github.redlock.internal.node.NotificationSource;
import io.github.redlock.internal.redis.driver.ClusterConnector;
import io.github.redlock.internal.redis.driver.NodeConnector;
import io.github.redlock.internal.redis.script.LockKeys;
import io.github.redlock.internal.redis.script.ScriptCall;
import org.jspecify.annotations.Nullable;

/** A node backed by a Redis server, a Sentinel-managed master or a Redis Cluster. */
final class RedisLockNode extends ScriptLockNode implements MembershipStore, NotificationSource {

	private final NodeConnector connector;

	private final AtomicInteger deniedSubscriptions = new AtomicInteger();

	private volatile @Nullable Cancellable subscription;

	private final List<Runnable> progressListeners = new CopyOnWriteArrayList<>();

	private final Dispatcher dispatcher;

	private final NodeInspector inspector;

	private final ServerCheck check;

	private final Duration connectTime;

	private final String address;

	RedisLockNode(NodeConnector connector, boolean cluster, String address, LockKeys keys, ServerCheck check,
			Duration connectTime) {
		super(connector.node(), keys);
		this.connector = connector;
		String name = connector.node();
		LongSupplier clock = SystemTimeSource::systemNanoTime;
		Function<Runnable, Dispatcher> dispatchers = (onProgress) -> cluster
				? new ClusterDispatcher(new ClusterConnector(connector), keys, check, clock, onProgress)
				: new ServerDispatcher(name,
						() -> ServerSession.open(name, connector::openForScripts, check, keys.probeKey(), false), clock,
						onProgress::run);
		this.dispatcher = dispatchers.apply(() -> this.progressListeners.forEach(Runnable::run));
		this.inspector = new NodeInspector(keys, () -> dispatchers.apply(() -> {
		}), connectTime.plus(connector.readTimeout()));
		this.check = check;
		this.connectTime = connectTime;
		this.address = address;
	}

	@Override
	void send(ScriptCall call) {
		this.dispatcher.send(call);
	}

	@Override
	public void linger() {
		this.dispatcher.linger();
	}

	@Override
	public Cancellable subscribe(String client, Listener listener) {
		Cancellable started = new NotificationSubscription(this.connector, this.keys.channel(client), listener,
				this.deniedSubscriptions);
		this.subscription = started;
		return started;
	}

	@Override
	public boolean isConnecting() {
		return this.dispatcher.isConnecting();
	}

	@Override
	public boolean isSharded() {
		return this.dispatcher instanceof ClusterDispatcher;
	}

	@Override
	public void onProgress(Runnable listener) {
		this.progressListeners.add(listener);
	}

	@Override
	public Optional<String> server() {
		return this.check.identities().server(name());
	}

	@Override
	public String address() {
		return this.address;
	}

	@Override
	public List<String> warnings() {
		return Stream.concat(this.check.identities().warnings(name()).stream(), this.dispatcher.warnings().stream())
			.toList();
	}

	@Override
	public Duration restartQuarantine() {
		return this.check.quarantine();
	}

	@Override
	public Duration connectTime() {
		return this.connectTime;
	}

	@Override
	public Inspectable inspector() {
		return this.inspector;
	}

	/**
	 * Report the holders of a resource on this node.
	 * @param free whether to send a second request that deletes the lock if one of the
	 * reported holders still holds it
	 */
	CompletableFuture<State> inspect(String resource, boolean free) {
		return free ? free(resource) : this.inspector.inspect(resource);
	}

	private CompletableFuture<State> free(String resource) {
		return this.inspector.inspect(resource, this::send).thenCompose((seen) -> {
			String digests = seen.holders().stream().map(Holder::id).collect(Collectors.joining(" "));
			return this.inspector.inspect(resource, this::send, digests).thenApply((current) -> {
				notifyNextWaiter(resource);
				return seen;
			});
		});
	}

	/**
	 * Make the node notify the next waiter by sending a release request with a random
	 * lock value. The request cannot release a lock, because no holder has that value.
	 */
	private void notifyNextWaiter(String resource) {
		send(LockCommand.RELEASE,
				new LockRequest(List.of(resource), UUID.randomUUID().toString(), Duration.ZERO, LockRequest.NO_TOKEN),
				(vote) -> {
				});
	}

	void closeConnection() {
		this.dispatcher.disconnectWhenIdle();
		this.inspector.disconnect();
	}

	@Override
	public void close() {
		Optional.ofNullable(this.subscription).ifPresent(Cancellable::cancel);
		this.dispatcher.close(this.connector.readTimeout());
		this.inspector.close(this.connector.readTimeout());
	}

}
