package io.github.redlock.core;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BooleanSupplier;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.github.redlock.RedlockStatus.MembershipStatus;
import io.github.redlock.spi.MembershipStore;
import io.github.redlock.spi.MembershipStore.Answer;
import io.github.redlock.spi.MembershipStore.Entry;
import io.github.redlock.spi.MembershipStore.Fences;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the list of nodes be changed while clients are at work, one node at a time, and
 * keeps clients apart whose lists do not go together ({@link Members#goTogetherWith}).
 * <p>
 * Each client writes its list on its nodes from time to time, and reads those of others.
 * When a client begins, a node votes for it only once it is known who else uses that
 * node: beside others whose list does not go together with its own, none does. Later,
 * there is an alarm.
 * <p>
 * A change is finished when nobody is left who has another list, nor a key of theirs, and
 * the fences have been carried over ({@link FenceTransfer}). The next change may begin
 * then. That it is finished is written on the nodes, so that all clients say the same.
 * <p>
 * Raft changes its members in the same way (Ongaro, "Consensus: Bridging Theory and
 * Practice", 2014, chapter 4).
 * <p>
 * Thread-safe. Nothing of this is in the way of a lock. The file is long because
 * admission, alarm and the end of a change all follow from the same answers, in one
 * monitor.
 */
final class Membership {

	static final Duration PERIOD = Duration.ofSeconds(5);

	/** For how many periods a list is kept that nobody renews. */
	private static final int PERIODS_KEPT = 5;

	/**
	 * After so many renewals of a list there is an alarm. By then, clients have had the
	 * time to notice that a server is another one.
	 */
	private static final int RENEWALS_OF_AN_ALARM = 3;

	/**
	 * After so many renewals it is certain that its clients are at work. One may come
	 * from a client that has not noticed yet that a server is another one.
	 */
	private static final int RENEWALS_OF_A_REFUSAL = 2;

	/**
	 * After so many missing answers a node may be another server when it is back. Not
	 * earlier: a list with one node less is another list, and no change ends before all
	 * lists are the same.
	 */
	private static final int ANSWERS_TO_MISS = 3;

	/** A client that cannot begin looks so often in a period. */
	private static final int LOOKS_AT_FIRST = 5;

	private static final Logger logger = LoggerFactory.getLogger(Membership.class);

	private final String name;

	private final NodeGroup nodes;

	private final Settings settings;

	private final BooleanSupplier inUse;

	/** Tells this client from others with the same nodes. */
	private final String client;

	private final long periodNanos;

	/**
	 * Who has not renewed a list for so long is not at work any more: one renewal may be
	 * lost, and the next one late.
	 */
	private final long aliveNanos;

	/** By node, {@code null} where it keeps no lists. */
	private final List<@Nullable MembershipStore> stores = new ArrayList<>();

	/** By node, {@code null} where it has not answered for a while. */
	@GuardedBy("this")
	private final List<@Nullable String> identities = new ArrayList<>();

	/** By node, how many answers running are missing. */
	@GuardedBy("this")
	private final int[] missed;

	/** By node, whether it votes for this client. */
	@GuardedBy("this")
	private final boolean[] admitted;

	/** Other lists, as far as they were found lately. */
	@GuardedBy("this")
	private final Map<String, OtherClients> others = new LinkedHashMap<>();

	@GuardedBy("this")
	private Members members;

	@GuardedBy("this")
	private Question question;

	/** The list whose fences this client has carried over, empty for none. */
	@GuardedBy("this")
	private String carried = "";

	/** This client is to carry the fences over. */
	@GuardedBy("this")
	private boolean chosen;

	/** Others were there since the last change was finished. */
	@GuardedBy("this")
	private boolean changing;

	@GuardedBy("this")
	private int looks;

	private volatile boolean looking;

	private volatile boolean judged;

	private volatile boolean paused;

	private volatile boolean closed;

	private volatile MembershipStatus status = status(null, "no node has answered yet");

	/**
	 * Look at nothing yet.
	 * @param name of the client
	 * @param inUse whether there are locks, or callers that wait for one
	 */
	Membership(String name, NodeGroup nodes, Settings settings, BooleanSupplier inUse) {
		this.name = name;
		this.nodes = nodes;
		this.settings = settings;
		this.inUse = inUse;
		this.periodNanos = Nanos.of(settings.period());
		this.aliveNanos = this.periodNanos * (2 * LOOKS_AT_FIRST + 2) / LOOKS_AT_FIRST;
		for (NodeGuard guard : nodes.guards) {
			this.stores.add((guard.node instanceof MembershipStore store) ? store : null);
			guard.onLongerTtl = this::tellSoon;
			this.identities.add(null);
		}
		this.missed = new int[this.stores.size()];
		this.admitted = new boolean[this.stores.size()];
		this.members = Members.of(nodes.quorum.nodes, this.identities);
		this.question = new Question(this.stores.size(), "", Duration.ZERO);
		boolean alone = this.stores.stream().allMatch(Objects::isNull);
		this.client = alone ? "" : random();
		if (alone) {
			this.closed = true;
			this.judged = true;
			this.status = status(null, null);
		}
	}

	/**
	 * Whether it is known if this client may take locks. The first one waits for that.
	 */
	boolean isJudged() {
		return this.judged || this.closed;
	}

	/**
	 * What an operator has to know.
	 */
	MembershipStatus status() {
		return this.status;
	}

	private static MembershipStatus status(@Nullable String conflict, @Nullable String unfinished) {
		return new MembershipStatus(Optional.ofNullable(conflict), Optional.ofNullable(unfinished));
	}

	/**
	 * Ask no node as long as no lock is in use.
	 */
	void pause() {
		this.paused = true;
	}

	/**
	 * Begin, unless that was done. After a pause everything may be different.
	 */
	void begin() {
		if (this.paused) {
			this.paused = false;
		}
		if (!this.looking && !this.closed) {
			synchronized (this) {
				if (!this.looking && !this.closed) {
					this.looking = true;
					this.judged = false;
					this.looks = 0;
					this.carried = "";
					Arrays.fill(this.admitted, false);
					ask();
					lookLater();
				}
			}
		}
	}

	/**
	 * Write the list for the last time, because keys may be left, and look no more.
	 */
	synchronized void close() {
		this.closed = true;
		if (this.looking) {
			ask();
		}
	}

	/**
	 * Should that fail, the next lock begins again.
	 */
	@GuardedBy("this")
	private void lookLater() {
		this.looking = false;
		this.nodes.time.schedule(isAtWork() ? this.periodNanos : this.periodNanos / LOOKS_AT_FIRST, this::look);
		this.looking = true;
	}

	private synchronized void look() {
		if (!isNeeded()) {
			this.looking = false;
			if (isNeeded()) {
				begin();
			}
			return;
		}
		try {
			// Who has not answered by now is not waited for.
			judge(this.question, false);
			if (this.question.judged) {
				ask();
			}
		}
		finally {
			lookLater();
		}
	}

	private boolean isNeeded() {
		return !this.closed && (!this.paused || this.inUse.getAsBoolean());
	}

	/**
	 * Whether this client may have locks.
	 */
	@GuardedBy("this")
	private boolean isAtWork() {
		return countAdmitted() >= this.nodes.quorum.size;
	}

	@GuardedBy("this")
	private int countAdmitted() {
		int count = 0;
		for (boolean each : this.admitted) {
			count += each ? 1 : 0;
		}
		return count;
	}

	/**
	 * Write the list on the nodes, if this client is at work, and read those of others.
	 */
	@GuardedBy("this")
	private void ask() {
		Question question = new Question(this.stores.size(), isAtWork() ? this.members.list() : "", life());
		this.question = question;
		for (int i = 0; i < this.stores.size(); i++) {
			MembershipStore store = this.stores.get(i);
			int index = i;
			CompletionStage<Answer> answer = (store != null)
					? exchange(store,
							new Entry(this.name, random(), question.list, this.members.names(), question.life,
									this.carried, this.client, this.closed))
					: CompletableFuture.failedFuture(new UnsupportedOperationException());
			answer.whenComplete((answered, error) -> {
				if (error != null) {
					logger.debug("Node {} does not say who uses it", this.nodes.quorum.nodes.get(index), error);
				}
				question.answers.set(index, answered);
				if (question.missing.decrementAndGet() == 0) {
					this.nodes.time.schedule(0, () -> judge(question, false));
				}
				else if (answered != null && question.answered.incrementAndGet() == this.nodes.quorum.size
						&& !this.judged) {
					// The first lock does not wait for a minority that hangs.
					this.nodes.time.schedule(Nanos.of(this.nodes.commandTimeout), () -> judge(question, true));
				}
			});
		}
	}

	private String random() {
		return Long.toHexString(this.nodes.random.nextLong());
	}

	private static CompletionStage<Answer> exchange(MembershipStore store, Entry entry) {
		try {
			return store.exchange(entry);
		}
		catch (RuntimeException ex) {
			return CompletableFuture.failedFuture(ex);
		}
	}

	/**
	 * A key may be there for longer than any before, and this client may end before it
	 * looks next.
	 */
	private void tellSoon() {
		if (this.looking) {
			this.nodes.time.schedule(0, () -> {
				synchronized (this) {
					if (isNeeded() && isAtWork() && life().compareTo(this.question.life) > 0) {
						ask();
					}
				}
			});
		}
	}

	/**
	 * As long as the keys of this client may be there.
	 */
	private Duration life() {
		Duration life = this.settings.period().multipliedBy(PERIODS_KEPT);
		for (NodeGuard guard : this.nodes.guards) {
			Duration longest = guard.longestTtl.plus(this.settings.period());
			life = (longest.compareTo(life) > 0) ? longest : life;
		}
		return life;
	}

	/**
	 * Find out what the answers to a question mean, once.
	 * @param early whether nodes that have not answered may still be connecting
	 */
	private synchronized void judge(Question question, boolean early) {
		if (question.judged || this.closed || !question.equals(this.question)) {
			return;
		}
		question.judged = true;
		List<Answer> answers = new ArrayList<>();
		List<MembershipStore> reached = new ArrayList<>();
		for (int i = 0; i < this.stores.size(); i++) {
			Answer answer = question.answers.get(i);
			MembershipStore store = this.stores.get(i);
			this.missed[i] = (answer != null) ? 0 : this.missed[i] + 1;
			if (answer != null && store != null) {
				this.identities.set(i, answer.identity().isEmpty() ? null : answer.identity());
				answers.add(answer);
				reached.add(store);
			}
			else if (this.missed[i] >= ANSWERS_TO_MISS) {
				this.identities.set(i, null);
			}
		}
		this.members = Members.of(this.nodes.quorum.nodes, this.identities);
		readOthers(answers);
		boolean quorum = answers.size() >= this.nodes.quorum.size;
		boolean wasAtWork = isAtWork();
		OtherClients conflicting = findConflicting();
		String conflict = (conflicting != null) ? describe(conflicting) : null;
		// Where too few nodes answer, callers are not kept waiting: their attempts fail.
		boolean known = quorum || !this.nodes.quorum.isVoting() || ++this.looks > LOOKS_AT_FIRST;
		boolean proven = conflicting != null && conflicting.renewals >= RENEWALS_OF_A_REFUSAL;
		if (known && (this.judged || conflicting == null || proven)) {
			admit(conflict, early);
			this.judged = true;
		}
		report(proven ? conflict : null, whyUnfinished(question, answers, reached));
		if (!wasAtWork && isAtWork() && isNeeded()) {
			ask();
		}
	}

	@GuardedBy("this")
	private void readOthers(List<Answer> answers) {
		long now = this.nodes.time.nanoTime();
		Map<String, MembershipStore.Other> newest = new LinkedHashMap<>();
		answers.forEach((answer) -> answer.others()
			.forEach((each) -> newest.merge(each.list(), each,
					(one, other) -> (one.age().compareTo(other.age()) <= 0) ? one : other)));
		newest.forEach((list, other) -> {
			long renewedAt = now - Nanos.of(other.age());
			this.others
				.computeIfAbsent(list, (first) -> new OtherClients(Members.parse(list, other.names()), renewedAt))
				.found(now, renewedAt, this.periodNanos / 2);
		});
		// What is missing may be on a node that has not answered.
		boolean complete = answers.size() == this.stores.size();
		this.others.values()
			.removeIf((each) -> each.seenAt != now && (complete || now - each.seenAt >= this.aliveNanos));
		for (int i = 0; i < this.identities.size(); i++) {
			String identity = this.identities.get(i);
			this.nodes.guards.get(i).usedByAll = identity == null
					|| this.others.values().stream().allMatch((each) -> each.members.have(identity));
		}
	}

	/**
	 * Find clients that are at work and that this one does not exclude. An alarm counts
	 * only what is certain. Before a node is admitted, any doubt counts.
	 */
	@GuardedBy("this")
	private @Nullable OtherClients findConflicting() {
		boolean alarming = !this.settings.refusing() || countAdmitted() == this.admitted.length;
		long now = this.nodes.time.nanoTime();
		for (OtherClients each : this.others.values()) {
			boolean atWork = now - each.renewedAt < this.aliveNanos
					&& (!alarming || each.renewals >= RENEWALS_OF_AN_ALARM);
			if (atWork && !this.members.goTogetherWith(each.members, alarming)) {
				return each;
			}
		}
		return null;
	}

	@GuardedBy("this")
	private String describe(OtherClients conflicting) {
		return "clients with the nodes " + conflicting.members + " are at work, and this one has " + this.members
				+ ": both could hold the same lock. Change one node at a time, by these steps: "
				+ String.join(" -> ", this.members.stepsFrom(conflicting.members))
				+ ". Applications that have nothing to do with each other need different key prefixes";
	}

	/**
	 * Let nodes vote of which it is known who else uses them.
	 */
	@GuardedBy("this")
	private void admit(@Nullable String conflict, boolean early) {
		RuntimeException reason = (conflict != null)
				? new IllegalStateException("clients with other nodes are at work", new IllegalStateException(conflict))
				: new IllegalStateException("it has not said yet who else uses it");
		for (int i = 0; i < this.admitted.length; i++) {
			if (!this.admitted[i]) {
				boolean known = this.missed[i] == 0 || this.stores.get(i) == null;
				this.admitted[i] = !this.settings.refusing() || (known && conflict == null);
				this.nodes.guards.get(i).bar(this.admitted[i] ? null : reason, early && conflict == null);
			}
		}
	}

	/**
	 * Find out whether the last change is finished, and carry the fences over if this
	 * client is to do that.
	 * @return why the next change must wait, {@code null} if it may begin
	 */
	@GuardedBy("this")
	private @Nullable String whyUnfinished(Question question, List<Answer> answers, List<MembershipStore> reached) {
		String list = this.members.list();
		if (answers.size() < this.nodes.quorum.size || !question.list.equals(list)) {
			return "too few nodes have said yet who uses them";
		}
		if (answers.stream().anyMatch((answer) -> answer.identity().isEmpty())) {
			return "a node does not say who uses it; look at the rights of its user";
		}
		// The same node decides for all clients: only one is to carry the fences over.
		this.chosen |= answers.stream()
			.filter((answer) -> answer.fences() == Fences.YOURS || answer.fences() == Fences.WAIT)
			.min(Comparator.comparing(Answer::identity))
			.filter((first) -> first.fences() == Fences.YOURS)
			.isPresent();
		if (!this.others.isEmpty()) {
			this.carried = "";
			return "clients with the nodes " + this.others.values().iterator().next().members
					+ " are at work, or locks of theirs are left";
		}
		if (answers.stream()
			.allMatch((answer) -> answer.fences() == Fences.CARRIED || answer.fences() == Fences.FIRST)) {
			return null;
		}
		if (this.chosen) {
			this.chosen = false;
			if (this.settings.fenced()) {
				new FenceTransfer(this.nodes.time, reached, (done) -> carried(list, done)).begin();
			}
			else {
				this.carried = list;
			}
		}
		return "the fences are being carried over";
	}

	private synchronized void carried(String list, boolean done) {
		this.carried = done ? list : this.carried;
		this.chosen |= !done;
	}

	@GuardedBy("this")
	private void report(@Nullable String conflict, @Nullable String unfinished) {
		MembershipStatus before = this.status;
		this.status = status(conflict, unfinished);
		if (conflict != null && !before.conflict().equals(Optional.of(conflict))) {
			logger.error("{}: {}.", this.name, conflict);
			this.nodes.events.fire(EventKind.NODES_CONFLICT, (listener) -> listener.nodesConflict(conflict));
		}
		if (conflict == null && before.conflict().isPresent()) {
			logger.info("{}: no clients are left whose nodes do not go together with {}", this.name, this.members);
		}
		this.changing |= !this.others.isEmpty();
		if (unfinished == null && this.changing) {
			this.changing = false;
			logger.info("{}: all clients use the nodes {}, and the next change of nodes may begin", this.name,
					this.members);
		}
	}

	/**
	 * How it is done.
	 *
	 * @param period how often clients write their lists
	 * @param refusing whether this client takes no locks beside others that do not go
	 * together with it
	 * @param fenced whether locks have fencing tokens
	 */
	record Settings(Duration period, boolean refusing, boolean fenced) {
	}

	/**
	 * What was asked last, and the answers.
	 */
	private static final class Question {

		private final AtomicReferenceArray<@Nullable Answer> answers;

		private final AtomicInteger missing;

		private final AtomicInteger answered = new AtomicInteger();

		/** The list that was written with it, empty for none. */
		private final String list;

		private final Duration life;

		private boolean judged;

		private Question(int nodes, String list, Duration life) {
			this.life = life;
			this.answers = new AtomicReferenceArray<>(nodes);
			this.missing = new AtomicInteger(nodes);
			this.list = list;
		}

	}

	/**
	 * Clients with another list.
	 */
	private static final class OtherClients {

		private final Members members;

		private long seenAt;

		private long renewedAt;

		private int renewals;

		private OtherClients(Members members, long renewedAt) {
			this.members = members;
			this.renewedAt = renewedAt;
		}

		/** Clocks and messages are a little early or late. */
		private void found(long now, long renewedAt, long tolerance) {
			this.seenAt = now;
			if (renewedAt - this.renewedAt > tolerance) {
				this.renewals++;
				this.renewedAt = renewedAt;
			}
		}

	}

}
