/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.migrate;

import java.time.Duration;
import java.util.List;

import com.baomidou.lock.LockInfo;
import com.baomidou.lock.LockTemplate;
import com.baomidou.lock.executor.LockExecutor;
import com.baomidou.lock.spring.boot.autoconfigure.Lock4jProperties;
import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.LockReleaseException;
import io.github.redlock.Redlock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Verifies the examples in the lock4j migration guide. */
@Tag("long")
class Lock4jIT extends AbstractMigrationIT {

	static class RedlockExecutor implements LockExecutor<LockHandle> {

		private final Redlock redlock;

		RedlockExecutor(Redlock redlock) {
			this.redlock = redlock;
		}

		@Override
		public boolean renewal() {
			return true;
		}

		@Override
		public LockHandle acquire(String key, String value, long expire, long acquireTimeout) {
			LockOptions options = LockOptions.builder()
				.waitTime(Duration.ofMillis(acquireTimeout))
				.autoExtend(expire <= 0)
				.build();
			Duration ttl = (expire > 0) ? Duration.ofMillis(expire) : this.redlock.defaultOptions().ttl().orElseThrow();
			return this.redlock.tryAcquire(List.of(key), options.withTtl(ttl)).orElse(null);
		}

		@Override
		public boolean releaseLock(String key, String value, LockHandle lock) {
			try {
				return lock.release();
			}
			catch (LockReleaseException ex) {
				// The release is retried in the background.
				return true;
			}
		}

	}

	private static LockTemplate template() throws Exception {
		LockTemplate template = new LockTemplate();
		template.setProperties(new Lock4jProperties());
		template.setExecutors(List.of(new RedlockExecutor(instance())));
		template.afterPropertiesSet();
		return template;
	}

	@Test
	void templateAcquiresAndReleasesLockOnQuorum() throws Exception {
		LockTemplate first = template();
		LockTemplate second = template();
		LockInfo lock = first.lock("a", 5000, 1000);
		assertThat(servers.holding("redlock:a")).isGreaterThanOrEqualTo(2);
		assertThat(second.lock("a", 5000, 200)).isNull();
		assertThat(first.releaseLock(lock)).isTrue();
		LockInfo renewed = second.lock("a", -1, 1000);
		assertThat(((LockHandle) renewed.getLockInstance()).fencingToken()).isPositive();
		assertThat(second.releaseLock(renewed)).isTrue();
		assertThat(servers.holding("redlock:a")).isLessThan(2);
	}

}
