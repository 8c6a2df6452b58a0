import type {
  ConsumerProgress,
  ErasureStatus,
  MemberView,
  NodeView,
  RetentionHold,
} from '../core/cluster-admin.js';
import { SICKNESS_CAUSES } from '../core/sickness.js';
import type { ServedCounts } from '../partition/partition-copy.js';
import type { Report } from '../ports/metrics.js';
import type { NodeHealth } from '../ports/node-health.js';
import { NODE_METRICS } from '../ports/node-metrics.js';
import type { IntakeNumbers } from './intake/intake.js';
import type { ModelReport } from './model-status.js';

/** The numbers that a node's parts keep anyway, at one moment. */
export interface NodeNumbers {
  node: Pick<NodeView, 'nodeId' | 'clusterId' | 'softwareVersion'>;
  isReady: boolean;
  health: Pick<NodeHealth, 'messageOf'>;
  unsteadyNodeIds: readonly string[];
  /** Undefined until the node has joined. */
  cluster: ClusterNumbers | undefined;
  /** Undefined until a backup is recorded. */
  backupAgeMs: number | undefined;
  erasure: Pick<ErasureStatus, 'oldestAgeMs' | 'withinMs'>;
  tls?: NodeView['tls'];
  waitingAppendBytes: number;
  intake: IntakeNumbers;
  consumers: readonly ConsumerProgress[];
  /** Longest first. */
  retentionHolds: readonly RetentionHold[];
  foldCache: { readonly hits: number; readonly misses: number; readonly sizeBytes: number };
  served: Readonly<ServedCounts>;
  proxiedRequests: number;
  clockAheadMs: number;
  model: Pick<ModelReport, 'status' | 'outdatedLookups'>;
  /** States in the near caches of clients. */
  watches: { readonly count: number; readonly ended: number };
}

interface ClusterNumbers {
  members: readonly Pick<MemberView, 'nodeId' | 'status' | 'health'>[];
  partitions: number;
}

/**
 * @limit metrics Consumers with metrics of their own. The rest, in order of name, are reported together as `(others)`.
 */
const REPORTED_CONSUMERS_MAX = 100;

/** @limit metrics Consumers and views that are reported as holding back retention. Only the longest holds are reported. */
const REPORTED_HOLDS_MAX = 100;

/** Answers a scrape with the metrics that every engine shares. */
export function reportNode(report: Report, numbers: NodeNumbers): void {
  const { node, foldCache, watches } = numbers;
  const labels = { node: node.nodeId, cluster: node.clusterId, version: node.softwareVersion };
  report(NODE_METRICS.nodeInfo, 1, labels);
  report(NODE_METRICS.ready, Number(numbers.isReady));
  reportHealth(report, numbers);
  report(NODE_METRICS.clockOffsetSeconds, numbers.clockAheadMs / 1000);
  reportCluster(report, numbers);
  reportTls(report, numbers);
  if (numbers.backupAgeMs !== undefined) report(NODE_METRICS.backupAgeSeconds, numbers.backupAgeMs / 1000);
  report(NODE_METRICS.erasureAgeSeconds, numbers.erasure.oldestAgeMs / 1000);
  report(NODE_METRICS.erasureDeadlineSeconds, numbers.erasure.withinMs / 1000);
  report(NODE_METRICS.waitingAppendBytes, numbers.waitingAppendBytes);
  report(NODE_METRICS.foldCacheHits, foldCache.hits);
  report(NODE_METRICS.foldCacheMisses, foldCache.misses);
  report(NODE_METRICS.foldCacheBytes, foldCache.sizeBytes);
  report(NODE_METRICS.customerReads, numbers.served.reads);
  report(NODE_METRICS.customerWrites, numbers.served.writes);
  reportModel(report, numbers.model);
  reportIntake(report, numbers.intake);
  reportConsumers(report, numbers.consumers);
  reportRetentionHolds(report, numbers.retentionHolds);
  report(NODE_METRICS.proxiedRequests, numbers.proxiedRequests);
  report(NODE_METRICS.watchedStates, watches.count);
  report(NODE_METRICS.watchedStatesEnded, watches.ended);
}

