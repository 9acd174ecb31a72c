#!/usr/bin/env bash
# Formatting a Lettuce RedisURI calls its credentials provider.
#
# Expected: toString() describes the address without side effects, so that a URI can be logged. The provider, which
#           may request a token from another service, is called when a connection authenticates.
# Actual:   Each call of toString() resolves the credentials, although the result masks the password. If the provider
#           fails, toString() throws.
# Seen on:  Lettuce 7.8.0 with Java 17.
# Source:   RedisURI.toString() and RedisCredentialsProvider.resolveCredentials().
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
import java.util.concurrent.atomic.AtomicInteger;

import io.lettuce.core.*;

public class Finding {

	public static void main(String[] args) {
		AtomicInteger calls = new AtomicInteger();
		RedisURI uri = RedisURI.create("redis://127.0.0.1");
		uri.setCredentialsProvider(RedisCredentialsProvider.from(() -> {
			if (calls.incrementAndGet() > 2) {
				throw new IllegalStateException("the token service is down");
			}
			return RedisCredentials.just("shop", "example");
		}));
		for (int i = 0; i < 3; i++) {
			try {
				System.out.println(uri.toString() + ", provider calls: " + calls);
			}
			catch (RuntimeException ex) {
				System.out.println("toString() threw " + ex);
			}
		}
	}

}
JAVA
seen=$(java -cp './*' Finding.java 2>errors.log) || { cat errors.log; exit 1; }
echo "$seen"
diff <(echo "$seen") - <<'OUTPUT'
redis://shop:*******@127.0.0.1, provider calls: 1
redis://shop:*******@127.0.0.1, provider calls: 2
toString() threw java.util.concurrent.CompletionException: java.lang.IllegalStateException: the token service is down
OUTPUT
