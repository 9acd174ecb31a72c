package io.github.redlock.internal.membership;

import java.time.Duration;
import java.util.List;

import io.github.redlock.LockHandle;

/**
 * The locks of this instance, as far as they determine how long its membership record
 * must remain on the nodes. Implementations are thread-safe.
 */
public interface LocalLocks {

	List<LockHandle> held();

	int countHeld();

	int countWaiting();

	void setKeyListener(KeyListener listener);

	/** Notified of how long the keys of a lock will exclude other holders. */
	interface KeyListener {

		void keysRemain(Duration remaining, boolean released);

	}

}
