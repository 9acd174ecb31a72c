#!/usr/bin/env bash
# On MySQL at REPEATABLE READ, a rollback to a savepoint turns the lock of an inserted row into a gap lock. Until the
# transaction ends, no other transaction can insert any key between the neighbors of the row that no longer exists. With
# Spring, this happens if a NESTED block that has inserted a row is rolled back.
#
# Expected: An insert locks only its own row, and undoing the insert releases that lock.
# Actual:   Another key can be inserted while the row exists, but times out after the insert has been undone.
# Seen on:  MySQL 9.6.0 and Connector/J 26.10.0 with Java 17.
# Source:   https://dev.mysql.com/doc/refman/8.4/en/savepoint.html
#
# Requires bash, micromamba and JDK 17 or later.
set -euo pipefail
project=$(cd "$(dirname "$0")/.." && pwd)
folder=$(mktemp -d)
trap 'jobs -p | xargs -r kill; wait; rm -rf "$folder"' EXIT
cd "$folder"

"$project/mvnw" -q -f "$project/pom.xml" -N -Dmaven.repo.local="$folder/repository" \
	org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy -Dartifact=com.mysql:mysql-connector-j:26.10.0 \
	-DoutputDirectory="$folder"
micromamba create --quiet --yes --prefix "$folder/mysql" --channel conda-forge mysql-server=9.6.0

port=$((20000 + RANDOM % 10000))
server=(mysql/bin/mysqld --no-defaults --user="$(id -un)" --datadir="$folder/data" --log-error="$folder/server.log")
"${server[@]}" --initialize-insecure
"${server[@]}" --bind-address=127.0.0.1 --port=$port --socket="$folder/socket" --mysqlx=off &
timeout 60 bash -c 'until grep -q "ready for connections" server.log; do sleep 0.2; done'

cat >Finding.java <<'JAVA'
import java.sql.*;

public class Finding {

	public static void main(String[] args) throws SQLException {
		String url = "jdbc:mysql://127.0.0.1:" + args[0] + "/test?createDatabaseIfNotExist=true&user=root";
		try (Connection first = DriverManager.getConnection(url); Connection second = DriverManager.getConnection(url)) {
			first.createStatement().execute("CREATE TABLE item (id INT PRIMARY KEY)");
			first.createStatement().execute("INSERT INTO item VALUES (10), (20)");
			second.createStatement().execute("SET innodb_lock_wait_timeout = 1");
			first.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
			first.setAutoCommit(false);
			second.setAutoCommit(false);
			first.createStatement().execute("INSERT INTO item VALUES (1)");
			Savepoint savepoint = first.setSavepoint();
			first.createStatement().execute("INSERT INTO item VALUES (12)");
			System.out.println("12 is inserted, insert 17: " + insert(second, 17));
			first.rollback(savepoint);
			System.out.println("12 is undone, insert 17: " + insert(second, 17));
			System.out.println("12 is undone, insert 25: " + insert(second, 25));
			first.commit();
			System.out.println("committed, insert 17: " + insert(second, 17));
		}
	}

	static String insert(Connection connection, int id) throws SQLException {
		try {
			connection.createStatement().execute("INSERT INTO item VALUES (" + id + ")");
			return "ok";
		}
		catch (SQLException ex) {
			return "error " + ex.getErrorCode();
		}
		finally {
			connection.rollback();
		}
	}

}
JAVA
seen=$(java -cp './*' Finding.java $port)
echo "$seen"
diff <(echo "$seen") - <<'OUTPUT'
12 is inserted, insert 17: ok
12 is undone, insert 17: error 1205
12 is undone, insert 25: ok
committed, insert 17: ok
OUTPUT
