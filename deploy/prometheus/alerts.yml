# Alerts for Ringfold. docs/guides/monitoring.md shows how to load them; alerts.test.yml tests them.
#
# The labels `job` and `namespace` (on Kubernetes) identify a cluster. The name of the job must contain "ringfold".
#
#   critical   requests fail: wake somebody
#   warning    the cluster works, but needs attention today

groups:
  - name: ringfold-availability
    rules:
      - alert: RingfoldClusterDown
        # The range also finds a cluster whose targets have left service discovery, for an hour.
        expr: |
          group by (job, namespace) (last_over_time(up{job=~".*ringfold.*"}[1h]))
          unless on (job, namespace) (up == 1)
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: Prometheus cannot scrape any node of {{ $labels.job }}.
          description: Run `ringfold status`. If the nodes are running, check the token and the network of Prometheus.

      - alert: RingfoldPartitionsWithoutLeader
        # The minimum ignores a single node that is cut off from a working majority.
        expr: min by (job, namespace) (ringfold_leaderless_partitions) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Partitions of {{ $labels.job }} without a leader: {{ $value }}."
          description: Their appends and lookups fail. Start the nodes that are down; `ringfold status` names them.

      - alert: RingfoldNodeDown
        expr: max by (job, namespace, member) (ringfold_member_up) == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.member }} of {{ $labels.job }} is down.
          description: Start it again, or replace it and drain it. `ringfold status` shows its address.

      - alert: RingfoldNodeSick
        expr: ringfold_node_sick == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.instance }} is sick: {{ $labels.cause }}."
          description: Other nodes take over its partitions if they can. `ringfold status` says what to check.

      - alert: RingfoldRolledBack
        expr: ringfold_rolled_back_partitions > 0
        labels:
          severity: critical
        annotations:
          summary: Node {{ $labels.instance }} serves {{ $value }} partitions from an old copy of its data directory.
          description: Later writes and removals there are lost. Repeat them, or restore a newer backup.

      - alert: RingfoldNodeUnsteady
        expr: max by (job, namespace) (ringfold_unsteady_members) > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: A node of {{ $labels.job }} comes and goes.
          description: "`ringfold status` names it. Its log shows whether it restarts, or its disk or network fails."

      - alert: RingfoldClockWrong
        expr: abs(ringfold_clock_offset_seconds) >= 5
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: The clock of node {{ $labels.instance }} differs from those of the others.
          description: Synchronise it with NTP. `ringfold status` says whether the node uses the majority's time meanwhile.

      - alert: RingfoldNodeNotReady
        expr: ringfold_ready == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.instance }} runs, but cannot do its work.
          description: The page /readyz on its metrics port gives the reasons.

      - alert: RingfoldNodeNotScraped
        # RingfoldNodeDown and RingfoldClusterDown cover nodes that have really stopped,
        # except on PostgreSQL, where a stopped node is no longer a member.
        expr: up == 0 and on (job, namespace) (min by (job, namespace) (ringfold_member_up) == 1)
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Prometheus cannot scrape {{ $labels.instance }}, although no member is down.
          description: >-
            Check --metrics-listen and the firewall. If the node was removed, delete its target.
            On PostgreSQL, the node may have stopped: start it again.

      - alert: RingfoldSeveralClustersInOneJob
        expr: count by (job, namespace) (group by (job, namespace, cluster) (ringfold_node_info{cluster!=""})) > 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The nodes of {{ $labels.job }} belong to {{ $value }} clusters.
          description: >-
            An empty node that starts without --join creates a cluster of its own: keep clients away from it.
            If you run several clusters on purpose, give each its own job.

  - name: ringfold-requests
    rules:
      # Only failures of the cluster and its model count. Conflicts and invalid events are answers.
      # Each call is judged by itself, so that frequent lookups do not hide failing reports. The control port and
      # TakeEvents are left out, because `ringfold status` and consumers keep asking for a node that is down.
      # ListSegmentMembers is UNAVAILABLE while a caller waits for a segment's build.
      - alert: RingfoldCallsFailing
        expr: |
          sum by (job, namespace, call) (
            rate(ringfold_calls_total{port!="control", call!="TakeEvents", result=~"UNAVAILABLE|DEADLINE_EXCEEDED|RESOURCE_EXHAUSTED|STORAGE_.+|STAGE_.+|RULE_FAILED|FOLD_FAILED|MODEL_OUTDATED|INTERNAL"}[2m])
            unless rate(ringfold_calls_total{call="ListSegmentMembers", result="UNAVAILABLE"}[2m])
          )
          / sum by (job, namespace, call) (rate(ringfold_calls_total{port!="control"}[2m])) > 0.05
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value | humanizePercentage }} of the {{ $labels.call }} calls to {{ $labels.job }} fail."
          description: Run `ringfold status`. The dashboard shows the error codes, and Ringfold's manual says what to do about each.

  - name: ringfold-storage
    rules:
      - alert: RingfoldStoreStopped
        expr: ringfold_store_stopped == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Node {{ $labels.instance }} cannot write to its disk or database.
          description: >-
            Free some space, or raise the limit of open files. On PostgreSQL, `ringfold status` gives the reason.
            The node resumes by itself.

      - alert: RingfoldDiskAlmostFull
        expr: |
          ringfold_store_free_bytes < 5e9
          or (ringfold_store_free_bytes and predict_linear(ringfold_store_free_bytes[1h], 4 * 3600) < 0)
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The disk of {{ $labels.instance }} will soon be full. It has {{ $value | humanize }}B left.
          description: Enlarge the disk, or add nodes. A node with a full disk refuses appends.

      - alert: RingfoldDiskSlow
        expr: histogram_quantile(0.99, rate(ringfold_store_commit_duration_seconds_bucket[5m])) > 0.25
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: One in 100 disk writes of {{ $labels.instance }} takes more than 250 ms.
          description: Every append waits for a write. Check the disk or the database, and what else uses it.

      - alert: RingfoldErasureLate
        # The age falls after each round, so the range also finds a node that is late in every round.
        # A node that has been down is late only until its first round, which `for` outlasts.
        expr: max_over_time(ringfold_erasure_age_seconds[5m]) > ringfold_erasure_deadline_seconds
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.instance }} has kept removed data for {{ $value | humanizeDuration }}, which is past its deadline.
          description: Run `ringfold status`, and check the node's disk and log. If the node cannot keep up, raise --erase-within-ms.

      - alert: RingfoldReplicaDamaged
        expr: ringfold_replica_role{role="quarantined"}
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.instance }} has a damaged replica of partition {{ $labels.partition }}.
          description: Check the disk. If the cluster does not replace the replica, see `ringfold help recover`.

      - alert: RingfoldTooManyOpenFiles
        expr: process_open_fds / process_max_fds > 0.8 and on (job, instance) ringfold_ready
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its limit of open files.
          description: At the limit, appends fail. Raise it (LimitNOFILE), or find the client that leaks connections.

      - alert: RingfoldConnectionsRefused
        expr: increase(ringfold_refused_connections_total[10m]) > 0
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.instance }} has too many connections, and refuses new ones.
          description: Its log names the port. Find the client that leaks connections, or raise the limit of open files (LimitNOFILE).

  - name: ringfold-replication
    rules:
      - alert: RingfoldReplicaLagging
        # A node that is down lags too, but has its own alert.
        expr: |
          max by (job, namespace, partition) (ringfold_replica_lag_entries) > 10000
          unless on (job, namespace) (ringfold_member_up == 0)
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: A replica of partition {{ $labels.partition }} in {{ $labels.job }} is {{ $value }} entries behind.
          description: Check the disks and the network of the nodes that `ringfold partitions` lists for it.

      - alert: RingfoldLeadersUnstable
        # Each election raises the term of its partition. A rolling restart causes a burst that ends before `for` does.
        expr: |
          max by (job, namespace) (
            max by (job, namespace, partition) (ringfold_replica_term)
            - max by (job, namespace, partition) (ringfold_replica_term offset 10m)
          ) > 5
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: A partition of {{ $labels.job }} had {{ $value }} elections in 10 minutes.
          description: Look for a slow disk, a busy CPU or lost packets. On slow networks, raise --election-timeout-ms.

  - name: ringfold-consumers
    rules:
      - alert: RingfoldConsumerBlocked
        expr: sum by (job, namespace, consumer) (ringfold_consumer_waiting_events) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Consumer {{ $labels.consumer }} of {{ $labels.job }} keeps failing for some customers.
          description: Run `ringfold consumers` to see the errors. Fix the handler, or skip the events.

      - alert: RingfoldConsumerLagging
        expr: max by (job, namespace, consumer) (ringfold_consumer_lag_seconds) > 60
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Consumer {{ $labels.consumer }} of {{ $labels.job }} is {{ $value | humanizeDuration }} behind.
          description: Start more of its processes. If you have retired it, run `ringfold consumers forget`.

      - alert: RingfoldConsumerParkedEvents
        expr: sum by (job, namespace, consumer) (ringfold_consumer_parked_events) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Consumer {{ $labels.consumer }} of {{ $labels.job }} has parked events.
          description: Run `ringfold consumers` to see the errors. Then retry or skip the events.

      - alert: RingfoldRetentionHeld
        expr: max by (job, namespace, kind, name, aggregate) (ringfold_retention_held_seconds) > 3600
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The {{ $labels.kind }} {{ $labels.name }} of {{ $labels.job }} keeps old events of {{ $labels.aggregate }} from being deleted.
          description: Run `ringfold status`. Let it catch up. If you have retired a consumer, run `ringfold consumers forget`.

  - name: ringfold-models
    rules:
      - alert: RingfoldEventsUnreadable
        expr: sum by (job, namespace) (increase(ringfold_outdated_lookups_total{result="failed"}[15m])) > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: Lookups in {{ $labels.job }} fail, because the nodes' models cannot read some stored events.
          description: Run `ringfold status` to see the events. Restart the nodes with the model that wrote them.

      - alert: RingfoldFoldFailed
        expr: max by (job, namespace) (ringfold_failed_folds) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A fold in {{ $labels.job }} fails on stored events, so some states cannot be read.
          description: Run `ringfold status` to see the aggregate and the event, and `ringfold rehearse` to find the streams.

      - alert: RingfoldModelsDiffer
        # A rolling restart has an hour to reach all nodes.
        expr: count by (job, namespace) (group by (job, namespace, fingerprint) (ringfold_model_info)) > 1
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: The nodes of {{ $labels.job }} have {{ $value }} different models.
          description: Run `ringfold status` to see which nodes differ. Restart them with the same model files.

      - alert: RingfoldRolloutUnfinished
        expr: max by (job, namespace) (ringfold_previous_model) > 0
        for: 24h
        labels:
          severity: warning
        annotations:
          summary: Nodes of {{ $labels.job }} have run with --previous-model for a day, so retention is paused.
          description: Finish the rollout or take it back, as Ringfold's guide to changing a model shows.

      - alert: RingfoldSegmentFailed
        expr: max by (job, namespace) (ringfold_failed_segments) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: A segment of {{ $labels.job }} does not fit the model, so nobody enters or leaves it.
          description: Run `ringfold status` to see the segment and the reason. Define it again, or delete it.

  - name: ringfold-certificates
    rules:
      - alert: RingfoldCertificateExpiring
        # As in `ringfold status`: the last fifth of the lifetime, and at most 14 days.
        expr: |
          ringfold_certificate_expiry_timestamp_seconds - time() > 0
          < clamp_max(ringfold_certificate_lifetime_seconds / 5, 14 * 86400)
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: The certificate in {{ $labels.option }} on {{ $labels.instance }} expires in {{ $value | humanizeDuration }}.
          description: Replace the file; no restart is needed. If you have, `ringfold status` says why it is not in use.

      - alert: RingfoldCertificateWarning
        expr: ringfold_certificate_warning == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The TLS files on {{ $labels.instance }} are {{ $labels.kind }}.
          description: The node's log and `ringfold status` say why. Correct the files before you restart the node.

      - alert: RingfoldCertificateExpired
        expr: ringfold_certificate_expiry_timestamp_seconds <= time()
        labels:
          severity: critical
        annotations:
          summary: The certificate in {{ $labels.option }} on {{ $labels.instance }} has expired, so new connections fail.
          description: Replace the file; no restart is needed. If you have, the node's log says why it is not in use.

  - name: ringfold-webhooks
    rules:
      - alert: RingfoldSalesUnfinished
        expr: sum by (job, namespace) (ringfold_unfinished_sales) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Sales in {{ $labels.job }} are unfinished, and may count twice.
          description: "`ringfold status` names the partition that is down, or a sale that cannot move."

      - alert: RingfoldLimitDroppedData
        expr: sum by (job, namespace, limit) (increase(ringfold_limit_drops_total[1h])) > 0
        labels:
          severity: warning
        annotations:
          summary: The limit on {{ $labels.limit }} has dropped data in {{ $labels.job }}.
          description: The node's log says what follows from it, after "a limit was reached".

      - alert: RingfoldWebhooksLost
        # The range keeps the alert firing while a single node restarts.
        expr: max by (job, namespace, key, cause) (last_over_time(ringfold_lost_webhooks[5m])) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Webhooks of the key {{ $labels.key }} are lost ({{ $labels.cause }}).
          description: Run `ringfold status`. It names the period to import, and the command that ends this alert.

  - name: ringfold-backups
    rules:
      - alert: RingfoldBackupTooOld
        expr: min by (job, namespace) (ringfold_backup_age_seconds) > 25 * 3600
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The last good backup of {{ $labels.job }} is {{ $value | humanizeDuration }} old.
          description: Check that `ringfold backup` runs, and read its log.

      - alert: RingfoldNoBackup
        # A new cluster has a day for its first backup. The range keeps that day running while a single node restarts.
        expr: |
          group by (job, namespace) (last_over_time(ringfold_ready[15m]))
          unless on (job, namespace) ringfold_backup_age_seconds
        for: 25h
        labels:
          severity: warning
        annotations:
          summary: Cluster {{ $labels.job }} has never been backed up.
          description: Set up backups. See `ringfold help backup`.
