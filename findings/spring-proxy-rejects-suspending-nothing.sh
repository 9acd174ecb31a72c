#!/usr/bin/env bash
# A Spring proxy cannot call a suspending function whose return type is Nothing.
#
# Expected: The proxy calls the function, as it does if the return type is Unit.
# Actual:   The call throws a NoSuchElementException, and the function does not run. Its parameter is a Continuation<?>,
#           in which Kotlin's reflection expects a lower bound when Spring asks for the return type.
# Seen on:  Spring Framework 7.1.1 and Kotlin 2.4.21 with Java 17.
# Source:   CoroutinesUtils.adaptReturnValue in spring-aop, and extractContinuationArgument in kotlin-reflect.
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
			<groupId>org.springframework</groupId>
			<artifactId>spring-aop</artifactId>
			<version>7.1.1</version>
		</dependency>
		<dependency>
			<groupId>org.jetbrains.kotlin</groupId>
			<artifactId>kotlin-reflect</artifactId>
			<version>2.4.21</version>
		</dependency>
		<dependency>
			<groupId>org.jetbrains.kotlinx</groupId>
			<artifactId>kotlinx-coroutines-reactor</artifactId>
			<version>1.11.0</version>
		</dependency>
		<dependency>
			<groupId>org.jetbrains.kotlin</groupId>
			<artifactId>kotlin-compiler-embeddable</artifactId>
			<version>2.4.21</version>
		</dependency>
	</dependencies>
</project>
POM
"$project/mvnw" -q -f pom.xml -Dmaven.repo.local="$folder/repository" \
	org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies -DoutputDirectory="$folder"

cat >Finding.kt <<'KOTLIN'
import kotlinx.coroutines.runBlocking
import org.aopalliance.intercept.MethodInterceptor
import org.springframework.aop.framework.ProxyFactory

open class Poller {
	open suspend fun unit(): Unit = error("the function ran")
	open suspend fun nothing(): Nothing = error("the function ran")
}

fun main() = runBlocking {
	val proxy = ProxyFactory(Poller()).apply { addAdvice(MethodInterceptor { it.proceed() }) }.proxy as Poller
	println("Unit: " + runCatching { proxy.unit() }.exceptionOrNull())
	println("Nothing: " + runCatching { proxy.nothing() }.exceptionOrNull())
}
KOTLIN
java -cp './*' org.jetbrains.kotlin.cli.jvm.K2JVMCompiler -no-stdlib -no-reflect -cp "$(printf '%s:' ./*.jar)" -d classes Finding.kt
seen=$(java -cp 'classes:./*' FindingKt 2>errors.log) || { cat errors.log; exit 1; }
echo "$seen"
diff <(echo "$seen") - <<'OUTPUT'
Unit: java.lang.IllegalStateException: the function ran
Nothing: java.util.NoSuchElementException: Array is empty.
OUTPUT
