#!/usr/bin/env bash
# After a subscription has ended, a token renewal of Jedis shifts the replies on that pooled connection.
#
# Expected: A connection that returns to the pool after UNSUBSCRIBE answers each command with its own reply.
# Actual:   With an AuthXManager, the former subscriber still sends AUTH on that connection for each new token, and
#           nothing reads the reply. Each later GET then returns the reply to an earlier command, without an error.
# Seen on:  Jedis 8.0.2 with Java 17 and Redis 7.0.15.
# Source:   JedisPubSubBase.proceed(), which registers a hook with the manager and never removes it.
#
# Requires bash and JDK 17 or later on Linux (x86-64).
set -euo pipefail
project=$(cd "$(dirname "$0")/.." && pwd)
folder=$(mktemp -d)
server=
trap '[ -z "$server" ] || kill "$server"; rm -rf "$folder"' EXIT
cd "$folder"

cat >pom.xml <<'POM'
<project xmlns="http://maven.apache.org/POM/4.0.0">
	<modelVersion>4.0.0</modelVersion>
	<groupId>example</groupId>
	<artifactId>finding</artifactId>
	<version>1</version>
	<dependencies>
		<dependency><groupId>redis.clients</groupId><artifactId>jedis</artifactId><version>8.0.2</version></dependency>
		<dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><version>1.7.36</version></dependency>
	</dependencies>
</project>
POM
maven=("$project/mvnw" -q -Dmaven.repo.local="$folder/repository")
"${maven[@]}" org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies -DoutputDirectory=lib
"${maven[@]}" org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy -Dartifact=org.signal:embedded-redis:0.9.1 -DoutputDirectory=.
jar xf embedded-redis-0.9.1.jar redis-server-7.0.15-linux-amd64
chmod +x redis-server-7.0.15-linux-amd64
port=27031
./redis-server-7.0.15-linux-amd64 --port "$port" --bind 127.0.0.1 --save '' >server.log &
server=$!
until grep -q 'Ready to accept connections' server.log; do sleep 0.1; done

cat >Finding.java <<'JAVA'
import java.util.Map;

import redis.clients.authentication.core.*;
import redis.clients.jedis.*;
import redis.clients.jedis.authentication.AuthXManager;

public class Finding {

	public static void main(String[] args) {
		HostAndPort server = new HostAndPort("127.0.0.1", Integer.parseInt(args[0]));
		try (Jedis administrator = new Jedis(server)) {
			administrator.aclSetUser("app", "on", ">secret", "~*", "&*", "+@all");
			administrator.mset("a", "A", "b", "B", "c", "C");
		}
		read(server, false);
		read(server, true);
	}

	static void read(HostAndPort server, boolean subscribe) {
		long now = System.currentTimeMillis();
		Token token = new SimpleToken("app", "secret", now + 3_600_000, now, Map.of());
		AuthXManager manager = new AuthXManager(TokenAuthConfig.builder().expirationRefreshRatio(0.9f)
				.tokenRequestExecTimeoutInMs(10_000).identityProviderConfig(() -> () -> token).build());
		JedisClientConfig config = DefaultJedisClientConfig.builder().resp3().authXManager(manager).build();
		try (RedisClient client = RedisClient.builder().hostAndPort(server).clientConfig(config).build()) {
			client.ping();
			if (subscribe) {
				client.subscribe(new JedisPubSub() {
					@Override
					public void onSubscribe(String channel, int count) {
						unsubscribe();
					}
				}, "news");
			}
			// The manager calls this method for each renewed token.
			manager.authenticateConnections(token);
			System.out.println((subscribe ? "after a subscription" : "without a subscription") + ": a=" + client.get("a")
					+ " b=" + client.get("b") + " c=" + client.get("c"));
		}
	}

}
JAVA
seen=$(java -cp 'lib/*' Finding.java "$port")
echo "$seen"
diff <(echo "$seen") - <<'OUTPUT'
without a subscription: a=A b=B c=C
after a subscription: a=OK b=A c=B
OUTPUT
