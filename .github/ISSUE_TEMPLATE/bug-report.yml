name: Bug report
description: Report behavior that differs from the documentation.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: Report two holders of one lock, or an unreported loss, privately as described in the security policy.
  - type: textarea
    id: behavior
    attributes:
      label: Expected and actual behavior
      description: Include the steps or a small application that reproduces the problem.
    validations:
      required: true
  - type: input
    id: versions
    attributes:
      label: Versions
      description: The versions of this library, Java, Spring Boot, Jedis or Lettuce, and Redis or Valkey.
    validations:
      required: true
  - type: textarea
    id: configuration
    attributes:
      label: Configuration
      description: The redlock.* properties without passwords, and whether the nodes use replicas, Sentinel or a cluster.
      render: yaml
  - type: textarea
    id: log
    attributes:
      label: Log
      description: The output with logging.level.io.github.redlock=DEBUG. Remove confidential resource names.
      render: text