function reportHealth(report: Report, { health, unsteadyNodeIds }: NodeNumbers): void {
  for (const cause of SICKNESS_CAUSES)
    report(NODE_METRICS.nodeSick, Number(health.messageOf(cause) !== undefined), { cause });
  report(NODE_METRICS.unsteadyMembers, unsteadyNodeIds.length);
}

function reportCluster(report: Report, { cluster }: NodeNumbers): void {
  if (cluster === undefined) return;
  for (const { nodeId: member, status, health } of cluster.members)
    if (status !== 'removed')
      report(NODE_METRICS.memberUp, Number(health === 'alive' || health === 'suspect'), { member });
  report(NODE_METRICS.partitions, cluster.partitions);
}

function reportTls(report: Report, { tls }: NodeNumbers): void {
  if (tls === undefined) return;
  report(NODE_METRICS.certificateWarning, tls.refusal ? 1 : 0, { kind: 'refused' });
  report(NODE_METRICS.certificateWarning, tls.doubt ? 1 : 0, { kind: 'doubtful' });
  for (const { option, expiresAtMs, lifetimeMs } of tls.certificates) {
    report(NODE_METRICS.certificateExpiry, expiresAtMs / 1000, { option });
    report(NODE_METRICS.certificateLifetime, lifetimeMs / 1000, { option });
  }
}

function reportModel(report: Report, { status, outdatedLookups }: NodeNumbers['model']): void {
  report(NODE_METRICS.modelInfo, 1, { fingerprint: status.fingerprint });
  report(NODE_METRICS.previousModel, Number(status.hasPrevious));
  report(NODE_METRICS.failedSegments, status.failedSegments.length);
  report(NODE_METRICS.failedFolds, status.failedFolds.length);
  for (const [result, count] of Object.entries(outdatedLookups))
    report(NODE_METRICS.outdatedLookups, count, { result });
}

function reportIntake(report: Report, { waitingEvents, stages }: IntakeNumbers): void {
  report(NODE_METRICS.intakeEvents, waitingEvents);
  for (const { name: stage, counts } of stages)
    for (const [result, count] of Object.entries(counts))
      report(NODE_METRICS.stageEvents, count, { stage, result });
}

function reportRetentionHolds(report: Report, holds: readonly RetentionHold[]): void {
  for (const { kind, name, aggregateType: aggregate, heldMs } of holds.slice(0, REPORTED_HOLDS_MAX))
    report(NODE_METRICS.retentionHeldSeconds, heldMs / 1000, { kind, name, aggregate });
}

function reportConsumers(report: Report, consumers: readonly ConsumerProgress[]): void {
  for (const one of consumers.slice(0, REPORTED_CONSUMERS_MAX)) reportConsumer(report, one.name, [one]);
  if (consumers.length > REPORTED_CONSUMERS_MAX)
    reportConsumer(report, '(others)', consumers.slice(REPORTED_CONSUMERS_MAX));
}

function reportConsumer(report: Report, consumer: string, parts: readonly ConsumerProgress[]): void {
  const sum = (count: Exclude<keyof ConsumerProgress, 'name' | 'neededOptions' | 'unserved'>) =>
    parts.reduce((total, part) => total + part[count], 0);
  const lagMs = parts.reduce((longest, { behindMs }) => Math.max(longest, behindMs), 0);
  report(NODE_METRICS.consumerProcesses, sum('processes'), { consumer });
  report(NODE_METRICS.consumerLagSeconds, lagMs / 1000, { consumer });
  report(NODE_METRICS.consumerLagAppends, sum('appendsBehind'), { consumer });
  report(NODE_METRICS.consumerWaitingEvents, sum('waitingCount'), { consumer });
  report(NODE_METRICS.consumerParkedEvents, sum('parkedCount'), { consumer });
}
