#!/usr/bin/env bash
# If a bean with a scheduled method is the first bean of a circular reference, Spring's scheduler calls it without its proxy.
# Spring creates the proxy early for the other bean, and then passes the plain object to the remaining post-processors.
#
# Expected: The scheduler calls the method through the same proxy as every other caller, whatever the order of the beans.
# Actual:   The scheduled call skips the advice if the job is created before its peer. The bean in the context has it.
# Seen on:  spring-context 7.1.1 with Java 17.
# Source:   The section "Circular dependencies" of the Spring Framework reference, which names only the incomplete
#           initialization of one bean as the price of a cycle.
#
# Requires bash and JDK 17 or later.
set -euo pipefail
project=$(cd "$(dirname "$0")/.." && pwd)
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"

for artifact in org.springframework:spring-{context,aop,expression,core,beans}:7.1.1 commons-logging:commons-logging:1.4.0 \
	io.micrometer:micrometer-{observation,commons}:1.15.0; do
	"$project/mvnw" -q -f "$project/pom.xml" -N -Dmaven.repo.local="$folder/repository" \
		org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy -Dartifact="$artifact" -DoutputDirectory="$folder"
done

cat >Finding.java <<'JAVA'
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.autoproxy.DefaultAdvisorAutoProxyCreator;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.scheduling.annotation.*;
import org.springframework.scheduling.config.ScheduledTaskHolder;

public class Finding {

	static int advised;

	public static void main(String[] args) {
		start(Peer.class, Job.class);
		start(Job.class, Peer.class);
	}

	static void start(Class<?> first, Class<?> second) {
		var advisor = new NameMatchMethodPointcutAdvisor((MethodInterceptor) (call) -> {
			advised++;
			return call.proceed();
		});
		advisor.setMappedName("report");
		try (var context = new AnnotationConfigApplicationContext()) {
			context.registerBean(NameMatchMethodPointcutAdvisor.class, () -> advisor);
			context.register(DefaultAdvisorAutoProxyCreator.class, ScheduledAnnotationBeanPostProcessor.class, first, second);
			context.refresh();
			Runnable task = context.getBean(ScheduledTaskHolder.class).getScheduledTasks().iterator().next().getTask().getRunnable();
			System.out.println(first.getSimpleName() + " first: bean advised " + isAdvised(context.getBean(Job.class)::report)
					+ ", scheduled task advised " + isAdvised(task));
		}
	}

	static boolean isAdvised(Runnable call) {
		advised = 0;
		call.run();
		return advised > 0;
	}

	public static class Job {

		@Autowired
		Peer peer;

		@Scheduled(initialDelay = 3_600_000)
		public void report() {
		}

	}

	public static class Peer {

		@Autowired
		Job job;

	}

}
JAVA
javac -cp './*' Finding.java
seen=$(java -cp '.:./*' Finding)
echo "$seen"
diff <(echo "$seen") - <<'OUTPUT'
Peer first: bean advised true, scheduled task advised true
Job first: bean advised true, scheduled task advised false
OUTPUT
