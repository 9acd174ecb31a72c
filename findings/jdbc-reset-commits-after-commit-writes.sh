#!/usr/bin/env bash
# Spring's JDBC transaction manager commits a write of an afterCommit() callback, but only after all callbacks and
# listeners have run, and only if the pool uses auto-commit. A lock that the last listener releases is released too early.
#
# Expected: No commit follows an afterCommit() callback, as the Javadoc of TransactionSynchronization says. The outcome
#           of a transaction is therefore final when TransactionExecutionListener.afterCommit() is called.
# Actual:   The write is still invisible in that listener, and is visible when the transaction template returns.
#           Without auto-commit, it is not committed.
# Seen on:  spring-jdbc 7.1.0 and H2 2.3.232 with Java 17.
# Source:   DataSourceTransactionManager.doCleanupAfterCompletion() restores auto-commit, and
#           Connection.setAutoCommit() commits the work that is pending.
#
# Requires bash and JDK 17 or later.
set -euo pipefail
project=$(cd "$(dirname "$0")/.." && pwd)
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"

for artifact in org.springframework:spring-{jdbc,tx,core,beans}:7.1.0 com.h2database:h2:2.3.232 \
	commons-logging:commons-logging:1.4.0; do
	"$project/mvnw" -q -f "$project/pom.xml" -N -Dmaven.repo.local="$folder/repository" \
		org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy -Dartifact="$artifact" -DoutputDirectory="$folder"
done

cat >Finding.java <<'JAVA'
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.*;
import org.springframework.transaction.*;
import org.springframework.transaction.support.*;

public class Finding {

	public static void main(String[] args) {
		run(true);
		run(false);
	}

	static void run(boolean autoCommit) {
		String url = "jdbc:h2:mem:" + autoCommit + ";DB_CLOSE_DELAY=-1";
		JdbcTemplate observer = new JdbcTemplate(new DriverManagerDataSource(url));
		observer.execute("CREATE TABLE sale (id INT)");
		SingleConnectionDataSource pool = new SingleConnectionDataSource(url, true);
		pool.setAutoCommit(autoCommit);
		DataSourceTransactionManager manager = new DataSourceTransactionManager(pool);
		manager.addListener(new TransactionExecutionListener() {

			public void afterCommit(TransactionExecution transaction, Throwable failure) {
				System.out.print("auto-commit " + autoCommit + ": rows in the last listener: " + count(observer));
			}

		});
		new TransactionTemplate(manager).executeWithoutResult(
				(status) -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

					public void afterCommit() {
						new JdbcTemplate(pool).update("INSERT INTO sale VALUES (1)");
					}

				}));
		System.out.println(", afterward: " + count(observer));
	}

	static int count(JdbcTemplate jdbc) {
		return jdbc.queryForObject("SELECT COUNT(*) FROM sale", Integer.class);
	}

}
JAVA
seen=$(java -cp './*' Finding.java)
echo "$seen"
diff <(echo "$seen") - <<'OUTPUT'
auto-commit true: rows in the last listener: 0, afterward: 1
auto-commit false: rows in the last listener: 0, afterward: 0
OUTPUT
