#!/bin/bash
# Spring Data Redis loses all results of a Lettuce pipeline if one command fails.
#
# Expected: RedisPipelineException.getPipelineResult() contains "both the results of the successful statements but also
#           the exceptions of the incorrect ones", as documented.
# Actual:   Jedis behaves as documented. With Lettuce, the list is empty although the server executed the other
#           commands. A caller that retries the pipeline executes them twice. Otherwise, their results are lost.
# Seen on:  spring-data-redis 4.2.0, lettuce-core 7.8.0.RELEASE and jedis 8.0.2, with Java 17 and Redis 7.0.15.
# Source:   LettuceConnection.closePipeline() calls LettuceFutures.awaitAll(), which throws on the first error.
#
# Requires bash, JDK 17 or later, mvn, python3 and redis-server.
set -eu
work=$(mktemp -d)
trap 'kill "$server" 2>/dev/null || true; rm -rf "$work"' EXIT
cd "$work"
port=$(python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])')
redis-server --port "$port" --bind 127.0.0.1 --save '' >/dev/null &
server=$!

cat >pom.xml <<'XML'
<project xmlns="http://maven.apache.org/POM/4.0.0">
	<modelVersion>4.0.0</modelVersion>
	<groupId>finding</groupId>
	<artifactId>finding</artifactId>
	<version>1</version>
	<dependencies>
		<dependency>
			<groupId>org.springframework.data</groupId>
			<artifactId>spring-data-redis</artifactId>
			<version>4.2.0</version>
		</dependency>
		<dependency>
			<groupId>io.lettuce</groupId>
			<artifactId>lettuce-core</artifactId>
			<version>7.8.0.RELEASE</version>
		</dependency>
		<dependency>
			<groupId>redis.clients</groupId>
			<artifactId>jedis</artifactId>
			<version>8.0.2</version>
		</dependency>
	</dependencies>
</project>
XML
cat >Finding.java <<'JAVA'
import org.springframework.data.redis.connection.RedisConnection;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.RedisPipelineException;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

public class Finding {

	public static void main(String[] args) {
		RedisStandaloneConfiguration server = new RedisStandaloneConfiguration("127.0.0.1", Integer.parseInt(args[0]));
		JedisConnectionFactory jedis = new JedisConnectionFactory(server);
		jedis.afterPropertiesSet();
		jedis.start();
		show("jedis", jedis);
		LettuceConnectionFactory lettuce = new LettuceConnectionFactory(server);
		lettuce.afterPropertiesSet();
		lettuce.start();
		show("lettuce", lettuce);
		System.exit(0);
	}

	private static void show(String driver, RedisConnectionFactory factory) {
		RedisConnection connection = factory.getConnection();
		byte[] counter = ("counter:" + driver).getBytes();
		connection.openPipeline();
		connection.stringCommands().incr(counter);
		connection.listCommands().lLen(counter); // fails: the key is not a list
		connection.stringCommands().incr(counter);
		int results;
		try {
			results = connection.closePipeline().size();
		}
		catch (RedisPipelineException ex) {
			results = ex.getPipelineResult().size();
		}
		System.out.println(driver + ": 3 commands, " + results + " results, the counter is at "
				+ new String(connection.stringCommands().get(counter)));
	}

}
JAVA
mvn -q -B dependency:copy-dependencies -DoutputDirectory=lib
javac -proc:none -cp 'lib/*' Finding.java
java -cp "lib/*:." Finding "$port" 2>/dev/null | tee seen
diff - seen <<'SEEN'
jedis: 3 commands, 3 results, the counter is at 2
lettuce: 3 commands, 0 results, the counter is at 2
SEEN
