#!/usr/bin/env bash
# Jedis discards the server's "max number of clients reached" error during its default connection handshake.
#
# Expected: A client that connects to a server at its connection limit reports the error that the server sends before
#           closing the connection.
# Actual:   With the default client configuration, Jedis reports a network failure (end of stream or a connection
#           reset), so the server appears to be unreachable. The error is reported only if the protocol is set
#           explicitly or CLIENT SETINFO is disabled.
# Seen on:  Jedis 7.4.1 with Java 17 and Redis 7.0.15.
# Source:   https://redis.io/docs/latest/develop/reference/errors/common/err-max-clients/ and
#           Connection.initializeFromClientConfig(), which pipelines the CLIENT SETINFO commands. The server's error
#           arrives as the first reply, and reading the second reply fails.
#
# Requires bash and JDK 17 or later on Linux (x86-64).
set -euo pipefail
project=$(cd "$(dirname "$0")/.." && pwd)
folder=$(mktemp -d)
server=
trap '[ -z "$server" ] || kill "$server"; rm -rf "$folder"' EXIT
cd "$folder"

for artifact in org.signal:embedded-redis:0.9.1 redis.clients:jedis:7.4.1 org.slf4j:slf4j-api:2.0.17 \
	org.slf4j:slf4j-nop:2.0.17 org.apache.commons:commons-pool2:2.12.1; do
	"$project/mvnw" -q -f "$project/pom.xml" -N -Dmaven.repo.local="$folder/repository" \
		org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy -Dartifact=$artifact -DoutputDirectory="$folder"
done
jar xf embedded-redis-0.9.1.jar redis-server-7.0.15-linux-amd64
chmod +x redis-server-7.0.15-linux-amd64
port=27016
./redis-server-7.0.15-linux-amd64 --port "$port" --bind 127.0.0.1 --save '' --maxclients 1 >server.log &
server=$!
until grep -q 'Ready to accept connections' server.log; do sleep 0.1; done

cat >Finding.java <<'JAVA'
import redis.clients.jedis.*;
import redis.clients.jedis.exceptions.JedisException;

public class Finding {

	public static void main(String[] args) {
		HostAndPort server = new HostAndPort("127.0.0.1", Integer.parseInt(args[0]));
		try (Jedis first = new Jedis(server)) {
			first.ping();
			connect("default", server, DefaultJedisClientConfig.builder());
			connect("explicit RESP2", server, DefaultJedisClientConfig.builder().protocol(RedisProtocol.RESP2));
			connect("without CLIENT SETINFO", server,
					DefaultJedisClientConfig.builder().clientSetInfoConfig(ClientSetInfoConfig.DISABLED));
		}
	}

	static void connect(String label, HostAndPort server, DefaultJedisClientConfig.Builder config) {
		try (Jedis jedis = new Jedis(server, config.build())) {
			System.out.println(label + ": " + jedis.ping());
		}
		catch (JedisException ex) {
			System.out.println(label + ": " + ex.getClass().getSimpleName() + ", mentions the limit: "
					+ ex.getMessage().contains("max number of clients reached"));
		}
	}

}
JAVA
seen=$(java -cp './*' Finding.java "$port")
echo "$seen"
diff <(echo "$seen") - <<'OUTPUT'
default: JedisConnectionException, mentions the limit: false
explicit RESP2: JedisDataException, mentions the limit: true
without CLIENT SETINFO: JedisDataException, mentions the limit: true
OUTPUT
