package io.github.redlock.core;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

import io.github.redlock.spi.DescribedServer;
import io.github.redlock.testing.FakeLockNode;
import io.github.redlock.testing.VirtualTime;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Clients that compete have to ask the same server first.
 */
class DecidingNodeTests {

	private final VirtualTime time = new VirtualTime();

	private final List<Server> servers = List.of(server("redis1", "c"), server("redis2", "a"), server("redis3", "b"));

	private Server server(String name, String runId) {
		return new Server(name, Optional.of(runId));
	}

	private int deciding(List<Server> nodes) {
		return Parts.client(nodes, this.time).nodes().decidingNode();
	}

	@Test
	void isTheSameServerUnderAnyNameAndInAnyOrder() {
		assertThat(deciding(this.servers)).isZero();
		assertThat(deciding(
				List.of(server("127.0.0.1:6381", "b"), server("127.0.0.1:6380", "a"), server("127.0.0.1:6379", "c"))))
			.isEqualTo(2);
	}

	@Test
	void isFoundByNameWhereServersDoNotTell() {
		List<Server> silent = IntStream.of(2, 3, 1).mapToObj((i) -> new Server("node" + i, Optional.empty())).toList();
		assertThat(deciding(silent)).isEqualTo(1);
	}

	private final class Server extends FakeLockNode implements DescribedServer {

		private final Optional<String> runId;

		Server(String name, Optional<String> runId) {
			super(name, DecidingNodeTests.this.time);
			this.runId = runId;
		}

		@Override
		public Optional<String> server() {
			return Optional.empty();
		}

		@Override
		public Optional<String> identity() {
			return this.runId;
		}

	}

}
