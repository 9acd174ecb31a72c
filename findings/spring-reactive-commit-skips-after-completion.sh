#!/usr/bin/env bash
# A reactive Spring transaction skips afterCompletion() if afterCommit() fails or the commit throws a checked exception.
#
# Expected: TransactionSynchronization.afterCompletion() is called after every commit or rollback, so that it can
#           release resources such as a lock. The caller receives the original error.
# Actual:   If afterCommit() fails, afterCompletion() is skipped, and the caller receives an unrelated
#           IllegalStateException although the transaction has committed. If the commit fails with a checked
#           exception, afterCompletion() is skipped too.
# Seen on:  spring-tx 7.1.0 with Java 17.
# Source:   AbstractReactiveTransactionManager.processCommit(). It calls triggerAfterCompletion() while assembling the
#           publisher, which clears the synchronizations before the error handler needs them. It also has no branch
#           for checked exceptions.
#
# Requires bash and JDK 17 or later.
set -euo pipefail
project=$(cd "$(dirname "$0")/.." && pwd)
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"

for artifact in org.springframework:spring-{tx,core,beans}:7.1.0 io.projectreactor:reactor-core:3.9.0 \
	org.reactivestreams:reactive-streams:1.0.4 commons-logging:commons-logging:1.4.0; do
	"$project/mvnw" -q -f "$project/pom.xml" -N -Dmaven.repo.local="$folder/repository" \
		org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy -Dartifact="$artifact" -DoutputDirectory="$folder"
done

cat >Finding.java <<'JAVA'
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;

import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.reactive.*;
import reactor.core.publisher.Mono;

public class Finding {

	public static void main(String[] args) {
		run("no failure", Mono.empty(), Mono.empty());
		run("commit fails, unchecked", Mono.error(new IllegalArgumentException("original")), Mono.empty());
		run("commit fails, checked", Mono.error(new IOException("original")), Mono.empty());
		run("afterCommit fails", Mono.empty(), Mono.error(new IllegalArgumentException("original")));
	}

	static void run(String label, Mono<Void> commit, Mono<Void> afterCommit) {
		AtomicBoolean completed = new AtomicBoolean();
		TransactionSynchronization synchronization = new TransactionSynchronization() {

			public Mono<Void> afterCommit() {
				return afterCommit;
			}

			public Mono<Void> afterCompletion(int status) {
				return Mono.fromRunnable(() -> completed.set(true));
			}

		};
		String error = TransactionSynchronizationManager.forCurrentTransaction()
			.doOnNext((manager) -> manager.registerSynchronization(synchronization))
			.as(TransactionalOperator.create(new Manager(commit))::transactional)
			.thenReturn("none")
			.onErrorResume((ex) -> Mono.just(ex.getMessage()))
			.block();
		System.out.println(label + ": afterCompletion called: " + completed + ", error: " + error);
	}

	static class Manager extends AbstractReactiveTransactionManager {

		private final Mono<Void> commit;

		Manager(Mono<Void> commit) {
			this.commit = commit;
		}

		protected Object doGetTransaction(TransactionSynchronizationManager manager) {
			return new Object();
		}

		protected Mono<Void> doBegin(TransactionSynchronizationManager manager, Object transaction,
				TransactionDefinition definition) {
			return Mono.empty();
		}

		protected Mono<Void> doCommit(TransactionSynchronizationManager manager, GenericReactiveTransaction status) {
			return this.commit;
		}

		protected Mono<Void> doRollback(TransactionSynchronizationManager manager, GenericReactiveTransaction status) {
			return Mono.empty();
		}

	}

}
JAVA
seen=$(java -cp './*' Finding.java)
echo "$seen"
diff <(echo "$seen") - <<'OUTPUT'
no failure: afterCompletion called: true, error: none
commit fails, unchecked: afterCompletion called: true, error: original
commit fails, checked: afterCompletion called: false, error: original
afterCommit fails: afterCompletion called: false, error: Transaction synchronization is not active
OUTPUT
