import { SICKNESS_CAUSES } from '../core/sickness.js';
import type { MetricDefinition } from './metrics.js';

const AGGREGATE = { aggregate: 'name in the model, or `(others)`' };
const CONSUMER = { consumer: 'name, or `(others)` after the first 100' };
/** Histogram buckets for reads. A lookup takes a few microseconds from memory, and about a hundred from disk. */
const LOOKUP_SECONDS = [
  0.000_002, 0.000_005, 0.000_01, 0.000_025, 0.000_05, 0.000_1, 0.000_25, 0.000_5, 0.001, 0.002_5, 0.005,
  0.01, 0.025, 0.05, 0.1, 0.25, 1, 5,
];
/**
 * Histogram buckets for writes. An fsync takes a few hundred microseconds on a good SSD, and a few hundred milliseconds
 * on a slow disk.
 */
const WRITE_SECONDS = [
  0.000_1, 0.000_25, 0.000_5, 0.001, 0.002, 0.003, 0.005, 0.01, 0.02, 0.03, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 10,
];
/** Histogram buckets for all calls, from a cached lookup to a call that waits for an election. */
const CALL_SECONDS = [
  0.000_025, 0.000_1, 0.000_25, 0.000_5, 0.001, 0.002_5, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5,
  10, 30,
];
const BATCH_BYTES = [256, 1024, 4096, 16_384, 65_536, 262_144, 1_048_576, 4_194_304, 16_777_216];

const CALL = { call: 'name, such as `GetPerson`' };
const CERTIFICATE = { option: '`--tls-cert`, or `--tls-ca` for its authority that expires last' };
const ADMISSION_QUEUE = { queue: '`reports`, `webhooks` or `tracking`' };
const ERROR_CODE = 'an error code';
const REPLICA = {
  partition: 'number, or `cluster`',
  replica: 'number in its Raft group',
};

/**
 * Every metric of a node. /metrics and docs/reference/metrics.md derive from this table. Alerts depend on the names,
 * so they must not change.
 */
