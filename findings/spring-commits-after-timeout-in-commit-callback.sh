#!/usr/bin/env bash
# If a beforeCommit() callback runs a query after the transaction's deadline, the caller receives a
# TransactionTimedOutException, but the transaction commits. Spring takes any TransactionException at that point for a
# failure of the commit itself and does not roll back. Resetting the connection to auto-commit then commits the work.
#
# Expected: An exception from beforeCommit() rolls the transaction back.
# Actual:   That holds for other exceptions. After a TransactionTimedOutException, the inserted row is committed.
# Seen on:  spring-jdbc 7.1.0 and H2 2.3.232 with Java 17.
# Source:   The Javadoc of TransactionSynchronization.beforeCommit(), which tells implementations not to throw a
#           TransactionException. Here, JdbcTemplate throws it on their behalf.
#
# Requires bash and JDK 17 or later.
set -euo pipefail
project=$(cd "$(dirname "$0")/.." && pwd)
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"

for artifact in org.springframework:spring-{jdbc,tx,core,beans}:7.1.0 commons-logging:commons-logging:1.4.0 \
	com.h2database:h2:2.3.232; do
	"$project/mvnw" -q -f "$project/pom.xml" -N -Dmaven.repo.local="$folder/repository" \
		org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy -Dartifact="$artifact" -DoutputDirectory="$folder"
done

cat >Finding.java <<'JAVA'
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.locks.LockSupport;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.*;

public class Finding {

	static final JdbcTemplate jdbc = new JdbcTemplate(new DriverManagerDataSource("jdbc:h2:mem:test;DB_CLOSE_DELAY=-1"));

	public static void main(String[] args) {
		jdbc.execute("CREATE TABLE item (id INT)");
		insert(() -> {
			throw new IllegalStateException();
		});
		insert(() -> {
			Instant late = Instant.now().plus(Duration.ofMillis(2100));
			while (Instant.now().isBefore(late)) {
				LockSupport.parkUntil(late.toEpochMilli());
			}
			jdbc.queryForList("SELECT * FROM item");
		});
	}

	static void insert(Runnable callback) {
		TransactionTemplate transaction = new TransactionTemplate(new JdbcTransactionManager(jdbc.getDataSource()));
		transaction.setTimeout(2);
		try {
			transaction.executeWithoutResult((status) -> {
				jdbc.update("INSERT INTO item VALUES (1)");
				TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

					@Override
					public void beforeCommit(boolean readOnly) {
						callback.run();
					}

				});
			});
		}
		catch (RuntimeException ex) {
			System.out.println(ex.getClass().getSimpleName() + ", committed rows: "
					+ jdbc.queryForObject("SELECT COUNT(*) FROM item", Integer.class));
		}
	}

}
JAVA
seen=$(java -cp './*' Finding.java)
echo "$seen"
diff <(echo "$seen") - <<'OUTPUT'
IllegalStateException, committed rows: 0
TransactionTimedOutException, committed rows: 1
OUTPUT
