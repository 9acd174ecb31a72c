package io.github.redlock.redis;

import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import io.github.redlock.spi.LockCommand;
import io.github.redlock.spi.LockRequest;
import io.github.redlock.spi.Vote;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import org.springframework.dao.InvalidDataAccessApiUsageException;
import org.springframework.dao.QueryTimeoutException;
import org.springframework.data.redis.RedisConnectionFailureException;
import org.springframework.data.redis.connection.RedisConnection;
import org.springframework.data.redis.connection.RedisScriptingCommands;
import org.springframework.data.redis.connection.RedisServerCommands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;

/**
 * A node behind a driver that is made up. This one minds interrupts, as Lettuce does,
 * which then forgets what it has not sent yet.
 */
@Timeout(60)
class RedisLockNodeTests {

	private static final LockRequest REQUEST = new LockRequest(List.of("a"), "v", Duration.ofSeconds(1), 1);

	private final CountDownLatch begun = new CountDownLatch(1);

	private final CountDownLatch goOn = new CountDownLatch(1);

	private final RedisLockNode node = new RedisLockNode("node", this::connection, new LockKeys(""), null,
			Duration.ofSeconds(1), null);

	private RedisConnection connection() {
		RedisScriptingCommands scripts = mock(RedisScriptingCommands.class, (invocation) -> answer());
		RedisConnection connection = mock(RedisConnection.class);
		given(connection.scriptingCommands()).willReturn(scripts);
		return connection;
	}

	private Object answer() {
		this.begun.countDown();
		try {
			return this.goOn.await(20, TimeUnit.SECONDS) ? 0L : null;
		}
		catch (InterruptedException ex) {
			throw new QueryTimeoutException("interrupted before it was sent", ex);
		}
	}

	@Test
	void closingLetsWhatItWasGivenEnd() throws Exception {
		CompletionStage<Vote> underWay = this.node.ask(LockCommand.RELEASE, REQUEST);
		assertThat(this.begun.await(20, TimeUnit.SECONDS)).isTrue();
		CompletionStage<Vote> queued = this.node.ask(LockCommand.RELEASE, REQUEST);
		CompletableFuture<Void> closing = CompletableFuture.runAsync(() -> this.node.close(Duration.ofSeconds(20)));
		await().until(() -> this.node.ask(LockCommand.RELEASE, REQUEST).isDone());
		this.goOn.countDown();
		closing.get(20, TimeUnit.SECONDS);
		assertThat(underWay.toCompletableFuture()).succeedsWithin(Duration.ofSeconds(20))
			.isInstanceOf(Vote.Granted.class);
		assertThat(queued.toCompletableFuture()).succeedsWithin(Duration.ofSeconds(20))
			.isInstanceOf(Vote.Granted.class);
	}

	/** The server has answered, and the thread that reads the answer has stood still. */
	@Test
	void answerThatIsBeingDeliveredIsNotGivenUp() throws Exception {
		assertThat(this.node.catchUp().toCompletableFuture()).succeedsWithin(Duration.ofSeconds(20));
		CompletionStage<Vote> underWay = this.node.ask(LockCommand.RELEASE, REQUEST);
		assertThat(this.begun.await(20, TimeUnit.SECONDS)).isTrue();
		CompletionStage<Vote> queued = this.node.ask(LockCommand.RELEASE, REQUEST);
		CompletableFuture<Boolean> delivered = this.node.catchUp()
			.thenApply((ignored) -> underWay.toCompletableFuture().isDone() && queued.toCompletableFuture().isDone())
			.toCompletableFuture();
		assertThat(delivered).isNotDone();
		this.goOn.countDown();
		assertThat(delivered).succeedsWithin(Duration.ofSeconds(20)).isEqualTo(true);
		this.node.close();
		assertThat(this.node.catchUp().toCompletableFuture()).succeedsWithin(Duration.ofSeconds(20));
	}

	@Test
	void closingDoesNotWaitForANodeThatIsSilent() throws Exception {
		CompletionStage<Vote> underWay = this.node.ask(LockCommand.RELEASE, REQUEST);
		assertThat(this.begun.await(20, TimeUnit.SECONDS)).isTrue();
		CompletableFuture.runAsync(this.node::close).get(10, TimeUnit.SECONDS);
		assertThat(underWay.toCompletableFuture()).succeedsWithin(Duration.ofSeconds(10))
			.isInstanceOf(Vote.Failed.class);
	}

