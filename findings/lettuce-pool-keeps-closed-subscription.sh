#!/usr/bin/env bash
# A subscription that is closed during an outage lives on in the Lettuce pool of Spring Data Redis.
#
# Expected: After RedisConnection.close(), the next borrower of that connection receives only its own channels.
# Actual:   The connection returns to the pool although its UNSUBSCRIBE has failed. Lettuce subscribes again when it
#           reconnects, so the next listener also receives the messages of the former channel.
# Seen on:  Spring Data Redis 4.2.1 and Lettuce 7.8.0 with Java 17 and Redis 7.0.15.
# Source:   LettuceSubscription.doClose(), which releases the connection without waiting for UNSUBSCRIBE.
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
		<dependency><groupId>org.springframework.data</groupId><artifactId>spring-data-redis</artifactId><version>4.2.1</version></dependency>
		<dependency><groupId>io.lettuce</groupId><artifactId>lettuce-core</artifactId><version>7.8.0.RELEASE</version></dependency>
		<dependency><groupId>org.apache.commons</groupId><artifactId>commons-pool2</artifactId><version>2.12.1</version></dependency>
		<dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><version>2.0.17</version></dependency>
	</dependencies>
</project>
POM
maven=("$project/mvnw" -q -Dmaven.repo.local="$folder/repository")
"${maven[@]}" org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies -DoutputDirectory=lib
"${maven[@]}" org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy -Dartifact=org.signal:embedded-redis:0.9.1 -DoutputDirectory=.
jar xf embedded-redis-0.9.1.jar redis-server-7.0.15-linux-amd64
chmod +x redis-server-7.0.15-linux-amd64
port=27032
./redis-server-7.0.15-linux-amd64 --port "$port" --bind 127.0.0.1 --save '' >server.log &
server=$!
until grep -q 'Ready to accept connections' server.log; do sleep 0.1; done

cat >Finding.java <<'JAVA'
import java.time.Duration;
import java.util.concurrent.*;

import io.lettuce.core.*;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.event.connection.*;
import io.lettuce.core.resource.*;
import org.springframework.data.redis.connection.*;
import org.springframework.data.redis.connection.lettuce.*;

public class Finding {

	public static void main(String[] args) throws Exception {
		int port = Integer.parseInt(args[0]);
		RedisCommands<String, String> administrator = RedisClient.create("redis://127.0.0.1:" + port).connect().sync();
		// The outage lasts two seconds, which exceeds the command timeout.
		ClientResources resources = ClientResources.builder().reconnectDelay(Delay.constant(Duration.ofSeconds(2))).build();
		LettuceConnectionFactory factory = new LettuceConnectionFactory(new RedisStandaloneConfiguration("127.0.0.1", port),
				LettucePoolingClientConfiguration.builder().clientResources(resources).commandTimeout(Duration.ofSeconds(1)).build());
		factory.afterPropertiesSet();

		RedisConnection first = factory.getConnection();
		first.subscribe((message, pattern) -> { }, "former".getBytes());
		Future<?> down = resources.eventBus().get().ofType(ConnectionDeactivatedEvent.class).next().toFuture();
		administrator.clientKill(KillArgs.Builder.typePubsub());
		down.get();
		Future<?> up = resources.eventBus().get().ofType(ConnectionActivatedEvent.class).next().toFuture();
		first.close();
		up.get();

		BlockingQueue<String> channels = new LinkedBlockingQueue<>();
		factory.getConnection().subscribe((message, pattern) -> channels.add(new String(message.getChannel())), "own".getBytes());
		administrator.publish("former", "1");
		administrator.publish("own", "2");
		System.out.println("The listener of 'own' first receives a message of '" + channels.take() + "'");
		System.exit(0);
	}

}
JAVA
seen=$(java -cp 'lib/*' Finding.java "$port")
echo "$seen"
diff <(echo "$seen") - <<'OUTPUT'
The listener of 'own' first receives a message of 'former'
OUTPUT