export const NODE_METRICS = {
  nodeInfo: gauge('ringfold_node_info', 'Always 1. The labels identify the node.', {
    node: 'node id',
    cluster: 'cluster id; empty until the node has joined',
    version: 'version of Ringfold',
  }),
  ready: gauge('ringfold_ready', '1 if /readyz answers 200, otherwise 0.'),
  nodeSick: gauge(
    'ringfold_node_sick',
    '1 if the node runs but cannot do its work for this cause, otherwise 0.',
    {
      cause: SICKNESS_CAUSES.map((cause) => `\`${cause}\``).join(', '),
    },
  ),
  unsteadyMembers: gauge(
    'ringfold_unsteady_members',
    'Other members that this node has seen fail several times in a row.',
  ),
  clockOffsetSeconds: gauge(
    'ringfold_clock_offset_seconds',
    "How far this node's own clock is ahead of those of the other nodes. Negative if it is behind.",
  ),
  unfinishedSales: gauge(
    'ringfold_unfinished_sales',
    'Old or blocked marks of sales in the partitions that this node leads. Such a sale may count twice.',
  ),
  unfinishedConsents: gauge(
    'ringfold_unfinished_consents',
    'Customers in the partitions that this node leads whose consents have long waited for a check. An opt-out may not count yet.',
  ),
  memberUp: gauge(
    'ringfold_member_up',
    '1 if this node sees a member running, otherwise 0. Absent once the member is removed.',
    { member: 'node id' },
  ),
  partitions: gauge('ringfold_partitions', 'Partitions of the cluster. Absent until the node has joined.'),
  leaderlessPartitions: gauge(
    'ringfold_leaderless_partitions',
    'Partitions for which this node knows no working leader. Absent until the node has joined.',
  ),
  refusedConnections: counter(
    'ringfold_refused_connections_total',
    'Connections that a gRPC, HTTP or tracking port closed because it had too many, or to keep files free.',
  ),
  certificateWarning: gauge(
    'ringfold_certificate_warning',
    '1 while `ringfold status` has this warning about the TLS files, otherwise 0. Absent without TLS.',
    {
      kind: '`refused` if changed files are not in use, `doubtful` if others may refuse the certificate in use',
    },
  ),
  certificateExpiry: gauge(
    'ringfold_certificate_expiry_timestamp_seconds',
    'When the certificate in use expires. Absent without TLS.',
    CERTIFICATE,
  ),
  certificateLifetime: gauge(
    'ringfold_certificate_lifetime_seconds',
    'Time from the start of its validity to the end. Absent without TLS.',
    CERTIFICATE,
  ),

  modelInfo: gauge('ringfold_model_info', 'Always 1. The label identifies the model.', {
    fingerprint: 'hash of the versions, masks, rules, views and stages in the model files',
  }),
  previousModel: gauge('ringfold_previous_model', '1 if the node runs with `--previous-model`, otherwise 0.'),
  outdatedLookups: counter(
    'ringfold_outdated_lookups_total',
    "Lookups through this node that its model or the owner's could not answer, by result.",
    {
      result: '`answered` (by a node with another model) or `failed`',
    },
  ),
  failedFolds: gauge(
    'ringfold_failed_folds',
    'Event types whose fold has failed on this node, in streams that are not mended yet.',
  ),
  failedSegments: gauge(
    'ringfold_failed_segments',
    "Segments whose conditions do not fit this node's model.",
  ),

  calls: counter(
    'ringfold_calls_total',
    'Calls that callers have made, by any protocol, without their inner steps.',
    {
      ...CALL,
      port: '`grpc`, `control` (gRPC), `http` or `tracking`',
      result: `\`ok\`, or ${ERROR_CODE}`,
    },
  ),
  callSeconds: {
    ...histogram(
      'ringfold_call_duration_seconds',
      'Time from the arrival of a call to its answer, or to the first response of a stream.',
      CALL_SECONDS,
    ),
    labels: CALL,
  },

  appends: counter('ringfold_appends_total', 'Completed appends and value writes, by result.', {
    ...AGGREGATE,
    result: `\`appended\`, \`repeated\` (known append id), or ${ERROR_CODE}`,
  }),
  appendSeconds: histogram(
    'ringfold_append_duration_seconds',
    'Time from the arrival of an append to its answer.',
    WRITE_SECONDS,
  ),
  appendedEvents: counter('ringfold_appended_events_total', 'Events appended.', AGGREGATE),
  trackingRequests: counter('ringfold_tracking_requests_total', 'Requests to the tracking port, by status.', {
    status: 'HTTP status',
  }),
  admissionCalls: gauge('ringfold_admission_calls', 'Reports, webhooks and tracking requests in progress.', {
    ...ADMISSION_QUEUE,
    state: '`running`, or `waiting` for admission',
  }),
  admissionWaitingBytes: gauge(
    'ringfold_admission_waiting_bytes',
    'Size of the calls that wait for admission.',
    ADMISSION_QUEUE,
  ),
  admissionRefusals: counter(
    'ringfold_admission_refusals_total',
    'Calls that were not admitted, and so did nothing.',
    {
      ...ADMISSION_QUEUE,
      reason: '`deadline` (too little time was left), `full`, `cancelled` or `stopping`',
    },
  ),
  trackedMessages: counter(
    'ringfold_tracked_messages_total',
    'Messages in answered tracking requests, by result.',
    {
      result:
        '`stored`, `repeated`, `suppressed` (removed person), `crawler` (dropped), or the reason for a rejection',
    },
  ),
  trackingWarnings: counter(
    'ringfold_tracking_warnings_total',
    'Warnings about tracked messages that were accepted. `ringfold write-key warnings` shows the latest.',
    { reason: 'such as `order-unknown` or `not-stored`' },
  ),
  webhooks: counter('ringfold_webhooks_total', 'Webhooks that vendors have sent to this node, by result.', {
    key: 'name of the write key',
    result:
      '`stored`, `unchanged`, `suppressed`, `ignored`, `unread`, `deletion-request`, `rejected`, `refused` or `postponed`',
  }),
  lostWebhooks: gauge(
    'ringfold_lost_webhooks',
    'Webhooks that were lost, until their finding is dismissed. Each node with a tracking port reports those of the whole cluster.',
    { key: 'name of the write key', cause: 'such as `unavailable` or `model`' },
  ),
  lastWebhook: gauge(
    'ringfold_webhook_last_delivery_timestamp_seconds',
    'When this node last received a webhook with a valid signature, or 0.',
    { key: 'name of the write key' },
  ),
  stageEvents: counter('ringfold_stage_events_total', 'Events that reached a stage of `intake`, by result.', {
    stage: 'name in the model',
    result: '`passed`, `filtered`, `STAGE_FAILED` or `STAGE_UNAVAILABLE`',
  }),
  limitDrops: counter(
    'ringfold_limit_drops_total',
    'Times that a limit has left a fact out, or has forgotten one.',
    {
      limit: 'its name on the page of limits, such as `tags`',
    },
  ),
  intakeEvents: gauge(
    'ringfold_intake_events',
    'Events that are in the stages of `intake` or waiting behind them.',
  ),
  lookups: counter('ringfold_lookups_total', 'Completed lookups, by result.', {
    result: `\`found\`, \`not_found\`, \`removed\`, \`not_modified\`, or ${ERROR_CODE}`,
  }),
  lookupSeconds: histogram(
    'ringfold_lookup_duration_seconds',
    'Time from the arrival of a lookup to its answer.',
    LOOKUP_SECONDS,
  ),
  longTurnSeconds: histogram(
    'ringfold_long_turn_seconds',
    'Delays of at least 50 ms in which the node answered nothing. The log names the work behind them.',
    [0.1, 0.25, 0.5, 1, 5],
  ),
  valueLookups: counter('ringfold_value_lookups_total', 'Completed value lookups, by result.', {
    result: `\`answered\`, or ${ERROR_CODE}`,
  }),
  valueLookupSeconds: histogram(
    'ringfold_value_lookup_duration_seconds',
    'Time from the arrival of a value lookup to its answer.',
    LOOKUP_SECONDS,
  ),
  reads: counter('ringfold_reads_total', 'Completed stream reads, by result.', {
    result: `\`complete\`, \`abandoned\` (by the caller), or ${ERROR_CODE}`,
  }),
  readSeconds: histogram(
    'ringfold_read_duration_seconds',
    'Time spent on a stream read, excluding waits for the caller.',
    LOOKUP_SECONDS,
  ),
  readEvents: counter('ringfold_read_events_total', 'Events returned by stream reads.'),
  removes: counter('ringfold_removes_total', 'Completed removals, by result.', {
    result: `\`removed\`, or ${ERROR_CODE}`,
  }),
  removeSeconds: histogram(
    'ringfold_remove_duration_seconds',
    'Time from the arrival of a removal to its answer.',
    WRITE_SECONDS,
  ),
  customerReads: counter(
    'ringfold_customer_reads_total',
    'Times that this node has read a customer, for a caller, a feature such as tracking, or a background job.',
  ),
  customerWrites: counter(
    'ringfold_customer_writes_total',
    'Writes to a customer that this node has put into its logs, for a caller, a feature or a background job.',
  ),
  segmentEvaluations: counter(
    'ringfold_segment_evaluations_total',
    'Evaluations of a person that keep the lists of members up to date. The scan of a build is not counted.',
  ),
  subscriptions: counter('ringfold_subscriptions_total', 'Ended subscriptions, by result.', {
    result: `\`abandoned\` (by the caller), \`complete\` (by the node), or ${ERROR_CODE}`,
  }),
  subscriptionsOpen: gauge('ringfold_subscriptions_open', 'Open subscriptions.'),
  subscribedEvents: counter('ringfold_subscribed_events_total', 'Events sent to subscribers.'),
  proxiedRequests: counter(
    'ringfold_proxied_requests_total',
    'Requests forwarded to the node that owns the customer.',
  ),
  watchedStates: gauge(
    'ringfold_watched_states',
    'States that this node watches for the near caches of clients.',
  ),
  watchedStatesEnded: counter(
    'ringfold_watched_states_ended_total',
    'Invalidations sent to the near caches of clients.',
  ),

  commitSeconds: histogram(
    'ringfold_store_commit_duration_seconds',
    'Time to write a batch to the store and fsync it.',
    WRITE_SECONDS,
  ),
  commitBytes: histogram(
    'ringfold_store_batch_bytes',
    'Size of the batches written to the store.',
    BATCH_BYTES,
  ),
  commitRows: counter('ringfold_store_rows_total', 'Rows written to or deleted from the store.'),
  storeStopped: gauge(
    'ringfold_store_stopped',
    '1 if the node has stopped writing after a failed write to the store, or cannot use PostgreSQL, otherwise 0.',
  ),
  storeFreeBytes: gauge(
    'ringfold_store_free_bytes',
    'Free space on the disk of the data directory. Absent with `--ephemeral` or `--postgres`.',
  ),
  backupAgeSeconds: gauge(
    'ringfold_backup_age_seconds',
    'Age of the data in the last successful backup, the same on all nodes. Absent before the first backup.',
  ),
  erasureAgeSeconds: gauge(
    'ringfold_erasure_age_seconds',
    "Age of the oldest removal or redaction that is still in this node's files, or on PostgreSQL in the rows of its partitions. 0 if there is none.",
  ),
  erasureDeadlineSeconds: gauge('ringfold_erasure_deadline_seconds', 'The value of `--erase-within-ms`.'),
  mailboxRequests: gauge('ringfold_mailbox_requests', 'Requests waiting in the queues of all partitions.'),
  mailboxRequestsLongest: gauge(
    'ringfold_mailbox_requests_longest',
    'Requests waiting in the longest queue of a partition. The limit is `--mailbox-requests-max`.',
  ),
  waitingAppendBytes: gauge(
    'ringfold_waiting_append_bytes',
    'Size of the appends waiting for an answer. The limit is `--append-bytes-max`.',
  ),
  foldCacheHits: counter('ringfold_fold_cache_hits_total', 'Lookups answered from the fold cache.'),
  foldCacheMisses: counter(
    'ringfold_fold_cache_misses_total',
    'Lookups whose state was read from the store or folded.',
  ),
  foldCacheBytes: gauge('ringfold_fold_cache_bytes', 'Memory used by the fold cache.'),

  replicas: gauge('ringfold_replicas', 'Replicas of partitions on this node, by role.', {
    role: '`leader`, `follower`, `candidate`, `learner` or `quarantined`',
  }),
  replicaRole: gauge('ringfold_replica_role', 'Always 1. The label `role` is the role of the replica.', {
    ...REPLICA,
    role: 'as in `ringfold_replicas`',
  }),
  replicaTerm: gauge('ringfold_replica_term', 'Raft term of a replica.', REPLICA),
  replicaCommitIndex: gauge(
    'ringfold_replica_commit_index',
    'Last log index that the replica knows to be committed.',
    REPLICA,
  ),
  replicaAppliedIndex: gauge(
    'ringfold_replica_applied_index',
    'Last log index that the replica has applied.',
    REPLICA,
  ),
  replicaLag: gauge(
    'ringfold_replica_lag_entries',
    'Log entries by which the slowest replica trails this leader. 0 on other replicas.',
    REPLICA,
  ),
  elections: counter('ringfold_elections_total', 'Elections won by replicas on this node.'),
  leaderChanges: counter('ringfold_leader_changes_total', 'New leaders seen by replicas on this node.'),
  readRounds: counter(
    'ringfold_read_index_rounds_total',
    'Rounds in which this node confirmed its leadership before answering linearizable reads.',
  ),
  movesInProgress: gauge(
    'ringfold_moves_in_progress',
    'Replica moves in progress for partitions led by this node.',
  ),
  rolledBackPartitions: gauge(
    'ringfold_rolled_back_partitions',
    'Partitions that have lost writes within the last day, because this node is their only voter and was started on an old copy of its data directory.',
  ),
  snapshotSentBytes: counter('ringfold_snapshot_sent_bytes_total', 'Snapshot bytes sent.'),
  snapshotReceivedBytes: counter('ringfold_snapshot_received_bytes_total', 'Snapshot bytes received.'),

  consumerProcesses: gauge(
    'ringfold_consumer_processes',
    'Processes of a consumer that receive events from this node.',
    CONSUMER,
  ),
  consumerLagSeconds: gauge(
    'ringfold_consumer_lag_seconds',
    'Age of the oldest event that a consumer has not attempted yet, in partitions led by this node.',
    CONSUMER,
  ),
  consumerLagAppends: gauge(
    'ringfold_consumer_lag_appends',
    'Appends by which a consumer is behind, in partitions led by this node. Large numbers are estimates.',
    CONSUMER,
  ),
  consumerWaitingEvents: gauge(
    'ringfold_consumer_waiting_events',
    'Failed events and timers waiting for a retry, in partitions led by this node.',
    CONSUMER,
  ),
  consumerParkedEvents: gauge(
    'ringfold_consumer_parked_events',
    'Parked events and timers, in partitions led by this node.',
    CONSUMER,
  ),
  retentionHeldSeconds: gauge(
    'ringfold_retention_held_seconds',
    'Time for which a consumer or view has held back retention, in partitions led by this node. Absent if it does not.',
    {
      kind: '`consumer`, `index` or `projection`',
      name: 'its name',
      aggregate: 'the aggregate whose events stay',
    },
  ),

  peerFramesSent: counter(
    'ringfold_peer_frames_sent_total',
    'Frames sent to other nodes. One frame carries many Raft messages.',
  ),
  peerFramesReceived: counter('ringfold_peer_frames_received_total', 'Frames received from other nodes.'),
  peerFramesDropped: counter(
    'ringfold_peer_frames_dropped_total',
    'Frames dropped because the queue to the node was full or the node was unreachable.',
  ),
  peerSentBytes: counter('ringfold_peer_sent_bytes_total', 'Frame bytes sent.'),
  peerReceivedBytes: counter('ringfold_peer_received_bytes_total', 'Frame bytes received.'),
  gossipMembers: gauge('ringfold_gossip_members', 'Other nodes known to gossip, by health.', {
    health: '`alive`, `suspect`, `failed` or `left`',
  }),
  gossipDatagramsReceived: counter('ringfold_gossip_datagrams_received_total', 'Gossip datagrams received.'),
  gossipDatagramsDropped: counter(
    'ringfold_gossip_datagrams_dropped_total',
    'Gossip datagrams dropped: malformed, wrong key, another cluster, or too many at once.',
  ),
};

/** The definitions of all of a node's metrics, as a list. */
export const NODE_METRIC_DEFINITIONS: readonly MetricDefinition[] = Object.values(NODE_METRICS);

function counter<Label extends string = never>(
  name: string,
  help: string,
  labels = {} as Readonly<Record<Label, string>>,
): MetricDefinition<'counter', Label> {
  return { kind: 'counter', name, help, labels, buckets: [] };
}

function gauge<Label extends string = never>(
  name: string,
  help: string,
  labels = {} as Readonly<Record<Label, string>>,
): MetricDefinition<'gauge', Label> {
  return { kind: 'gauge', name, help, labels, buckets: [] };
}

function histogram(
  name: string,
  help: string,
  buckets: readonly number[],
): MetricDefinition<'histogram', never> {
  return { kind: 'histogram', name, help, labels: {}, buckets };
}
