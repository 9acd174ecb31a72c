# Runs an additional instance with the demo page, using the embedded servers of the first instance.
sample:
  demo:
    enabled: true
server:
  port: 8081
