spring:
  application:
    # The application name is part of the lock owner, so the port identifies the holder on the demo page.
    name: ticket-shop-${server.port:8080}
  main:
    banner-mode: "off"
  sql:
    init:
      mode: always
      schema-locations: classpath:schema.sql,classpath:demo.sql
  profiles:
    group:
      join: nodes
server:
  # The demo can kill processes and has no authentication.
  address: 127.0.0.1
redlock:
  # The sample starts an embedded Redis server on each of these ports. In production, use three separate machines.
  nodes:
    - { host: 127.0.0.1, port: 7101 }
    - { host: 127.0.0.1, port: 7102 }
    - { host: 127.0.0.1, port: 7103 }
  locks:
    # Buyers wait for a minute, but not through an outage.
    show.fail-fast-after: 5s
  retry:
    delay: 20ms
    jitter: 20ms
sample:
  demo:
    enabled: ${sample.embedded.enabled:true}
management:
  endpoints.web.exposure.include: health,metrics,redlock
  endpoint.health.show-details: always
logging:
  level:
    com.zaxxer.hikari: warn
