# Prometheus alert rules for Redlock for Spring Boot. See monitoring.md for the runbooks.
# The rules aggregate over instances and keep application labels such as job.
groups:
  - name: redlock
    rules:
      - alert: RedlockQuorumLost
        expr: min without (instance, pod) (redlock_quorum_margin) < 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} cannot acquire locks: node set {{ $labels.set }} has no quorum"
          runbook: docs/operations/monitoring.md#redlockquorumlost
      - alert: RedlockNodeListConflict
        expr: max without (instance, pod) (redlock_nodes_conflict) == 1
        labels:
          severity: critical
        annotations:
          summary: "Instances of {{ $labels.job }} use incompatible node lists for node set {{ $labels.set }}"
          runbook: docs/operations/monitoring.md#redlocknodelistconflict
      - alert: RedlockNodeDown
        expr: min without (instance, pod) (redlock_node_available) == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Redis node {{ $labels.node }} of node set {{ $labels.set }} is unavailable to {{ $labels.job }}"
          runbook: docs/operations/monitoring.md#redlocknodedown
      # The second clause detects a new counter that starts above zero, which increase() misses.
      - alert: RedlockLockLost
        expr: >
          sum without (instance, pod) (
            increase(redlock_lost_unprotected_total[5m]) > 0
            or (redlock_lost_unprotected_total > 0 unless last_over_time(redlock_lost_unprotected_total[1d] offset 5m))
          )
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} lost lock {{ $labels.name }} during work that fencing does not protect"
          runbook: docs/operations/monitoring.md#redlocklocklost
      - alert: RedlockFencingRejected
        expr: >
          sum without (instance, pod) (
            increase(redlock_fencing_total{outcome=~"stale_token|stale_snapshot"}[5m]) > 0
            or (redlock_fencing_total{outcome=~"stale_token|stale_snapshot"} > 0 unless last_over_time(redlock_fencing_total[1d] offset 5m))
          )
        labels:
          severity: warning
        annotations:
          summary: "Fencing rolled back a transaction of {{ $labels.job }} under lock {{ $labels.name }} ({{ $labels.outcome }})"
          runbook: docs/operations/monitoring.md#redlockfencingrejected
      - alert: RedlockFencingFailed
        expr: >
          sum without (instance, pod) (
            increase(redlock_fencing_total{outcome="failed"}[5m]) > 0
            or (redlock_fencing_total{outcome="failed"} > 0 unless last_over_time(redlock_fencing_total[1d] offset 5m))
          )
        labels:
          severity: warning
        annotations:
          summary: "Transactions of {{ $labels.job }} under lock {{ $labels.name }} cannot store their fencing token"
          runbook: docs/operations/monitoring.md#redlockfencingfailed
      - alert: RedlockAcquisitionsFailing
        expr: >
          sum without (instance, pod, outcome, error) (
            increase(redlock_section_seconds_count{outcome=~"held|no_quorum|expired|error", error!="none"}[10m]) > 0
            or (redlock_section_seconds_count{outcome=~"held|no_quorum|expired|error", error!="none"} > 0
              unless last_over_time(redlock_section_seconds_count[1d] offset 10m))
          ) > 0.05 * sum without (instance, pod, outcome, error) (
            increase(redlock_section_seconds_count[10m])
          )
        labels:
          severity: warning
        annotations:
          summary: "More than 5% of the calls of {{ $labels.job }} fail to acquire lock {{ $labels.name }}"
          runbook: docs/operations/monitoring.md#redlockacquisitionsfailing
      - alert: RedlockReleaseFailed
        expr: >
          sum without (instance, pod) (
            increase(redlock_releases_unconfirmed_total[5m]) > 0
            or (redlock_releases_unconfirmed_total > 0 unless last_over_time(redlock_releases_unconfirmed_total[1d] offset 5m))
          )
        labels:
          severity: warning
        annotations:
          summary: "Releases of lock {{ $labels.name }} in {{ $labels.job }} were not confirmed by a quorum of node set {{ $labels.set }}"
          runbook: docs/operations/monitoring.md#redlockreleasefailed
      - alert: RedlockTooManyWaiters
        expr: sum without (instance, pod) (redlock_waiters) > 100
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "More than 100 callers in {{ $labels.job }} are waiting for locks on node set {{ $labels.set }}"
          runbook: docs/operations/monitoring.md#redlocktoomanywaiters
      - alert: RedlockHeldTooLong
        expr: max without (instance, pod) (redlock_held_age_seconds) > 3 * 3600
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} has held lock {{ $labels.name }} for {{ $value | humanizeDuration }}"
          runbook: docs/operations/monitoring.md#redlockheldtoolong
