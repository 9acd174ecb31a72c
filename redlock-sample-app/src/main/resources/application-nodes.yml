# Connects to existing servers. The defaults point to the embedded servers of an instance on the same host.
# The Redis nodes are listed in application.yml.
sample:
  embedded:
    enabled: false
spring:
  datasource:
    url: jdbc:h2:tcp://localhost:7100/mem:shop
    username: sa
    hikari.exception-override-class-name: io.github.redlock.sample.embedded.BrokenConnectionEviction
  sql:
    init:
      mode: never
