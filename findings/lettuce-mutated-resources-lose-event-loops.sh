#!/usr/bin/env bash
# A copy from ClientResources.mutate() keeps the timer and the executors of the original, but not its I/O threads.
#
# Expected: The Javadoc lists the EventLoopGroupProvider among the parts that the copy retains, and says that shutting
#           down the last copy is enough.
# Actual:   The copy has a new provider with the default number of threads. Shutting the copy down stops the executors of
#           the original, but leaves its I/O threads running.
# Seen on:  Lettuce 7.8.0 with Java 17.
# Source:   DefaultClientResources.mutate() and its Javadoc.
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
import io.lettuce.core.resource.*;

public class Finding {

	public static void main(String[] args) throws Exception {
		ClientResources original = ClientResources.builder().ioThreadPoolSize(7).build();
		var ioThreads = original.eventLoopGroupProvider().allocate(Transports.eventLoopGroupClass());
		ClientResources copy = original.mutate().build();
		System.out.println("same timer: " + (copy.timer() == original.timer()));
		System.out.println("same provider: " + (copy.eventLoopGroupProvider() == original.eventLoopGroupProvider()));
		System.out.println("I/O threads: " + original.ioThreadPoolSize() + " and " + copy.ioThreadPoolSize());
		copy.shutdown().get();
		System.out.println("executors of the original stopped: " + original.eventExecutorGroup().isShuttingDown());
		System.out.println("I/O threads of the original stopped: " + ioThreads.isShuttingDown());
		original.shutdown().get();
	}

}
JAVA
seen=$(java -XX:ActiveProcessorCount=2 -cp './*' Finding.java 2>errors.log) || { cat errors.log; exit 1; }
echo "$seen"
diff <(echo "$seen") - <<'OUTPUT'
same timer: true
same provider: false
I/O threads: 7 and 2
executors of the original stopped: true
I/O threads of the original stopped: false
OUTPUT
