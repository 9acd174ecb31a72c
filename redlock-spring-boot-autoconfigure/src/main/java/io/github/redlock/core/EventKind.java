package io.github.redlock.core;

import java.lang.reflect.Method;
import java.util.EnumSet;
import java.util.Set;

import io.github.redlock.RedlockListener;

/**
 * What a {@link RedlockListener} can hear, one constant for each of its methods.
 */
enum EventKind {

	/** See {@link RedlockListener#acquired}. */
	ACQUIRED("acquired"),

	/** See {@link RedlockListener#acquireFailed}. */
	ACQUIRE_FAILED("acquireFailed"),

	/** See {@link RedlockListener#extended}. */
	EXTENDED("extended"),

	/** See {@link RedlockListener#lost}. */
	LOST("lost"),

	/** See {@link RedlockListener#released}. */
	RELEASED("released"),

	/** See {@link RedlockListener#releaseFailed}. */
	RELEASE_FAILED("releaseFailed"),

	/** See {@link RedlockListener#nodeError}. */
	NODE_ERROR("nodeError"),

	/** See {@link RedlockListener#nodeDown}. */
	NODE_DOWN("nodeDown"),

	/** See {@link RedlockListener#nodeUp}. */
	NODE_UP("nodeUp"),

	/** See {@link RedlockListener#quorumLost}. */
	QUORUM_LOST("quorumLost"),

	/** See {@link RedlockListener#quorumRegained}. */
	QUORUM_REGAINED("quorumRegained"),

	/** See {@link RedlockListener#nodesConflict}. */
	NODES_CONFLICT("nodesConflict");

	private final String method;

	EventKind(String method) {
		this.method = method;
	}

	/**
	 * What a listener does anything with: the kinds for which it has a method of its own
	 * instead of the empty one of the interface.
	 * <p>
	 * When in doubt that is everything: a native image finds no method by its name unless
	 * it was told to, and a listener without any method of its own must be a stand-in,
	 * such as a mock, that works in another way.
	 */
	static Set<EventKind> heardBy(RedlockListener listener) {
		Set<EventKind> heard = EnumSet.noneOf(EventKind.class);
		for (EventKind kind : values()) {
			if (kind.isOverriddenBy(listener.getClass())) {
				heard.add(kind);
			}
		}
		return heard.isEmpty() ? EnumSet.allOf(EventKind.class) : heard;
	}

	private boolean isOverriddenBy(Class<?> type) {
		try {
			for (Method empty : RedlockListener.class.getMethods()) {
				if (empty.getName().equals(this.method)) {
					Method called = type.getMethod(this.method, empty.getParameterTypes());
					return !called.getDeclaringClass().equals(RedlockListener.class);
				}
			}
			return true;
		}
		catch (ReflectiveOperationException | RuntimeException | Error ex) {
			return true;
		}
	}

}
