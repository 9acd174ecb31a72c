package io.github.redlock.simulation;

import java.util.List;

/**
 * Mistakes that a Redlock can make, each of them as a change to this one. Those that
 * other lock libraries have made are among them.
 */
final class Mutants {

	private static final String ACQUISITION = "core/Acquisition.java";

	private static final String ATTEMPT = "core/Attempt.java";

	private static final String HEALTH = "core/NodeHealth.java";

	private static final String RELEASES = "core/PendingReleases.java";

	private static final String TIMEOUTS = "core/RequestTimeouts.java";

	private static final String HANDLE = "core/DefaultLockHandle.java";

	private static final String REDLOCK = "core/DefaultRedlock.java";

	private static final String ROUTINES = "core/Routines.java";

	private static final String BACKOFF = "core/Backoff.java";

	private static final String RENEWAL = "core/Renewal.java";

	private static final String ROUND = "core/VotingRound.java";

	private static final String GROUP = "core/NodeGroup.java";

	private static final String QUEUE = "core/WaitQueue.java";

	private static final String PEER = "core/Peer.java";

	private static final String MEMBERSHIP = "core/Membership.java";

	private static final String TRANSFER = "core/FenceTransfer.java";

	private static final String LUA_ANNOUNCE = "redis/announce.lua";

	private static final String LUA_ACQUIRE = "redis/acquire.lua";

	private static final String LUA_SHARE = "redis/share.lua";

	private static final String LUA_EXTEND = "redis/extend.lua";

	private static final String LUA_RELEASE = "redis/release.lua";

	private static final String HANDOVER = "core/Handover.java";

	private static final String TOKENS = "core/FencingTokens.java";

	/** What otherwise keeps tokens of one client far apart. */
	private static final String LEARN_CLOCK = "this.behind.accumulateAndGet(token - this.wallClockMicros.getAsLong(), Math::max);";

	/** Without what they have learnt, tokens are far ahead of a clock that is behind. */
	private static final String ALL_WANTED = "farAhead ? 1 : wanted";

	private static final String STALE = "if token and fence >= first then";

	private Mutants() {
	}

	/** Found where several hold a resource together. */
	static final List<Mutant> SHARING = List.of(
			Mutant.of("a place that is taken is given away")
				.likelyFoundBy(18)
				.edit(LUA_SHARE, "if taken[place] then", "if false then"),
			Mutant.of("nodes count the holders instead of telling places apart")
				.likelyFoundBy(327)
				.edit(LUA_SHARE, "if taken[place] then",
						"if place > 0 and #holders / 2 < places then\n		taken = {}\n	elseif place > 0 then\n"
								+ "		return -50\n	end\n	if taken[place] then"),
			Mutant.of("who wants it alone overlooks those who share it")
				.edit(LUA_ACQUIRE, "return #redis.call('ZRANGE', key, 0, 1) > 1 and current", "return false"),
			Mutant.of("a place that was lost is extended")
				.likelyFoundBy(21)
				.edit(LUA_SHARE, "(what == 'EXTEND' or what == 'RELEASE')", "what == 'RELEASE'"),
			Mutant.of("the key lives as long as the last one who joined")
				.likelyFoundBy(23)
				.edit(LUA_SHARE, "redis.call('PTTL', key) < ttl", "true"),
			Mutant.of("a release ends the locks of all")
				.likelyFoundBy(10)
				.edit(LUA_SHARE, "if last[1] ~= 'shared' then", "if false then"),
			Mutant.of("a place is given to others before its time is over")
				.likelyFoundBy(20)
				.edit(LUA_SHARE, "now + ttl then\n\tredis.call('ZADD', key, now + ttl",
						"now + ttl then redis.call('ZADD', key, now + ttl / 2"),
			Mutant.of("an extension that comes late shortens the time of a place")
				.likelyFoundBy(205)
				.edit(LUA_SHARE, "< now + ttl then", "~= now + ttl then"),
			Mutant.of("an extension asks for another place")
				.likelyFoundBy(101)
				.edit("spi/LockRequest.java", "this.permits, this.place);", "this.permits, this.place + 1);"),
			Mutant.of("a lock that is shared is handed over to somebody who wants it alone")
				.likelyFoundBy(9)
				.edit(HANDOVER, "request.isExclusive() && tokenLeft", "tokenLeft"));

