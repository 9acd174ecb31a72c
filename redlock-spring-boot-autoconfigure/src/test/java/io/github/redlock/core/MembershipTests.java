package io.github.redlock.core;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.github.redlock.spi.MembershipStore;
import io.github.redlock.spi.MembershipStore.Fences;
import io.github.redlock.testing.FakeCluster.Recorder;
import io.github.redlock.testing.FakeLockNode;
import io.github.redlock.testing.VirtualTime;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The first locks of a client, while one node has not said who else uses it.
 */
class MembershipTests {

	private static final Duration TTL = Duration.ofSeconds(10);

	private final VirtualTime time = new VirtualTime();

	private final Recorder recorder = new Recorder();

	private final List<Store> nodes = List.of(new Store("a"), new Store("b"), new Store("c"));

	@Test
	void slowNodeNeitherHoldsUpTheFirstLockNorVotesOnIt() {
		this.nodes.get(0).answer();
		this.nodes.get(1).answer();
		DefaultRedlock redlock = new RedlockBuilder().nodes(this.nodes).time(this.time).listener(this.recorder).build();
		redlock.acquire("first", TTL);
		assertThat(this.time.elapsed()).isLessThan(Parts.TIMEOUT.plusMillis(5));
		Store slow = this.nodes.get(2);
		assertThat(slow.valueOf("first")).isNull();
		slow.answer();
		this.time.advance(Duration.ZERO);
		assertThat(redlock.acquire("second", TTL).value()).isEqualTo(slow.valueOf("second"));
		assertThat(this.recorder.events("node")).as("a slow start is no failure").isEmpty();
	}

	private final class Store extends FakeLockNode implements MembershipStore {

		private final CompletableFuture<Answer> answer = new CompletableFuture<>();

		Store(String name) {
			super(name, MembershipTests.this.time);
		}

		void answer() {
			this.answer.complete(new Answer(name() + ".1", Fences.FIRST, List.of()));
		}

		@Override
		public CompletionStage<Answer> exchange(Entry entry) {
			return this.answer;
		}

		@Override
		public int fences() {
			return 0;
		}

		@Override
		public CompletionStage<Long> raiseFence(int number, long token) {
			throw new UnsupportedOperationException();
		}

	}

}
