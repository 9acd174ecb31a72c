version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    # The published POMs name the oldest supported versions of these (see pom.xml). The build takes the current ones from
    # spring-boot-dependencies, which is still updated.
    ignore:
      - dependency-name: org.jspecify:jspecify
      - dependency-name: org.slf4j:slf4j-api
      - dependency-name: org.springframework:spring-aop
      - dependency-name: org.springframework.boot:spring-boot-autoconfigure
      - dependency-name: org.springframework.boot:spring-boot-starter
      - dependency-name: org.springframework.data:spring-data-redis
      - dependency-name: redis.clients:jedis
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
