# Connects to existing servers. The defaults point to the embedded servers of an instance on the same host.
sample:
  embedded:
    enabled: false
spring:
  datasource:
    url: jdbc:h2:tcp://localhost:7100/mem:shop
    username: sa
  sql:
    init:
      mode: never
redlock:
  nodes:
    - host: 127.0.0.1
      port: 7101
    - host: 127.0.0.1
      port: 7102
    - host: 127.0.0.1
      port: 7103
