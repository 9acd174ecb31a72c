#!/usr/bin/env bash
# MySQL Connector/J rejects a savepoint on a read-only connection, although the server permits one in a read-only
# transaction. Spring's NESTED propagation therefore fails inside @Transactional(readOnly = true).
#
# Expected: Connection.setSavepoint() succeeds, because a savepoint changes no data.
# Actual:   It throws "Connection is read-only", whereas it succeeds after START TRANSACTION READ ONLY.
# Seen on:  Connector/J 26.10.0 and MySQL 9.6.0 with Java 17.
# Source:   The Javadoc of java.sql.Connection.setSavepoint(), whose errors do not include the read-only mode.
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
		try (Connection connection = DriverManager.getConnection(url)) {
			connection.setAutoCommit(false);
			connection.createStatement().execute("START TRANSACTION READ ONLY");
			savepoint(connection, "read-only transaction");
			connection.rollback();
			connection.setReadOnly(true);
			savepoint(connection, "read-only connection");
		}
	}

	static void savepoint(Connection connection, String mode) {
		try {
			connection.setSavepoint();
			System.out.println(mode + ": accepted");
		}
		catch (SQLException ex) {
			System.out.println(mode + ": " + ex.getMessage());
		}
	}

}
JAVA
seen=$(java -cp './*' Finding.java $port)
echo "$seen"
diff <(echo "$seen") - <<'OUTPUT'
read-only transaction: accepted
read-only connection: Connection is read-only. Queries leading to data modification are not allowed.
OUTPUT
