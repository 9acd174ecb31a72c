#!/usr/bin/env bash
# Spring's exception for a lock wait timeout of MySQL depends on the JDBC driver. An application that retries a
# CannotAcquireLockException stops retrying if it changes to the MariaDB driver, even with the same server.
#
# Expected: Error 1205 becomes a CannotAcquireLockException, as Spring's sql-error-codes.xml lists for MySQL.
# Actual:   That holds for Connector/J, which changes the SQL state to 40001. The MariaDB driver keeps the server's
#           state HY000, and Spring throws an UncategorizedSQLException.
# Seen on:  spring-jdbc 7.1.0, Connector/J 26.10.0, MariaDB Connector/J 3.5.11 and MySQL 9.6.0 with Java 17.
# Source:   The Javadoc of JdbcAccessor.setExceptionTranslator(). Since Spring 6.0, the default translator does not read
#           Spring's own sql-error-codes.xml.
#
# Requires bash, micromamba and JDK 17 or later.
set -euo pipefail
project=$(cd "$(dirname "$0")/.." && pwd)
folder=$(mktemp -d)
trap 'jobs -p | xargs -r kill; wait; rm -rf "$folder"' EXIT
cd "$folder"

for artifact in org.springframework:spring-{jdbc,tx,core,beans}:7.1.0 commons-logging:commons-logging:1.4.0 \
	com.mysql:mysql-connector-j:26.10.0 org.mariadb.jdbc:mariadb-java-client:3.5.11; do
	"$project/mvnw" -q -f "$project/pom.xml" -N -Dmaven.repo.local="$folder/repository" \
		org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy -Dartifact="$artifact" -DoutputDirectory="$folder"
done
micromamba create --quiet --yes --prefix "$folder/mysql" --channel conda-forge mysql-server=9.6.0

port=$((20000 + RANDOM % 10000))
server=(mysql/bin/mysqld --no-defaults --user="$(id -un)" --datadir="$folder/data" --log-error="$folder/server.log")
"${server[@]}" --initialize-insecure
"${server[@]}" --bind-address=127.0.0.1 --port=$port --socket="$folder/socket" --mysqlx=off --innodb-lock-wait-timeout=1 &
timeout 60 bash -c 'until grep -q "ready for connections" server.log; do sleep 0.2; done'

cat >Finding.java <<'JAVA'
import java.sql.*;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

public class Finding {

	public static void main(String[] args) throws SQLException {
		String address = "://127.0.0.1:" + args[0] + "/test?user=root";
		try (Connection holder = DriverManager.getConnection("jdbc:mysql" + address + "&createDatabaseIfNotExist=true")) {
			holder.createStatement().execute("CREATE TABLE item (id INT PRIMARY KEY, sold INT)");
			holder.setAutoCommit(false);
			holder.createStatement().execute("INSERT INTO item VALUES (1, 0)");
			update("jdbc:mysql", address);
			update("jdbc:mariadb", address);
		}
	}

	static void update(String scheme, String address) {
		try {
			new JdbcTemplate(new DriverManagerDataSource(scheme + address)).update("UPDATE item SET sold = 1 WHERE id = 1");
		}
		catch (DataAccessException ex) {
			SQLException cause = (SQLException) ex.getCause();
			System.out.println(scheme + ": error " + cause.getErrorCode() + ", state " + cause.getSQLState() + ", "
					+ ex.getClass().getSimpleName());
		}
	}

}
JAVA
seen=$(java -cp './*' Finding.java $port)
echo "$seen"
diff <(echo "$seen") - <<'OUTPUT'
jdbc:mysql: error 1205, state 40001, CannotAcquireLockException
jdbc:mariadb: error 1205, state HY000, UncategorizedSQLException
OUTPUT
