# Three independent Redis nodes for local development. spring-boot-docker-compose detects them by their label.
# Without that dependency, set redlock.nodes=localhost:7001,localhost:7002,localhost:7003.
x-node: &node
  image: redis:8
  command: redis-server --appendonly yes --appendfsync always
  labels:
    org.springframework.boot.service-connection: redlock

services:
  redlock-1:
    <<: *node
    ports: ["127.0.0.1:7001:6379"]
  redlock-2:
    <<: *node
    ports: ["127.0.0.1:7002:6379"]
  redlock-3:
    <<: *node
    ports: ["127.0.0.1:7003:6379"]
