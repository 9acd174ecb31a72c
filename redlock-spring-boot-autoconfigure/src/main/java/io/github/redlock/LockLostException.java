package io.github.redlock;

import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * A lock stopped being valid before it was released: its extension failed, its time ran
 * out, or its keys were gone. From that moment on somebody else may hold the resource;
 * work done since is not protected. The lock never comes back to life, and its keys have
 * been released.
 *
 * @since 0.1.0
 */
public class LockLostException extends RedlockException {

	private static final long serialVersionUID = 1L;

	private final String[] resources;

	private final boolean committed;

	/**
	 * Create an exception.
	 * @param resources what was locked
	 * @param message how the lock was lost
	 * @param cause what caused it, if anything did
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
	 * What was locked.
	 * @return the resources
	 */
	public List<String> getResources() {
		return List.of(this.resources);
	}

	/**
	 * Return whether a transaction is known to have committed inside an annotated method
	 * or a {@code using} callback before the loss was detected. If so, repeating the call
	 * would repeat the committed work. Read-only transactions are not counted.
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
