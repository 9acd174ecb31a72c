package io.github.redlock.internal.membership;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

import io.github.redlock.internal.concurrent.TimeSource;
import io.github.redlock.internal.node.MembershipStore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries the fences over when the nodes have changed: the largest token that a quorum
 * knows of each is written to the nodes that have less. Else the quorum of a later list
 * may know only nodes that have never heard of a token, and tokens would go backwards.
 * <p>
 * Several clients may do it at the same time, and again and again.
 *
 * @param time runs each part, so that other tasks have their turn in between
 * @param nodes a quorum of those in the list
 * @param onEnd told whether all is done, or something has failed
 */
record FencingCounterCopy(TimeSource time, List<MembershipStore> nodes, Consumer<Boolean> onEnd) {

	private static final int AT_ONCE = 64;

	private static final Logger logger = LoggerFactory.getLogger(FencingCounterCopy.class);

	void begin() {
		carry(0);
	}

	private void carry(int from) {
		int end = this.nodes.get(0).fences();
		int to = Math.min(from + AT_ONCE, end);
		CompletionStage<Void> carried = CompletableFuture
			.allOf(IntStream.range(from, to).mapToObj(this::carryOne).toArray(CompletableFuture<?>[]::new));
		carried.whenComplete((nothing, error) -> this.time.schedule(0, () -> carried(to, end, error)));
	}

	private void carried(int to, int end, @Nullable Throwable error) {
		if (error != null) {
			logger.debug("The fences could not be carried over; it is tried again", error);
			this.onEnd.accept(false);
		}
		else if (to < end) {
			carry(to);
		}
		else {
			this.onEnd.accept(true);
		}
	}

	private CompletableFuture<?> carryOne(int number) {
		return onAll(this.nodes, (node) -> node.raiseFence(number, 0).toCompletableFuture()).thenCompose((tokens) -> {
			long highest = tokens.stream().mapToLong(Long::longValue).max().orElse(0);
			List<MembershipStore> behind = IntStream.range(0, tokens.size())
				.filter((i) -> tokens.get(i) < highest)
				.mapToObj(this.nodes::get)
				.toList();
			return onAll(behind, (node) -> node.raiseFence(number, highest).toCompletableFuture());
		});
	}

	private static CompletableFuture<List<Long>> onAll(List<MembershipStore> nodes,
			Function<MembershipStore, CompletableFuture<Long>> question) {
		List<CompletableFuture<Long>> answers = nodes.stream().map(question).toList();
		return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
			.thenApply((nothing) -> answers.stream().map(CompletableFuture::join).toList());
	}

}
