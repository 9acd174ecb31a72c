/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.faultinjection;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

import io.github.redlock.support.RedisServer;
import io.github.redlock.support.RedisServers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Injects an {@link Error} at each method call that an application thread makes in the
 * Redis transport layer. The tests use real servers. For other callers, the error may
 * fail the request to at most one node. No lock may be granted without a quorum, and no
 * thread may hang.
 */
@Tag("long")
class ErrorInjectionIT {

	private static final Set<String> TRANSPORT = Set.of("ServerDispatcher", "Pipeline", "RedisLockNode",
			"ScriptLockNode", "ScriptCall", "VoteCall");

	private static final int MAX_RUNS_WITHOUT_NEW_SITE = 5;

	private static boolean isTransport(String className) {
		String name = className.substring(className.lastIndexOf('.') + 1);
		int nested = name.indexOf('$');
		return className.startsWith("io.github.redlock.internal.redis.")
				&& TRANSPORT.contains((nested < 0) ? name : name.substring(0, nested));
	}

	@Test
	@Timeout(600)
	void errorInOneCallerDoesNotAffectOtherCallers() throws Exception {
		try (RedisServers servers = new RedisServers(3)) {
			injectErrors(servers.servers());
		}
	}

	private static void injectErrors(List<RedisServer> servers) throws Exception {
		FaultClassLoader loader = new FaultClassLoader(ErrorInjectionIT::isTransport);
		Set<Object> sites = new LinkedHashSet<>();
		int runsWithoutNewSite = 0;
		while (runsWithoutNewSite < MAX_RUNS_WITHOUT_NEW_SITE) {
			boolean foundNewSite = sites.addAll((List<?>) run(loader, servers, -1, true));
			foundNewSite |= sites.addAll((List<?>) run(loader, servers, -1, false));
			runsWithoutNewSite = foundNewSite ? 0 : runsWithoutNewSite + 1;
		}
		assertThat(sites).isNotEmpty();
		List<String> violations = new ArrayList<>();
		for (Object site : sites) {
			for (boolean delayBystander : new boolean[] { true, false }) {
				Object result = run(loader, servers, (Integer) site, delayBystander);
				if (!"".equals(result)) {
					violations.add(loader.describe((Integer) site) + ": " + result);
				}
			}
		}
		assertThat(violations).isEmpty();
	}

	@SuppressWarnings("unchecked")
	private static Object run(FaultClassLoader loader, List<RedisServer> servers, int site, boolean delayBystander)
			throws Exception {
		List<Integer> arguments = new ArrayList<>();
		servers.forEach((server) -> arguments.add(server.port()));
		arguments.add(site);
		arguments.add(delayBystander ? 1 : 0);
		return ((Function<List<Integer>, Object>) loader.loadClass("io.github.redlock.faultinjection.FaultScenario")
			.getConstructor()
			.newInstance()).apply(arguments);
	}

}