	static final List<Mutant> ALL = List.of(
			// Validity
			Mutant.of("validity counts from the last request instead of the first")
				.likelyFoundBy(45)
				.edit(ROUND, "final long start;", "long start;")
				.edit(GROUP, "sendToAllBut(-1, round);", "sendToAllBut(-1, round); round.start = this.time.nanoTime();")
				.edit(ACQUISITION, "succeed(round, round.start);",
						"round.lease.confirmedAt = round.start; succeed(round, round.start);"),
			Mutant.of("validity counts from the decision")
				.likelyFoundBy(5)
				.edit(ACQUISITION, "succeed(round, round.start);",
						"round.lease.confirmedAt = now; succeed(round, now);"),
			Mutant.of("an extension counts from its decision")
				.edit(RENEWAL, "= won.start;", "= this.nodes.time.nanoTime();"),
			Mutant.of("success is not checked for the validity left")
				.likelyFoundBy(41)
				.edit(ACQUISITION, "- now > 0", "- now != 0"),
			Mutant.of("no drift")
				.edit("core/Validity.java", "return (long) Math.ceil(ttl.toNanos() * driftFactor) + FIXED_DRIFT_NANOS;",
						"return 0;"),
			Mutant.of("the wall clock instead of the monotonic one")
				.edit(GROUP, "this.time = time;", "TimeSource real = time; this.time = time = new TimeSource() {"
						+ " public long nanoTime() { return real.wallClockMicros() * 1000; }"
						+ " public void execute(Runnable task) { real.execute(task); }"
						+ " public long wallClockMicros() { return real.wallClockMicros(); }"
						+ " public Cancellable schedule(long delay, Runnable task) { return real.schedule(delay, task); } };"),
			Mutant.of("isValid does not read the clock")
				.likelyFoundBy(1)
				.edit(HANDLE, "this.state == State.HELD && this.renewal.remainingNanos() > 0",
						"this.state == State.HELD"),
			Mutant.of("an extension that comes late shortens the ttl")
				.likelyFoundBy(6)
				.edit(LUA_EXTEND, "if rest < tonumber(ttl) then", "if true then"),
			// Quorum
			Mutant.of("a quorum of N / 2")
				.edit("core/Quorum.java", "return nodes / 2 + 1;", "return Math.max(nodes / 2, 1);"),
			Mutant.of("a tie decides")
				.likelyFoundBy(18)
				.edit("core/Quorum.java", "return nodes / 2 + 1;", "return (nodes + 1) / 2;"),
			Mutant.of("answers count instead of grants")
				.edit(ROUND, "return this.granted >=", "return this.granted + this.denied >="),
			// Clean-up after an attempt
			Mutant.of("release only where granted")
				.likelyFoundBy(1)
				.edit(ATTEMPT, "this.nodes.sendToAll(request);", "for (int i = 0; i < this.nodes.guards.size(); i++) {"
						+ " if (request == this.round || this.round.voteOf(i) instanceof Vote.Granted) { this.nodes.sendTo(i, request); } }"),
			Mutant.of("no release where the request failed")
				.likelyFoundBy(54)
				.edit(ATTEMPT, "this.nodes.sendToAll(request);", "for (int i = 0; i < this.nodes.guards.size(); i++) {"
						+ " if (request == this.round || !(this.round.voteOf(i) instanceof Vote.Failed)) { this.nodes.sendTo(i, request); } }"),
			Mutant.of("late votes are ignored for the clean-up")
				.likelyFoundBy(7)
				.edit(ATTEMPT, "this.nodes.sendToAll(request);", "for (int i = 0; i < this.nodes.guards.size(); i++) {"
						+ " if (request == this.round || this.round.voteOf(i) != null) { this.nodes.sendTo(i, request); } }"),
			Mutant.of("a retry keeps its own leftovers")
				.likelyFoundBy(1)
				.edit(ACQUISITION, "attempt.withdraw(notifyWaiters);", ""),
			Mutant.of("an attempt is decided while it is being sent")
				.edit(ACQUISITION, "isInHeadStart()) {\n\t\t\twake();", "isInHeadStart()) { advance();"),
			Mutant.of("an aborted acquisition keeps its keys")
				.likelyFoundBy(7)
				.edit(ACQUISITION, "last.withdraw(true)", "true"),
			Mutant.of("a lock that nobody takes is not released")
				.likelyFoundBy(3)
				.edit(REDLOCK, "ended.cancel(\"its future was completed\");", ""),
			Mutant.of("one value for all attempts")
				.edit(ACQUISITION, "Attempt next =",
						"if (this.attempt != null) { request = new LockRequest(this.resources, this.attempt.round.request.value(),"
								+ " this.ttl, request.token(), request.block()); } Attempt next ="),
			// Waiting
			Mutant.of("the wait time does not end the waiting")
				.edit(BACKOFF, "return remainingNanos(now) <= 0;", "return false;"),
			Mutant.of("an interrupt does not end the acquisition")
				.edit(REDLOCK, "acquisition.cancel(\"the waiting thread was interrupted\");", ""),
			Mutant.of("an outage is taken for a held lock")
				.edit(ACQUISITION, "outage = round.isUnreachable()", "outage = false"),
			Mutant.of("nobody follows the first of a queue").likelyFoundBy(29).edit(QUEUE, "next.wake();", ""),
			Mutant.of("nobody is told of the votes").edit(ROUND, "current.voted(this, node, vote);", ""),
			Mutant.of("who waits behind others does not end")
				.likelyFoundBy(4)
				.edit(ACQUISITION, "if (this.backoff.remainingNanos(now) > 0) {",
						"if (this.backoff.remainingNanos(now) <= 0) { return; } else if (true) {"),
			Mutant.of("who gives up stays in the queue").edit(QUEUE, "next = leave(waiter);", "next = null;"),
			Mutant.of("who is not the first waits for ever")
				.likelyFoundBy(4)
				.edit(ACQUISITION, "!this.backoff.isEndless()", "false"),
			Mutant.of("who is woken for nothing asks again at once")
				.likelyFoundBy(6)
				.edit(QUEUE, "return this.released;", "return true;"),
			Mutant.of("the others are asked for somebody who has given up")
				.likelyFoundBy(40)
				.edit(ACQUISITION, "next.send();",
						"next.send(); this.nodes.time.schedule(next.headStartEnd() - next.round.start,"
								+ " () -> { if (this.state == State.ENDED) { next.endHeadStartIfDue(); } });"),
			Mutant.of("the first node decides alone")
				.edit(ACQUISITION, "if (round.isWon() && Validity",
						"if ((round.isWon() || attempt.isDeniedInHeadStart()) && Validity"),
			// Hand-over
			Mutant.of("a lock is handed over while an attempt is under way")
				.likelyFoundBy(491)
				.edit(ACQUISITION, "!waiting ||", "this.state == State.ENDED ||"),
			Mutant.of("a lock that was handed over is valid for its holder before")
				.likelyFoundBy(4)
				.edit(HANDLE, ": null;\n\t\t\tthis.state = State.RELEASING;",
						": null; this.state = (successors != null) ? State.HELD : State.RELEASING;"),
			Mutant.of("the validity of a lock begins anew when it is handed over")
				.likelyFoundBy(820)
				.edit(ACQUISITION, "succeed(votes, now);", "votes.lease.confirmedAt = now; succeed(votes, now);"),
			Mutant.of("a lock is handed over with its token")
				.likelyFoundBy(4)
				.edit(ACQUISITION, "votes.lease.handovers++;", ""),
			Mutant.of("more tokens are given out than were reserved")
				.likelyFoundBy(451)
				.edit(HANDOVER, "lease.token() < request.token()", "true"),
			Mutant.of("a lock with a shorter ttl is handed over for a longer one")
				.likelyFoundBy(392)
				.edit(HANDOVER, "this.ttl.equals(wantedTtl)", "true"),
			// Tokens
			Mutant.of("the fence is not raised")
				.edit(LUA_ACQUIRE, "			redis.call('ZADD', KEYS[2], token, 't')\n", "")
				.edit(LUA_ACQUIRE, "	redis.call('ZADD', KEYS[i], token, 't')\n", ""),
			Mutant.of("the fence is not read").edit(LUA_ACQUIRE, STALE, "if false then"),
			Mutant.of("a token equal to the fence is accepted")
				.likelyFoundBy(16)
				.edit(LUA_ACQUIRE, STALE, "if token and fence > first then")
				.edit(TOKENS, LEARN_CLOCK, ""),
			Mutant.of("the token is not learnt from STALE")
				.edit(ACQUISITION, "tokens.learn(attempt.highestToken());", "")
				.edit(ATTEMPT, "tokens.learn(highestToken());", ""),
			Mutant.of("the second round does not store its token").edit(LUA_EXTEND, "< tonumber(token)", "== 0"),
			Mutant.of("a token does not exceed its predecessor")
				.edit(TOKENS, "Math.max(last + 1, now)", "now")
				.edit(TOKENS, LEARN_CLOCK, ""),
			Mutant.of("a block of tokens is not reserved")
				.likelyFoundBy(490)
				.edit(TOKENS, "now) + block - 1);", "now));")
				.edit(TOKENS, ALL_WANTED, "wanted")
				.edit(TOKENS, LEARN_CLOCK, ""),
			Mutant.of("the nodes look at the last token of a block")
				.likelyFoundBy(1218)
				.edit(LUA_ACQUIRE, "tonumber(ARGV[5] or token)", "tonumber(token)")
				.edit(TOKENS, ALL_WANTED, "wanted")
				.edit(TOKENS, LEARN_CLOCK, ""),
			Mutant.of("the nodes keep the first token of a block")
				.likelyFoundBy(76)
				.edit("redis/VoteCall.java", "this.request.token()", "this.request.firstToken()"),
			// Extension
			Mutant.of("healing inside the extension").likelyFoundBy(10).edit(LUA_EXTEND, "if missing then\n", """
					if missing then
						for i = 1, n do
							redis.call('SET', KEYS[i], value, 'PX', ttl)
						end
					"""),
			Mutant.of("healed keys are counted").likelyFoundBy(10).edit(LUA_EXTEND, "if missing then\n	return 1", """
					if missing then
						for i = 1, n do
							redis.call('SET', KEYS[i], value, 'PX', ttl)
						end
						return 0"""),
			Mutant.of("a missing key counts as extended")
				.likelyFoundBy(9)
				.edit(LUA_EXTEND, "if missing then\n	return 1", "if missing then\n	return 0"),
			Mutant.of("healing goes on after the release")
				.likelyFoundBy(54)
				.edit(RENEWAL, "(this.stopped || remainingNanos() <= 0)", "(remainingNanos() <= 0)"),
			Mutant.of("an extension begins after the deadline")
				.likelyFoundBy(10)
				.edit(RENEWAL, "if (checkHeld() && (", "if (!this.stopped && ("),
			Mutant.of("an extension goes on while the lock is released")
				.likelyFoundBy(14)
				.edit(RENEWAL, "if (checkHeld() && (", "if ((checkHeld() || this.retrying) && (")
				.edit(RENEWAL, "if (this.timer != null)", "if (this.timer != null && !this.retrying)"),
			Mutant.of("an extension is not tried again").likelyFoundBy(103).edit(RENEWAL, "this.retrying = true;", ""),
			Mutant.of("auto-extension never begins")
				.likelyFoundBy(31)
				.edit(RENEWAL, "return this.settings.autoExtend() &&", "return false &&"),
			// Loss
			Mutant.of("the loss is reported twice")
				.edit(HANDLE, "listener.lost(this, error)",
						"{ listener.lost(this, error); listener.lost(this, error); }"),
			Mutant.of("the loss is not reported").edit(HANDLE, "listener.lost(this, error)", "{ }"),
			Mutant.of("what is left of a lost lock is not released")
				.likelyFoundBy(913)
				.edit(HANDLE, "		if (release) {", "		if (false) {"),
			Mutant.of("the deadline is not watched")
				.likelyFoundBy(10)
				.edit(RENEWAL, "long delay = this.deadline - now;", "long delay = Nanos.FOREVER;"),
			// Release
			Mutant.of("the lock is valid until its release is confirmed")
				.edit(HANDLE, "this.state == State.HELD && this.renewal.remainingNanos() > 0",
						"this.state != State.LOST && !this.released.isDone() && this.renewal.remainingNanos() > 0"),
			Mutant.of("a release always says that the lock was valid")
				.likelyFoundBy(6)
				.edit(HANDLE, "return problem == null;", "return true;"),
			Mutant.of("a key lives longer than was asked for")
				.edit(LUA_EXTEND, "local value, ttl, token = ARGV[1], ARGV[2],",
						"local value, ttl, token = ARGV[1], math.floor(ARGV[2] * 1.3),"),
			Mutant.of("an asynchronous block never completes")
				.likelyFoundBy(2)
				.edit(ROUTINES, "future.complete(result)", "true"),
			Mutant.of("the stage of the loss never completes")
				.edit(HANDLE, "this.caller.execute(() -> this.lost.lose(error));", ""),
			Mutant.of("a crash of the core is passed off as an outage")
				.likelyFoundBy(1)
				.edit(ACQUISITION, "		if (tie) {",
						"		if (round.isUnreachable()) {\n			throw new NullPointerException();\n		}\n		if (tie) {"),
			Mutant.of("a lost lock stays in use for ever")
				.edit("core/ActiveLocks.java", "		this.held.remove(lock);\n", ""),
			Mutant.of("the timer survives the release").likelyFoundBy(2).edit(RENEWAL, "this.timer.cancel();", ""),
			Mutant.of("a release deletes whatever is there")
				.edit(LUA_RELEASE, "if current == ARGV[1] then", "if current then"),
			Mutant.of("an exception of the body keeps the lock")
				.likelyFoundBy(2)
				.edit(ROUTINES, "attach(lock.releaseAndWait(Duration.ZERO), ex);", ""),
			Mutant.of("a key that holds another value is extended")
				.likelyFoundBy(10)
				.edit(LUA_EXTEND, "elseif current ~= value then", "elseif false then"),
			Mutant.of("a key that is held is taken").edit(LUA_ACQUIRE, "elseif current then", "elseif false then"),
			// Nodes
			Mutant.of("a release that was not confirmed is forgotten")
				.likelyFoundBy(44)
				.edit(RELEASES, "this.pending.containsKey(lease)", "true"),
			Mutant.of("a node that is silent is waited for")
				.likelyFoundBy(6)
				.edit(TIMEOUTS, "if (!this.ticking)", "if (false)"),
			Mutant.of("a node that is down stays down")
				.likelyFoundBy(4)
				.edit(HEALTH, "if (this.voting.compareAndSet(false, true)) {", "if (false) {"),
			Mutant.of("releases behind an unknown script are not sent again, one by one")
				.likelyFoundBy(189)
				.edit("redis/Batch.java", "this.calls.size());",
						"this.calls.size()).stream().map((call) -> (call.script.isRelease() && !NodeErrors.isNoScript(this.replies.get(this.calls.indexOf(call)))) ? this.calls.get(this.firstPending) : call).toList();"),
			Mutant.of("a free resource is granted whatever the token")
				.edit(LUA_ACQUIRE, "number < first then", "number < 2 ^ 53 then"),
			Mutant.of("a release overtakes an acquisition that is sent again")
				.likelyFoundBy(189)
				.edit("redis/Batch.java", "Set<LockScript> loaded",
						"Collections.reverse(pending()); Collections.reverse(this.replies.subList(this.firstPending, this.replies.size())); Set<LockScript> loaded"),
			// Annotation
			Mutant.of("re-entry counts across threads").edit("aop/CurrentLock.java", "HELD = new ThreadLocal<>();", """
					HELD = new ThreadLocal<>() {
						private HeldLock shared;
						@Override
						public HeldLock get() {
							return this.shared;
						}
						@Override
						public void set(HeldLock value) {
							this.shared = value;
						}
						@Override
						public void remove() {
							this.shared = null;
						}
					};"""), Mutant.of("a nested call waits for its own lock")
				.edit("aop/LockedCall.java", "if (outer.isEmpty()) {", "if (true) {"));