	/** Its dispatcher is the only thread that sends anything to this node. */
	@Test
	void errorWhileAnAnswerIsReadCostsOneRequest() {
		Object unreadable = new Object() {

			@Override
			public String toString() {
				throw new OutOfMemoryError("simulated");
			}

		};
		Queue<Object> answers = new ConcurrentLinkedQueue<>(List.of(unreadable, 0L));
		RedisScriptingCommands scripts = mock(RedisScriptingCommands.class, (invocation) -> answers.remove());
		RedisLockNode shaken = new RedisLockNode("shaken", () -> {
			RedisConnection connection = mock(RedisConnection.class);
			given(connection.scriptingCommands()).willReturn(scripts);
			return connection;
		}, new LockKeys(""), null, Duration.ofSeconds(1), null);
		assertThat(shaken.ask(LockCommand.RELEASE, REQUEST)).succeedsWithin(Duration.ofSeconds(20))
			.isInstanceOf(Vote.Failed.class);
		assertThat(shaken.ask(LockCommand.RELEASE, REQUEST)).succeedsWithin(Duration.ofSeconds(20))
			.isInstanceOf(Vote.Granted.class);
		shaken.close();
	}

	/** Its driver has connected again by itself. */
	@Test
	void serverThatWasRestartedWhileTheConnectionWasIdleIsFoundOut() {
		Properties info = new Properties();
		info.setProperty("run_id", "first");
		info.setProperty("uptime_in_seconds", "1000");
		RedisServerCommands server = mock(RedisServerCommands.class);
		given(server.info("server")).willReturn(info);
		RedisConnection connection = mock(RedisConnection.class);
		given(connection.serverCommands()).willReturn(server);
		given(connection.scriptingCommands()).willReturn(mock(RedisScriptingCommands.class, (invocation) -> 0L));
		RedisLockNode restarted = new RedisLockNode("restarted", () -> connection, new LockKeys(""),
				new ServerCheck(new RestartQuarantine(Duration.ofSeconds(60)), new ServerIdentities(), false),
				Duration.ofSeconds(1), null);
		assertThat(restarted.ask(LockCommand.ACQUIRE, REQUEST)).succeedsWithin(Duration.ofSeconds(20))
			.isInstanceOf(Vote.Granted.class);
		Properties young = new Properties();
		young.setProperty("run_id", "second");
		young.setProperty("uptime_in_seconds", "1");
		given(server.info("server")).willReturn(young);
		// A connection that is in use all the time breaks where somebody notices.
		await().pollInterval(RedisLockNode.IDLE.multipliedBy(2))
			.untilAsserted(
					() -> assertThat(restarted.ask(LockCommand.ACQUIRE, REQUEST)).succeedsWithin(Duration.ofSeconds(5))
						.isInstanceOfSatisfying(Vote.Failed.class,
								(vote) -> assertThat(vote.reason()).isEqualTo(Vote.Failed.Reason.QUARANTINED)));
		restarted.close();
	}

	/**
	 * It has answered that it knows no script, and is gone when it is asked who it is.
	 */
	@Test
	void requestThatWasToBeSentAgainFailsWithItsConnection() {
		RedisServerCommands server = mock(RedisServerCommands.class);
		given(server.info("server")).willReturn(new Properties())
			.willThrow(new RedisConnectionFailureException("gone"));
		RedisConnection connection = mock(RedisConnection.class);
		given(connection.serverCommands()).willReturn(server);
		given(connection.scriptingCommands()).willReturn(mock(RedisScriptingCommands.class, (invocation) -> {
			throw new InvalidDataAccessApiUsageException("NOSCRIPT No matching script.");
		}));
		RedisLockNode forgetful = new RedisLockNode("forgetful", () -> connection, new LockKeys(""),
				new ServerCheck(new RestartQuarantine(Duration.ZERO), new ServerIdentities(), false),
				Duration.ofSeconds(1), null);
		assertThat(forgetful.ask(LockCommand.ACQUIRE, REQUEST)).succeedsWithin(Duration.ofSeconds(20))
			.isInstanceOfSatisfying(Vote.Failed.class,
					(vote) -> assertThat(vote.reason()).isEqualTo(Vote.Failed.Reason.UNREACHABLE));
		verify(connection).close();
		forgetful.close();
	}

}
