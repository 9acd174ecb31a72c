#!/usr/bin/env bash
# SpEL cannot call contains() on Kotlin's emptyList(), although it can on any other list. A condition such as
# #ids.contains(42) therefore fails only for the callers that pass no element.
#
# Expected: The result is false, as List.contains() specifies.
# Actual:   SpEL reports that the method does not exist (EL1004E).
# Seen on:  Spring Framework 7.1.1 and Kotlin 2.4.21 with Java 17.
# Source:   Kotlin's EmptyList is a List<Nothing>, so contains(Object) is a bridge to contains(Void).
#           ReflectiveMethodResolver replaces each bridge with its target, which accepts no argument but null.
#
# Requires bash and JDK 17 or later.
set -euo pipefail
project=$(cd "$(dirname "$0")/.." && pwd)
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"

for artifact in org.springframework:spring-{core,expression}:7.1.1 commons-logging:commons-logging:1.3.5 \
	org.jetbrains.kotlin:kotlin-stdlib:2.4.21; do
	"$project/mvnw" -q -f "$project/pom.xml" -N -Dmaven.repo.local="$folder/repository" \
		org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy -Dartifact="$artifact" -DoutputDirectory="$folder"
done

cat >Finding.java <<'JAVA'
import java.util.List;
import kotlin.collections.CollectionsKt;
import org.springframework.expression.spel.SpelEvaluationException;
import org.springframework.expression.spel.standard.SpelExpressionParser;

public class Finding {

	static Object evaluate(String expression, List<Integer> ids) {
		try {
			return new SpelExpressionParser().parseExpression(expression).getValue(ids);
		}
		catch (SpelEvaluationException ex) {
			return ex.getMessageCode();
		}
	}

	public static void main(String[] args) {
		List<Integer> empty = CollectionsKt.emptyList();
		System.out.println("Java, emptyList(): " + empty.contains(42));
		System.out.println("SpEL, listOf(7): " + evaluate("contains(42)", CollectionsKt.listOf(7)));
		System.out.println("SpEL, emptyList(): " + evaluate("contains(42)", empty));
		System.out.println("SpEL, guarded: " + evaluate("!isEmpty() and contains(42)", empty));
	}

}
JAVA
seen=$(java -cp './*' Finding.java)
echo "$seen"
diff <(echo "$seen") - <<'OUTPUT'
Java, emptyList(): false
SpEL, listOf(7): false
SpEL, emptyList(): METHOD_NOT_FOUND
SpEL, guarded: false
OUTPUT
