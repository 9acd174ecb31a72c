#!/usr/bin/env bash
# With autosave=always, the PostgreSQL JDBC driver prevents a transaction from choosing its isolation level in SQL.
# Behind a transaction pooler, that statement is the only way to choose a level without changing a shared session.
#
# Expected: SET TRANSACTION ISOLATION LEVEL succeeds as the first statement of a transaction.
# Actual:   Version 42.7.5 sends a savepoint first, so the server rejects the statement with SQL state 25001, and the
#           transaction continues at the default level. Version 42.7.13 omits that savepoint.
# Seen on:  pgjdbc 42.7.5 and 42.7.13, PostgreSQL 17.4 and Java 17.
# Source:   https://www.postgresql.org/docs/17/sql-set-transaction.html
#
# Requires bash, micromamba and JDK 17 or later. PostgreSQL refuses to run as root, so root also needs runuser.
set -euo pipefail
project=$(cd "$(dirname "$0")/.." && pwd)
folder=$(mktemp -d)
as=()
if (( EUID == 0 )); then
	as=(runuser -u nobody --)
	chown nobody "$folder"
fi
trap '"${as[@]}" server/bin/pg_ctl --silent -D data stop || true; rm -rf "$folder"' EXIT
cd "$folder"

versions=(42.7.5 42.7.13)
for version in "${versions[@]}"; do
	"$project/mvnw" -q -f "$project/pom.xml" -N -Dmaven.repo.local="$folder/repository" \
		org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy -Dartifact=org.postgresql:postgresql:"$version" \
		-DoutputDirectory="$folder"
done
micromamba create --quiet --yes --prefix "$folder/server" --channel conda-forge postgresql=17.4

port=$((20000 + RANDOM % 10000))
"${as[@]}" server/bin/initdb --auth=trust --username=test -D data > /dev/null
"${as[@]}" server/bin/pg_ctl --silent -D data -l server.log -o "-p $port -k $folder" start

cat >Finding.java <<'JAVA'
import java.sql.*;

public class Finding {

	public static void main(String[] args) throws SQLException {
		String url = "jdbc:postgresql://127.0.0.1:" + args[0] + "/postgres?user=test&autosave=always";
		try (Connection connection = DriverManager.getConnection(url)) {
			connection.setAutoCommit(false);
			String outcome = "accepted";
			try {
				connection.createStatement().execute("SET TRANSACTION ISOLATION LEVEL SERIALIZABLE");
			}
			catch (SQLException ex) {
				outcome = "state " + ex.getSQLState();
			}
			ResultSet level = connection.createStatement().executeQuery("SHOW transaction_isolation");
			level.next();
			System.out.println(connection.getMetaData().getDriverVersion() + ": " + outcome + ", " + level.getString(1));
		}
	}

}
JAVA
seen=$(for version in "${versions[@]}"; do java -cp "postgresql-$version.jar" Finding.java $port; done)
echo "$seen"
diff <(echo "$seen") - <<'OUTPUT'
42.7.5: state 25001, read committed
42.7.13: accepted, serializable
OUTPUT
