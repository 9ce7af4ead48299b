# Tests rules.yaml: promtool test rules rules-test.yaml
# Every rule has to fire for the instance "bad", and for no other.
rule_files: [rules.yaml]
tests:
  - interval: 1m
    input_series:
      - {series: 'stator_alarm{job="stator", instance="bad", alarm="DiskLow", severity="warning", subject="beta", page="docs/reference/alarms.md#disklow"}', values: 1x90}
      - {series: 'up{job="stator", instance="bad"}', values: 0x90}
      - {series: 'stator_trigger_invocations_total{job="stator", instance="bad", mapping="bad"}', values: 0+10x90}
      - {series: 'stator_trigger_invocations_total{job="stator", instance="good", mapping="good"}', values: 0+10x90}
      - {series: 'stator_trigger_errors_total{job="stator", instance="bad", mapping="bad"}', values: 0+6x90}
      - {series: 'stator_trigger_errors_total{job="stator", instance="good", mapping="good"}', values: 0+4x90}
      - {series: 'stator_trigger_discarded_records_total{job="stator", instance="bad", mapping="bad"}', values: 0x80 1x10}
      - {series: 'stator_trigger_discarded_records_total{job="stator", instance="good", mapping="good"}', values: 1x90}
      - {series: 'up{job="stator", instance="good"}', values: 1x90}
      - {series: 'stator_overload_refusals_total{job="stator", instance="bad", cause="node"}', values: 0+5x90}
      - {series: 'stator_overload_refusals_total{job="stator", instance="good", cause="node"}', values: 7x90}
      - {series: 'stator_archive_gaps{job="stator", instance="bad"}', values: 0x80 1x10}
      - {series: 'stator_archive_gaps{job="stator", instance="good"}', values: 1x90}
      - {series: 'stator_archive_lost_backups{job="stator", instance="bad"}', values: 1x70 stale}
      - {series: 'stator_archive_lost_backups{job="stator", instance="good"}', values: 1x80 0x10}
      - {series: 'stator_replica_lag_entries{job="stator", instance="bad"}', values: 1001x90}
      - {series: 'stator_replica_lag_entries{job="stator", instance="good"}', values: 1000x90}
      - {series: 'stator_log_entries_kept{job="stator", instance="bad"}', values: 0+500x90}
      - {series: 'stator_log_entries_kept{job="stator", instance="good"}', values: 5000x90}
      - {series: 'stator_group_changes_total{job="stator", instance="bad", change="leader"}', values: 0+1x90}
      - {series: 'stator_group_changes_total{job="stator", instance="good", change="leader"}', values: 0x80 9x10}
      - {series: 'stator_change_log_files_over_budget{job="stator", instance="bad"}', values: 0x80 1x10}
      - {series: 'stator_change_log_files_over_budget{job="stator", instance="good"}', values: 1x90}
      - {series: 'stator_node_load{job="stator", instance="bad"}', values: 0.8x90}
      - {series: 'stator_node_load{job="stator", instance="good"}', values: 0.6x90}
      - {series: 'stator_hot_replicas{job="stator", instance="bad", verdict="hot_key"}', values: 1x90}
      - {series: 'stator_hot_replicas{job="stator", instance="good", verdict="hot_key"}', values: 0x90}
      - {series: 'stator_index_lag_seconds{job="stator", instance="bad"}', values: 11x90}
      - {series: 'stator_index_lag_seconds{job="stator", instance="good"}', values: 9x90}
      - {series: 'stator_index_repairs{job="stator", instance="bad"}', values: 1x90}
      - {series: 'stator_index_repairs{job="stator", instance="good"}', values: 0x90}
      - {series: 'stator_expired_items_age_seconds{job="stator", instance="bad"}', values: 3601x90}
      - {series: 'stator_expired_items_age_seconds{job="stator", instance="good"}', values: 3599x90}
      - {series: 'stator_store_get_read_bytes_total{job="stator", instance="bad"}', values: 0+120000000x90}
      - {series: 'stator_store_get_read_bytes_total{job="stator", instance="good"}', values: 0+24000000x90}
      - {series: 'stator_store_gets_total{job="stator", instance="bad"}', values: 0+6000x90}
      - {series: 'stator_store_gets_total{job="stator", instance="good"}', values: 0+6000x90}
      - {series: 'stator_store_stall_seconds_total{job="stator", instance="bad"}', values: 0+1x90}
      - {series: 'stator_store_stall_seconds_total{job="stator", instance="good"}', values: 3x90}
      - {series: 'jvm_memory_used_bytes{job="stator", instance="bad", area="heap"}', values: 95x90}
      - {series: 'jvm_memory_used_bytes{job="stator", instance="good", area="heap"}', values: 85x90}
      - {series: 'jvm_memory_max_bytes{job="stator", instance="bad", area="heap"}', values: 100x90}
      - {series: 'jvm_memory_max_bytes{job="stator", instance="good", area="heap"}', values: 100x90}
      - {series: 'stator_connections{job="stator", instance="bad"}', values: 8001x90}
      - {series: 'stator_connections{job="stator", instance="good"}', values: 8000x90}
      - {series: 'stator_feature_level{job="stator", instance="bad"}', values: 8x90}
      - {series: 'stator_feature_level{job="stator", instance="good"}', values: 9x90}
      - {series: 'stator_partition_timestamps_ahead_seconds{job="stator", instance="bad"}', values: 60x90}
      - {series: 'stator_wall_clock_offset_seconds{job="stator", instance="bad"}', values: -0.2x90}
      - {series: 'stator_wall_clock_offset_seconds{job="stator", instance="good"}', values: 0.05x90}
      - {series: 'stator_rpc_connections{job="stator", instance="bad", tls="false"}', values: 1x90}
      - {series: 'stator_rpc_connections{job="stator", instance="good", tls="false"}', values: 1x90}
      - {series: 'stator_rpc_certificate_days_left{job="stator", instance="bad"}', values: 90x90}
      - {series: 'stator_replication_staleness_seconds{job="stator", instance="bad", table="bad"}', values: 301x90}
      - {series: 'stator_replication_staleness_seconds{job="stator", instance="good", table="good"}', values: 299x90}
      - {series: 'stator_replication_latency_seconds{job="stator", instance="bad", table="bad"}', values: 301x90}
      - {series: 'stator_replication_latency_seconds{job="stator", instance="good", table="good"}', values: 299x90}
      - {series: 'stator_rpc_refused_total{job="stator", instance="bad"}', values: 0+1x90}
      - {series: 'stator_rpc_refused_total{job="stator", instance="good"}', values: 4x90}
    alert_rule_test:
      - eval_time: 88m
        alertname: StatorAlarm
        exp_alerts:
          - exp_labels: {job: stator, instance: bad, alarm: DiskLow, severity: warning, subject: beta, page: 'docs/reference/alarms.md#disklow'}
            exp_annotations: {summary: DiskLow beta, page: 'docs/reference/alarms.md#disklow'}
    promql_expr_test:
      - eval_time: 88m
        expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="StatorAlarm", instance="bad"}', value: 1}
          - {labels: '{alertname="StatorDown", instance="bad"}', value: 1}
          - {labels: '{alertname="StatorDown"}', value: 1}
          - {labels: '{alertname="StatorOverloaded", instance="bad"}', value: 1}
          - {labels: '{alertname="StatorArchiveGap", instance="bad"}', value: 1}
          - {labels: '{alertname="StatorBackupsLost", instance="bad"}', value: 1}
          - {labels: '{alertname="StatorReplicaLags", instance="bad"}', value: 1}
          - {labels: '{alertname="StatorLogGrows", instance="bad"}', value: 1}
          - {labels: '{alertname="StatorGroupsUnsteady", instance="bad"}', value: 1}
          - {labels: '{alertname="StatorStreamsCut", instance="bad"}', value: 1}
          - {labels: '{alertname="StatorNodeBusy", instance="bad"}', value: 1}
          - {labels: '{alertname="StatorHotPartition", instance="bad"}', value: 1}
          - {labels: '{alertname="StatorIndexLags", instance="bad"}', value: 1}
          - {labels: '{alertname="StatorIndexRepair", instance="bad"}', value: 1}
          - {labels: '{alertname="StatorExpiryLags", instance="bad"}', value: 1}
          - {labels: '{alertname="StatorStoreReadsMuch", instance="bad"}', value: 1}
          - {labels: '{alertname="StatorStoreStalls", instance="bad"}', value: 1}
          - {labels: '{alertname="StatorHeapFull", instance="bad"}', value: 1}
          - {labels: '{alertname="StatorManyConnections", instance="bad"}', value: 1}
          - {labels: '{alertname="StatorLevelsDiffer"}', value: 1}
          - {labels: '{alertname="StatorTimestampsAhead", instance="bad"}', value: 1}
          - {labels: '{alertname="StatorClockOff", instance="bad"}', value: 1}
          - {labels: '{alertname="StatorPlainConnections", instance="bad"}', value: 1}
          - {labels: '{alertname="StatorPeersRefused", instance="bad"}', value: 1}
          - {labels: '{alertname="StatorRegionStale"}', value: 1}
          - {labels: '{alertname="StatorReplicationLate"}', value: 1}
          - {labels: '{alertname="StatorTriggerFails"}', value: 1}
          - {labels: '{alertname="StatorTriggerGivesUp"}', value: 1}
  # Node c is dead for 10 minutes, and then runs but is cut off. Each is one warning.
  - interval: 1m
    input_series:
      - {series: 'up{job="stator", instance="a"}', values: 1x20}
      - {series: 'up{job="stator", instance="b"}', values: 1x20}
      - {series: 'up{job="stator", instance="c"}', values: 0x10 1x10}
      - {series: 'stator_alarm{job="stator", instance="a", alarm="NodeUnheard", severity="warning", subject="c"}', values: 1x20}
      - {series: 'stator_alarm{job="stator", instance="b", alarm="NodeUnheard", severity="warning", subject="c"}', values: 1x20}
      - {series: 'stator_replica_lag_entries{job="stator", instance="a", member="c"}', values: 5000x20}
    promql_expr_test:
      - eval_time: 9m
        expr: count by (alertname, severity) (ALERTS)
        exp_samples:
          - {labels: '{alertname="StatorDown", severity="warning"}', value: 1}
      - eval_time: 19m
        expr: count by (alertname, severity) (ALERTS)
        exp_samples:
          - {labels: '{alertname="StatorAlarm", severity="warning"}', value: 1}
  # A mapping that discards records moves from node a to node b. That is one alert throughout.
  - interval: 1m
    input_series:
      - {series: 'stator_alarm{job="stator", instance="a", alarm="TriggerRecordsDiscarded", severity="warning", subject="mapping m"}', values: 1x4 stale}
      - {series: 'stator_alarm{job="stator", instance="b", alarm="TriggerRecordsDiscarded", severity="warning", subject="mapping m"}', values: _x5 1x5}
      - {series: 'stator_trigger_discarded_records_total{job="stator", instance="a", mapping="m"}', values: 0+1x4 stale}
      - {series: 'stator_trigger_discarded_records_total{job="stator", instance="b", mapping="m"}', values: _x5 5+1x5}
    promql_expr_test:
      - eval_time: 10m
        expr: count by (alertname, instance) (count_over_time(ALERTS[10m]))
        exp_samples:
          - {labels: '{alertname="StatorAlarm"}', value: 1}
  # A rollout restarts a node every four minutes. The leaders that it changes raise no alert.
  - interval: 1m
    input_series:
      - {series: 'stator_group_changes_total{job="stator", instance="a", change="leader"}', values: 0+1x25 25x15}
      - {series: 'process_cpu_seconds_total{job="stator", instance="b"}', values: 1+1x3 1+1x7 1+1x7 1+1x20}
      - {series: 'process_cpu_seconds_total{job="stator", instance="c"}', values: 1+1x7 1+1x7 1+1x7 1+1x16}
    promql_expr_test:
      - eval_time: 40m
        expr: count_over_time(ALERTS{alertstate="firing"}[40m])
        exp_samples: []
