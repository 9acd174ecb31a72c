package io.github.redlock.redis;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;

import io.github.redlock.spi.Awaiter;
import io.github.redlock.spi.NodeIo;
import org.jspecify.annotations.Nullable;

/**
 * A node reached over a channel of ours, in clear text or by TLS, whose input and output
 * are done by the threads that wait for answers. It connects with its first request.
 */
final class ChannelLockNode extends ServerNode implements NodeIo {

	private final IoLoop io;

	private final NodeChannel channel;

	/**
	 * Create a node.
	 * @param io shared with the other nodes of the lock
	 * @param opener opens a connection to it
	 * @param notices hears of releases
	 * @param identities know which server it leads to
	 * @param connectTime how long opening a connection may take
	 */
	ChannelLockNode(String name, LockKeys keys, IoLoop io, Callable<NodeConnection> opener,
			@Nullable ReleaseSubscription notices, ServerIdentities identities, Duration connectTime) {
		super(name, keys, notices, identities, connectTime);
		this.io = io;
		this.channel = io.add(name, opener);
	}

	@Override
	void send(ScriptCall call) {
		this.io.send(this.channel, call);
	}

	@Override
	public Awaiter awaiter() {
		return this.io;
	}

	@Override
	public boolean isConnecting() {
		return this.channel.isConnecting();
	}

	@Override
	public void onConnectingEnded(Runnable listener) {
		this.channel.onConnectingEnded(listener);
	}

	@Override
	public CompletionStage<Void> catchUp() {
		return this.io.catchUp();
	}

	/**
	 * Reading takes microseconds. Should the thread that reads not get a processor, it is
	 * waited for as long as for a connection.
	 */
	@Override
	public Duration catchUpTime() {
		return connectTime();
	}

	@Override
	void closeConnection() {
		this.io.close(this.channel, false);
	}

	/**
	 * Send what was handed over, wait a short time for the answers, and close the
	 * connection.
	 */
	@Override
	public void close() {
		closeNotices();
		this.io.close(this.channel, true);
	}

}
