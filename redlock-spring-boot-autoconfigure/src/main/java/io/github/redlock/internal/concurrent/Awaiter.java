package io.github.redlock.internal.concurrent;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;

/**
 * How a thread waits for the answers of nodes.
 * <p>
 * Implementations are thread-safe.
 *
 * @since 0.1.0
 */
public interface Awaiter {

	/**
	 * Go on with an operation on this thread until it has ended, and wait in between.
	 * @param operation what to do; whoever makes it ready calls {@link #wake} after that
	 * @throws InterruptedException if this thread is interrupted while it waits; somebody
	 * may go on with the operation
	 */
	void await(Operation operation) throws InterruptedException;

	/**
	 * Have a thread look whether its operation is ready. Never blocks, and does nothing
	 * to a thread that does not wait.
	 * @param thread the thread that waits
	 */
	void wake(Thread thread);

	/**
	 * Begin something and wait for it.
	 * @param beginning begins it, and does not block
	 * @param <T> the result's type
	 * @return the stage's result
	 * @throws InterruptedException if the waiting thread is interrupted; the stage goes
	 * on
	 * @throws ExecutionException if the stage completed exceptionally
	 */
	default <T> T await(Supplier<? extends CompletionStage<T>> beginning)
			throws InterruptedException, ExecutionException {
		StageOperation<T> operation = new StageOperation<>(this, beginning);
		await(operation);
		return operation.result();
	}

	/**
	 * Wait for a stage.
	 * @param stage what to wait for
	 * @param <T> the result's type
	 * @return the stage's result
	 * @throws InterruptedException if the waiting thread is interrupted; the stage goes
	 * on
	 * @throws ExecutionException if the stage completed exceptionally
	 */
	default <T> T await(CompletionStage<T> stage) throws InterruptedException, ExecutionException {
		return await(() -> stage);
	}

	/**
	 * Like {@link #await(Operation)}, but an interrupt does not end the waiting. The
	 * interrupt flag is set again afterwards.
	 * @param operation what to do
	 */
	default void join(Operation operation) {
		boolean interrupted = false;
		try {
			while (true) {
				try {
					await(operation);
					return;
				}
				catch (InterruptedException ex) {
					interrupted = true;
				}
			}
		}
		finally {
			if (interrupted) {
				Thread.currentThread().interrupt();
			}
		}
	}

	/**
	 * Wait uninterruptibly until a stage completes. The interrupt flag is preserved.
	 * @param stage the stage to wait for
	 */
	default void join(CompletionStage<?> stage) {
		join(new StageOperation<>(this, () -> stage));
	}

	/**
	 * What a thread does between its waits.
	 */
	interface Operation {

		/**
		 * Go on as far as possible now, without blocking.
		 * @return whether that was the end
		 */
		boolean advance();

		/**
		 * Whether there may be something to go on with. Cheap, because it is asked often.
		 * @return {@code true} if something has happened since {@link #advance} began
		 */
		boolean isReady();

	}

}
