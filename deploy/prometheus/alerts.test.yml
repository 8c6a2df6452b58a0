# Run with: promtool test rules deploy/prometheus/alerts.test.yml
#
# Each test lists every alert that has fired until `eval_time`, so it also shows that all others were silent.
# Series have one sample a minute: `1x9` is ten samples of 1, `0+60x9` rises by 60 a minute, and `_x9` is a gap.

rule_files: [alerts.yml]
evaluation_interval: 1m

tests:
  - name: a busy cluster and an idle one
    interval: 1m
    input_series:
      - { series: 'up{job="ringfold", instance="a"}', values: 1x60 }
      - { series: 'ringfold_ready{job="ringfold", instance="a"}', values: 1x60 }
      - { series: 'ringfold_node_info{job="ringfold", instance="a", cluster="c1"}', values: 1x60 }
      - { series: 'ringfold_member_up{job="ringfold", instance="a", member="a"}', values: 1x60 }
      - { series: 'ringfold_leaderless_partitions{job="ringfold", instance="a"}', values: 0x60 }
      - { series: 'ringfold_calls_total{job="ringfold", instance="a", call="Append", port="grpc", result="ok"}', values: 0+6000x60 }
      - { series: 'ringfold_calls_total{job="ringfold", instance="a", call="Append", port="grpc", result="REVISION_CONFLICT"}', values: 0+3000x60 }
      - { series: 'ringfold_calls_total{job="ringfold", instance="a", call="Append", port="grpc", result="UNAVAILABLE"}', values: 0+60x60 }
      - { series: 'ringfold_calls_total{job="ringfold", instance="a", call="GetPerson", port="grpc", result="ok"}', values: 0+6000x60 }
      - { series: 'ringfold_calls_total{job="ringfold", instance="a", call="GetPerson", port="grpc", result="NOT_OWNER"}', values: 0+3000x60 }
      - { series: 'ringfold_store_stopped{job="ringfold", instance="a"}', values: 0x60 }
      - { series: 'ringfold_rolled_back_partitions{job="ringfold", instance="a"}', values: 0x60 }
      - { series: 'ringfold_clock_offset_seconds{job="ringfold", instance="a"}', values: 1x60 }
      - { series: 'ringfold_unfinished_sales{job="ringfold", instance="a"}', values: 0x60 }
      - { series: 'ringfold_erasure_age_seconds{job="ringfold", instance="a"}', values: 0x20 55x20 0x18 }
      - { series: 'ringfold_erasure_deadline_seconds{job="ringfold", instance="a"}', values: 60x60 }
      - { series: 'ringfold_failed_folds{job="ringfold", instance="a"}', values: 0x60 }
      - { series: 'ringfold_limit_drops_total{job="ringfold", instance="a", limit="tags"}', values: 3x60 }
      - { series: 'ringfold_lost_webhooks{job="ringfold", instance="a", key="shop", cause="model"}', values: 0x60 }
      - { series: 'ringfold_store_free_bytes{job="ringfold", instance="a"}', values: 50000000000-10000000x60 }
      - { series: 'ringfold_store_commit_duration_seconds_bucket{job="ringfold", instance="a", le="0.25"}', values: 0+999x60 }
      - { series: 'ringfold_store_commit_duration_seconds_bucket{job="ringfold", instance="a", le="0.5"}', values: 0+1000x60 }
      - { series: 'ringfold_store_commit_duration_seconds_bucket{job="ringfold", instance="a", le="+Inf"}', values: 0+1000x60 }
      - { series: 'ringfold_replica_role{job="ringfold", instance="a", partition="0", role="leader"}', values: 1x60 }
      - { series: 'ringfold_replica_term{job="ringfold", instance="a", partition="0"}', values: 900x60 }
      - { series: 'ringfold_replica_lag_entries{job="ringfold", instance="a", partition="0"}', values: 40x60 }
      - { series: 'ringfold_consumer_waiting_events{job="ringfold", instance="a", consumer="mail"}', values: 0x9 2x2 0x47 }
      - { series: 'ringfold_consumer_lag_seconds{job="ringfold", instance="a", consumer="mail"}', values: 2x60 }
      - { series: 'ringfold_consumer_parked_events{job="ringfold", instance="a", consumer="mail"}', values: 0x60 }
      - { series: 'ringfold_retention_held_seconds{job="ringfold", instance="a", kind="consumer", name="mail", aggregate="meter"}', values: 20x60 }
      - { series: 'ringfold_backup_age_seconds{job="ringfold", instance="a"}', values: 84600+60x40 600+60x19 }
      - { series: 'process_open_fds{job="ringfold", instance="a"}', values: 700x60 }
      - { series: 'process_max_fds{job="ringfold", instance="a"}', values: 1024x60 }
      - { series: 'ringfold_certificate_warning{job="ringfold", instance="a", kind="refused"}', values: 0x3 1 0x5 }
      - { series: 'ringfold_refused_connections_total{job="ringfold", instance="a"}', values: 7x10 }

      - { series: 'up{job="ringfold-idle", instance="b"}', values: 1x60 }
      - { series: 'ringfold_node_info{job="ringfold-idle", instance="b", cluster="c2"}', values: 1x60 }
      - { series: 'ringfold_calls_total{job="ringfold-idle", instance="b", call="Append", port="grpc", result="UNAVAILABLE"}', values: 7x60 }
      - { series: 'ringfold_calls_total{job="ringfold-idle", instance="b", call="GetPerson", port="grpc", result="UNAVAILABLE"}', values: 7x60 }
      - { series: 'ringfold_store_commit_duration_seconds_bucket{job="ringfold-idle", instance="b", le="1"}', values: 3x60 }
      - { series: 'ringfold_store_commit_duration_seconds_bucket{job="ringfold-idle", instance="b", le="+Inf"}', values: 3x60 }
    promql_expr_test:
      - expr: &fired group without (alertstate, severity) (last_over_time(ALERTS{alertstate="firing"}[2d]))
        eval_time: 1h
        exp_samples: []

  - name: other services in the same Prometheus fail
    interval: 1m
    input_series:
      - { series: 'up{job="postgres", instance="a"}', values: 0x30 }
      - { series: 'process_open_fds{job="nginx", instance="a"}', values: 1000x30 }
      - { series: 'process_max_fds{job="nginx", instance="a"}', values: 1024x30 }
    promql_expr_test:
      - { expr: *fired, eval_time: 30m, exp_samples: [] }

  - name: a slow rolling restart, in which some node is down for nine minutes on end
    interval: 1m
    input_series:
      - { series: 'up{job="ringfold", instance="a"}', values: 1x9 0x2 1x27 }
      - { series: 'up{job="ringfold", instance="b"}', values: 1x12 0x2 1x24 }
      - { series: 'up{job="ringfold", instance="c"}', values: 1x15 0x2 1x21 }
      - { series: 'ringfold_member_up{job="ringfold", instance="c", member="a"}', values: 1x9 0x2 1x2 stale _x2 1x21 }
      - { series: 'ringfold_member_up{job="ringfold", instance="c", member="b"}', values: 1x12 0x2 stale _x2 1x21 }
      - { series: 'ringfold_member_up{job="ringfold", instance="a", member="c"}', values: 1x9 stale _x2 1x2 0x2 1x21 }
      - { series: 'ringfold_ready{job="ringfold", instance="a"}', values: 1x9 stale _x2 0 1x26 }
      - { series: 'ringfold_leaderless_partitions{job="ringfold", instance="a"}', values: 0x9 stale _x2 8 0x26 }
      - { series: 'ringfold_leaderless_partitions{job="ringfold", instance="c"}', values: 0x15 stale _x2 8 0x20 }
      - { series: 'ringfold_replica_term{job="ringfold", instance="c", partition="0"}', values: 3x9 5x2 7x2 stale _x2 11x21 }
      - { series: 'ringfold_replica_term{job="ringfold", instance="a", partition="0"}', values: 3x9 stale _x2 7x2 9x2 11x21 }
      - { series: 'ringfold_replica_lag_entries{job="ringfold", instance="c", partition="0"}', values: 0x9 90000x5 stale _x2 0x21 }
      - { series: 'ringfold_calls_total{job="ringfold", instance="a", call="Append", port="grpc", result="ok"}', values: 0+600x9 stale _x2 0+600x27 }
      - { series: 'ringfold_calls_total{job="ringfold", instance="a", call="Append", port="grpc", result="UNAVAILABLE"}', values: _x13 5 200x26 }
    promql_expr_test:
      - { expr: *fired, eval_time: 40m, exp_samples: [] }

  - name: a partition is split, and an empty node joins and copies a replica
    interval: 1m
    input_series:
      - { series: 'ringfold_leaderless_partitions{job="ringfold", instance="a"}', values: 0x9 1 0x29 }
      - { series: 'ringfold_replica_term{job="ringfold", instance="a", partition="0"}', values: 50x40 }
      - { series: 'ringfold_replica_term{job="ringfold", instance="a", partition="8"}', values: _x10 50x30 }
      - { series: 'ringfold_replica_term{job="ringfold", instance="d", partition="0"}', values: _x12 0 50x27 }
      - { series: 'ringfold_replica_lag_entries{job="ringfold", instance="a", partition="0"}', values: 0x11 900000x7 0x20 }
      - { series: 'ringfold_node_info{job="ringfold", instance="a", cluster="c1"}', values: 1x40 }
      - { series: 'ringfold_node_info{job="ringfold", instance="e", cluster=""}', values: 1x40 }
    promql_expr_test:
      - { expr: *fired, eval_time: 40m, exp_samples: [] }

  - name: all nodes of one cluster stop, and those of another leave service discovery
    interval: 1m
    input_series:
      - { series: 'up{job="ringfold", namespace="stopped", instance="a"}', values: 1x4 0x20 }
      - { series: 'up{job="ringfold", namespace="stopped", instance="b"}', values: 1x4 0x20 }
      - { series: 'up{job="ringfold", namespace="deleted", instance="c"}', values: 1x4 stale }
      - { series: 'up{job="ringfold", namespace="running", instance="d"}', values: 1x25 }
    promql_expr_test:
      - { expr: *fired, eval_time: 6m, exp_samples: [] }
      - expr: *fired
        eval_time: 25m
        exp_samples:
          - { labels: '{alertname="RingfoldClusterDown", job="ringfold", namespace="stopped"}', value: 1 }
          - { labels: '{alertname="RingfoldClusterDown", job="ringfold", namespace="deleted"}', value: 1 }

  - name: one node of three stays down
    interval: 1m
    input_series:
      - { series: 'up{job="ringfold", instance="a"}', values: 1x30 }
      - { series: 'up{job="ringfold", instance="c"}', values: 1x4 0x25 }
      - { series: 'ringfold_member_up{job="ringfold", instance="a", member="a"}', values: 1x30 }
      - { series: 'ringfold_member_up{job="ringfold", instance="a", member="c"}', values: 1x4 0x25 }
      - { series: 'ringfold_member_up{job="ringfold", instance="b", member="c"}', values: 1x4 0x25 }
      - { series: 'ringfold_member_up{job="ringfold", instance="c", member="c"}', values: 1x4 stale }
      - { series: 'ringfold_replica_lag_entries{job="ringfold", instance="a", partition="0"}', values: 0x4 20000+20000x25 }
    alert_rule_test:
      - alertname: RingfoldNodeDown
        eval_time: 10m
        exp_alerts:
          - exp_labels: { job: ringfold, member: c, severity: warning }
            exp_annotations:
              summary: Node c of ringfold is down.
              description: Start it again, or replace it and drain it. `ringfold status` shows its address.
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples:
          - { labels: '{alertname="RingfoldNodeDown", job="ringfold", member="c"}', value: 1 }

  - name: one cluster loses its majority, and in another one node is cut off
    interval: 1m
    input_series:
      - { series: 'ringfold_leaderless_partitions{job="ringfold-eu", instance="a"}', values: 0x4 8x10 }
      - { series: 'ringfold_leaderless_partitions{job="ringfold-eu", instance="b"}', values: 0x4 stale }
      - { series: 'ringfold_leaderless_partitions{job="ringfold-us", instance="d"}', values: 0x15 }
      - { series: 'ringfold_leaderless_partitions{job="ringfold-us", instance="e"}', values: 0x4 8x10 }
      - { series: 'ringfold_ready{job="ringfold-us", instance="e"}', values: 1x4 0x10 }
      - { series: 'ringfold_member_up{job="ringfold-us", instance="d", member="d"}', values: 1x15 }
      - { series: 'ringfold_member_up{job="ringfold-us", instance="e", member="d"}', values: 1x4 0x10 }
    promql_expr_test:
      - expr: *fired
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="RingfoldPartitionsWithoutLeader", job="ringfold-eu"}', value: 1 }
          - { labels: '{alertname="RingfoldNodeNotReady", job="ringfold-us", instance="e"}', value: 1 }

  - name: a node is sick or unsteady for a moment
    interval: 30s
    input_series:
      - { series: 'ringfold_node_sick{job="ringfold", instance="b", cause="cut_off"}', values: 0x9 1 0x19 }
      - { series: 'ringfold_unsteady_members{job="ringfold", instance="a"}', values: 0x9 1 1 0x18 }
    promql_expr_test:
      - expr: *fired
        eval_time: 15m
        exp_samples: []

  - name: one node stays sick, and another comes and goes
    interval: 30s
    input_series:
      - { series: 'ringfold_node_sick{job="ringfold", instance="a", cause="disk_stalled"}', values: 0x9 1x20 }
      - { series: 'ringfold_unsteady_members{job="ringfold", instance="a"}', values: 0x9 1x20 }
    promql_expr_test:
      - expr: *fired
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="RingfoldNodeSick", job="ringfold", instance="a", cause="disk_stalled"}', value: 1 }
          - { labels: '{alertname="RingfoldNodeUnsteady", job="ringfold"}', value: 1 }

  - name: the only voter of some partitions is started on an old copy
    interval: 1m
    input_series:
      - { series: 'ringfold_rolled_back_partitions{job="ringfold", instance="a"}', values: 0x9 8x6 }
      - { series: 'ringfold_rolled_back_partitions{job="ringfold", instance="b"}', values: 0x15 }
    promql_expr_test:
      - expr: *fired
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="RingfoldRolledBack", job="ringfold", instance="a"}', value: 1 }

  - name: one clock stays behind, one is ahead for a moment, and one is a little ahead
    interval: 30s
    input_series:
      - { series: 'ringfold_clock_offset_seconds{job="ringfold", instance="a"}', values: 0x9 -90x20 }
      - { series: 'ringfold_clock_offset_seconds{job="ringfold", instance="b"}', values: 0x9 90 0x19 }
      - { series: 'ringfold_clock_offset_seconds{job="ringfold", instance="c"}', values: 4x30 }
    promql_expr_test:
      - expr: *fired
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="RingfoldClockWrong", job="ringfold", instance="a"}', value: 1 }

  - name: one target does not answer, and another has created its own cluster
    interval: 1m
    input_series:
      - { series: 'up{job="ringfold", instance="a"}', values: 1x15 }
      - { series: 'up{job="ringfold", instance="b"}', values: 0x15 }
      - { series: 'ringfold_member_up{job="ringfold", instance="a", member="b"}', values: 1x15 }
      - { series: 'ringfold_node_info{job="ringfold", instance="a", cluster="c1"}', values: 1x15 }
      - { series: 'ringfold_node_info{job="ringfold", instance="c", cluster="c2"}', values: 1x15 }
    promql_expr_test:
      - expr: *fired
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="RingfoldNodeNotScraped", job="ringfold", instance="b"}', value: 1 }
          - { labels: '{alertname="RingfoldSeveralClustersInOneJob", job="ringfold"}', value: 1 }

  - name: requests fail in a small cluster beside a large one
    interval: 1m
    input_series:
      - { series: 'ringfold_calls_total{job="ringfold-eu", instance="a", call="Append", port="grpc", result="ok"}', values: 0+540x10 }
      - { series: 'ringfold_calls_total{job="ringfold-eu", instance="b", call="Append", port="grpc", result="STORAGE_FULL"}', values: _ 60+60x9 }
      - { series: 'ringfold_calls_total{job="ringfold-eu", instance="a", call="GetPerson", port="grpc", result="ok"}', values: 0+540x10 }
      - { series: 'ringfold_calls_total{job="ringfold-eu", instance="a", call="GetPerson", port="grpc", result="FOLD_FAILED"}', values: _ 60+60x9 }
      - { series: 'ringfold_calls_total{job="ringfold-eu", instance="a", call="Get", port="grpc", result="ok"}', values: 0+60000x10 }
      - { series: 'ringfold_calls_total{job="ringfold-eu", instance="a", call="TakeEvents", port="grpc", result="UNAVAILABLE"}', values: 0+60x10 }
      - { series: 'ringfold_calls_total{job="ringfold-us", instance="d", call="ListSegmentMembers", port="grpc", result="UNAVAILABLE"}', values: 0+120x10 }
      - { series: 'ringfold_calls_total{job="ringfold-eu", instance="a", call="ListSegmentMembers", port="grpc", result="MODEL_OUTDATED"}', values: 0+120x10 }
      - { series: 'ringfold_calls_total{job="ringfold-eu", instance="a", call="DescribeNode", port="control", result="UNAVAILABLE"}', values: 0+60x10 }
      - { series: 'ringfold_calls_total{job="ringfold-us", instance="d", call="Append", port="grpc", result="ok"}', values: 0+60000x10 }
      - { series: 'ringfold_calls_total{job="ringfold-us", instance="d", call="GetPerson", port="grpc", result="ok"}', values: 0+60000x10 }
    promql_expr_test:
      - expr: *fired
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="RingfoldCallsFailing", job="ringfold-eu", call="Append"}', value: 1 }
          - { labels: '{alertname="RingfoldCallsFailing", job="ringfold-eu", call="GetPerson"}', value: 1 }
          - { labels: '{alertname="RingfoldCallsFailing", job="ringfold-eu", call="ListSegmentMembers"}', value: 1 }

  - name: disks are full, filling, slow or damaged
    interval: 1m
    input_series:
      - { series: 'ringfold_store_stopped{job="ringfold", instance="full"}', values: 1x30 }
      - { series: 'ringfold_store_free_bytes{job="ringfold", instance="full"}', values: 4000000000x30 }
      - { series: 'ringfold_store_free_bytes{job="ringfold", instance="filling"}', values: 100000000000-500000000x30 }
      - { series: 'ringfold_store_commit_duration_seconds_bucket{job="ringfold", instance="slow", le="0.25"}', values: 0+90x30 }
      - { series: 'ringfold_store_commit_duration_seconds_bucket{job="ringfold", instance="slow", le="0.5"}', values: 0+100x30 }
      - { series: 'ringfold_store_commit_duration_seconds_bucket{job="ringfold", instance="slow", le="+Inf"}', values: 0+100x30 }
      - { series: 'ringfold_replica_role{job="ringfold", instance="damaged", partition="3", role="quarantined"}', values: 1x30 }
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples:
          - { labels: '{alertname="RingfoldStoreStopped", job="ringfold", instance="full"}', value: 1 }
          - { labels: '{alertname="RingfoldDiskAlmostFull", job="ringfold", instance="full"}', value: 1 }
          - { labels: '{alertname="RingfoldDiskAlmostFull", job="ringfold", instance="filling"}', value: 1 }
          - { labels: '{alertname="RingfoldDiskSlow", job="ringfold", instance="slow"}', value: 1 }
          - labels: '{alertname="RingfoldReplicaDamaged", job="ringfold", instance="damaged", partition="3", role="quarantined"}'
            value: 1

  - name: a node refuses its changed TLS files
    interval: 1m
    input_series:
      - { series: 'ringfold_certificate_warning{job="ringfold", instance="a", kind="refused"}', values: 1x10 }
    promql_expr_test:
      - expr: *fired
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="RingfoldCertificateWarning", job="ringfold", instance="a", kind="refused"}', value: 1 }

  - name: a node refuses connections
    interval: 1m
    input_series:
      - { series: 'ringfold_refused_connections_total{job="ringfold", instance="a"}', values: 0x4 620x5 }
    promql_expr_test:
      - expr: *fired
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="RingfoldConnectionsRefused", job="ringfold", instance="a"}', value: 1 }

  - name: a node runs out of file descriptors
    interval: 1m
    input_series:
      - { series: 'ringfold_ready{job="ringfold", instance="a"}', values: 1x10 }
      - { series: 'process_open_fds{job="ringfold", instance="a"}', values: 900x10 }
      - { series: 'process_max_fds{job="ringfold", instance="a"}', values: 1024x10 }
    promql_expr_test:
      - expr: *fired
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="RingfoldTooManyOpenFiles", job="ringfold", instance="a"}', value: 1 }

  - name: a replica lags under changing leaders, while another cluster has a node down
    interval: 1m
    input_series:
      - { series: 'ringfold_replica_lag_entries{job="ringfold-eu", instance="a", partition="8"}', values: 20000x9 0x20 }
      - { series: 'ringfold_replica_lag_entries{job="ringfold-eu", instance="b", partition="8"}', values: 0x9 20000x9 0x10 }
      - { series: 'ringfold_replica_term{job="ringfold-eu", instance="a", partition="8"}', values: 1+1x30 }
      - { series: 'ringfold_replica_term{job="ringfold-us", instance="d", partition="8"}', values: 500x30 }
      - { series: 'ringfold_member_up{job="ringfold-us", instance="d", member="e"}', values: 1x9 0x2 1x17 }
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples:
          - { labels: '{alertname="RingfoldReplicaLagging", job="ringfold-eu", partition="8"}', value: 1 }
          - { labels: '{alertname="RingfoldLeadersUnstable", job="ringfold-eu"}', value: 1 }

  - name: consumers are blocked, slow, or have parked events
    interval: 1m
    input_series:
      - { series: 'ringfold_consumer_waiting_events{job="ringfold-eu", instance="a", consumer="mail"}', values: 1x2 0x7 }
      - { series: 'ringfold_consumer_waiting_events{job="ringfold-eu", instance="b", consumer="mail"}', values: 0x2 1x7 }
      - { series: 'ringfold_consumer_waiting_events{job="ringfold-us", instance="d", consumer="mail"}', values: 0x10 }
      - { series: 'ringfold_consumer_lag_seconds{job="ringfold-eu", instance="a", consumer="crm"}', values: 0+60x10 }
      - { series: 'ringfold_consumer_parked_events{job="ringfold-eu", instance="a", consumer="sms"}', values: 1x10 }
    promql_expr_test:
      - expr: *fired
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="RingfoldConsumerBlocked", job="ringfold-eu", consumer="mail"}', value: 1 }
          - { labels: '{alertname="RingfoldConsumerLagging", job="ringfold-eu", consumer="crm"}', value: 1 }
          - { labels: '{alertname="RingfoldConsumerParkedEvents", job="ringfold-eu", consumer="sms"}', value: 1 }

  - name: a consumer holds back retention for hours, and an index for minutes
    interval: 1m
    input_series:
      - { series: 'ringfold_retention_held_seconds{job="ringfold-eu", instance="a", kind="consumer", name="crm", aggregate="meter"}', values: 7200+60x10 }
      - { series: 'ringfold_retention_held_seconds{job="ringfold-eu", instance="a", kind="index", name="serial", aggregate="meter"}', values: 0+60x10 }
    promql_expr_test:
      - expr: *fired
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="RingfoldRetentionHeld", job="ringfold-eu", kind="consumer", name="crm", aggregate="meter"}', value: 1 }

  - name: a cluster rolls a model out
    interval: 1m
    input_series:
      - { series: 'ringfold_model_info{job="ringfold-good", instance="a", fingerprint="new"}', values: 1x90 }
      - { series: 'ringfold_model_info{job="ringfold-good", instance="b", fingerprint="old"}', values: 1x29 stale }
      - { series: 'ringfold_model_info{job="ringfold-good", instance="b", fingerprint="new"}', values: _x30 1x60 }
      - { series: 'ringfold_previous_model{job="ringfold-good", instance="a"}', values: 1x80 0x1400 }
      - { series: 'ringfold_failed_segments{job="ringfold-good", instance="a"}', values: 1x9 0x80 }
      - { series: 'ringfold_outdated_lookups_total{job="ringfold-good", instance="b", result="answered"}', values: 0+60x90 }
      - { series: 'ringfold_outdated_lookups_total{job="ringfold-good", instance="b", result="failed"}', values: 7x90 }
    promql_expr_test:
      - { expr: *fired, eval_time: 24h10m, exp_samples: [] }

  - name: models differ in one cluster, are too old in another, and stay in step one in a third
    interval: 1m
    input_series:
      - { series: 'ringfold_model_info{job="ringfold-mixed", instance="c", fingerprint="old"}', values: 1x90 }
      - { series: 'ringfold_model_info{job="ringfold-mixed", instance="d", fingerprint="new"}', values: 1x90 }
      - { series: 'ringfold_failed_segments{job="ringfold-mixed", instance="c"}', values: 0x90 }
      - { series: 'ringfold_failed_segments{job="ringfold-mixed", instance="d"}', values: 1x90 }
      - { series: 'ringfold_outdated_lookups_total{job="ringfold-back", instance="e", result="failed"}', values: 0x9 1x80 }
      - { series: 'ringfold_previous_model{job="ringfold-stuck", instance="f"}', values: 1x1480 }
    promql_expr_test:
      - expr: *fired
        eval_time: 24h10m
        exp_samples:
          - { labels: '{alertname="RingfoldModelsDiffer", job="ringfold-mixed"}', value: 1 }
          - { labels: '{alertname="RingfoldSegmentFailed", job="ringfold-mixed"}', value: 1 }
          - { labels: '{alertname="RingfoldEventsUnreadable", job="ringfold-back"}', value: 1 }
          - { labels: '{alertname="RingfoldRolloutUnfinished", job="ringfold-stuck"}', value: 1 }

  - name: a fold fails in one cluster, and is soon mended in another
    interval: 1m
    input_series:
      - { series: 'ringfold_failed_folds{job="ringfold-failing", instance="b"}', values: 0x9 1x20 }
      - { series: 'ringfold_failed_folds{job="ringfold-good", instance="c"}', values: 1x2 0x27 }
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples:
          - { labels: '{alertname="RingfoldFoldFailed", job="ringfold-failing"}', value: 1 }

  - name: certificates of an hour and of 90 days are renewed in time
    interval: 1m
    input_series:
      - { series: 'ringfold_certificate_expiry_timestamp_seconds{job="ringfold-hour-good", instance="a", option="--tls-cert"}', values: 3600x39 6000x30 }
      - { series: 'ringfold_certificate_lifetime_seconds{job="ringfold-hour-good", instance="a", option="--tls-cert"}', values: 3600x70 }
      - { series: 'ringfold_certificate_expiry_timestamp_seconds{job="ringfold-long-good", instance="a", option="--tls-cert"}', values: 1296000x70 }
      - { series: 'ringfold_certificate_lifetime_seconds{job="ringfold-long-good", instance="a", option="--tls-cert"}', values: 7776000x70 }
    promql_expr_test:
      - { expr: *fired, eval_time: 70m, exp_samples: [] }

  - name: certificates of an hour and of 90 days are not renewed
    interval: 1m
    input_series:
      - { series: 'ringfold_certificate_expiry_timestamp_seconds{job="ringfold-hour-late", instance="a", option="--tls-cert"}', values: 3600x70 }
      - { series: 'ringfold_certificate_lifetime_seconds{job="ringfold-hour-late", instance="a", option="--tls-cert"}', values: 3600x70 }
      - { series: 'ringfold_certificate_expiry_timestamp_seconds{job="ringfold-long-late", instance="a", option="--tls-cert"}', values: 1123200x70 }
      - { series: 'ringfold_certificate_lifetime_seconds{job="ringfold-long-late", instance="a", option="--tls-cert"}', values: 7776000x70 }
    promql_expr_test:
      - expr: *fired
        eval_time: 45m
        exp_samples:
          - { labels: '{alertname="RingfoldCertificateExpiring", job="ringfold-long-late", instance="a", option="--tls-cert"}', value: 1 }
      - expr: *fired
        eval_time: 70m
        exp_samples:
          - { labels: '{alertname="RingfoldCertificateExpiring", job="ringfold-long-late", instance="a", option="--tls-cert"}', value: 1 }
          - { labels: '{alertname="RingfoldCertificateExpiring", job="ringfold-hour-late", instance="a", option="--tls-cert"}', value: 1 }
          - { labels: '{alertname="RingfoldCertificateExpired", job="ringfold-hour-late", instance="a", option="--tls-cert"}', value: 1 }

  - name: sales are unfinished for a moment, and then for long
    interval: 1m
    input_series:
      - { series: 'ringfold_unfinished_sales{job="ringfold", instance="a"}', values: 0 7 7 0x6 1x10 }
    promql_expr_test:
      - { expr: *fired, eval_time: 9m, exp_samples: [] }
      - expr: *fired
        eval_time: 18m
        exp_samples:
          - { labels: '{alertname="RingfoldSalesUnfinished", job="ringfold"}', value: 1 }

  - name: erasure is stuck, late in every round, late after a restart, and within a longer deadline
    interval: 1m
    input_series:
      - { series: 'ringfold_erasure_age_seconds{job="ringfold", instance="stuck"}', values: 0+60x15 }
      - { series: 'ringfold_erasure_age_seconds{job="ringfold", instance="slow"}', values: 0 40 100 40 100 40 100 40 100 40 100 40 100 40 100 40 }
      - { series: 'ringfold_erasure_age_seconds{job="ringfold", instance="restarted"}', values: 3600 3660 0x13 }
      - { series: 'ringfold_erasure_age_seconds{job="ringfold", instance="patient"}', values: 0+60x15 }
      - { series: 'ringfold_erasure_deadline_seconds{job="ringfold", instance="stuck"}', values: 60x15 }
      - { series: 'ringfold_erasure_deadline_seconds{job="ringfold", instance="slow"}', values: 60x15 }
      - { series: 'ringfold_erasure_deadline_seconds{job="ringfold", instance="restarted"}', values: 60x15 }
      - { series: 'ringfold_erasure_deadline_seconds{job="ringfold", instance="patient"}', values: 3600x15 }
    promql_expr_test:
      - { expr: *fired, eval_time: 9m, exp_samples: [] }
      - expr: *fired
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="RingfoldErasureLate", job="ringfold", instance="stuck"}', value: 1 }
          - { labels: '{alertname="RingfoldErasureLate", job="ringfold", instance="slow"}', value: 1 }

  - name: a tag finds no room
    interval: 1m
    input_series:
      - { series: 'ringfold_limit_drops_total{job="ringfold", instance="a", limit="tags"}', values: 0x10 1x10 }
    promql_expr_test:
      - { expr: *fired, eval_time: 9m, exp_samples: [] }
      - expr: *fired
        eval_time: 18m
        exp_samples:
          - { labels: '{alertname="RingfoldLimitDroppedData", job="ringfold", limit="tags"}', value: 1 }

  - name: two nodes report the same lost webhooks
    interval: 1m
    input_series:
      - { series: 'ringfold_lost_webhooks{job="ringfold", instance="a", key="shop", cause="model"}', values: _x10 2x10 }
      - { series: 'ringfold_lost_webhooks{job="ringfold", instance="b", key="shop", cause="model"}', values: _x10 2x10 }
    promql_expr_test:
      - { expr: *fired, eval_time: 9m, exp_samples: [] }
      - expr: *fired
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="RingfoldWebhooksLost", job="ringfold", key="shop", cause="model"}', value: 1 }

  - name: backups are old in one cluster, missing in one whose node restarts, and good in a third
    interval: 1m
    input_series:
      - { series: 'ringfold_backup_age_seconds{job="ringfold-old", instance="a"}', values: 0+60x1530 }
      - { series: 'ringfold_ready{job="ringfold-none", instance="b"}', values: 1x699 stale _x2 1x827 }
      - { series: 'ringfold_ready{job="ringfold-good", instance="c"}', values: 1x1530 }
      - { series: 'ringfold_backup_age_seconds{job="ringfold-good", instance="c"}', values: 0+60x1439 0+60x90 }
    promql_expr_test:
      - { expr: *fired, eval_time: 24h, exp_samples: [] }
      - expr: *fired
        eval_time: 25h30m
        exp_samples:
          - { labels: '{alertname="RingfoldBackupTooOld", job="ringfold-old"}', value: 1 }
          - { labels: '{alertname="RingfoldNoBackup", job="ringfold-none"}', value: 1 }
