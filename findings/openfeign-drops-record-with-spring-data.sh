#!/usr/bin/env bash
# Spring Cloud OpenFeign sends none of a record's query parameters once Spring Data is on the classpath, even if the
# application does not use Spring Data. Nothing is logged.
#
# Expected: A record as a @SpringQueryMap gives the same request with and without spring-data-commons.
# Actual:   With that library, the request has no query.
# Seen on:  Spring Boot 3.5.16 and Spring Cloud 2025.0.0 with Java 17.
# Source:   If Pageable is present, FeignClientsConfiguration defines a PageableSpringQueryMapEncoder. It extends
#           BeanQueryMapEncoder, which reads JavaBeans getters, whereas Feign's default encoder reads fields.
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
		<dependency>
			<groupId>org.springframework.data</groupId>
			<artifactId>spring-data-commons</artifactId>
		</dependency>
	</dependencies>
</project>
POM
"$project/mvnw" -q -f pom.xml -Dmaven.repo.local="$folder/repository" \
	org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies -DoutputDirectory="$folder/lib"
mkdir data
mv lib/spring-data-commons-*.jar data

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

	public static void main(String[] args) {
		try (var context = SpringApplication.run(Finding.class, "--spring.main.banner-mode=off", "--logging.level.root=warn")) {
			System.out.println(args[0] + ": " + context.getBean(Orders.class).search(new Filter("ann")));
		}
	}

}
JAVA
javac -proc:none -cp 'lib/*' -d classes Finding.java
seen=$(
	java -cp 'classes:lib/*' finding.Finding 'without Spring Data'
	java -cp 'classes:lib/*:data/*' finding.Finding 'with Spring Data'
)
echo "$seen"
diff <(echo "$seen") - <<'OUTPUT'
without Spring Data: http://orders.example/orders?customer=ann
with Spring Data: http://orders.example/orders
OUTPUT
