#!/usr/bin/env bash
# With load-time weaving, a method of an @Async class is submitted to the executor twice if its bean has a subclass proxy.
# The weaver also weaves the generated proxy class, whose method overrides a method of the annotated class.
#
# Expected: One call submits one task, wherever @Async is declared.
# Actual:   With @Async on the class, one call submits two tasks. With @Async on the method, it submits one.
# Seen on:  Spring Framework 7.1.1 and AspectJ 1.9.27 with Java 17.
# Source:   The Javadoc of @Async, according to which the annotation on a type marks all of its methods as asynchronous.
#
# Requires bash and JDK 17 or later.
set -euo pipefail
project=$(cd "$(dirname "$0")/.." && pwd)
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"

for artifact in org.springframework:spring-{context,aop,aspects,expression,core,beans}:7.1.1 org.aspectj:aspectjweaver:1.9.27 \
	commons-logging:commons-logging:1.4.0; do
	"$project/mvnw" -q -f "$project/pom.xml" -N -Dmaven.repo.local="$folder/repository" \
		org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy -Dartifact="$artifact" -DoutputDirectory="$folder"
done

cat >Finding.java <<'JAVA'
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.aspectj.AnnotationAsyncExecutionAspect;

public class Finding {

	static int tasks;

	public static void main(String[] args) {
		AnnotationAsyncExecutionAspect.aspectOf().setExecutor((task) -> {
			tasks++;
			task.run();
		});
		count("method, with proxy", proxy(new OnMethod())::send);
		count("class, without proxy", new OnClass()::send);
		count("class, with proxy", proxy(new OnClass())::send);
	}

	@SuppressWarnings("unchecked")
	static <T> T proxy(T target) {
		return (T) new ProxyFactory(target).getProxy();
	}

	static void count(String title, Runnable call) {
		tasks = 0;
		call.run();
		System.out.println(title + ": " + tasks);
	}

	public static class OnMethod {

		@Async
		public void send() {
		}

	}

	@Async
	public static class OnClass {

		public void send() {
		}

	}

}
JAVA
cat >aop.xml <<'XML'
<aspectj>
	<weaver>
		<include within="Finding*"/>
		<include within="Finding..*"/>
	</weaver>
	<aspects>
		<aspect name="org.springframework.scheduling.aspectj.AnnotationAsyncExecutionAspect"/>
	</aspects>
</aspectj>
XML
javac -cp './*' Finding.java
seen=$(java -javaagent:aspectjweaver-1.9.27.jar -Dorg.aspectj.weaver.loadtime.configuration=aop.xml -cp '.:./*' Finding)
echo "$seen"
diff <(echo "$seen") - <<'OUTPUT'
method, with proxy: 1
class, without proxy: 1
class, with proxy: 2
OUTPUT
