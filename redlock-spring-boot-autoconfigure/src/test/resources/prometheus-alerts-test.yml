# Input for "promtool test rules". Each alert has a case in which it must fire and a case in which it must not.
rule_files:
  - RULES
evaluation_interval: 30s
tests:
  - name: Node and quorum alerts fire when only one of two instances is affected
    interval: 30s
    input_series:
      - series: redlock_node_available{job="shop", instance="a", set="redlock", node="redis1:6379"}
        values: 1x100
      - series: redlock_node_available{job="shop", instance="a", set="redlock", node="redis2:6379"}
        values: 1x4 0x96
      - series: redlock_node_available{job="shop", instance="b", set="redlock", node="redis2:6379"}
        values: 1x100
      - series: redlock_quorum_margin{job="shop", instance="a", set="redlock"}
        values: 1x4 0x36 -1x59
      - series: redlock_quorum_margin{job="shop", instance="b", set="redlock"}
        values: 1x100
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 5m
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - labels: ALERTS{alertname="RedlockNodeDown", alertstate="firing", job="shop", set="redlock", node="redis2:6379", severity="warning"}
            value: 1
      - expr: ALERTS{alertstate="firing", alertname="RedlockQuorumLost"}
        eval_time: 25m
        exp_samples:
          - labels: ALERTS{alertname="RedlockQuorumLost", alertstate="firing", job="shop", set="redlock", severity="critical"}
            value: 1

  - name: No alert fires for a healthy single-node setup
    interval: 30s
    input_series:
      - series: redlock_node_available{job="shop", instance="a", set="redlock", node="redis1:6379"}
        values: 1x100
      - series: redlock_quorum_margin{job="shop", instance="a", set="redlock"}
        values: 0x100
    promql_expr_test:
      - expr: ALERTS
        eval_time: 40m

  - name: Alerts fire when a counter first appears with a nonzero value
    interval: 30s
    input_series:
      - series: redlock_lost_unprotected_total{job="shop", instance="a", set="redlock", name="Service.pay"}
        values: _x20 1x80
      - series: redlock_releases_unconfirmed_total{job="shop", instance="a", set="redlock", name="Service.pay"}
        values: _x20 1x80
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 9m
      - expr: ALERTS{alertstate="firing"}
        eval_time: 12m
        exp_samples:
          - labels: ALERTS{alertname="RedlockLockLost", alertstate="firing", job="shop", set="redlock", name="Service.pay", severity="critical"}
            value: 1
          - labels: ALERTS{alertname="RedlockReleaseFailed", alertstate="firing", job="shop", set="redlock", name="Service.pay", severity="warning"}
            value: 1
      - expr: ALERTS{alertstate="firing"}
        eval_time: 30m

  - name: Alerts fire when an existing counter increases
    interval: 30s
    input_series:
      - series: redlock_lost_unprotected_total{job="shop", instance="a", set="redlock", name="Service.pay"}
        values: 0x20 2x80
      - series: redlock_releases_unconfirmed_total{job="shop", instance="a", set="redlock", name="Service.pay"}
        values: 0x20 2x80
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 9m
      - expr: count(ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - value: 2
      - expr: ALERTS{alertstate="firing"}
        eval_time: 30m

  - name: No alert fires when an unchanged counter reappears after a scrape gap
    interval: 30s
    input_series:
      - series: redlock_lost_unprotected_total{job="shop", instance="a", set="redlock", name="Service.pay"}
        values: 0x4 3x40 _x20 3x60
      - series: redlock_releases_unconfirmed_total{job="shop", instance="a", set="redlock", name="Service.pay"}
        values: 0x4 3x40 _x20 3x60
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 33m30s
      - expr: ALERTS{alertstate="firing"}
        eval_time: 36m

  - name: Harmless losses page nobody, and rejected or failed fencing warns
    interval: 30s
    input_series:
      - series: redlock_lost_total{job="shop", instance="a", set="redlock", name="pay"}
        values: 0+1x100
      - series: redlock_lost_unprotected_total{job="shop", instance="a", set="redlock", name="pay"}
        values: 0x100
      - series: redlock_fencing_total{job="shop", instance="a", set="redlock", name="pay", outcome="accepted"}
        values: 0+9x100
      - series: redlock_fencing_total{job="shop", instance="a", set="redlock", name="pay", outcome="stale_token"}
        values: 0x20 1x80
      - series: redlock_fencing_total{job="shop", instance="a", set="redlock", name="import", outcome="failed"}
        values: _x20 1x80
    promql_expr_test:
      - expr: ALERTS
        eval_time: 9m
      - expr: ALERTS
        eval_time: 12m
        exp_samples:
          - labels: ALERTS{alertname="RedlockFencingRejected", alertstate="firing", job="shop", set="redlock", name="pay", outcome="stale_token", severity="warning"}
            value: 1
          - labels: ALERTS{alertname="RedlockFencingFailed", alertstate="firing", job="shop", set="redlock", name="import", outcome="failed", severity="warning"}
            value: 1
      - expr: ALERTS
        eval_time: 30m

  - name: Failed acquisitions warn unless they are rare or skipped
    interval: 30s
    input_series:
      - series: redlock_section_seconds_count{job="shop", instance="a", name="pay", outcome="acquired", error="none"}
        values: 0+10x100
      - series: redlock_section_seconds_count{job="shop", instance="a", name="pay", outcome="held", error="LockContentionException"}
        values: 0x20 5+5x10 55x69
      - series: redlock_section_seconds_count{job="shop", instance="a", name="nightly", outcome="no_quorum", error="NoQuorumException"}
        values: _x20 1x80
      - series: redlock_section_seconds_count{job="shop", instance="a", name="rare", outcome="acquired", error="none"}
        values: 0+100x100
      - series: redlock_section_seconds_count{job="shop", instance="a", name="rare", outcome="held", error="LockContentionException"}
        values: 0+1x100
      - series: redlock_section_seconds_count{job="shop", instance="a", name="job", outcome="held", error="none"}
        values: 0+1x100
    promql_expr_test:
      - expr: ALERTS
        eval_time: 9m
      - expr: ALERTS
        eval_time: 15m
        exp_samples:
          - labels: ALERTS{alertname="RedlockAcquisitionsFailing", alertstate="firing", job="shop", name="pay", severity="warning"}
            value: 1
          - labels: ALERTS{alertname="RedlockAcquisitionsFailing", alertstate="firing", job="shop", name="nightly", severity="warning"}
            value: 1
      - expr: ALERTS
        eval_time: 30m

  - name: The waiter alert fires for a sustained backlog but not for a short spike
    interval: 30s
    input_series:
      - series: redlock_waiters{job="shop", instance="a", set="redlock"}
        values: 60x40 0x40 500x4 0x16
      - series: redlock_waiters{job="shop", instance="b", set="redlock"}
        values: 60x40 0x40 500x4 0x16
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - labels: ALERTS{alertname="RedlockTooManyWaiters", alertstate="firing", job="shop", set="redlock", severity="warning"}
            value: 1
      - expr: ALERTS{alertstate="firing"}
        eval_time: 42m

  - name: The conflict alert fires when one instance has an incompatible node list
    interval: 30s
    input_series:
      - series: redlock_nodes_conflict{job="shop", instance="a", set="redlock"}
        values: 0x100
      - series: redlock_nodes_conflict{job="shop", instance="b", set="redlock"}
        values: 0x20 1x20 0x60
    promql_expr_test:
      - expr: ALERTS
        eval_time: 9m
      - expr: ALERTS{alertstate="firing"}
        eval_time: 12m
        exp_samples:
          - labels: ALERTS{alertname="RedlockNodeListConflict", alertstate="firing", job="shop", set="redlock", severity="critical"}
            value: 1
      - expr: ALERTS
        eval_time: 30m

  - name: Only a lock that is held for more than three hours fires an alert
    interval: 1m
    input_series:
      - series: redlock_held_age_seconds{job="shop", instance="a", set="redlock", name="nightly-report"}
        values: 0+60x500
      - series: redlock_held_age_seconds{job="shop", instance="b", set="redlock", name="nightly-report"}
        values: 0x500
      - series: redlock_held_age_seconds{job="shop", instance="a", set="redlock", name="import"}
        values: 0+60x120 0+60x120
    promql_expr_test:
      - expr: ALERTS
        eval_time: 179m
      - expr: ALERTS
        eval_time: 182m
        exp_samples:
          - labels: ALERTS{alertname="RedlockHeldTooLong", alertstate="firing", job="shop", set="redlock", name="nightly-report", severity="warning"}
            value: 1
      # The expression of the runbook
      - expr: &override >
          max without (instance, pod) (redlock_held_age_seconds{name!="nightly-report"}) > 3 * 3600
          or max without (instance, pod) (redlock_held_age_seconds{name="nightly-report"}) > 8 * 3600
        eval_time: 182m
      - expr: *override
        eval_time: 481m
        exp_samples:
          - labels: '{job="shop", set="redlock", name="nightly-report"}'
            value: 28860

  - name: A job that has never run is reported
    interval: 1h
    input_series:
      - series: redlock_hold_seconds_max{job="shop", instance="a", set="redlock", name="import"}
        values: 0 9 0x30
    promql_expr_test:
      - expr: &missed absent(max_over_time(redlock_hold_seconds_max{name="nightly-report"}[25h]) > 0)
        eval_time: 26h
        exp_samples:
          - labels: '{}'
            value: 1

  - name: The first run after a restart counts, and a missed run is reported
    interval: 1h
    input_series:
      - series: redlock_hold_seconds_max{job="shop", instance="a", set="redlock", name="nightly-report"}
        values: _ _ _ 90 0x10 stale _x11 90 0x30
    promql_expr_test:
      - expr: *missed
        eval_time: 26h
      - expr: *missed
        eval_time: 30h
      - expr: *missed
        eval_time: 51h
      - expr: *missed
        eval_time: 53h
        exp_samples:
          - labels: '{}'
            value: 1

  - name: Runs may alternate between instances
    interval: 1h
    input_series:
      - series: redlock_hold_seconds_max{job="shop", instance="a", set="redlock", name="nightly-report"}
        values: _ _ _ 90 0x46 90 0x30
      - series: redlock_hold_seconds_max{job="shop", instance="b", set="redlock", name="nightly-report"}
        values: _x27 90 0x50
    promql_expr_test:
      - expr: *missed
        eval_time: 26h
      - expr: *missed
        eval_time: 40h
      - expr: *missed
        eval_time: 60h
      - expr: *missed
        eval_time: 77h
        exp_samples:
          - labels: '{}'
            value: 1
