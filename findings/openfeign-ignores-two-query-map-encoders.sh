#!/usr/bin/env bash
# If an application has two QueryMapEncoder beans, Spring Cloud OpenFeign uses neither, and logs nothing.
#
# Expected: The startup fails because the bean is ambiguous, as it does for an injected dependency, or one of the two is used.
# Actual:   The client starts with Feign's default encoder, and sends other parameters than either bean would.
# Seen on:  Spring Boot 3.5.16 and Spring Cloud 2025.0.0 with Java 17.
# Source:   The section "Overriding Feign Defaults" of the Spring Cloud OpenFeign reference, which lists QueryMapEncoder among
#           the beans that are looked up for a client.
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
	<parent>
		<groupId>org.springframework.boot</groupId>
		<artifactId>spring-boot-starter-parent</artifactId>
		<version>3.5.16</version>
		<relativePath/>
	</parent>
	<artifactId>finding</artifactId>
	<dependencyManagement>
		<dependencies>
			<dependency>
				<groupId>org.springframework.cloud</groupId>
				<artifactId>spring-cloud-dependencies</artifactId>
				<version>2025.0.0</version>
				<type>pom</type>
				<scope>import</scope>
			</dependency>
		</dependencies>
	</dependencyManagement>
	<dependencies>
		<dependency>
			<groupId>org.springframework.cloud</groupId>
			<artifactId>spring-cloud-starter-openfeign</artifactId>
		</dependency>
	</dependencies>
</project>
POM
"$project/mvnw" -q -f pom.xml -Dmaven.repo.local="$folder/repository" \
	org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies -DoutputDirectory="$folder/lib"

cat >Finding.java <<'JAVA'
package finding;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.openfeign.*;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.GetMapping;

@EnableAutoConfiguration
@EnableFeignClients(clients = Finding.Orders.class)
public class Finding {

	public record Filter(String customer) {
	}

	@FeignClient(name = "orders", url = "http://orders.example")
	public interface Orders {
		@GetMapping("/orders")
		String search(@SpringQueryMap Filter filter);
	}

	/** Answers each request with its URL, instead of sending it. */
	@Bean
	feign.Client echo() {
		return (request, options) -> feign.Response.builder().request(request).status(200).headers(Map.of())
			.body(request.url(), StandardCharsets.UTF_8).build();
	}

	static class First {
		@Bean
		feign.QueryMapEncoder first() {
			return (object) -> Map.of("encoder", "first");
		}
	}

	static class Second {
		@Bean
		feign.QueryMapEncoder second() {
			return (object) -> Map.of("encoder", "second");
		}
	}

	public static void main(String[] args) {
		search("one encoder", Finding.class, First.class);
		search("two encoders", Finding.class, First.class, Second.class);
	}

	static void search(String title, Class<?>... sources) {
		String[] quiet = { "--spring.main.banner-mode=off", "--logging.level.root=warn" };
		try (var context = SpringApplication.run(sources, quiet)) {
			System.out.println(title + ": " + context.getBean(Orders.class).search(new Filter("ann")));
		}
	}

}
JAVA
javac -proc:none -cp 'lib/*' -d classes Finding.java
seen=$(java -cp 'classes:lib/*' finding.Finding)
echo "$seen"
diff <(echo "$seen") - <<'OUTPUT'
one encoder: http://orders.example/orders?encoder=first
two encoders: http://orders.example/orders?customer=ann
OUTPUT
