#!/usr/bin/env bash
# A data source that JavaMelody monitors is not equal to itself. Code that looks for the transaction manager of a data
# source with equals() therefore finds none, although a HashMap, which first compares by identity, still finds the key.
#
# Expected: x.equals(x) is true, as the contract of Object.equals() requires.
# Actual:   The proxy is equal to its target, but not to itself. The proxy of a connection is equal to itself.
# Seen on:  javamelody-core 2.6.0 and H2 2.3.232 with Java 17.
# Source:   The proxy from JdbcWrapper.createDataSourceProxy() forwards equals() to its target without unwrapping the
#           argument.
#
# Requires bash and JDK 17 or later.
set -euo pipefail
project=$(cd "$(dirname "$0")/.." && pwd)
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"

for artifact in net.bull.javamelody:javamelody-core:2.6.0 com.h2database:h2:2.3.232 \
	jakarta.servlet:jakarta.servlet-api:6.1.0; do
	"$project/mvnw" -q -f "$project/pom.xml" -N -Dmaven.repo.local="$folder/repository" \
		org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy -Dartifact="$artifact" -DoutputDirectory="$folder"
done

cat >Finding.java <<'JAVA'
import java.sql.Connection;
import java.util.*;
import javax.sql.DataSource;
import net.bull.javamelody.JdbcWrapper;
import org.h2.jdbcx.JdbcDataSource;

public class Finding {

	public static void main(String[] args) throws Exception {
		JdbcDataSource target = new JdbcDataSource();
		target.setURL("jdbc:h2:mem:");
		DataSource proxy = JdbcWrapper.SINGLETON.createDataSourceProxy(target);
		System.out.println("equal to itself: " + proxy.equals(proxy));
		System.out.println("equal to its target: " + proxy.equals(target));
		System.out.println("found in a list: " + List.of(proxy).contains(proxy));
		System.out.println("found in a hash set: " + new HashSet<>(List.of(proxy)).contains(proxy));
		try (Connection connection = proxy.getConnection()) {
			System.out.println("connection equal to itself: " + connection.equals(connection));
		}
	}

}
JAVA
seen=$(java -cp './*' Finding.java)
echo "$seen"
diff <(echo "$seen") - <<'OUTPUT'
equal to itself: false
equal to its target: true
found in a list: false
found in a hash set: true
connection equal to itself: true
OUTPUT
