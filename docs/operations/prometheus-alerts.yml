# Alert rules for the meters of Redlock for Spring Boot. What to do about each: monitoring.md#alerts.
# Labels of the application, such as job, stay; those of its instances go.
groups:
  - name: redlock
    rules:
      - alert: RedlockQuorumLost
        expr: min without (instance, pod) (redlock_quorum_margin) < 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} can lock nothing on the nodes of {{ $labels.set }}"
          runbook_url: https://github.com/redlock/redlock-spring-boot/blob/main/docs/operations/monitoring.md#redlockquorumlost
      - alert: RedlockNodesConflict
        expr: max without (instance, pod) (redlock_nodes_conflict) == 1
        labels:
          severity: critical
        annotations:
          summary: "Instances of {{ $labels.job }} have nodes in {{ $labels.set }} that do not go together with those of others"
          runbook_url: https://github.com/redlock/redlock-spring-boot/blob/main/docs/operations/monitoring.md#redlocknodesconflict
      - alert: RedlockNodeDown
        expr: min without (instance, pod) (redlock_node_voting) == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.node }} of {{ $labels.set }} does not vote for {{ $labels.job }}"
          runbook_url: https://github.com/redlock/redlock-spring-boot/blob/main/docs/operations/monitoring.md#redlocknodedown
      # A counter that is new may have been born with its first loss, which increase() does not see.
      - alert: RedlockLockLost
        expr: >
          sum without (instance, pod) (
            increase(redlock_lost_total[5m]) > 0
            or (redlock_lost_total > 0 unless last_over_time(redlock_lost_total[1d] offset 5m))
          )
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.name }} of {{ $labels.job }} lost a lock while it was at work"
          runbook_url: https://github.com/redlock/redlock-spring-boot/blob/main/docs/operations/monitoring.md#redlocklocklost
      - alert: RedlockReleasesUnconfirmed
        expr: >
          sum without (instance, pod) (
            increase(redlock_releases_unconfirmed_total[5m]) > 0
            or (redlock_releases_unconfirmed_total > 0 unless last_over_time(redlock_releases_unconfirmed_total[1d] offset 5m))
          )
        labels:
          severity: warning
        annotations:
          summary: "Releases of {{ $labels.name }} of {{ $labels.job }} were not confirmed by the nodes of {{ $labels.set }}"
          runbook_url: https://github.com/redlock/redlock-spring-boot/blob/main/docs/operations/monitoring.md#redlockreleasesunconfirmed
      - alert: RedlockWaitersPileUp
        expr: sum without (instance, pod) (redlock_waiters) > 100
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "More than 100 callers of {{ $labels.job }} wait for locks of {{ $labels.set }}"
          runbook_url: https://github.com/redlock/redlock-spring-boot/blob/main/docs/operations/monitoring.md#redlockwaiterspileup
