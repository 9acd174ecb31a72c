#!/usr/bin/env bash
# A post-processor that injects the bean factory makes Spring create unrelated beans before that post-processor exists.
#
# Expected: A BeanFactory parameter has the same effect as BeanFactoryAware, because Spring registers its factory as a
#           resolvable dependency, and need not search for it.
# Actual:   Spring still searches all beans by type. To learn the product of a FactoryBean without a type argument, it
#           creates that bean and its dependencies, which the post-processor then never sees.
# Seen on:  Spring Framework 6.2.12 with Java 17.
# Source:   DefaultListableBeanFactory.findAutowireCandidates(), which searches before it reads the resolvable dependencies.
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
			<artifactId>spring-context</artifactId>
			<version>6.2.12</version>
		</dependency>
	</dependencies>
</project>
POM
"$project/mvnw" -q -f pom.xml -Dmaven.repo.local="$folder/repository" \
	org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies -DoutputDirectory="$folder"

cat >Finding.java <<'JAVA'
import org.springframework.beans.factory.*;
import org.springframework.beans.factory.config.*;
import org.springframework.context.annotation.*;

public class Finding {

	public static void main(String[] args) {
		for (Class<?> variant : new Class<?>[] { Aware.class, Injecting.class }) {
			try (var context = new AnnotationConfigApplicationContext(Application.class, variant)) {
				System.out.println(variant.getSimpleName() + ": processed " + context.getBean(Service.class).processed);
			}
		}
	}

	static class Service {

		boolean processed;

	}

	static class Application {

		@Bean
		static Service service() {
			return new Service();
		}

		@Bean
		static FactoryBean<?> client(Service service) {
			ListFactoryBean factory = new ListFactoryBean();
			factory.setSourceList(java.util.List.of(service));
			return factory;
		}

	}

	abstract static class Marker implements BeanPostProcessor {

		@Override
		public Object postProcessAfterInitialization(Object bean, String name) {
			if (bean instanceof Service service) {
				service.processed = true;
			}
			return bean;
		}

	}

	static class Aware extends Marker implements BeanFactoryAware {

		@Override
		public void setBeanFactory(BeanFactory beanFactory) {
		}

	}

	static class Injecting extends Marker {

		Injecting(BeanFactory beanFactory) {
		}

	}

}
JAVA
javac -cp './*' Finding.java
seen=$(java -cp '.:./*' Finding 2>errors.log) || { cat errors.log; exit 1; }
echo "$seen"
diff <(echo "$seen") - <<'OUTPUT'
Aware: processed true
Injecting: processed false
OUTPUT
