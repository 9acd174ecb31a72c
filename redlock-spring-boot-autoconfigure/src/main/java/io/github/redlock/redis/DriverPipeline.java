package io.github.redlock.redis;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

import org.jspecify.annotations.Nullable;

import org.springframework.dao.DataAccessException;
import org.springframework.data.redis.connection.RedisConnection;
import org.springframework.data.redis.connection.RedisPipelineException;
import org.springframework.data.redis.connection.jedis.JedisClusterConnection;
import org.springframework.data.redis.connection.jedis.JedisConnection;
import org.springframework.data.redis.connection.lettuce.LettuceConnection;

/**
 * Sends several commands through a driver, and waits for the answers. For one thread.
 */
final class DriverPipeline implements AutoCloseable {

	/**
	 * Jedis has as many connections to each server of a cluster, unless told otherwise.
	 */
	private static final int THREADS = 8;

	private final ThreadPoolExecutor threads;

	/**
	 * Start no thread yet.
	 * @param name the name of the node
	 */
	DriverPipeline(String name) {
		this.threads = new ThreadPoolExecutor(THREADS, THREADS, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(),
				(task) -> IoThreads.daemon(task, "redlock-node-" + name));
		this.threads.allowCoreThreadTimeOut(true);
	}

	/**
	 * Send all of them before the first answer is read, where the driver can.
	 */
	List<?> send(RedisConnection connection, List<DriverCommand> batch, boolean bySha) {
		if (connection instanceof LettuceConnection lettuce) {
			return LettucePipeline.send(lettuce, batch, bySha);
		}
		if (batch.size() > 1) {
			if (connection instanceof JedisClusterConnection cluster) {
				return sendByThreads(cluster, batch, bySha);
			}
			if (connection instanceof JedisConnection jedis) {
				return sendByPipeline(jedis, batch, bySha);
			}
		}
		@Nullable Object[] answers = new Object[batch.size()];
		sendOneByOne(connection, batch, bySha, answers, (call) -> true);
		return Arrays.asList(answers);
	}

	private static List<?> sendByPipeline(JedisConnection connection, List<DriverCommand> batch, boolean bySha) {
		connection.openPipeline();
		try {
			batch.forEach((call) -> call.send(connection, bySha));
			return connection.closePipeline();
		}
		catch (RedisPipelineException ex) {
			// There are errors among the answers.
			return ex.getPipelineResult();
		}
		finally {
			connection.closePipeline();
		}
	}

	/**
	 * Jedis has no pipeline that Spring Data Redis can use with a cluster, but a
	 * connection for each thread. What concerns one slot keeps its order.
	 */
	private List<?> sendByThreads(RedisConnection connection, List<DriverCommand> batch, boolean bySha) {
		@Nullable Object[] answers = new Object[batch.size()];
		CompletableFuture<?>[] threads = new CompletableFuture<?>[THREADS];
		for (int i = 0; i < THREADS; i++) {
			int thread = i;
			threads[i] = CompletableFuture.runAsync(
					() -> sendOneByOne(connection, batch, bySha, answers, (call) -> call.slot() % THREADS == thread),
					this.threads);
		}
		CompletableFuture.allOf(threads).join();
		return Arrays.asList(answers);
	}

	/**
	 * Send some of them, each after the answer to the one before. Where one finds the
	 * connection lost, the others would wait in vain for as long as that one.
	 */
	private static void sendOneByOne(RedisConnection connection, List<DriverCommand> batch, boolean bySha,
			@Nullable Object[] answers, Predicate<DriverCommand> some) {
		DataAccessException lost = null;
		for (int i = 0; i < answers.length; i++) {
			if (some.test(batch.get(i))) {
				try {
					answers[i] = (lost != null) ? lost : batch.get(i).send(connection, bySha);
				}
				catch (DataAccessException ex) {
					answers[i] = ex;
					lost = NodeErrors.isConnectionLost(ex) ? ex : null;
				}
			}
		}
	}

	/**
	 * End the threads, if there are any.
	 */
	@Override
	public void close() {
		this.threads.shutdown();
	}

}
