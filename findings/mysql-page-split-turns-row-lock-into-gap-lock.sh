#!/usr/bin/env bash
# On MySQL at REPEATABLE READ, a transaction that has locked only existing rows, each by its primary key, can block the
# insert of a new key. When another transaction's insert splits an index page, the first transaction receives a gap lock
# at the end of the left page. With Spring, a REQUIRES_NEW method can thus wait for its own suspended caller.
#
# Expected: A search for one existing row through a unique index locks that row, and no gap.
# Actual:   Inserts between the locked rows succeed at first, and then time out. At READ COMMITTED, all of them succeed.
# Seen on:  MySQL 9.6.0 and Connector/J 26.10.0 with Java 17.
# Source:   https://dev.mysql.com/doc/refman/8.4/en/innodb-locking.html#innodb-gap-locks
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
		for (String level : new String[] { "READ COMMITTED", "REPEATABLE READ" }) {
			try (Connection locker = DriverManager.getConnection(url); Connection writer = DriverManager.getConnection(url)) {
				writer.createStatement().execute("DROP TABLE IF EXISTS item");
				writer.createStatement().execute("CREATE TABLE item (id INT PRIMARY KEY, padding CHAR(200) DEFAULT '')");
				writer.createStatement().execute("SET innodb_lock_wait_timeout = 1");
				locker.createStatement().execute("SET SESSION TRANSACTION ISOLATION LEVEL " + level);
				locker.setAutoCommit(false);
				System.out.println(level + ": " + insertAndLock(writer, locker));
			}
		}
	}

	static String insertAndLock(Connection writer, Connection locker) throws SQLException {
		for (int i = 0; i < 1009; i++) {
			int id = i * 389 % 1009; // Each key once, in scattered order.
			try {
				writer.createStatement().execute("INSERT INTO item (id) VALUES (" + id + ")");
			}
			catch (SQLException ex) {
				return "error " + ex.getErrorCode() + ((i > 50) ? " after more than 50 inserts" : " at once");
			}
			locker.createStatement().execute("SELECT * FROM item WHERE id = " + id + " FOR UPDATE");
		}
		return "all inserts succeed";
	}

}
JAVA
seen=$(java -cp './*' Finding.java $port)
echo "$seen"
diff <(echo "$seen") - <<'OUTPUT'
READ COMMITTED: all inserts succeed
REPEATABLE READ: error 1205 after more than 50 inserts
OUTPUT
