package io.github.redlock;

import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if a lock became invalid before it was released, for example because it expired
 * or could not be extended. Another caller may have acquired the resource, so work that
 * was performed after the loss was not protected by the lock. A lost lock never becomes
 * valid again. Its remaining keys are released automatically.
 *
 * @since 0.1.0
 */
public class LockLostException extends RedlockException {

	private static final long serialVersionUID = 1L;

	private final String[] resources;

	private final boolean committed;

	/**
	 * Create an exception.
	 * @param resources the locked resources
	 * @param message the detail message
	 * @param cause the cause, if any
	 */
	public LockLostException(List<String> resources, String message, @Nullable Throwable cause) {
		this(resources, message, cause, false);
	}

	/**
	 * Create an exception.
	 * @param resources the locked resources
	 * @param message the detail message
	 * @param cause the cause, if any
	 * @param committed whether a transaction has committed under the lock
	 */
	public LockLostException(List<String> resources, String message, @Nullable Throwable cause, boolean committed) {
		super(message, cause);
		this.committed = committed;
		this.resources = List.copyOf(resources).toArray(String[]::new);
	}

	/**
	 * Return the resources of the lost lock.
	 * @return the resources
	 */
	public List<String> getResources() {
		return List.of(this.resources);
	}

	/**
	 * Return whether a transaction is known to have committed before the loss was
	 * detected. Only transactions inside an annotated method or a {@code using} callback
	 * are tracked. If a transaction has committed, repeating the call would repeat the
	 * committed work. Read-only transactions are not counted.
	 * @return {@code true} if work has been committed
	 */
	public boolean isCommitted() {
		return this.committed;
	}

	@Override
	LockLostException withCause(@Nullable Throwable cause) {
		return new LockLostException(getResources(), String.valueOf(getMessage()), cause, this.committed);
	}

}
