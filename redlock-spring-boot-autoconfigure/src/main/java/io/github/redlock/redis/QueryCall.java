package io.github.redlock.redis;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.spi.Vote;
import org.jspecify.annotations.Nullable;

/**
 * A call whose answer is no vote, but something to read.
 */
class QueryCall extends ScriptCall {

	/**
	 * What the node says, or a {@link Vote.Failed}. Completed by the thread that reads.
	 */
	final CompletableFuture<Object> answer = new CompletableFuture<>();

	private final LockScript script;

	private final List<String> keys;

	private final List<String> arguments;

	QueryCall(LockScript script, List<String> keys, String... arguments) {
		this.script = script;
		this.keys = keys;
		this.arguments = List.of(arguments);
	}

	@Override
	LockScript script() {
		return this.script;
	}

	@Override
	void encode(CommandBuffer out) {
		out.begin(this.script, this.withText, this.keys.size(), this.arguments.size());
		this.keys.forEach(out::add);
		this.arguments.forEach(out::add);
	}

	@Override
	void complete(@Nullable Object reply) {
		this.answer.complete((reply == null || reply instanceof Throwable) ? NodeErrors.notAVote(reply) : reply);
	}

	@Override
	void fail(Vote.Failed failure) {
		this.answer.complete(failure);
	}

	/**
	 * The elements of an answer that is a list; none if it is something else.
	 */
	static List<String> texts(Object answer) {
		return (answer instanceof List<?> list) ? list.stream()
			.map((each) -> (each instanceof byte[] bytes) ? new String(bytes, StandardCharsets.UTF_8)
					: String.valueOf(each))
			.toList() : List.of();
	}

}
