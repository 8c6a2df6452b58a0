import { describe, expect, it, onTestFinished } from 'vitest';
import { PrometheusMetrics } from '../../src/adapters/prometheus-metrics.js';
import type { ReplicaStatus } from '../../src/core/cluster-admin.js';
import { customerModel } from '../../src/core/model/index.js';
import { commitMeter } from '../../src/engines/engine-metrics.js';
import { type RaftNumbers, reportRaft } from '../../src/engines/raft/raft-metrics.js';
import { TrackingMeters } from '../../src/features/tracking/tracking-meters.js';
import { LostWebhooks } from '../../src/features/webhooks/lost-webhooks.js';
import { DeliveryCounts } from '../../src/features/write-keys/delivery-counts.js';
import { CopyFoldCache, FoldCache } from '../../src/partition/read/fold-cache.js';
import type { GossipHealth, GossipMember } from '../../src/ports/membership.js';
import { NODE_METRIC_DEFINITIONS } from '../../src/ports/node-metrics.js';
import { CallMonitor } from '../../src/server/call-monitor.js';
import { ConnectionBudget } from '../../src/server/connection-budget.js';
import { AppendMeters } from '../../src/service/append-meters.js';
import { CallMeters } from '../../src/service/call-meters.js';
import { LongTurns } from '../../src/service/long-turns.js';
import { type NodeNumbers, reportNode } from '../../src/service/report-metrics.js';
import { SlowRequests } from '../../src/service/slow-requests.js';
import { parseExposition, sampleOf } from '../support/exposition.js';
import { ManualClock } from '../support/manual-clock.js';
import { openTestNode, silentLogger } from '../support/open-node.js';
import { seededRandom } from '../support/seeds.js';

const open = () => new PrometheusMetrics({ definitions: NODE_METRIC_DEFINITIONS, ofProcess: false });

function replica(partition: number, role: ReplicaStatus['role'], replicaId = 1): ReplicaStatus {
  const indexes = { term: 7, commitIndex: 100 + partition, appliedIndex: 90 + partition, lagEntries: 3 };
  return { partition, replicaId, role, ...indexes, problem: '', sizeBytes: 0, operations: 0 };
}

function gossiped(health: GossipHealth): GossipMember {
  const addresses = { peerAddress: '127.0.0.1:1', gossipAddress: '127.0.0.1:2' };
  return { nodeId: 'n', clusterId: 'c', zone: '', state: 'active', health, ...addresses };
}

const MAIL = {
  name: 'mail',
  processes: 2,
  appendsBehind: 95,
  behindMs: 96_500,
  waitingCount: 97,
  parkedCount: 98,
};

type Numbers = NodeNumbers & RaftNumbers;

/** Each differs from all others. */
const NUMBERS: Numbers = {
  node: { nodeId: 'n1', clusterId: 'c1', softwareVersion: '1.2.3' },
  isReady: true,
  health: { messageOf: (cause) => (cause === 'disk_slow' ? 'its disk is slow' : undefined) },
  unsteadyNodeIds: ['n2', 'n3'],
  cluster: { members: [{ nodeId: 'n1', status: 'active', health: 'alive' }], partitions: 9 },
  leaderlessPartitions: 4,
  isStoreStopped: true,
  storeFreeBytes: 91,
  backupAgeMs: 1500,
  erasure: { oldestAgeMs: 2500, withinMs: 3500 },
  tls: {
    certificates: [{ option: '--tls-cert', expiresAtMs: 9000, remainingMs: 2000, lifetimeMs: 7000 }],
    refusal: '',
  },
  mailboxes: [1, 5, 2],
  waitingAppendBytes: 1001,
  intake: { waitingEvents: 7, stages: [{ name: 'mask', counts: { passed: 3 } }] },
  consumers: [MAIL],
  retentionHolds: [{ kind: 'consumer', name: 'mail', aggregateType: 'meter', heldMs: 99_500 }],
  foldCache: { hits: 11, misses: 12, sizeBytes: 13 },
  served: { reads: 14, writes: 15 },
  replicas: [replica(0, 'leader'), replica(1, 'follower'), replica(2, 'follower', 4)],
  clusterReplica: replica(0, 'leader'),
  rolledBackPartitionCount: 0,
  movesInProgress: 21,
  raft: { elections: 31, leaderChanges: 32, readRounds: 33 },
  snapshots: { bytesSent: 41, bytesReceived: 42 },
  peers: { framesSent: 51, framesReceived: 52, framesDropped: 53, sentBytes: 54, receivedBytes: 55 },
  gossipMembers: [gossiped('alive'), gossiped('alive'), gossiped('suspect')],
  gossipDatagrams: { received: 61, dropped: 62 },
  proxiedRequests: 71,
  clockAheadMs: -7500,
  model: {
    status: {
      fingerprint: 'f1',
      hasPrevious: true,
      losses: [],
      uniqueIndexes: [],
      unreadable: [],
      failedSegments: [],
      faults: [],
      codeFingerprint: 0,
      failedFolds: [],
      loopingFunctions: [],
    },
    outdatedLookups: { answered: 72, failed: 73 },
  },
  watches: { count: 81, ended: 82 },
};

