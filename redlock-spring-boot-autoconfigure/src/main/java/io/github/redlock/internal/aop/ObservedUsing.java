package io.github.redlock.internal.aop;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import io.github.redlock.AsyncLockCallback;
import io.github.redlock.LockCallback;
import io.github.redlock.LockOptions;
import io.github.redlock.internal.scope.UsingInterceptor;
import io.micrometer.observation.ObservationRegistry;
import org.jspecify.annotations.Nullable;

/**
 * Observes calls of {@link io.github.redlock.Redlock#using} and
 * {@link io.github.redlock.Redlock#usingAsync} in the same way as annotated methods. This
 * class is thread-safe.
 */
public final class ObservedUsing implements UsingInterceptor {

	private final Supplier<ObservationRegistry> registry;

	public ObservedUsing(Supplier<ObservationRegistry> registry) {
		this.registry = registry;
	}

	@Override
	public <T extends @Nullable Object, X extends Throwable> T using(LockOptions options, LockCallback<T, X> callback,
			Block<T, X> block) throws X {
		LockObservation observation = LockObservation.start(this.registry.get(), options, null);
		return observation.observe(() -> block.run((lock) -> {
			observation.acquired(lock);
			return callback.call(lock);
		}));
	}

	@Override
	public <T> CompletableFuture<T> usingAsync(LockOptions options, AsyncLockCallback<T> callback,
			AsyncBlock<T> block) {
		LockObservation observation = LockObservation.start(this.registry.get(), options, null);
		return observation.observeFuture(() -> block.start((lock) -> {
			observation.acquired(lock);
			return observation.inScope(() -> callback.call(lock));
		}));
	}

}
