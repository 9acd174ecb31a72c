#!/usr/bin/env bash
# On MySQL, a rollback to a savepoint discards the snapshot of a REPEATABLE READ transaction if the savepoint was set
# before the transaction's first use of an InnoDB table. The same query then returns two different results in one
# transaction. With Spring, this happens if a transaction begins with a NESTED block that is rolled back.
#
# Expected: All plain queries of a transaction read the snapshot that the first of them has taken.
# Actual:   After the rollback, the next query takes a new snapshot. It does not if a query preceded the savepoint.
# Seen on:  MySQL 9.6.0 and Connector/J 26.10.0 with Java 17.
# Source:   https://dev.mysql.com/doc/refman/8.4/en/innodb-consistent-read.html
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
		try (Connection writer = DriverManager.getConnection(url); Connection reader = DriverManager.getConnection(url)) {
			writer.createStatement().execute("CREATE TABLE item (id INT PRIMARY KEY, sold INT)");
			reader.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
			reader.setAutoCommit(false);
			for (boolean queryFirst : new boolean[] { true, false }) {
				writer.createStatement().execute("REPLACE INTO item VALUES (1, 0)");
				if (queryFirst) {
					sold(reader);
				}
				Savepoint savepoint = reader.setSavepoint();
				int before = sold(reader);
				reader.rollback(savepoint);
				writer.createStatement().execute("UPDATE item SET sold = 1");
				System.out.println((queryFirst ? "query" : "savepoint") + " first: " + before + ", then " + sold(reader));
				reader.commit();
			}
		}
	}

	static int sold(Connection connection) throws SQLException {
		try (ResultSet row = connection.createStatement().executeQuery("SELECT sold FROM item")) {
			row.next();
			return row.getInt(1);
		}
	}

}
JAVA
seen=$(java -cp './*' Finding.java $port)
echo "$seen"
diff <(echo "$seen") - <<'OUTPUT'
query first: 0, then 0
savepoint first: 0, then 1
OUTPUT
