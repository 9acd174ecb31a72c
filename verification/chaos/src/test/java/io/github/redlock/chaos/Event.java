/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.chaos;

/**
 * One line of a chaos history.
 *
 * @param time {@link System#nanoTime()}, which all processes of a Linux or macOS host
 * share
 * @param type the kind of event
 * @param source the application process or the node
 * @param call the number of the lock call within its process, or zero
 * @param number a numeric value whose meaning depends on the type
 * @param text a string whose meaning depends on the type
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
		 * A call started. {@code number} is the wait time in nanoseconds, and {@code
		 * text} is the resource.
		 */
		CALL,

		/** The call acquired a lock. {@code number} is the permit count. */
		GRANTED,

		/** A fencing token was issued. {@code number} is the token. */
		TOKEN,

		/** The call failed. {@code text} starts with the reason. */
		REJECTED,

		/**
		 * The holder checked the lock and found it valid. The check started at
		 * {@code time}.
		 */
		VALID,

		/** The holder found the lock invalid. */
		INVALID,

		/** The holder was notified of a loss. */
		LOST,

		/** The release returned. {@code text} is the result. */
		RELEASED,

		/** A call to the {@link Ledger} ended. {@code text} is its outcome. */
		BOOKED,

		/** The application reported that too few nodes are available. */
		QUORUM_ALARM,

		/** The application reported a node list conflict. */
		CONFLICT_ALARM,

		/** The API threw an undocumented exception. */
		ERROR,

		/** A node was faulty from {@code time} until the timestamp in {@code number}. */
		NODE_FAULT,

		/**
		 * An application was paused from {@code time} until the timestamp in
		 * {@code number}.
		 */
		PAUSED,

		/** An application was killed or stopped. */
		ENDED,

		/** A key remained after all locks were released. */
		LEFTOVER,

		/** A thread or connection was leaked. */
		LEAK

	}
}
