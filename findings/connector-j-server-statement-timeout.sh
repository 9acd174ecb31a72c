#!/usr/bin/env bash
# With server-side prepared statements, MySQL Connector/J does not report a query timeout as an SQLTimeoutException.
# Code that recognizes a timeout by that type then takes the wait for a locked row for another error.
#
# Expected: A statement that exceeds Statement.setQueryTimeout() throws an SQLTimeoutException.
# Actual:   With useServerPrepStmts=true, it throws a MySQLQueryInterruptedException with SQL state 70100.
# Seen on:  Connector/J 26.10.0 and MySQL 9.6.0 with Java 17.
# Source:   The Javadoc of java.sql.Statement.setQueryTimeout().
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
		try (Connection holder = DriverManager.getConnection(url)) {
			holder.createStatement().execute("CREATE TABLE item (id INT PRIMARY KEY, sold INT)");
			holder.setAutoCommit(false);
			holder.createStatement().execute("INSERT INTO item VALUES (1, 0)");
			update(url, "useServerPrepStmts=false");
			update(url, "useServerPrepStmts=true");
		}
	}

	static void update(String url, String setting) {
		try (Connection connection = DriverManager.getConnection(url + "&" + setting)) {
			PreparedStatement statement = connection.prepareStatement("UPDATE item SET sold = 1 WHERE id = ?");
			statement.setInt(1, 1);
			statement.setQueryTimeout(1);
			statement.executeUpdate();
		}
		catch (SQLException ex) {
			System.out.println(setting + ": " + ex.getClass().getSimpleName() + ", state " + ex.getSQLState()
					+ ", timeout " + (ex instanceof SQLTimeoutException));
		}
	}

}
JAVA
seen=$(java -cp './*' Finding.java $port)
echo "$seen"
diff <(echo "$seen") - <<'OUTPUT'
useServerPrepStmts=false: MySQLTimeoutException, state null, timeout true
useServerPrepStmts=true: MySQLQueryInterruptedException, state 70100, timeout false
OUTPUT
