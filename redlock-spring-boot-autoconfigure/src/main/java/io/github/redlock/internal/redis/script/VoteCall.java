package io.github.redlock.internal.redis.script;

import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.internal.node.LockCommand;
import io.github.redlock.internal.node.LockRequest;
import io.github.redlock.internal.node.Ticket;
import io.github.redlock.internal.node.Vote;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.dao.DataAccessResourceFailureException;

/**
 * Converts a lock request into a script call, and the reply into a vote. The keys,
 * arguments and replies are documented in {@code request.lua}.
 */
public final class VoteCall extends ScriptCall {

	/**
	 * The length to which ticket numbers are padded with zeros, so that sorting the names
	 * of waiters as strings puts them in ticket order.
	 */
	private static final int TICKET_DIGITS = 16;

	private static final Set<ServerError> REQUEST_SPECIFIC = EnumSet.of(ServerError.NOPERM, ServerError.UNKNOWN_COMMAND,
			ServerError.CLUSTERDOWN, ServerError.MOVED);

	private static final Logger logger = LoggerFactory.getLogger(VoteCall.class);

	private final LockKeys keys;

	private final LockCommand command;

	private final LockRequest request;

	private final Consumer<Vote> callback;

	public VoteCall(LockKeys keys, LockCommand command, LockRequest request, Consumer<Vote> callback) {
		super(scriptFor(command));
		this.keys = keys;
		this.command = command;
		this.request = request;
		this.callback = callback;
	}

	private static LockScript scriptFor(LockCommand command) {
		return switch (command) {
			case ACQUIRE -> LockScript.ACQUIRE;
			case EXTEND -> LockScript.EXTEND;
			case REPAIR -> LockScript.REPAIR;
			case SWAP -> LockScript.SWAP;
			case RELEASE, RELEASE_LATER, ROLLBACK -> LockScript.RELEASE;
			case PROBE -> LockScript.PROBE;
		};
	}

	@Override
	public List<String> keys() {
		if (this.script == LockScript.PROBE) {
			return List.of(this.keys.probeKey());
		}
		List<String> keys = new ArrayList<>();
		this.request.resources().forEach((resource) -> keys.add(this.keys.lockKey(resource)));
		this.request.resources().forEach((resource) -> keys.add(this.keys.queueKey(resource)));
		if (usesFencingCounters()) {
			keys.addAll(this.keys.fenceKeys(this.request.resources()));
		}
		return keys;
	}

	@Override
	public List<String> arguments() {
		if (this.script == LockScript.PROBE) {
			return List.of();
		}
		LockRequest request = this.request;
		Ticket ticket = request.ticket();
		boolean deletes = this.command == LockCommand.RELEASE || this.command == LockCommand.ROLLBACK;
		boolean waits = this.command == LockCommand.ACQUIRE || this.command == LockCommand.ROLLBACK;
		List<String> arguments = new ArrayList<>();
		arguments.add(Integer.toString(request.resources().size()));
		arguments.add(request.value());
		arguments.add(deletes ? "0" : Long.toString(request.ttl().toMillis()));
		arguments.add(Integer.toString(request.permits()));
		arguments.add(Integer.toString(request.index()));
		arguments.add((ticket != null) ? waiterName(ticket) : "");
		arguments.add((ticket != null && waits) ? Long.toString(ticket.lifetime().toMillis()) : "0");
		if (usesFencingCounters()) {
			arguments.add(Long.toString(request.firstToken()));
			arguments.add(Long.toString(request.token()));
		}
		if (this.command == LockCommand.SWAP) {
			arguments.add(request.previousValue());
		}
		return arguments;
	}

	private String waiterName(Ticket ticket) {
		String number = Long.toString(ticket.number());
		return "0".repeat(Math.max(TICKET_DIGITS - number.length(), 0)) + number + ':' + ticket.permits() + ':'
				+ this.keys.channel(ticket.client());
	}

	private boolean usesFencingCounters() {
		return this.request.isFenced() && this.script != LockScript.RELEASE && this.script != LockScript.SWAP;
	}

	@Override
	public boolean isFinal(@Nullable Object reply) {
		return scriptVote(reply) instanceof Vote.Granted;
	}

	@Override
	public void complete(@Nullable Object reply) {
		Vote vote = scriptVote(reply);
		deliver((vote != null) ? vote : failure(reply));
	}

	@Override
	public void fail(Vote.Failed failure) {
		deliver(failure);
	}

	/**
	 * Pass a vote to the callback and log any exception that the callback throws. The
	 * exception must not propagate, because the current thread also delivers the votes of
	 * other calls.
	 */
	private void deliver(Vote vote) {
		try {
			this.callback.accept(vote);
		}
		catch (RuntimeException | Error ex) {
			logger.error("Failed to process a node's response", ex);
		}
	}

	/**
	 * Convert a reply to a vote, or return {@code null} if the reply is not valid for
	 * this call's script.
	 */
	private @Nullable Vote scriptVote(@Nullable Object reply) {
		if (!(reply instanceof List<?> fields) || fields.isEmpty()) {
			return null;
		}
		long ticket = (fields.size() > 1 && fields.get(1) instanceof Long number) ? number : 0;
		Object detail = (fields.size() > 2) ? fields.get(2) : null;
		long number = (detail instanceof Long value) ? value : -1;
		String holder = (fields.size() > 3) ? QueryCall.text(fields.get(3)) : "";
		String owner = (fields.size() > 4) ? QueryCall.text(fields.get(4)) : "";
		boolean locks = this.script == LockScript.ACQUIRE || this.script == LockScript.REPAIR;
		return switch (QueryCall.text(fields.get(0))) {
			case "GRANTED" -> new Vote.Granted(ticket);
			case "MISSING" -> (locks || this.script == LockScript.PROBE) ? null : Vote.Missing.INSTANCE;
			case "HELD" -> (number >= 0 && (locks || this.script == LockScript.EXTEND))
					? new Vote.Held(Duration.ofMillis(number), ticket, holder, owner) : null;
			case "STALE" -> (number >= 0 && this.script == LockScript.ACQUIRE && usesFencingCounters())
					? new Vote.Stale(number) : null;
			case "TAKEN" -> (locks && this.request.index() > 0 && detail instanceof byte[] bitmap)
					? new Vote.Taken(new BigInteger(1, bitmap), ticket) : null;
			default -> null;
		};
	}

	/**
	 * Convert an error to a vote. If the error may affect only the keys or commands of
	 * this request, the node is not reported as unhealthy. Only the response to a
	 * {@link LockCommand#PROBE} request shows whether such an error affects the whole
	 * node.
	 */
	private Vote failure(@Nullable Object reply) {
		Vote.Failed failed = NodeErrors.toFailure(reply);
		boolean specific = this.script != LockScript.PROBE && reply instanceof Throwable error
				&& !NodeErrors.endsConnection(error) && REQUEST_SPECIFIC.contains(ServerError.of(error));
		if (!specific) {
			return failed;
		}
		Throwable cause = failed.error();
		if (!this.request.isExclusive() && ServerError.of(cause) == ServerError.NOPERM) {
			// Suggest that the Redis user may lack permission for the 'TIME' command.
			// Redis does not always name the denied command, and the node's health probe
			// does not check that 'TIME' is allowed.
			cause = new DataAccessResourceFailureException(
					cause.getMessage() + ". Read locks and permits also require the TIME command (ACL rule +time)",
					cause.getCause());
		}
		return new Vote.Failed(FailureReason.ERROR_REPLY, cause);
	}

}
