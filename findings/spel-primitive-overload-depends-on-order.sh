#!/usr/bin/env bash
# SpEL chooses between of(long) and of(Object) by the order in which reflection lists them, which is unspecified. Moving a
# method within its class can therefore change the result of an expression, such as a cache key or a lock key.
#
# Expected: An argument selects the same overload in both classes, which differ only in the order of their methods.
# Actual:   The method that is listed first wins. In these small classes, that is the one that is declared first.
# Seen on:  Spring Framework 7.1.1 with Java 17.
# Source:   ReflectionHelper.getTypeDifferenceWeight() rates a primitive parameter like Object, and
#           ReflectiveMethodResolver keeps the first of two equally close matches.
#
# Requires bash and JDK 17 or later.
set -euo pipefail
project=$(cd "$(dirname "$0")/.." && pwd)
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"

for artifact in org.springframework:spring-{core,expression}:7.1.1 commons-logging:commons-logging:1.3.5; do
	"$project/mvnw" -q -f "$project/pom.xml" -N -Dmaven.repo.local="$folder/repository" \
		org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy -Dartifact="$artifact" -DoutputDirectory="$folder"
done

cat >Finding.java <<'JAVA'
import org.springframework.expression.spel.standard.SpelExpressionParser;

public class Finding {

	public static class PrimitiveFirst {
		public String of(long id) { return "long"; }
		public String of(Object id) { return "Object"; }
	}

	public static class ObjectFirst {
		public String of(Object id) { return "Object"; }
		public String of(long id) { return "long"; }
	}

	public static void main(String[] args) {
		for (Object keys : new Object[] { new PrimitiveFirst(), new ObjectFirst() }) {
			System.out.println(keys.getClass().getSimpleName() + " calls of("
					+ new SpelExpressionParser().parseExpression("of(42L)").getValue(keys) + ")");
		}
	}

}
JAVA
seen=$(java -cp './*' Finding.java)
echo "$seen"
diff <(echo "$seen") - <<'OUTPUT'
PrimitiveFirst calls of(long)
ObjectFirst calls of(Object)
OUTPUT
