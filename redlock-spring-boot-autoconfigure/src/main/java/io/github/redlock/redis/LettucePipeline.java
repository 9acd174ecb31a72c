package io.github.redlock.redis;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.lettuce.core.AbstractRedisAsyncCommands;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.async.RedisScriptingAsyncCommands;
import org.jspecify.annotations.Nullable;

import org.springframework.dao.DataAccessException;
import org.springframework.dao.QueryTimeoutException;
import org.springframework.data.redis.connection.lettuce.LettuceConnection;
import org.springframework.data.redis.connection.lettuce.LettuceExceptionConverter;

/**
 * Several commands at once through Lettuce itself: the pipeline of Spring Data Redis
 * forgets all answers if one of them is an error. A class of its own, so that an
 * application without Lettuce never loads it.
 */
final class LettucePipeline {

	/** For a connection of the application that has no timeout. */
	private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

	/** The timeout is waited for in parts: a pause of this process uses up only one. */
	private static final int PARTS = 8;

	private LettucePipeline() {
	}

	/**
	 * Send commands, and wait for the answers.
	 * @return the answers, some of which may be exceptions of Spring
	 */
	static List<@Nullable Object> send(LettuceConnection connection, List<DriverCommand> batch, boolean bySha) {
		@SuppressWarnings("unchecked")
		RedisScriptingAsyncCommands<byte[], byte[]> commands = (RedisScriptingAsyncCommands<byte[], byte[]>) connection
			.getNativeConnection();
		List<CompletableFuture<Object>> sent = new ArrayList<>(batch.size());
		batch.forEach((call) -> sent.add(send(commands, call, bySha).toCompletableFuture()));
		await(CompletableFuture.allOf(sent.toArray(CompletableFuture<?>[]::new)), timeoutOf(commands));
		List<@Nullable Object> answers = new ArrayList<>(batch.size());
		sent.forEach((answer) -> answers.add(answerOf(answer)));
		return answers;
	}

	private static CompletionStage<Object> send(RedisScriptingAsyncCommands<byte[], byte[]> commands,
			DriverCommand command, boolean bySha) {
		LockScript script = command.call().script();
		byte[][] keys = command.keys().toArray(byte[][]::new);
		byte[][] args = command.arguments().toArray(byte[][]::new);
		ScriptOutputType type = ScriptOutputType.valueOf(script.returnType().name());
		return bySha ? commands.evalsha(script.sha(), type, keys, args)
				: commands.eval(script.text(), type, keys, args);
	}

	/** Wait until all are answered or have failed, or the timeout is over. */
	private static void await(Future<?> all, Duration timeout) {
		for (int part = 0; part < PARTS && !all.isDone(); part++) {
			try {
				all.get(timeout.toNanos() / PARTS, TimeUnit.NANOSECONDS);
			}
			catch (ExecutionException | TimeoutException ex) {
				// Each answer tells for itself.
			}
			catch (InterruptedException ex) {
				Thread.currentThread().interrupt();
				return;
			}
		}
	}

	private static Duration timeoutOf(RedisScriptingAsyncCommands<?, ?> commands) {
		Duration timeout = (commands instanceof AbstractRedisAsyncCommands<?, ?> known)
				? known.getConnection().getTimeout() : DEFAULT_TIMEOUT;
		return timeout.isZero() ? DEFAULT_TIMEOUT : timeout;
	}

	private static @Nullable Object answerOf(CompletableFuture<Object> sent) {
		// What is not answered by now is not to be sent later.
		if (sent.cancel(false)) {
			return new QueryTimeoutException("no answer");
		}
		return sent.handle((answer, error) -> (error != null) ? translated(error) : answer).join();
	}

	private static Throwable translated(Throwable error) {
		DataAccessException translated = (error instanceof Exception exception)
				? new LettuceExceptionConverter().convert(exception) : null;
		return (translated != null) ? translated : error;
	}

}
