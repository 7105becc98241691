# Prometheus alert rules for Clockwise routers. They assume that the scrape job is called clockwise.
# After a change: promtool test rules alerts-test.yaml
groups:
  - name: clockwise
    rules:
      - alert: ClockwiseRouterDown
        expr: up{job="clockwise"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Router {{ $labels.instance }} is not responding."
          description: "Check its process, its admin port and the token."
      - alert: ClockwiseNoRouter
        expr: absent(up{job="clockwise"})
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Prometheus has no Clockwise targets."
          description: "Check that the routers are running and that their scrape job is named clockwise."
      - alert: ClockwiseKeysUnreadable
        expr: 1 - min by (cluster) (clockwise_readable_ratio) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Reads fail for {{ $value | humanizePercentage }} of the keys of {{ $labels.cluster }}."
          description: "Run clockwise status for the cause and the next step."
      - alert: ClockwiseKeysUnwritable
        expr: 1 - min by (cluster) (clockwise_writable_ratio) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Writes fail for {{ $value | humanizePercentage }} of the keys of {{ $labels.cluster }}."
          description: "Run clockwise status for the cause and the next step."
      - alert: ClockwiseDegraded
        expr: max by (cluster, cause) (clockwise_health_problems{cause!="data-lost"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }} is degraded: {{ $labels.cause }}."
          description: "Run clockwise status for the cause and the next step."
      - alert: ClockwiseNodeDown
        expr: >-
          max by (cluster, node) (clockwise_node_share_ratio)
          and on (cluster, node) min by (cluster, node) (clockwise_node_up) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Node {{ $labels.node }} of {{ $labels.cluster }} is down. It owns {{ $value | humanizePercentage }} of the keys."
          description: "At least one router cannot reach it. See /ready on that router for the cause. Start the node, or replace it."
      - alert: ClockwiseDataLost
        expr: max by (cluster) (clockwise_health_problems{cause="data-lost"}) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "A server of {{ $labels.cluster }} has lost its data within the last hour."
          description: "Run clockwise status for the node, and see docs/runbooks/server-returns-empty.md."
      - alert: ClockwiseReplicaOutOfSync
        expr: max by (cluster, node) (clockwise_node_sync_state{state!="in-sync"}) == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.node }} of {{ $labels.cluster }} is not in sync."
          description: "Its keys have one copy fewer. Routers resync it when it is reachable again. /topology shows the progress."
      - alert: ClockwiseKeysWithoutCopy
        expr: max by (cluster) (clockwise_replication_unavailable_ratio) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value | humanizePercentage }} of the keys of {{ $labels.cluster }} have no reachable in-sync copy."
          description: "Commands for these keys fail. Start the nodes that are down. If they have restarted, run clockwise recover."
      - alert: ClockwiseReplicationBlocked
        expr: max by (cluster) (clockwise_replication_blocked) == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "A failover or node rejoin in {{ $labels.cluster }} is blocked."
          description: "replication.problem in /topology gives the reason."
      - alert: ClockwiseMoveRunning
        expr: max by (cluster) (clockwise_move_running) == 1
        for: 1m
        labels: { severity: info }
        annotations:
          summary: "A move is in progress in {{ $labels.cluster }}."
          description: "If the mover has stopped, run it again or run clockwise move --cancel."
      - alert: ClockwiseMoveStuckInHold
        expr: max by (cluster) (clockwise_move_holding) == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "A move in {{ $labels.cluster }} has held commands for a minute."
          description: "Check that routers can write to the store, or run clockwise move --cancel."
      - alert: ClockwiseStoreUnreachable
        expr: max by (cluster) (clockwise_topology_store_away) == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "A router cannot read the topology of {{ $labels.cluster }}."
          description: "The router is serving its last valid topology. The field storeAway in /topology gives the reason."
      - alert: ClockwiseStoreUnwritable
        expr: max by (cluster) (clockwise_health_problems{cause="store-unwritable"}) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "A router cannot publish a failover of {{ $labels.cluster }}."
          description: "The topology store rejects its writes. Run clockwise status for the reason."
      - alert: ClockwiseTopologyRefused
        expr: max by (cluster) (clockwise_topology_refused) == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "A router has rejected the topology document of {{ $labels.cluster }}."
          description: "The router is serving an earlier topology. The field refused in /topology gives the reason."
      - alert: ClockwiseCommandsRejected
        expr: max by (cluster, reason) (clockwise_rejection_warning) == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "A router of {{ $labels.cluster }} has rejected commands ({{ $labels.reason }})."
          description: "Run clockwise status, or read the router's log, for an example and the remedy."
      - alert: ClockwiseRepliesLost
        expr: sum by (cluster) (increase(clockwise_replies_lost_total[5m])) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Clients of {{ $labels.cluster }} have lost the replies to commands that were executed."
          description: "The router's log names each client and the limit that it reached."
      - alert: ClockwiseSpoolFilling
        expr: clockwise_spool_used_bytes > clockwise_spool_limit_bytes / 2
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The spool of router {{ $labels.instance }} is more than half full."
          description: "Clients read too slowly, and will be disconnected when it is full. The router's log names them."
      - alert: ClockwiseSpoolUnwritable
        expr: >-
          increase(clockwise_spool_write_failures_total[5m]) > 0
          or (clockwise_spool_write_failures_total > 0 and clockwise_spool_limit_bytes == 0)
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "Router {{ $labels.instance }} cannot write to its spool."
          description: "Slow clients can lose replies. The router's log gives the directory and the reason."
      - alert: ClockwiseHotKey
        expr: max by (cluster) (clockwise_hot_keys) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }} has a hot key."
          description: "Run clockwise hot for the key and a remedy."
      - alert: ClockwiseCertificateExpiring
        expr: min by (cluster, file) (clockwise_certificate_expiry_timestamp_seconds) - time() < 14 * 86400
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A certificate of {{ $labels.cluster }} expires within 14 days."
          description: "Renew {{ $labels.file }}. The routers reload it without a restart."
