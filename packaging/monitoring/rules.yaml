# Alerting rules for Prometheus. They expect the job "stator", which scrapes every node of one cluster.
# "promtool test rules rules-test.yaml" tests them. Their entries in docs/reference/alarms.md are generated from the annotations.
# A rule without an action reports the same fault as the alarm that its page names.
groups:
  # Forwards the alarms that the nodes raise. Delete this group if the nodes have alarmWebhooks.
  - name: stator-alarms
    rules:
      - alert: StatorAlarm
        # An unreachable node is one alert, and none if StatorDown reports it.
        # The alarm of a trigger stays one alert while its mapping moves between nodes.
        expr: |
          stator_alarm{alarm!~"NodeUnheard|Trigger.*"} == 1
          or max by (job, alarm, severity, subject, page) (max_over_time(stator_alarm{alarm=~"Trigger.*"}[1m]))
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
          page: docs/reference/alarms.md#nodeunheard
      - alert: StatorDown
        expr: avg by (job) (up{job="stator"}) <= 0.5
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Prometheus cannot reach half of the nodes or more.
          page: docs/reference/alarms.md#noquorum
      - alert: StatorOverloaded
        expr: rate(stator_overload_refusals_total[2m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The node rejects requests because it is overloaded.
          action: The label cause of stator_overload_refusals_total says why. For router or node, send less or add nodes, and look for a hot partition or a slow disk. For memory, raise STATOR_MEMORY. For pause, look for swapping or a suspended machine.
          page: docs/reference/alarms.md#statoroverloaded
      - alert: StatorArchiveGap
        expr: delta(stator_archive_gaps[15m]) > 0 or increase(stator_archive_spool_lost_bytes_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: A recovery window has a new gap, or a node has dropped changes before their upload.
          action: Read 'stator admin archive'. If the archive was unreachable for long, raise archiveSpool.
          page: docs/reference/alarms.md#statorarchivegap
      # Unlike the nodes' alarm, this continues while all nodes restart.
      - alert: StatorBackupsLost
        expr: last_over_time(stator_archive_lost_backups[1h]) > 0 or last_over_time(stator_archive_lost_windows[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: A node has reported lost backups or restore points within the last hour.
          page: docs/reference/alarms.md#backupslost
      - alert: StatorReplicaLags
        expr: |
          stator_replica_lag_entries > 1000
          unless on (job, member) label_replace(stator_alarm{alarm="NodeUnheard"}, "member", "$1", "subject", "(.*)")
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A reachable node lacks more than 1,000 log entries.
          action: Check the disk and the network of the node in the label member.
          page: docs/reference/alarms.md#statorreplicalags
      - alert: StatorLogGrows
        expr: delta(stator_log_entries_kept[20m]) > 1000
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: The replication logs keep growing.
          action: Look for a lagging replica with 'stator admin groups', and for a lagging index in stator_index_lag_bytes.
          page: docs/reference/alarms.md#statorloggrows
      - alert: StatorGroupsUnsteady
        # Restarts, as in a rollout, change leaders too.
        expr: >
          rate(stator_group_changes_total{change=~"leader|log_replica_added"}[5m]) > 0
          unless on (job) resets(process_cpu_seconds_total[10m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Partitions keep changing their leaders or log replicas.
          action: Find the node and the reason in 'stator admin events'.
          page: docs/reference/alarms.md#statorgroupsunsteady
      - alert: StatorStreamsCut
        expr: increase(stator_change_log_files_over_budget[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: Stream records were deleted early, for lack of space.
          action: Add disk space, and restart the node. Check whether readers of the streams have missed records.
          page: docs/reference/alarms.md#statorstreamscut
      - alert: StatorNodeBusy
        expr: stator_node_load > 0.7
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The node is busy for more than 70 % of the time.
          action: Add nodes. If its processors are idle, more threads (stator.shards) help new tables, but need a stop of all nodes.
          page: docs/reference/alarms.md#statornodebusy
      - alert: StatorHotPartition
        expr: stator_hot_replicas{verdict=~"hot_key|sequential"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A partition is hot, and a split would not help.
          action: Find the table and the key with 'stator admin hot', and spread the requests over more partition keys.
          page: docs/reference/alarms.md#statorhotpartition
      - alert: StatorIndexLags
        expr: stator_index_lag_seconds > 10 or stator_index_lag_bytes > 16 * 1024 * 1024
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A global index is more than 10 s or 16 MiB behind its table.
          action: Write to the table more slowly, or add nodes.
          page: docs/reference/alarms.md#statorindexlags
      - alert: StatorIndexRepair
        expr: stator_index_repairs > 0
        labels: {severity: warning}
        annotations:
          summary: A global index is being repaired, and may have stale entries.
          action: Wait until the node logs that it has repaired the index.
          page: docs/reference/alarms.md#statorindexrepair
      - alert: StatorExpiryLags
        expr: stator_expired_items_age_seconds > 3600
        labels: {severity: warning}
        annotations:
          summary: Expired items have waited for more than an hour for their deletion.
          action: Lower the load or add nodes. Requests of clients take priority over these deletions.
          page: docs/reference/alarms.md#statorexpirylags
      - alert: StatorStoreReadsMuch
        expr: rate(stator_store_get_read_bytes_total[5m]) / (rate(stator_store_gets_total[5m]) > 10) > 16000
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Reading one item takes more than 16 KB from disk.
          action: Raise STATOR_MEMORY, or add nodes.
          page: docs/reference/alarms.md#statorstorereadsmuch
      - alert: StatorStoreStalls
        expr: rate(stator_store_stall_seconds_total[2m]) > 0 or stator_store_level0_files > 26
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Writes wait for compactions.
          action: Use a faster disk, or add nodes.
          page: docs/reference/alarms.md#statorstorestalls
      - alert: StatorHeapFull
        expr: jvm_memory_used_bytes{job="stator", area="heap"} / jvm_memory_max_bytes{job="stator", area="heap"} > 0.9
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: More than 90 % of the heap is in use.
          action: Raise STATOR_MEMORY.
          page: docs/reference/alarms.md#statorheapfull
      - alert: StatorManyConnections
        expr: stator_connections > 8000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The router has more than 8,000 connections.
          action: Add nodes with the role router, or let clients keep fewer connections.
          page: docs/reference/alarms.md#statormanyconnections
      - alert: StatorLevelsDiffer
        expr: max by (job) (stator_feature_level) != min by (job) (stator_feature_level)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The nodes have different feature levels.
          action: Finish the upgrade.
          page: docs/reference/alarms.md#statorlevelsdiffer
      - alert: StatorTimestampsAhead
        expr: stator_partition_timestamps_ahead_seconds > 0
        labels: {severity: warning}
        annotations:
          summary: The timestamps of a partition are ahead of its leader's clock, so write transactions on some items are rejected.
          action: Correct the clocks of all nodes, and wait until the time has reached those timestamps. If that takes too long, back up the table and restore it as a new one.
          page: docs/reference/alarms.md#statortimestampsahead
      - alert: StatorClockOff
        expr: abs(stator_wall_clock_offset_seconds) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The node's clock differs from the others by more than 0.1 s.
          action: Correct the clock, and check its time synchronisation.
          page: docs/reference/alarms.md#statorclockoff
      - alert: StatorPlainConnections
        expr: stator_rpc_connections{tls="false"} > 0 and on (job, instance) stator_rpc_certificate_days_left
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: A node with a certificate has connections without TLS.
          action: Finish turning on TLS between the nodes, with rpcTls on every node.
          page: docs/reference/alarms.md#statorplainconnections
      - alert: StatorPeersRefused
        expr: rate(stator_rpc_refused_total[2m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The node rejects connections from peers that do not prove their name.
          action: The node's log names the peers. Check the certificates of both ends.
          page: docs/reference/alarms.md#statorpeersrefused
      - alert: StatorRegionStale
        expr: max by (job, account, table, sending_region) (stator_replication_staleness_seconds) > 300
        labels: {severity: warning}
        annotations:
          summary: A global table may lack the writes that another region has taken in the last 5 minutes.
          action: Run stator admin replication in both regions, and repair the link or the other region.
          page: docs/reference/alarms.md#statorregionstale
      - alert: StatorReplicationLate
        expr: max by (job, account, table, receiving_region) (stator_replication_latency_seconds) > 300
        labels: {severity: warning}
        annotations:
          summary: A write to a global table has waited 5 minutes for another region.
          action: Run stator admin replication, and repair the link or the other region.
          page: docs/reference/alarms.md#statorreplicationlate
      - alert: StatorTriggerFails
        # A mapping takes its counts along to another node, so the maximum is its total.
        expr: delta(max by (job, account, table, function, mapping) (stator_trigger_errors_total)[5m:1m]) > 0.5 * delta(max by (job, account, table, function, mapping) (stator_trigger_invocations_total)[5m:1m])
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: More than half of the calls of an event source mapping fail or do not start.
          action: The mapping's LastProcessingResult shows the cause. Repair the function, or the way to it.
          page: docs/reference/alarms.md#statortriggerfails
      - alert: StatorTriggerGivesUp
        expr: delta(max by (job, account, table, function, mapping) (stator_trigger_discarded_records_total)[15m:1m]) > 0 unless on (job, mapping) label_replace(max_over_time(stator_alarm{alarm="TriggerRecordsDiscarded"}[1m]), "mapping", "$1", "subject", "mapping (.*)")
        labels: {severity: warning}
        annotations:
          summary: An event source mapping has sent records to its failure destination.
          action: Repair the function, and process the records that the destination names.
          page: docs/reference/alarms.md#statortriggergivesup
