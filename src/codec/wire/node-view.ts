import type {
  ConsumerProgress,
  DatabaseStatus,
  DerivedStatus,
  ModelStatus,
  NodeView,
  ReplicaStatus,
  StalledJob,
} from '../../core/cluster-admin.js';
import type { TlsStatus } from '../../lib/certificate-status.js';
import { ringfold } from '../generated/messages.js';
import { coding } from '../method.js';
import { describeNodeRequestFromWire, describeNodeRequestToWire } from './admin-requests.js';
import { enumCoding } from './enum-coding.js';
import { modelSummaryFromWire, modelSummaryToWire } from './model-summary.js';

const { Role } = ringfold.v1.ReplicaStatus;

const roles = enumCoding<ReplicaStatus['role']>('role of a replica', {
  leader: Role.ROLE_LEADER,
  follower: Role.ROLE_FOLLOWER,
  candidate: Role.ROLE_CANDIDATE,
  learner: Role.ROLE_LEARNER,
  quarantined: Role.ROLE_QUARANTINED,
});

function nodeViewToWire(view: NodeView): ringfold.v1.IDescribeNodeResponse {
  const { nodeId, clusterId, softwareVersion, movesInProgress } = view;
  return {
    nodeId,
    clusterId,
    softwareVersion,
    movesInProgress,
    replicas: view.replicas.map((replica) => ({ ...replica, role: roles.toWire(replica.role) })),
    model: modelSummaryToWire(view.model),
    derived: view.derived as DerivedStatus[],
    modelStatus: view.modelStatus && modelStatusToWire(view.modelStatus),
    portsLack: view.portsLack?.slice(),
    consumers: view.consumers?.slice(),
    stalledJobs: view.stalledJobs?.slice(),
    tls: view.tls && { ...view.tls, certificates: view.tls.certificates.slice() },
    database: view.database && { ...view.database, warnings: view.database.warnings.slice() },
  };
}

/** @throws INTERNAL for a role of a newer protocol */
function nodeViewFromWire(message: ringfold.v1.DescribeNodeResponse): NodeView {
  const { nodeId, clusterId, softwareVersion, movesInProgress } = message;
  return {
    nodeId,
    clusterId,
    softwareVersion,
    movesInProgress,
    replicas: message.replicas.map(replicaStatusFromWire),
    model: modelSummaryFromWire(message.model),
    derived: message.derived.map(derivedStatusFromWire),
    ...(message.portsLack.length > 0 && { portsLack: message.portsLack }),
    ...(message.consumers.length > 0 && { consumers: message.consumers.map(consumerProgressFromWire) }),
    ...(message.stalledJobs.length > 0 && { stalledJobs: message.stalledJobs.map(stalledJobFromWire) }),
    ...(message.modelStatus && { modelStatus: modelStatusFromWire(message.modelStatus) }),
    ...(message.tls && { tls: tlsStatusFromWire(message.tls) }),
    ...(message.database && { database: databaseStatusFromWire(message.database) }),
  };
}

function tlsStatusFromWire(message: ringfold.v1.ITlsStatus): TlsStatus {
  const { certificates, refusal } = message as ringfold.v1.TlsStatus;
  return {
    refusal,
    certificates: certificates.map(({ option, expiresAtMs, remainingMs, lifetimeMs }) => ({
      option,
      expiresAtMs: Number(expiresAtMs),
      remainingMs: Number(remainingMs),
      lifetimeMs: Number(lifetimeMs),
    })),
  };
}

function modelStatusToWire({
  losses,
  unreadable,
  failedSegments,
  faults,
  ...others
}: ModelStatus): ringfold.v1.IModelStatus {
  return {
    ...others,
    losses: [...losses],
    unreadable: [...unreadable],
    failedSegments: [...failedSegments],
    faults: [...faults],
  };
}

function modelStatusFromWire(message: ringfold.v1.IModelStatus): ModelStatus {
  const { fingerprint, hasPrevious, losses, unreadable, failedSegments, faults } =
    message as ringfold.v1.ModelStatus;
  return {
    fingerprint,
    hasPrevious,
    losses,
    unreadable: unreadable.map(({ aggregate, event, version, failedLookups }) => ({
      aggregate,
      event,
      version,
      failedLookups,
    })),
    failedSegments: failedSegments.map(({ name, reason }) => ({ name, reason })),
    faults: faults.map(({ keyName, isBrowser, cause, failures, lastAtMs, lostSinceMs }) => ({
      keyName,
      isBrowser,
      cause,
      failures,
      lastAtMs,
      lostSinceMs,
    })),
  };
}

function databaseStatusFromWire(message: ringfold.v1.IDatabaseStatus): DatabaseStatus {
  const { location, problem, warnings } = message as ringfold.v1.DatabaseStatus;
  return { location, problem, warnings };
}

function consumerProgressFromWire(message: ringfold.v1.IConsumerProgress): ConsumerProgress {
  const { name, processes, appendsBehind, behindMs, waitingCount, parkedCount } =
    message as ringfold.v1.ConsumerProgress;
  return { name, processes, appendsBehind, behindMs, waitingCount, parkedCount };
}

function stalledJobFromWire(stalled: ringfold.v1.IStalledJob): StalledJob {
  const { job, partition, failingMs, message } = stalled as ringfold.v1.StalledJob;
  return { job, partition, failingMs, message };
}

function derivedStatusFromWire(message: ringfold.v1.IDerivedStatus): DerivedStatus {
  return {
    kind: message.kind === 'index' ? 'index' : 'projection',
    name: message.name ?? '',
    version: message.version ?? 0,
    partitions: message.partitions ?? 0,
    countedPercent: message.countedPercent ?? 0,
    failures: message.failures ?? 0,
    lastFailure: message.lastFailure ?? '',
    isChanged: message.isChanged ?? false,
    slowestMs: message.slowestMs ?? 0,
    clashes: message.clashes ?? 0,
    clashingKey: message.clashingKey ?? '',
  };
}

function replicaStatusFromWire(message: ringfold.v1.ReplicaStatus): ReplicaStatus {
  const { partition, replicaId, term, commitIndex, appliedIndex, lagEntries, problem } = message;
  const { sizeBytes, operations } = message;
  return {
    partition,
    replicaId,
    term,
    commitIndex,
    appliedIndex,
    lagEntries,
    problem,
    sizeBytes,
    operations,
    role: roles.fromWire(message.role),
    ...(message.isBeingRestored && { isBeingRestored: true }),
  };
}

export const describeNodeCodec = {
  request: coding(ringfold.v1.DescribeNodeRequest, describeNodeRequestToWire, describeNodeRequestFromWire),
  response: coding(ringfold.v1.DescribeNodeResponse, nodeViewToWire, nodeViewFromWire),
};
