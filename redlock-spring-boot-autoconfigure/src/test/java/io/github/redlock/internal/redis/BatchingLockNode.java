package io.github.redlock.internal.redis;

import java.util.ArrayList;
import java.util.List;

import io.github.redlock.internal.redis.script.LockKeys;
import io.github.redlock.internal.redis.script.ScriptCall;

import org.springframework.data.redis.connection.ClusterSlotHashUtil;

/**
 * A node that batches calls as {@link NodeDispatcher} does, but lets a simulated network
 * deliver the batches.
 */
public abstract class BatchingLockNode extends ScriptLockNode {

	private List<ScriptCall> queued = new ArrayList<>();

	private Flight flight;

	protected BatchingLockNode(String name, String keyPrefix) {
		super(name, new LockKeys(keyPrefix));
	}

	/** Return the index of the given resource's fencing counter. */
	protected static int fencingCounterOf(String resource) {
		return ClusterSlotHashUtil.calculateSlot(resource);
	}

	/**
	 * Send a batch. The implementation must later call either {@link Flight#arrived} or
	 * {@link Flight#lost}.
	 */
	protected abstract void send(Flight flight);

	@Override
	void send(ScriptCall call) {
		this.queued.add(call);
		sendNext();
	}

	private void sendNext() {
		if (this.flight == null && !this.queued.isEmpty()) {
			this.flight = new Flight(this.queued);
			this.queued = new ArrayList<>();
			send(this.flight);
		}
	}

	/** A batch that has been sent and is waiting for its replies. */
	public final class Flight {

		private final List<ScriptCall> calls;

		private final Batch batch;

		private Message message;

		private Flight(List<ScriptCall> calls) {
			this.calls = calls;
			this.batch = new Batch(calls);
			this.message = new Message(calls);
		}

		public Message message() {
			return this.message;
		}

		public boolean isWaiting() {
			return this.message != null;
		}

		public void arrived(Message answered, List<Object> replies) {
			if (answered != this.message) {
				return;
			}
			this.batch.accept(replies, false);
			if (this.batch.pending().isEmpty()) {
				end(this.batch);
			}
			else {
				this.message = new Message(this.batch.pending());
				send(this);
			}
		}

		public void lost(RuntimeException error) {
			if (isWaiting()) {
				List<ScriptCall> failed = new ArrayList<>(this.calls);
				failed.addAll(BatchingLockNode.this.queued);
				BatchingLockNode.this.queued.clear();
				end(Batch.failed(failed, error));
			}
		}

		private void end(Batch outcome) {
			this.message = null;
			outcome.complete(null);
			BatchingLockNode.this.flight = null;
			sendNext();
		}

	}

	/** The commands that are sent to the server in a single write. */
	public static final class Message {

		private final List<ScriptCall> calls;

		private Message(List<ScriptCall> calls) {
			this.calls = calls;
		}

		public List<Object> executeOn(ScriptedRedis server) {
			return this.calls.stream().map((call) -> ImmediateLockNode.execute(call, server)).toList();
		}

	}

}