function scraped(numbers: Partial<Numbers> = {}, metrics = open()): Promise<string> {
  metrics.onScrape((report) => reportNode(report, { ...NUMBERS, ...numbers }));
  metrics.onScrape((report) => reportRaft(report, { ...NUMBERS, ...numbers }));
  return metrics.text();
}

describe('the table of metrics', () => {
  it('keeps to the conventions of Prometheus', () => {
    for (const { name, kind } of NODE_METRIC_DEFINITIONS) {
      expect(name).toMatch(/^ringfold_[a-z]+(_[a-z]+)*$/);
      expect(name.endsWith('_total'), name).toBe(kind === 'counter');
      if (kind === 'histogram') expect(name).toMatch(/_(seconds|bytes)$/);
      // Units are base units, told in full.
      expect(name).not.toMatch(/_(ms|millis|milliseconds|kb|mb|kilobytes)(_|$)/);
    }
  });

  it('explains each metric in a sentence, and each label', () => {
    for (const { name, help, labels } of NODE_METRIC_DEFINITIONS) {
      expect(help, name).toMatch(/^[A-Z0-9].*\.$/);
      expect(help, name).not.toContain('\n');
      for (const [label, values] of Object.entries(labels)) {
        expect(label, name).toMatch(/^[a-z]+$/);
        expect(values, `${name} ${label}`).not.toBe('');
      }
    }
  });

  it('has each name once', () => {
    const names = NODE_METRIC_DEFINITIONS.map(({ name }) => name);
    expect(new Set(names).size).toBe(names.length);
  });

  it('is shown in full, and every metric has a value when every part is there', async () => {
    const metrics = open();
    new CallMeters(metrics, new ManualClock());
    new AppendMeters(new ManualClock()).start(metrics, customerModel);
    const clock = new ManualClock();
    const slowRequests = new SlowRequests(clock, silentLogger, 100);
    new CallMonitor({ metrics, clock, slowRequests }, 'grpc', { methodName: 'Get' }).endUntimed(undefined);
    commitMeter(metrics);
    new LongTurns(new ManualClock(), silentLogger, metrics);
    new TrackingMeters(metrics);
    metrics.onScrape((report) => new ConnectionBudget(1024).scrape(report));
    const node = await openTestNode();
    onTestFinished(() => node.close());
    metrics.onScrape((report) => node.features.scrape(report));
    const deliveries = new DeliveryCounts();
    const key = { name: 'shop', isBrowser: false, key: '', rate: 1, createdAtMs: 0, digest: 'webhook:1' };
    deliveries.retain(new Map([[key.digest, { ...key, webhook: { vendor: 'stripe' } }]]));
    metrics.onScrape((report) => deliveries.scrape(report));
    // The list cannot be read, so the loss stays in memory.
    const streams = { get: () => Promise.reject(new Error('no cluster')) } as never;
    const losses = new LostWebhooks({
      streams,
      clock: new ManualClock(),
      random: seededRandom,
      logger: silentLogger,
    });
    losses.record('shop', 'model', 0);
    metrics.onScrape((report) => losses.scrape(report));
    const shown = parseExposition(await scraped({}, metrics));
    expect([...shown.keys()]).toEqual(NODE_METRIC_DEFINITIONS.map(({ name }) => name));
    for (const { name, kind, help } of NODE_METRIC_DEFINITIONS) {
      expect(shown.get(name)).toMatchObject({ type: kind, help });
      expect(shown.get(name)!.samples.length, name).toBeGreaterThan(0);
    }
  });
});

