package io.github.redlock.internal.lock;

import java.time.Duration;

import io.github.redlock.LockOptions;
import io.github.redlock.internal.concurrent.Nanos;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNoException;

/** Tests for {@link LockSettings}. */
class LockSettingsTests {

	private static LockSettings settings(@Nullable Long waitMillis, int retryCount) {
		return new LockSettings("", (waitMillis != null) ? Duration.ofMillis(waitMillis) : null, retryCount,
				Duration.ofMillis(200), Duration.ofMillis(50), 0.01, true, Duration.ZERO, null, 1, false, null);
	}

	/**
	 * Times in the table are in milliseconds. A "max wait" of -1 means that the wait is
	 * unlimited.
	 */
	@ParameterizedTest
	@CsvSource(textBlock = """
			# wait time, retry count, may wait, max wait
			          ,           0,    false,        0
			          ,           3,     true,      750
			          ,          -1,     true,       -1
			         0,           3,    false,        0
			         1,           0,     true,        1
			""")
	void waitTimeTakesPrecedenceOverRetryCount(@Nullable Long waitMillis, int retryCount, boolean mayWait,
			long maxWait) {
		LockSettings settings = settings(waitMillis, retryCount);
		assertThat(settings.mayWait()).isEqualTo(mayWait);
		assertThat(settings.maxWaitNanos())
			.isEqualTo((maxWait < 0) ? Nanos.FOREVER : Duration.ofMillis(maxWait).toNanos());
	}

	@Test
	void maximumRetryCountDoesNotOverflowMaxWait() {
		assertThat(settings(null, Integer.MAX_VALUE).maxWaitNanos()).isPositive();
		assertThat(new LockSettings("", null, Integer.MAX_VALUE, Duration.ofDays(3650), Duration.ZERO, 0.01, true,
				Duration.ZERO, null, 1, false, null)
			.maxWaitNanos()).isEqualTo(Nanos.FOREVER);
	}

	@Test
	void scopedLockIsAutoExtendedUnlessDisabledByOptionsOrDefaults() {
		LockSettings extended = settings(null, 0);
		LockSettings plain = extended.with(LockOptions.builder().autoExtend(false).build(), true);
		assertThat(plain.autoExtend()).isFalse();
		assertThat(extended.with(LockOptions.defaults(), true).autoExtend()).isTrue();
		assertThat(extended.with(LockOptions.defaults(), false).autoExtend()).isFalse();
		assertThat(plain.with(LockOptions.defaults(), true).autoExtend()).isFalse();
		assertThat(plain.with(LockOptions.builder().autoExtend(true).build(), false).autoExtend()).isTrue();
	}

	@Test
	void exposesEffectiveOptions() {
		LockOptions options = settings(null, 7).over(LockOptions.builder().name("orders").build());
		assertThat(options.name()).hasValue("orders");
		assertThat(options.retryCount()).hasValue(7);
		assertThat(options.retryDelay()).hasValue(Duration.ofMillis(200));
	}

	@Test
	void rejectsMinimumHoldTimeAboveTtlWithoutAutoExtension() {
		LockSettings kept = new LockSettings("", null, 0, Duration.ZERO, Duration.ZERO, 0.01, false,
				Duration.ofSeconds(10), null, 1, false, null);
		assertThatNoException().isThrownBy(() -> kept.check(Duration.ofSeconds(10)));
		assertThatIllegalArgumentException().isThrownBy(() -> kept.check(Duration.ofMillis(9999)))
			.withMessageContaining("holdAtLeast");
	}

}
