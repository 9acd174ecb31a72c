package io.github.redlock.internal.redis;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.internal.node.LockCommand;
import io.github.redlock.internal.node.LockRequest;
import io.github.redlock.internal.node.Vote;
import io.github.redlock.internal.redis.driver.DriverConnection;
import io.github.redlock.internal.redis.script.LockKeys;
import io.github.redlock.internal.redis.script.LockScript;
import io.github.redlock.internal.redis.script.ScriptCall;
import io.github.redlock.internal.redis.script.VoteCall;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.mockito.Mockito;

import org.springframework.data.redis.connection.RedisConnection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.mock;

/** Tests for {@link NodeDispatcher} and {@link Batch} with scripted replies. */
@Timeout(60)
class NodeDispatcherTests {

	private static final Exception NO_SCRIPT = new IllegalStateException("NOSCRIPT No matching script.");

	private static final List<String> OK = List.of("GRANTED");

	private static final List<String> MISSING = List.of("MISSING");

	private static final Vote GRANTED = Vote.Granted.INSTANCE;

	private final BlockingQueue<List<LockScript>> sent = new LinkedBlockingQueue<>();

	private final BlockingQueue<Supplier<List<?>>> replies = new LinkedBlockingQueue<>();

	private final AtomicInteger closedConnections = new AtomicInteger();

	private final NodeDispatcher dispatcher = new NodeDispatcher("node", "probe", this::open,
			new ServerCheck(Duration.ZERO, new ServerIdentities(), false));

	/**
	 * Block the dispatcher thread with an initial call. Subsequent calls are then queued
	 * and sent as one batch.
	 */
	@BeforeEach
	void sendFirstCall() throws InterruptedException {
		send(LockCommand.PROBE);
		this.sent.take();
	}

	@AfterEach
	void close() {
		this.dispatcher.close(Duration.ofMillis(1));
	}

	@Test
	void errorReplyAffectsOnlyItsCall() {
		var votes = send(LockCommand.ACQUIRE, LockCommand.ACQUIRE, LockCommand.RELEASE);
		reply(OK);
		reply(OK, new IllegalStateException("OOM command not allowed"), MISSING);
		assertThat(votes.get(0).join()).isEqualTo(GRANTED);
		assertFailed(votes.get(1), FailureReason.UNHEALTHY);
		assertThat(votes.get(2).join()).isEqualTo(Vote.Missing.INSTANCE);
	}

	@Test
	void resendsCallsInOrderStartingAtFirstUncachedScript() {
		var votes = send(LockCommand.EXTEND, LockCommand.RELEASE, LockCommand.ACQUIRE);
		reply(OK);
		reply(OK, NO_SCRIPT, List.of("HELD", 0L, 99L));
		reply(OK, OK);
		assertThat(votes).map(CompletableFuture::join).containsOnly(GRANTED);
		assertThat(this.sent).last().isEqualTo(List.of(LockScript.RELEASE, LockScript.ACQUIRE));
	}

	@Test
	void resentReleaseReportsSuccessOfFirstAttempt() {
		var votes = send(LockCommand.EXTEND, LockCommand.RELEASE);
		reply(OK);
		reply(NO_SCRIPT, OK);
		reply(NO_SCRIPT, MISSING);
		assertFailed(votes.get(0), FailureReason.ERROR_REPLY);
		assertThat(votes.get(1).join()).isEqualTo(GRANTED);
	}

	@Test
	void doesNotRetryAfterTimeout() {
		var votes = send(LockCommand.ACQUIRE);
		reply(OK);
		reply(new TimeoutException());
		assertFailed(votes.get(0), FailureReason.UNREACHABLE);
		await().until(() -> this.closedConnections.get() == 1);
	}

	@Test
	void driverErrorFailsQueuedCallsButNotLaterCalls() {
		var queued = send(LockCommand.ACQUIRE);
		this.replies.add(() -> {
			throw new LinkageError("simulated");
		});
		assertFailed(queued.get(0), FailureReason.UNREACHABLE);
		reply(OK);
		assertThat(send(LockCommand.RELEASE).get(0).join()).isEqualTo(GRANTED);
	}

	@Test
	void closeRejectsNewCallsAndStillSendsQueuedCalls() {
		var queued = send(LockCommand.RELEASE);
		close();
		assertFailed(send(LockCommand.ACQUIRE).get(0), FailureReason.UNREACHABLE);
		reply(OK);
		reply(OK);
		assertThat(queued.get(0).join()).isEqualTo(GRANTED);
		await().until(() -> this.closedConnections.get() == 1);
	}

	private List<CompletableFuture<Vote>> send(LockCommand... commands) {
		LockRequest request = new LockRequest(List.of("a"), "v", Duration.ofSeconds(1), 1);
		return Stream.of(commands).map((command) -> {
			CompletableFuture<Vote> vote = new CompletableFuture<>();
			this.dispatcher.send(new VoteCall(new LockKeys(""), command, request, vote::complete));
			return vote.orTimeout(20, TimeUnit.SECONDS);
		}).toList();
	}

	private void reply(Object... batch) {
		this.replies.add(() -> List.of(batch));
	}

	private static void assertFailed(CompletableFuture<Vote> vote, FailureReason reason) {
		assertThat(vote.join()).isInstanceOfSatisfying(Vote.Failed.class,
				(failed) -> assertThat(failed.reason()).isEqualTo(reason));
	}

	private DriverConnection open() {
		return new DriverConnection(mock(RedisConnection.class, Mockito.RETURNS_MOCKS),
				this.closedConnections::incrementAndGet) {
			@Override
			public List<?> execute(List<ScriptCall> calls) {
				NodeDispatcherTests.this.sent.add(calls.stream().map((call) -> call.script).toList());
				try {
					return NodeDispatcherTests.this.replies.take().get();
				}
				catch (InterruptedException ex) {
					throw new IllegalStateException(ex);
				}
			}
		};
	}

}
