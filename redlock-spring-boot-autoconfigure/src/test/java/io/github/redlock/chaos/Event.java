package io.github.redlock.chaos;

/**
 * One line of a chaos history.
 *
 * @param time {@link System#nanoTime()}, which all processes of a Linux or macOS host
 * share
 * @param type the kind of event
 * @param source the application process or the node
 * @param call the number of the lock call within its process, or zero
 * @param number a value that depends on the type
 * @param text a text that depends on the type
 */
record Event(long time, Type type, String source, long call, long number, String text) {

	static Event parse(String line) {
		String[] fields = line.split(" ", 6);
		return new Event(Long.parseLong(fields[0]), Type.valueOf(fields[1]), fields[2], Long.parseLong(fields[3]),
				Long.parseLong(fields[4]), fields[5]);
	}

	@Override
	public String toString() {
		return this.time + " " + this.type + " " + this.source + " " + this.call + " " + this.number + " "
				+ this.text.replace('\n', ' ');
	}
	enum Type {

		/**
		 * A call starts. The number is its wait time in nanoseconds, the text its
		 * resource.
		 */
		CALL,

		/** The call returned a lock. The number is its permit count. */
		GRANTED,

		/** The number is the fencing token of the lock. */
		TOKEN,

		/** The call failed. The text starts with the reason. */
		REJECTED,

		/** The lock was still valid after this time. */
		VALID,

		/** The holder found the lock invalid. */
		INVALID,

		/** The holder was notified of a loss. */
		LOST,

		/** The release returned. The text is its result. */
		RELEASED,

		/** The application reported that too few nodes are available. */
		QUORUM_ALARM,

		/** The application reported a node list conflict. */
		CONFLICT_ALARM,

		/** The API threw an undocumented exception. */
		ERROR,

		/** A node was faulty from this time until the time in the number. */
		NODE_FAULT,

		/** An application was paused from this time until the time in the number. */
		PAUSED,

		/** An application was killed or stopped. */
		ENDED,

		/** A key remained after all locks were released. */
		LEFTOVER,

		/** A thread or connection remained. */
		LEAK

	}
}