	/** Those that concern a change of the nodes. */
	static final List<Mutant> CHANGES = List.of(
			Mutant.of("lists go together of which two quorums are apart")
				.likelyFoundBy(7)
				.edit(PEER, "> size + addresses", ">= size + addresses"),
			Mutant.of("a change ends while others have the old list")
				.edit(MEMBERSHIP, "if (different.isPresent())", "if (false)"),
			Mutant.of("fences are read from one node")
				.likelyFoundBy(12)
				.edit(TRANSFER, "tokens.stream().mapToLong(Long::longValue).max().orElse(0)",
						"tokens.get(tokens.size() - 1)"),
			Mutant.of("fences are read and not written")
				.likelyFoundBy(12)
				.edit(TRANSFER, "return onAll(behind,", "return onAll(List.of(),"),
			Mutant.of("a new list has nothing to carry over")
				.likelyFoundBy(3)
				.edit("core/FenceSync.java", "allMatch(String::isEmpty)", "allMatch((marker) -> true)"),
			Mutant.of("a list is not kept until its renewal")
				.edit(LUA_ANNOUNCE, "tonumber(ARGV[3])", "math.min(tonumber(ARGV[3]), 2000)"),
			Mutant.of("a client begins beside others that it does not exclude")
				.likelyFoundBy(7)
				.edit(MEMBERSHIP, "this.suspects.isEmpty()", "true"),
			Mutant.of("who is late with a renewal has ended").likelyFoundBy(7).edit(MEMBERSHIP, "* 5 / 2", "/ 5"),
			Mutant.of("an instance that is still starting raises an alarm")
				.likelyFoundBy(7)
				.edit(MEMBERSHIP, "peer.heartbeat().state() == State.RUNNING", "true"));

}
