#!/usr/bin/env bash
# Shutting down a Lettuce client stops the I/O threads of the ClientResources that it only borrowed.
#
# Expected: Shared ClientResources, which Lettuce provides to reuse expensive threads, keep their event loop until they
#           are shut down themselves. Successive clients therefore use the same event loop.
# Actual:   The event loop is reference-counted by the clients alone. It terminates with the last client, and the next
#           client starts a new one. An application that creates one client per connection attempt restarts the
#           threads each time. Holding one reference from the EventLoopGroupProvider prevents this.
# Seen on:  Lettuce 7.8.0 with Java 17.
# Source:   https://redis.github.io/lettuce/advanced-usage/client-resources and
#           DefaultEventLoopGroupProvider.release().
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
import java.util.*;

import io.lettuce.core.*;
import io.lettuce.core.resource.*;
import io.netty.channel.Channel;

public class Finding {

	public static void main(String[] args) throws Exception {
		System.out.println("event loops of 3 successive clients: " + countEventLoops(false));
		System.out.println("with one extra reference: " + countEventLoops(true));
	}

	static int countEventLoops(boolean keepReference) throws Exception {
		Set<Object> groups = Collections.synchronizedSet(new HashSet<>());
		ClientResources resources = ClientResources.builder().nettyCustomizer(new NettyCustomizer() {
			@Override
			public void afterChannelInitialized(Channel channel) {
				groups.add(channel.eventLoop().parent());
			}
		}).build();
		if (keepReference) {
			resources.eventLoopGroupProvider().allocate(Transports.eventLoopGroupClass());
		}
		for (int i = 0; i < 3; i++) {
			RedisClient client = RedisClient.create(resources, "redis://127.0.0.1:1");
			try {
				client.connect();
			}
			catch (RedisConnectionException expected) {
				// No server is needed to see which event loop the client uses.
			}
			client.shutdown();
		}
		resources.shutdown().get();
		return groups.size();
	}

}
JAVA
seen=$(java -cp './*' Finding.java 2>errors.log) || { cat errors.log; exit 1; }
echo "$seen"
diff <(echo "$seen") - <<'OUTPUT'
event loops of 3 successive clients: 3
with one extra reference: 1
OUTPUT
