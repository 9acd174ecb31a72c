package io.github.redlock.internal.redis.script;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.internal.node.Vote;
import org.jspecify.annotations.Nullable;

/**
 * A call whose answer is no vote, but something to read.
 */
public final class QueryCall extends ScriptCall {

	/**
	 * What the node says, or a {@link Vote.Failed}. Completed by the thread that reads.
	 */
	public final CompletableFuture<Object> answer = new CompletableFuture<>();

	private final List<String> keys;

	private final List<String> arguments;

	public QueryCall(LockScript script, List<String> keys, String... arguments) {
		super(script);
		this.keys = keys;
		this.arguments = List.of(arguments);
	}

	@Override
	public List<String> keys() {
		return this.keys;
	}

	@Override
	public List<String> arguments() {
		return this.arguments;
	}

	@Override
	public void complete(@Nullable Object reply) {
		this.answer.complete((reply == null || reply instanceof Throwable) ? NodeErrors.notAVote(reply) : reply);
	}

	@Override
	public void fail(Vote.Failed failure) {
		this.answer.complete(failure);
	}

	/**
	 * The elements of an answer that is a list; none if it is something else.
	 */
	public static List<String> texts(@Nullable Object answer) {
		return (answer instanceof List<?> list) ? list.stream().map(QueryCall::text).toList() : List.of();
	}

	public static String text(@Nullable Object element) {
		return (element instanceof byte[] bytes) ? new String(bytes, StandardCharsets.UTF_8) : String.valueOf(element);
	}

}
