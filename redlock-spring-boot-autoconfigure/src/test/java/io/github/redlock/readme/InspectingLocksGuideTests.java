package io.github.redlock.readme;

import java.util.List;
import java.util.Optional;

import io.github.redlock.LockHandle;
import io.github.redlock.LockInfo;
import io.github.redlock.internal.lock.DefaultRedlock;
import io.github.redlock.internal.lock.RedlockAssembler;
import io.github.redlock.internal.memory.InMemoryNodes;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs the snippet of {@code docs/guide/inspecting-locks.md}. */
class InspectingLocksGuideTests {

	@Test
	void findsHeldLock() {
		try (DefaultRedlock redlock = new RedlockAssembler().nodes(new InMemoryNodes(System::nanoTime).newNodes())
			.build()) {
			LockHandle lock = redlock.acquire("order:42");
			Optional<LockInfo> order = redlock.inspect("order:42");
			List<LockInfo> orders = redlock.findLocks("order:", 100);
			boolean mayBeTruncated = orders.size() == 100;
			lock.close();
			assertThat(order).isPresent();
			assertThat(orders).hasSize(1);
			assertThat(mayBeTruncated).isFalse();
		}
	}

}
