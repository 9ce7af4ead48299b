# Alerting rules for Prometheus. They expect the job "stator", which scrapes every node of one cluster.
# docs/operate/monitoring.md describes them; "promtool test rules rules-test.yaml" tests them.
groups:
  # Forwards the alarms that the nodes raise. Delete this group if the nodes have alarmWebhooks.
  - name: stator-alarms
    rules:
      - alert: StatorAlarm
        # A node that is not heard is one alert, and none where StatorDown tells of it.
        expr: |
          stator_alarm{alarm!="NodeUnheard"} == 1
          or (
            max by (job, alarm, severity, subject, page) (stator_alarm{alarm="NodeUnheard"})
            unless on (job)
              count by (job) (up == 0) >= count by (job) (max by (job, subject) (stator_alarm{alarm="NodeUnheard"}))
          )
        annotations:
          summary: '{{ $labels.alarm }} {{ $labels.subject }}'
          page: '{{ $labels.page }}'

  # What a node cannot see of itself, and trends that call for tuning.
  - name: stator
    rules:
      - alert: StatorDown
        expr: up{job="stator"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Prometheus cannot reach the node.
          page: docs/operate/failures.md#a-node-is-down
      - alert: StatorDown
        expr: avg by (job) (up{job="stator"}) <= 0.5
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Prometheus cannot reach a majority of the nodes.
          page: docs/operate/health.md#without-a-quorum
      - alert: StatorOverloaded
        expr: rate(stator_overload_refusals_total[2m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The node refuses requests under overload.
          page: docs/operate/overload.md
      - alert: StatorArchiveGap
        expr: delta(stator_archive_gaps[15m]) > 0 or increase(stator_archive_spool_lost_bytes_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: The archive has a new gap, or a spool has lost changes.
          page: docs/operate/archive.md#gaps-and-findings
      # Unlike the nodes' alarm, this goes on while all nodes restart.
      - alert: StatorBackupsLost
        expr: last_over_time(stator_archive_lost_backups[1h]) > 0 or last_over_time(stator_archive_lost_windows[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: Backups or restorable moments are lost.
          page: docs/operate/lost-backups.md
      - alert: StatorReplicaLags
        expr: |
          stator_replica_lag_entries > 1000
          unless on (job, member) label_replace(stator_alarm{alarm="NodeUnheard"}, "member", "$1", "subject", "(.*)")
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A member lacks more than 1,000 log entries.
          page: docs/operate/health.md#problems
      - alert: StatorLogGrows
        expr: delta(stator_log_entries_kept[20m]) > 1000
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: The replication logs keep growing.
          page: docs/operate/health.md#problems
      - alert: StatorGroupsUnsteady
        expr: rate(stator_group_changes_total{change=~"leader|log_replica_added"}[5m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Leaders or stand-ins keep changing.
          page: docs/operate/admin.md
      - alert: StatorStreamsCut
        expr: increase(stator_change_log_files_over_budget[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: Changes for streams were deleted before their time.
          page: docs/operate/hardware.md#disk-space
      - alert: StatorNodeBusy
        expr: stator_node_load > 0.7
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The node has worked for more than 70 % of the time.
          page: docs/operate/hardware.md#node-shards
      - alert: StatorHotPartition
        expr: stator_hot_replicas{verdict=~"hot_key|sequential"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A partition is hot, and a split would not help.
          page: docs/operate/hot-partitions.md
      - alert: StatorIndexLags
        expr: stator_index_lag_seconds > 10 or stator_index_lag_bytes > 16 * 1024 * 1024
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A global index is behind its table.
          page: docs/operate/metrics.md#requests-and-tables
      - alert: StatorIndexRepair
        expr: stator_index_repairs > 0
        labels: {severity: warning}
        annotations:
          summary: A global index is being repaired, and may have stale entries.
          page: docs/operate/metrics.md#requests-and-tables
      - alert: StatorExpiryLags
        expr: stator_expired_items_age_seconds > 3600
        labels: {severity: warning}
        annotations:
          summary: Expired items have waited for more than an hour.
          page: docs/operate/metrics.md#requests-and-tables
      - alert: StatorStoreReadsMuch
        expr: rate(stator_store_get_read_bytes_total[5m]) / (rate(stator_store_gets_total[5m]) > 10) > 16000
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A get reads more than 16 KB from files.
          page: docs/operate/memory.md#data-that-is-larger-than-the-memory
      - alert: StatorStoreStalls
        expr: rate(stator_store_stall_seconds_total[2m]) > 0 or stator_store_level0_files > 20
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Writes of the store wait for compactions.
          page: docs/operate/hardware.md
      - alert: StatorHeapFull
        expr: jvm_memory_used_bytes{job="stator", area="heap"} / jvm_memory_max_bytes{job="stator", area="heap"} > 0.9
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: More than 90 % of the heap is in use.
          page: docs/operate/memory.md
      - alert: StatorManyConnections
        expr: stator_connections > 8000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The router has more than 8,000 connections.
          page: docs/operate/roles.md
      - alert: StatorLevelsDiffer
        expr: max by (job) (stator_feature_level) != min by (job) (stator_feature_level)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The nodes have different feature levels.
          page: docs/operate/upgrade.md
      - alert: StatorTimestampsAhead
        expr: stator_partition_timestamps_ahead_seconds > 0
        labels: {severity: warning}
        annotations:
          summary: The timestamps of a partition are ahead of its leader.
          page: docs/operate/clocks.md#a-clock-was-ahead
      - alert: StatorClockOff
        expr: abs(stator_wall_clock_offset_seconds) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The clock of the node differs from the others by more than 0.1 s.
          page: docs/operate/clocks.md
      - alert: StatorPlainConnections
        expr: stator_rpc_connections{tls="false"} > 0 and on (job, instance) stator_rpc_certificate_days_left
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: A node with a certificate has connections without TLS.
          page: docs/operate/tls.md#turn-tls-on-in-a-running-cluster
      - alert: StatorPeersRefused
        expr: rate(stator_rpc_refused_total[2m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The node refuses connections that do not prove their name.
          page: docs/operate/troubleshooting.md
