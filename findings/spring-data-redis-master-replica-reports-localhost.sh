#!/usr/bin/env bash
# A Lettuce connection factory for a static master and its replicas reports localhost as its host.
#
# Expected: getHostName() and getPort() return the configured master, as getDatabase() returns its database, or another
#           public method shows that they do not apply, as for Sentinel, Redis Cluster and a Unix socket.
# Actual:   They return localhost and 6379, and no method reveals the topology. The factory looks like one for a local
#           standalone server.
# Seen on:  Spring Data Redis 4.2.1 with Lettuce 7.8.0 and Java 17.
# Source:   LettuceConnectionFactory.getHostName(), which falls back to a default standalone configuration.
#
# Requires bash and JDK 17 or later.
set -euo pipefail
project=$(cd "$(dirname "$0")/.." && pwd)
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"

cat >pom.xml <<'POM'
<project>
	<modelVersion>4.0.0</modelVersion>
	<groupId>finding</groupId>
	<artifactId>finding</artifactId>
	<version>1</version>
	<dependencies>
		<dependency>
			<groupId>org.springframework.data</groupId>
			<artifactId>spring-data-redis</artifactId>
			<version>4.2.1</version>
		</dependency>
		<dependency>
			<groupId>io.lettuce</groupId>
			<artifactId>lettuce-core</artifactId>
			<version>7.8.0.RELEASE</version>
		</dependency>
	</dependencies>
</project>
POM
"$project/mvnw" -q -f pom.xml -Dmaven.repo.local="$folder/repository" \
	org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies -DoutputDirectory="$folder"

cat >Finding.java <<'JAVA'
import org.springframework.data.redis.connection.RedisStaticMasterReplicaConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

public class Finding {

	public static void main(String[] args) {
		var servers = new RedisStaticMasterReplicaConfiguration("master.example.com", 7000);
		servers.addNode("replica.example.com", 7001);
		servers.setDatabase(3);
		var factory = new LettuceConnectionFactory(servers);
		System.out.println(factory.getHostName() + ":" + factory.getPort() + ", database " + factory.getDatabase());
		System.out.println("standalone: " + factory.getStandaloneConfiguration().getHostName());
		System.out.println("sentinel: " + factory.getSentinelConfiguration() + ", cluster: "
				+ factory.getClusterConfiguration() + ", socket: " + factory.getSocketConfiguration());
	}

}
JAVA
seen=$(java -cp './*' Finding.java 2>errors.log) || { cat errors.log; exit 1; }
echo "$seen"
diff <(echo "$seen") - <<'OUTPUT'
localhost:6379, database 3
standalone: localhost
sentinel: null, cluster: null, socket: null
OUTPUT
