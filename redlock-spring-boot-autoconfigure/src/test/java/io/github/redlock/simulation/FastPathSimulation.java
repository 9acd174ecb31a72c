/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.stream.Stream;

import io.github.redlock.internal.core.node.LockCommand;
import io.github.redlock.internal.core.node.LockMessage;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.internal.core.node.Ticket;
import io.github.redlock.internal.redis.ScriptedRedis;
import io.github.redlock.internal.redis.script.Invocation;
import io.github.redlock.internal.redis.script.LockKeys;
import io.github.redlock.internal.redis.script.LockScript;
import io.github.redlock.internal.redis.script.VoteCall;

import org.springframework.data.redis.connection.ReturnType;

/**
 * Checks that the fast paths of the lock script have the same results as its general
 * path. Two servers receive the same random requests, but only one may use the fast
 * paths. The other simulations would not notice a wrong reply that merely costs a retry.
 */
public final class FastPathSimulation implements LongFunction<String> {

	private static final String RESOURCE = "a";

	private static final int REQUESTS = 12;

	private static final List<String> VALUES = List.of("first:" + "1".repeat(32), "second:" + "2".repeat(32),
			"foreign");

	private static final List<LockCommand> COMMANDS = List.of(LockCommand.ACQUIRE, LockCommand.ACQUIRE,
			LockCommand.ACQUIRE, LockCommand.EXTEND, LockCommand.RELEASE, LockCommand.RELEASE_LATER,
			LockCommand.ROLLBACK);

	/** Return the first difference between the two servers, or {@code null}. */
	@Override
	public String apply(long seed) {
		Random random = Scenario.random(seed, "fast paths", 0);
		AtomicLong clock = new AtomicLong(1_000_000);
		ScriptedRedis fast = new ScriptedRedis(clock::get);
		ScriptedRedis general = new ScriptedRedis(clock::get);
		if (random.nextInt(10) == 0) {
			Stream.of(fast, general).forEach((server) -> server.setWithoutExpiry(RESOURCE, "data"));
		}
		for (int i = 0; i < REQUESTS; i++) {
			clock.addAndGet(random.nextInt(400));
			LockCommand command = COMMANDS.get(random.nextInt(COMMANDS.size()));
			LockRequest request = randomRequest(random, i);
			List<Object> expected = send(general, command, request, false);
			List<Object> actual = send(fast, command, request, true);
			if (!actual.equals(expected)) {
				return "fast path: request " + i + " (" + command + ") gives " + actual + " instead of " + expected;
			}
		}
		return null;
	}

	private static LockRequest randomRequest(Random random, int number) {
		boolean reads = random.nextInt(5) == 0;
		int maxHolders = reads ? LockRequest.SHARED : 1;
		long token = (reads || random.nextBoolean()) ? LockRequest.NO_TOKEN : 1 + number + random.nextInt(5);
		Ticket ticket = (random.nextInt(5) == 0)
				? new Ticket(1 + random.nextInt(2), "client", maxHolders, Duration.ofMillis(500)) : null;
		return new LockRequest(List.of(RESOURCE), VALUES.get(random.nextInt(VALUES.size())),
				Duration.ofSeconds(1 + random.nextInt(2)), token, 1, maxHolders, 0, ticket);
	}

	/** Run a request, and return its vote followed by the state of each key. */
	private static List<Object> send(ScriptedRedis server, LockCommand command, LockRequest request,
			boolean fastPaths) {
		List<Object> result = new ArrayList<>();
		VoteCall call = new VoteCall(new LockKeys(""), new LockMessage(command, request), result::add);
		Invocation invocation = Invocation.withSource(call);
		List<String> arguments = invocation.arguments();
		if (!fastPaths) {
			// The script selects a fast path only if the number of resources is the text
			// "1".
			arguments.set(1, arguments.get(1).replaceFirst(" 1 ", " 01 "));
		}
		arguments.addAll(0, call.keys());
		Object reply = server.eval(LockKeys.bytes(LockScript.LOCK.text()), ReturnType.MULTI, call.keys().size(),
				LockKeys.bytes(arguments));
		call.complete(invocation.split(reply).get(0));
		server.keys().forEach((key) -> result.add(key + " " + server.get(key) + " " + server.pttl(key)));
		return result;
	}

}
