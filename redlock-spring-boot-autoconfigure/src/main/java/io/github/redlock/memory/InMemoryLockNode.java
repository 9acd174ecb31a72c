package io.github.redlock.memory;

import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import org.jspecify.annotations.Nullable;

import io.github.redlock.spi.LockCommand;
import io.github.redlock.spi.LockNode;
import io.github.redlock.spi.LockRequest;
import io.github.redlock.spi.Vote;

/**
 * A node that keeps its keys in a map, and otherwise does what the scripts of a real one
 * do.
 */
final class InMemoryLockNode implements LockNode {

	/** How many requests pass between two looks for keys that have expired. */
	private static final int SWEEP_EVERY = 1000;

	private static final int FENCES = 1 << 14;

	private static final int ALONE = -1;

	private static final long CLOSED_NANOS = Duration.ofSeconds(1).toNanos();

	private final String name;

	private final LongSupplier nanoTime;

	/** By resource, and then by value: several may hold a resource together. */
	private final Map<String, Map<String, Key>> locks = new HashMap<>();

	/** By resource: until when nobody joins others, because somebody wants it alone. */
	private final Map<String, Long> closed = new HashMap<>();

	/** By a part of the hash code: as on a real node, resources share fences. */
	private final Map<Integer, Long> fences = new HashMap<>();

	private int requests;

	private boolean down;

	InMemoryLockNode(String name, LongSupplier nanoTime) {
		this.name = name;
		this.nanoTime = nanoTime;
	}

	@Override
	public String name() {
		return this.name;
	}

	@Override
	public void send(LockCommand command, LockRequest request, Consumer<Vote> callback) {
		callback.accept(answer(command, request));
	}

	private synchronized Vote answer(LockCommand command, LockRequest request) {
		if (this.down) {
			// It goes on being asked, so that it votes as soon as the test lets it.
			return new Vote.Failed(Vote.Failed.Reason.REFUSED,
					new IllegalStateException("an outage that a test has asked for"));
		}
		if (++this.requests % SWEEP_EVERY == 0) {
			this.locks.keySet().removeIf((resource) -> live(resource).isEmpty());
			this.closed.values().removeIf((until) -> until - this.nanoTime.getAsLong() <= 0);
		}
		return switch (command) {
			case ACQUIRE -> acquire(request);
			case EXTEND -> extend(request);
			case HEAL -> unlessHeld(request, () -> set(request));
			case RELEASE, WITHDRAW -> release(request, (resource) -> live(resource).remove(request.value()));
			case RELEASE_LATER -> release(request, (resource) -> put(resource, request, request.ttl()));
			case PROBE -> Vote.Granted.INSTANCE;
		};
	}

	private Vote acquire(LockRequest request) {
		long now = this.nanoTime.getAsLong();
		for (String resource : request.resources()) {
			long left = this.closed.getOrDefault(resource, now) - now;
			if (request.isExclusive() && live(resource).values().stream().anyMatch((key) -> key.place != ALONE)) {
				this.closed.put(resource, now + CLOSED_NANOS);
			}
			else if (!request.isExclusive() && left > 0 && !live(resource).containsKey(request.value())) {
				return new Vote.Held(Duration.ofNanos(left));
			}
		}
		return unlessHeld(request, () -> {
			long highest = request.resources()
				.stream()
				.filter((resource) -> request.isFenced() && !isRepeated(resource, request))
				.mapToLong(this::fenceOf)
				.max()
				.orElse(0);
			return (highest > 0 && highest >= request.firstToken()) ? new Vote.Stale(highest) : set(request);
		});
	}

	/**
	 * Whether the request was answered before, so that the fence is its own.
	 */
	private boolean isRepeated(String resource, LockRequest request) {
		return live(resource).containsKey(request.value()) && fenceOf(resource) == request.token();
	}

	private Vote extend(LockRequest request) {
		return unlessHeld(request,
				() -> request.resources().stream().allMatch((resource) -> live(resource).containsKey(request.value()))
						? set(request) : Vote.Missing.INSTANCE);
	}

