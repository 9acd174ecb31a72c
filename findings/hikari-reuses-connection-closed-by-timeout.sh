#!/usr/bin/env bash
# HikariCP keeps providing a connection that MySQL Connector/J has closed after a query timeout.
#
# Expected: The pool evicts a connection that its driver has closed, so later callers get a working one.
# Actual:   With queryTimeoutKillsConnection=true, the driver's errors have no SQL state, and later callers fail too.
# Seen on:  HikariCP 7.1.0, Connector/J 26.10.0 and MySQL 9.6.0 with Java 17.
# Source:   HikariCP's ProxyConnection.checkException() recognizes a broken connection by its SQL state or error code.
#
# Requires bash, micromamba and JDK 17 or later.
set -euo pipefail
project=$(cd "$(dirname "$0")/.." && pwd)
folder=$(mktemp -d)
trap 'jobs -p | xargs -r kill; wait; rm -rf "$folder"' EXIT
cd "$folder"

for artifact in com.mysql:mysql-connector-j:26.10.0 com.zaxxer:HikariCP:7.1.0 org.slf4j:slf4j-{api,nop}:2.0.17; do
	"$project/mvnw" -q -f "$project/pom.xml" -N -Dmaven.repo.local="$folder/repository" \
		org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy -Dartifact="$artifact" -DoutputDirectory="$folder"
done
micromamba create --quiet --yes --prefix "$folder/mysql" --channel conda-forge mysql-server=9.6.0

port=$((20000 + RANDOM % 10000))
server=(mysql/bin/mysqld --no-defaults --user="$(id -un)" --datadir="$folder/data" --log-error="$folder/server.log")
"${server[@]}" --initialize-insecure
"${server[@]}" --bind-address=127.0.0.1 --port=$port --socket="$folder/socket" --mysqlx=off &
timeout 60 bash -c 'until grep -q "ready for connections" server.log; do sleep 0.2; done'

cat >Finding.java <<'JAVA'
import java.sql.*;

import com.zaxxer.hikari.HikariDataSource;

public class Finding {

	public static void main(String[] args) throws Exception {
		for (boolean closes : new boolean[] { false, true }) {
			try (HikariDataSource pool = new HikariDataSource()) {
				pool.setJdbcUrl("jdbc:mysql://127.0.0.1:" + args[0] + "/?user=root&queryTimeoutKillsConnection=" + closes);
				pool.setMaximumPoolSize(1);
				Connection physical;
				try (Connection connection = pool.getConnection()) {
					physical = connection.unwrap(Connection.class);
				}
				query(pool, "SELECT SLEEP(3)");
				// The driver closes the connection on another thread.
				for (int i = 0; i < 400 && closes && !physical.isClosed(); i++) {
					Thread.sleep(1);
				}
				System.out.println(closes + ": " + query(pool, "SELECT 1") + "; " + query(pool, "SELECT 1"));
			}
		}
	}

	static String query(HikariDataSource pool, String sql) {
		try (Connection connection = pool.getConnection(); Statement statement = connection.createStatement()) {
			statement.setQueryTimeout(1);
			statement.execute(sql);
			return "ok";
		}
		catch (SQLException ex) {
			return ex.getClass().getSimpleName() + ", state " + ex.getSQLState();
		}
	}

}
JAVA
seen=$(java -cp './*' Finding.java $port)
echo "$seen"
diff <(echo "$seen") - <<'OUTPUT'
false: ok; ok
true: MySQLStatementCancelledException, state null; MySQLStatementCancelledException, state null
OUTPUT
