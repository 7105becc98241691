# Run with promtool test rules. Each test is healthy for ten minutes, then injects a condition and expects its alert.
rule_files: [alerts.yaml]
tests:
  - interval: 1m
    input_series:
      - { series: 'up{job="clockwise",instance="r1"}', values: 1x9 0x9 }
    alert_rule_test:
      - { alertname: ClockwiseRouterDown, eval_time: 9m, exp_alerts: [] }
      - alertname: ClockwiseRouterDown
        eval_time: 11m
        exp_alerts:
          - exp_labels: { severity: critical, job: clockwise, instance: r1 }
            exp_annotations:
              summary: "Router r1 is not responding."
              description: "Check its process, its admin port and the token."
  - interval: 1m
    input_series:
      - { series: 'up{job="clockwise",instance="r1"}', values: 1x9 stale }
    alert_rule_test:
      - { alertname: ClockwiseNoRouter, eval_time: 9m, exp_alerts: [] }
      - alertname: ClockwiseNoRouter
        eval_time: 11m
        exp_alerts:
          - exp_labels: { severity: critical, job: clockwise }
            exp_annotations:
              summary: "Prometheus has no Clockwise targets."
              description: "Check that the routers are running and that their scrape job is named clockwise."
  - interval: 1m
    input_series:
      - { series: 'clockwise_readable_ratio{cluster="cache"}', values: 1x9 0.75x9 }
    alert_rule_test:
      - { alertname: ClockwiseKeysUnreadable, eval_time: 9m, exp_alerts: [] }
      - alertname: ClockwiseKeysUnreadable
        eval_time: 11m
        exp_alerts:
          - exp_labels: { severity: critical, cluster: cache }
            exp_annotations:
              summary: "Reads fail for 25% of the keys of cache."
              description: "Run clockwise status for the cause and the next step."
  - interval: 1m
    input_series:
      - { series: 'clockwise_writable_ratio{cluster="cache"}', values: 1x9 0.5x9 }
    alert_rule_test:
      - { alertname: ClockwiseKeysUnwritable, eval_time: 9m, exp_alerts: [] }
      - alertname: ClockwiseKeysUnwritable
        eval_time: 11m
        exp_alerts:
          - exp_labels: { severity: critical, cluster: cache }
            exp_annotations:
              summary: "Writes fail for 50% of the keys of cache."
              description: "Run clockwise status for the cause and the next step."
  - interval: 1m
    input_series:
      - { series: 'clockwise_health_problems{cluster="cache",cause="foreign-seed"}', values: 0x9 1x9 }
    alert_rule_test:
      - { alertname: ClockwiseDegraded, eval_time: 9m, exp_alerts: [] }
      - alertname: ClockwiseDegraded
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: warning, cause: foreign-seed, cluster: cache }
            exp_annotations:
              summary: "cache is degraded: foreign-seed."
              description: "Run clockwise status for the cause and the next step."
  - interval: 1m
    input_series:
      - { series: 'clockwise_node_up{cluster="cache",node="a",instance="r1"}', values: 1x9 0x9 }
      - { series: 'clockwise_node_up{cluster="cache",node="a",instance="r2"}', values: 1x9 1x9 }
      - { series: 'clockwise_node_share_ratio{cluster="cache",node="a",instance="r1"}', values: 0.25x9 0.25x9 }
      - { series: 'clockwise_node_share_ratio{cluster="cache",node="a",instance="r2"}', values: 0.25x9 0.25x9 }
    alert_rule_test:
      - { alertname: ClockwiseNodeDown, eval_time: 9m, exp_alerts: [] }
      - alertname: ClockwiseNodeDown
        eval_time: 11m
        exp_alerts:
          - exp_labels: { severity: critical, cluster: cache, node: a }
            exp_annotations:
              summary: "Node a of cache is down. It owns 25% of the keys."
              description: "At least one router cannot reach it. See /ready on that router for the cause. Start the node, or replace it."
  - interval: 1m
    input_series:
      - { series: 'clockwise_health_problems{cluster="cache",cause="data-lost"}', values: 0x9 1x59 0x9 }
    alert_rule_test:
      - { alertname: ClockwiseDataLost, eval_time: 9m, exp_alerts: [] }
      - alertname: ClockwiseDataLost
        eval_time: 11m
        exp_alerts:
          - exp_labels: { severity: critical, cluster: cache }
            exp_annotations:
              summary: "A server of cache has lost its data within the last hour."
              description: "Run clockwise status for the node, and see docs/runbooks/server-returns-empty.md."
      - { alertname: ClockwiseDegraded, eval_time: 20m, exp_alerts: [] }
      - { alertname: ClockwiseDataLost, eval_time: 71m, exp_alerts: [] }
  - interval: 1m
    input_series:
      - { series: 'clockwise_node_sync_state{cluster="cache",node="a",state="in-sync"}', values: 1x9 stale }
      - { series: 'clockwise_node_sync_state{cluster="cache",node="a",state="out-of-sync"}', values: _x10 1x9 }
    alert_rule_test:
      - { alertname: ClockwiseReplicaOutOfSync, eval_time: 9m, exp_alerts: [] }
      - alertname: ClockwiseReplicaOutOfSync
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: warning, cluster: cache, node: a }
            exp_annotations:
              summary: "Node a of cache is not in sync."
              description: "Its keys have one copy fewer. Routers resync it when it is reachable again. /topology shows the progress."
  - interval: 1m
    input_series:
      - { series: 'clockwise_replication_unavailable_ratio{cluster="cache"}', values: 0x9 0.1x9 }
    alert_rule_test:
      - { alertname: ClockwiseKeysWithoutCopy, eval_time: 9m, exp_alerts: [] }
      - alertname: ClockwiseKeysWithoutCopy
        eval_time: 11m
        exp_alerts:
          - exp_labels: { severity: critical, cluster: cache }
            exp_annotations:
              summary: "10% of the keys of cache have no reachable in-sync copy."
              description: "Commands for these keys fail. Start the nodes that are down. If they have restarted, run clockwise recover."
  - interval: 1m
    input_series:
      - { series: 'clockwise_replication_blocked{cluster="cache"}', values: 0x9 1x9 }
    alert_rule_test:
      - { alertname: ClockwiseReplicationBlocked, eval_time: 9m, exp_alerts: [] }
      - alertname: ClockwiseReplicationBlocked
        eval_time: 11m
        exp_alerts:
          - exp_labels: { severity: critical, cluster: cache }
            exp_annotations:
              summary: "A failover or node rejoin in cache is blocked."
              description: "replication.problem in /topology gives the reason."
  - interval: 1m
    input_series:
      - { series: 'clockwise_move_running{cluster="cache"}', values: 0x9 1x9 }
    alert_rule_test:
      - { alertname: ClockwiseMoveRunning, eval_time: 9m, exp_alerts: [] }
      - alertname: ClockwiseMoveRunning
        eval_time: 11m
        exp_alerts:
          - exp_labels: { severity: info, cluster: cache }
            exp_annotations:
              summary: "A move is in progress in cache."
              description: "If the mover has stopped, run it again or run clockwise move --cancel."
  - interval: 1m
    input_series:
      - { series: 'clockwise_move_holding{cluster="cache"}', values: 0x9 1x9 }
    alert_rule_test:
      - { alertname: ClockwiseMoveStuckInHold, eval_time: 9m, exp_alerts: [] }
      - alertname: ClockwiseMoveStuckInHold
        eval_time: 11m
        exp_alerts:
          - exp_labels: { severity: critical, cluster: cache }
            exp_annotations:
              summary: "A move in cache has held commands for a minute."
              description: "Check that routers can write to the store, or run clockwise move --cancel."
  - interval: 1m
    input_series:
      - { series: 'clockwise_topology_store_away{cluster="cache"}', values: 0x9 1x9 }
    alert_rule_test:
      - { alertname: ClockwiseStoreUnreachable, eval_time: 9m, exp_alerts: [] }
      - alertname: ClockwiseStoreUnreachable
        eval_time: 12m
        exp_alerts:
          - exp_labels: { severity: warning, cluster: cache }
            exp_annotations:
              summary: "A router cannot read the topology of cache."
              description: "The router is serving its last valid topology. The field storeAway in /topology gives the reason."
  - interval: 1m
    input_series:
      - { series: 'clockwise_health_problems{cluster="cache",cause="store-unwritable"}', values: 0x9 1x9 }
      - { series: 'clockwise_health_problems{cluster="cache",cause="foreign-seed"}', values: 1x9 1x9 }
    alert_rule_test:
      - { alertname: ClockwiseStoreUnwritable, eval_time: 9m, exp_alerts: [] }
      - alertname: ClockwiseStoreUnwritable
        eval_time: 11m
        exp_alerts:
          - exp_labels: { severity: critical, cluster: cache }
            exp_annotations:
              summary: "A router cannot publish a failover of cache."
              description: "The topology store rejects its writes. Run clockwise status for the reason."
  - interval: 1m
    input_series:
      - { series: 'clockwise_topology_refused{cluster="cache"}', values: 0x9 1x9 }
    alert_rule_test:
      - { alertname: ClockwiseTopologyRefused, eval_time: 9m, exp_alerts: [] }
      - alertname: ClockwiseTopologyRefused
        eval_time: 11m
        exp_alerts:
          - exp_labels: { severity: warning, cluster: cache }
            exp_annotations:
              summary: "A router has rejected the topology document of cache."
              description: "The router is serving an earlier topology. The field refused in /topology gives the reason."
  - interval: 1m
    input_series:
      - { series: 'clockwise_rejection_warning{cluster="cache",reason="cross-node"}', values: 0x9 1x4 0x4 }
      - { series: 'clockwise_rejection_warning{cluster="cache",reason="denied"}', values: 0x19 }
    alert_rule_test:
      - { alertname: ClockwiseCommandsRejected, eval_time: 9m, exp_alerts: [] }
      - alertname: ClockwiseCommandsRejected
        eval_time: 11m
        exp_alerts:
          - exp_labels: { severity: warning, cluster: cache, reason: cross-node }
            exp_annotations:
              summary: "A router of cache has rejected commands (cross-node)."
              description: "Run clockwise status, or read the router's log, for an example and the remedy."
      - { alertname: ClockwiseCommandsRejected, eval_time: 16m, exp_alerts: [] }
  - interval: 1m
    input_series:
      - { series: 'clockwise_replies_lost_total{cluster="cache"}', values: 0x9 900x9 }
    alert_rule_test:
      - { alertname: ClockwiseRepliesLost, eval_time: 9m, exp_alerts: [] }
      - alertname: ClockwiseRepliesLost
        eval_time: 11m
        exp_alerts:
          - exp_labels: { severity: critical, cluster: cache }
            exp_annotations:
              summary: "Clients of cache have lost the replies to commands that were executed."
              description: "The router's log names each client and the limit that it reached."
      - { alertname: ClockwiseRepliesLost, eval_time: 16m, exp_alerts: [] }
  - interval: 1m
    input_series:
      - { series: 'clockwise_spool_used_bytes{instance="r1"}', values: 400x9 600x9 }
      - { series: 'clockwise_spool_limit_bytes{instance="r1"}', values: 1000x19 }
    alert_rule_test:
      - { alertname: ClockwiseSpoolFilling, eval_time: 9m, exp_alerts: [] }
      - alertname: ClockwiseSpoolFilling
        eval_time: 11m
        exp_alerts:
          - exp_labels: { severity: warning, instance: r1 }
            exp_annotations:
              summary: "The spool of router r1 is more than half full."
              description: "Clients read too slowly, and will be disconnected when it is full. The router's log names them."
  - interval: 1m
    input_series:
      - { series: 'clockwise_spool_write_failures_total{instance="r1"}', values: 0x9 1x19 }
      - { series: 'clockwise_spool_limit_bytes{instance="r1"}', values: 1000x9 0x19 }
      - { series: 'clockwise_spool_write_failures_total{instance="spool-off"}', values: 0x29 }
      - { series: 'clockwise_spool_limit_bytes{instance="spool-off"}', values: 0x29 }
    alert_rule_test:
      - { alertname: ClockwiseSpoolUnwritable, eval_time: 9m, exp_alerts: [] }
      - alertname: ClockwiseSpoolUnwritable
        eval_time: 25m
        exp_alerts:
          - exp_labels: { severity: warning, instance: r1 }
            exp_annotations:
              summary: "Router r1 cannot write to its spool."
              description: "Slow clients can lose replies. The router's log gives the directory and the reason."
  - interval: 1m
    input_series:
      - { series: 'clockwise_hot_keys{cluster="cache"}', values: 0x9 2x9 }
    alert_rule_test:
      - { alertname: ClockwiseHotKey, eval_time: 9m, exp_alerts: [] }
      - alertname: ClockwiseHotKey
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: warning, cluster: cache }
            exp_annotations:
              summary: "cache has a hot key."
              description: "Run clockwise hot for the key and a remedy."
  - interval: 1m
    input_series:
      - { series: 'clockwise_certificate_expiry_timestamp_seconds{cluster="cache",file="router.crt"}', values: 1210200x19 }
    alert_rule_test:
      - { alertname: ClockwiseCertificateExpiring, eval_time: 9m, exp_alerts: [] }
      - alertname: ClockwiseCertificateExpiring
        eval_time: 17m
        exp_alerts:
          - exp_labels: { severity: warning, cluster: cache, file: router.crt }
            exp_annotations:
              summary: "A certificate of cache expires within 14 days."
              description: "Renew router.crt. The routers reload it without a restart."