	/**
	 * Answer {@link Vote.Held} if somebody else has any of the resources, or every place
	 * of it.
	 */
	private Vote unlessHeld(LockRequest request, Supplier<Vote> otherwise) {
		Optional<Duration> held = request.resources()
			.stream()
			.filter((resource) -> live(resource).entrySet()
				.stream()
				.anyMatch((other) -> !other.getKey().equals(request.value()) && other.getValue().excludes(request)))
			.map(this::ttlOf)
			.max(Comparator.naturalOrder());
		if (held.isPresent() && request.place() > 0) {
			Collection<Key> others = live(request.resources().get(0)).values();
			OptionalInt free = IntStream.rangeClosed(1, request.permits())
				.filter((place) -> others.stream().noneMatch((key) -> key.place == ALONE || key.place == place))
				.findFirst();
			if (free.isPresent()) {
				return new Vote.Taken(free.getAsInt());
			}
			held = others.stream().map(this::left).min(Comparator.naturalOrder());
		}
		return held.<Vote>map(Vote.Held::new).orElseGet(otherwise);
	}

	/**
	 * Times to live and fences only grow.
	 */
	private Vote set(LockRequest request) {
		for (String resource : request.resources()) {
			Key known = live(resource).get(request.value());
			Duration left = (known != null) ? left(known) : Duration.ZERO;
			put(resource, request, (left.compareTo(request.ttl()) > 0) ? left : request.ttl());
			if (request.isFenced()) {
				this.fences.merge(slot(resource), request.token(), Math::max);
			}
		}
		return Vote.Granted.INSTANCE;
	}

	private Vote release(LockRequest request, Consumer<String> action) {
		List<String> own = request.resources()
			.stream()
			.filter((resource) -> live(resource).containsKey(request.value()))
			.toList();
		own.forEach(action);
		return (own.size() == request.resources().size()) ? Vote.Granted.INSTANCE : Vote.Missing.INSTANCE;
	}

	@Override
	public void close() {
	}

	/**
	 * Answer no more, or again.
	 */
	synchronized void setDown(boolean down) {
		this.down = down;
	}

	/**
	 * Lock a resource for somebody who is not there.
	 */
	synchronized void hold(String resource, String value, Duration ttl) {
		delete(resource);
		put(resource, new LockRequest(List.of(resource), value, ttl, LockRequest.NO_TOKEN), ttl);
	}

	private void put(String resource, LockRequest request, Duration ttl) {
		Key key = new Key(request.isExclusive() ? ALONE : request.place(), this.nanoTime.getAsLong() + ttl.toNanos());
		this.locks.computeIfAbsent(resource, (absent) -> new HashMap<>()).put(request.value(), key);
	}

	/**
	 * Those who hold a resource, without what has expired.
	 */
	private Map<String, Key> live(String resource) {
		Map<String, Key> keys = this.locks.getOrDefault(resource, new HashMap<>());
		keys.values().removeIf((key) -> left(key).isZero());
		return keys;
	}

	private Duration left(Key key) {
		return Duration.ofNanos(Math.max(key.expiry - this.nanoTime.getAsLong(), 0));
	}

	synchronized void delete(String resource) {
		this.locks.remove(resource);
	}

	synchronized @Nullable String valueOf(String resource) {
		return live(resource).keySet().stream().findFirst().orElse(null);
	}

	synchronized Duration ttlOf(String resource) {
		return live(resource).values().stream().map(this::left).max(Comparator.naturalOrder()).orElse(Duration.ZERO);
	}

	synchronized long fenceOf(String resource) {
		return this.fences.getOrDefault(slot(resource), 0L);
	}

	synchronized void deleteFence(String resource) {
		this.fences.remove(slot(resource));
	}

	private static int slot(String resource) {
		return Math.floorMod(resource.hashCode(), FENCES);
	}

	/**
	 * A key with its end.
	 *
	 * @param place which of several, 0 where they are not counted, or {@link #ALONE}
	 * @param expiry the monotonic time at which it is gone
	 */
	private record Key(int place, long expiry) {

		private boolean excludes(LockRequest request) {
			return this.place == ALONE || request.isExclusive() || (this.place > 0 && this.place == request.place());
		}
	}

}