describe('the numbers of a node', () => {
  it.each<[string, number]>([
    ['ringfold_ready', 1],
    ['ringfold_partitions', 9],
    ['ringfold_leaderless_partitions', 4],
    ['ringfold_store_stopped', 1],
    ['ringfold_store_free_bytes', 91],
    ['ringfold_mailbox_requests', 8],
    ['ringfold_mailbox_requests_longest', 5],
    ['ringfold_waiting_append_bytes', 1001],
    ['ringfold_intake_events', 7],
    ['ringfold_fold_cache_hits_total', 11],
    ['ringfold_fold_cache_misses_total', 12],
    ['ringfold_fold_cache_bytes', 13],
    ['ringfold_moves_in_progress', 21],
    ['ringfold_elections_total', 31],
    ['ringfold_leader_changes_total', 32],
    ['ringfold_read_index_rounds_total', 33],
    ['ringfold_snapshot_sent_bytes_total', 41],
    ['ringfold_snapshot_received_bytes_total', 42],
    ['ringfold_peer_frames_sent_total', 51],
    ['ringfold_peer_frames_received_total', 52],
    ['ringfold_peer_frames_dropped_total', 53],
    ['ringfold_peer_sent_bytes_total', 54],
    ['ringfold_peer_received_bytes_total', 55],
    ['ringfold_gossip_datagrams_received_total', 61],
    ['ringfold_gossip_datagrams_dropped_total', 62],
    ['ringfold_proxied_requests_total', 71],
    ['ringfold_clock_offset_seconds', -7.5],
    ['ringfold_watched_states', 81],
    ['ringfold_watched_states_ended_total', 82],
  ])('%s is %i', async (name, value) => {
    expect(sampleOf(await scraped(), name)).toBe(value);
  });

  it('name the node, and count others by health', async () => {
    const text = await scraped();
    const labels = { node: 'n1', cluster: 'c1', version: '1.2.3' };
    expect(sampleOf(text, 'ringfold_node_info', labels)).toBe(1);
    const healths = ['alive', 'suspect', 'failed', 'left'];
    const counts = healths.map((health) => sampleOf(text, 'ringfold_gossip_members', { health }));
    expect(counts).toEqual([2, 1, 0, 0]);
  });

  it('count a member as down when it is stopped, has failed or is unknown to gossip, until it is removed', async () => {
    const healths = ['alive', 'suspect', 'failed', 'left', 'unknown'] as const;
    const members = [
      ...healths.map((health) => ({ nodeId: health, status: 'active' as const, health })),
      { nodeId: 'drained', status: 'removed', health: 'left' } as const,
    ];
    const text = await scraped({ cluster: { ...NUMBERS.cluster!, members } });
    const values = members.map(({ nodeId }) => sampleOf(text, 'ringfold_member_up', { member: nodeId }));
    expect(values).toEqual([1, 1, 0, 0, 0, undefined]);
  });

  it('tell of each replica, and of roles that none has', async () => {
    const text = await scraped();
    const third = { partition: '2', replica: '4' };
    expect(sampleOf(text, 'ringfold_replica_role', { ...third, role: 'follower' })).toBe(1);
    expect(sampleOf(text, 'ringfold_replica_role', { ...third, role: 'leader' })).toBeUndefined();
    expect(sampleOf(text, 'ringfold_replica_term', third)).toBe(7);
    expect(sampleOf(text, 'ringfold_replica_commit_index', third)).toBe(102);
    expect(sampleOf(text, 'ringfold_replica_applied_index', third)).toBe(92);
    expect(sampleOf(text, 'ringfold_replica_lag_entries', third)).toBe(3);
    expect(sampleOf(text, 'ringfold_replica_term', { partition: 'cluster', replica: '1' })).toBe(7);
    const roles = ['leader', 'follower', 'candidate', 'learner', 'quarantined'];
    expect(roles.map((role) => sampleOf(text, 'ringfold_replicas', { role }))).toEqual([1, 2, 0, 0, 0]);
  });

  it('stand side by side for a quarantined replica and the one that takes its place', async () => {
    const text = await scraped({ replicas: [replica(5, 'quarantined', 1), replica(5, 'learner', 9)] });
    expect(sampleOf(text, 'ringfold_replica_term', { partition: '5', replica: '1' })).toBe(7);
    expect(sampleOf(text, 'ringfold_replica_term', { partition: '5', replica: '9' })).toBe(7);
  });

  it('are left out where nobody counts them', async () => {
    const text = await scraped({ storeFreeBytes: undefined, peers: undefined, gossipDatagrams: undefined });
    for (const name of ['store_free_bytes', 'peer_sent_bytes_total', 'gossip_datagrams_received_total'])
      expect(sampleOf(text, `ringfold_${name}`)).toBeUndefined();
  });

  it('come from the fold cache as it is', async () => {
    const cache = new FoldCache(100_000, 1);
    const states = new CopyFoldCache(cache);
    const state = { revision: 1, stateVersion: 1, recordedAtMs: 1, state: new Uint8Array(10) };
    states.get('ada', 'customer');
    states.set('ada', 'customer', { ...state, current: true });
    states.get('ada', 'customer');
    states.get('ada', 'customer');
    const text = await scraped({ foldCache: cache });
    expect(sampleOf(text, 'ringfold_fold_cache_hits_total')).toBe(2);
    expect(sampleOf(text, 'ringfold_fold_cache_misses_total')).toBe(1);
    expect(sampleOf(text, 'ringfold_fold_cache_bytes')).toBe(cache.sizeBytes);
  });

  it('measure batches in seconds, bytes and rows', async () => {
    const metrics = open();
    const committed = commitMeter(metrics);
    committed(1.5, 2000, 30);
    committed(0.2, 100, 4);
    const text = await metrics.text();
    const within = (le: string) => sampleOf(text, 'ringfold_store_commit_duration_seconds_bucket', { le });
    expect([within('0.0001'), within('0.00025'), within('0.001'), within('0.002')]).toEqual([0, 1, 1, 2]);
    expect(sampleOf(text, 'ringfold_store_batch_bytes_sum')).toBe(2100);
    expect(sampleOf(text, 'ringfold_store_rows_total')).toBe(34);
  });
});

describe('consumers', () => {
  it('have their lag, waiting and parked events', async () => {
    const text = await scraped();
    expect(text).toContain('ringfold_consumer_lag_seconds{consumer="mail"} 96.5');
    expect(text).toContain('ringfold_consumer_lag_appends{consumer="mail"} 95');
    expect(text).toContain('ringfold_consumer_waiting_events{consumer="mail"} 97');
    expect(text).toContain('ringfold_consumer_parked_events{consumer="mail"} 98');
    const holder = { kind: 'consumer', name: 'mail', aggregate: 'meter' };
    expect(sampleOf(text, 'ringfold_retention_held_seconds', holder)).toBe(99.5);
  });

  it('share one label from the 101st on', async () => {
    const text = await scraped({
      consumers: Array.from({ length: 102 }, (_, at) => ({ ...MAIL, name: `c${at}` })),
    });
    expect(text.match(/^ringfold_consumer_parked_events/gm)).toHaveLength(101);
    expect(text).toContain('ringfold_consumer_parked_events{consumer="(others)"} 196');
    expect(text).toContain('ringfold_consumer_lag_seconds{consumer="(others)"} 96.5');
  });
});
