import { CLUSTER_ADMIN_SERVICE } from '../../../codec/cluster-admin-service.js';
import { encodePeerRequest } from '../../../codec/peer-request.js';
import type { BackupAdmin } from '../../../core/backup-admin.js';
import type { ClusterCommand } from '../../../core/cluster/commands.js';
import type { Placement } from '../../../core/cluster/placement.js';
import type { ClusterRecord } from '../../../core/cluster/record.js';
import type {
  ClusterAdmin,
  ClusterView,
  LastBackup,
  MemberEvent,
  MemberView,
  MoveRequest,
  NodeView,
  PartitionView,
  RecordBackupRequest,
  ReplicaStatus,
  SnapshotPiece,
  SnapshotRequest,
  SplitRequest,
  SplitView,
  TopologyUpdate,
  UpgradeRequest,
  UpgradeView,
} from '../../../core/cluster-admin.js';
import type { CallContext } from '../../../core/customer-store.js';
import { RingfoldError } from '../../../core/errors.js';
import { FEATURE_LEVEL, FEATURE_LEVELS } from '../../../core/feature-levels.js';
import type { ModelSummary } from '../../../core/model/model-summary.js';
import { WakeUp } from '../../../lib/wake-up.js';
import type { Clock } from '../../../ports/clock.js';
import type { Membership } from '../../../ports/membership.js';
import type { PeerTransport } from '../../../ports/peer-transport.js';
import { CLUSTER_GROUP, groupOf, partitionOf } from '../../../service/partition-directory.js';
import type { GroupRuntime } from '../replica/group-runtime.js';
import { PartitionMachine } from '../replica/partition-machine.js';
import type { Replica } from '../replica/replica.js';
import { softwareLevels } from './software-levels.js';

export interface NodeAdminOptions {
  nodeId: string;
  softwareVersion: string;
  model: ModelSummary;
  clock: Clock;
  groups: GroupRuntime;
  membership: Membership;
  peers: PeerTransport;
  record: () => ClusterRecord | undefined;
  placement: () => Placement;
  movesInProgress: () => number;
  /** Undefined: the data ports listen on loopback. */
  publicPorts: { hasTls: boolean; needsCertificates: boolean } | undefined;
  /** Indexes and projections worth telling of. */
  derived: () => NodeView['derived'];
  consumers: () => NodeView['consumers'];
  /** Resolves when `derived` tells of clashes as they are now, or that takes long. */
  countClashes: () => Promise<void>;
  propose: (command: ClusterCommand) => Promise<void>;
  /** Rejects if the cluster lacks the feature level. */
  requireLevel: (featureLevel: number, what: string) => Promise<void>;
  /** Resolves when the running nodes know the feature level. */
  awaitLevel: (featureLevel: number) => Promise<void>;
  transferLeaderHere: (group: number, toNodeId: string) => Promise<void>;
  /** Resolves when the cluster has agreed on it. @param atHash undefined: to be chosen */
  split: (partition: number, atHash: number | undefined) => Promise<SplitView>;
  /** Resolves when the cluster has agreed on it. */
  move: (partition: number, fromNodeId: string, toNodeId: string) => Promise<void>;
  /** Calls the listener after each change of the record; returns how to stop that. */
  followRecord: (listener: () => void) => () => void;
  /** Of a replica on this node. @throws NOT_OWNER when there is none */
  snapshotHere: (request: SnapshotRequest) => AsyncIterable<SnapshotPiece>;
  backups: BackupAdmin;
  stopping: AbortSignal;
}

/** The call by which nodes ask each other how they are doing: that of operators. */
export const DESCRIPTION_QUESTION = 'DescribeNode';
/** The call by which nodes ask each other for a snapshot: that of operators. */
export const SNAPSHOT_QUESTION = 'Snapshot';
/** @limit control Partition snapshots that a node serves at a time. `RESOURCE_EXHAUSTED`. */
const SNAPSHOTS_AT_ONCE_MAX = 4;
const SNAPSHOT_RETRY_AFTER_MS = 1000;
const TRANSFER_POLL_MS = 20;
/**
 * A transfer either completes within an election timeout or has to be requested again.
 * @limit cluster Time to transfer a leader. `UNAVAILABLE`. Try again.
 */
const TRANSFER_MS_MAX = 5000;

/** What this node tells operators and clients about the cluster, and the changes that operators ask for. */
export class NodeAdmin implements ClusterAdmin {
  readonly backups: BackupAdmin;
  private readonly options: NodeAdminOptions;
  /** Grows with every change of what this node knows. */
  private version = 0;
  private readonly watchers = new Set<() => void>();
  private openSnapshots = 0;

  constructor(options: NodeAdminOptions) {
    this.options = options;
    this.backups = options.backups;
    const changed = () => {
      this.version++;
      for (const ring of this.watchers) ring();
    };
    options.groups.table.follow(changed);
    options.membership.follow(changed);
    options.followRecord(changed);
  }

  async describeCluster(): Promise<ClusterView> {
    const { nodeId } = this.options;
    const { clusterId, replicationFactor, featureLevel } = this.record();
    const { version, lastBackup } = this;
    return {
      clusterId,
      nodeId,
      version,
      replicationFactor,
      featureLevel,
      members: this.members(),
      partitions: this.partitions(),
      ...(lastBackup && { lastBackup }),
    };
  }

  get lastBackup(): LastBackup | undefined {
    const backup = this.options.record()?.lastBackup;
    return (
      backup && { ...backup, ageMs: Math.max(0, Math.floor(this.options.clock.nowMs()) - backup.takenAtMs) }
    );
  }

  async recordBackup({ clusterId, backup }: RecordBackupRequest): Promise<void> {
    const { clock, propose, requireLevel } = this.options;
    const ownId = this.record().clusterId;
    if (clusterId !== ownId)
      throw new RingfoldError('INVALID_ARGUMENT', `this is cluster ${ownId}, not the one that was backed up`);
    await requireLevel(FEATURE_LEVELS.rowBackups, 'remember its backups');
    // A time in the future would keep the age at 0, and an alert silent.
    const takenAtMs = Math.min(backup.takenAtMs, Math.floor(clock.nowMs()));
    await propose({ kind: 'record_backup', backup: { ...backup, takenAtMs } });
  }

  async describeNode(context: CallContext, otherNodeId?: string): Promise<NodeView> {
    if (otherNodeId === undefined || otherNodeId === this.options.nodeId) {
      await this.options.countClashes();
      return this.describeThisNode();
    }
    const { clusterId, members } = this.record();
    if (!members.some(({ nodeId }) => nodeId === otherNodeId))
      throw new RingfoldError('INVALID_ARGUMENT', `cluster ${clusterId} has no node ${otherNodeId}`);
    const { describeNode } = CLUSTER_ADMIN_SERVICE;
    const request = encodePeerRequest({
      ...{ kind: 'customer_call', method: DESCRIPTION_QUESTION },
      ...{ request: describeNode.requestSerialize({}), principal: context.principal },
    });
    return describeNode.responseDeserialize(
      await this.options.peers.call({ nodeId: otherNodeId }, request, context),
    );
  }

  describeThisNode(): NodeView {
    const { nodeId, softwareVersion, model, groups, movesInProgress, record } = this.options;
    return {
      nodeId,
      clusterId: record()?.clusterId ?? '',
      softwareVersion,
      replicas: [...groups.replicas.all()].filter(({ group }) => group !== CLUSTER_GROUP).map(statusOf),
      movesInProgress: movesInProgress(),
      model,
      derived: this.options.derived(),
      consumers: this.options.consumers(),
      ...this.exposure(),
    };
  }

  private exposure(): Pick<NodeView, 'portsLack'> {
    const { publicPorts, record } = this.options;
    if (publicPorts === undefined) return {};
    const isOpen = !publicPorts.needsCertificates && record()?.accounts.length === 0;
    return { portsLack: [...(isOpen ? ['access control'] : []), ...(publicPorts.hasTls ? [] : ['TLS'])] };
  }

  async *watchTopology(context: CallContext): AsyncIterable<TopologyUpdate> {
    let known = new Map<string, string>();
    for await (const version of this.versions(context)) {
      const { clusterId } = this.record();
      const isComplete = known.size === 0;
      const now = new Map<string, string>();
      const isNew = (key: string, value: object) => {
        const text = JSON.stringify(value);
        now.set(key, text);
        return known.get(key) !== text;
      };
      const members = this.members().filter((member) => isNew(`m ${member.nodeId}`, member));
      const partitions = this.partitions().filter((row) => isNew(`p ${row.partition}`, row));
      known = now;
      if (isComplete || members.length > 0 || partitions.length > 0)
        yield { clusterId, version, isComplete, members, partitions };
    }
  }

  async *watchMembers(context: CallContext): AsyncIterable<MemberEvent> {
    const known = new Map<string, MemberEvent['kind']>();
    for await (const _ of this.versions(context)) {
      for (const member of this.members()) {
        const kind = eventFor(member, known.get(member.nodeId));
        if (kind === undefined) continue;
        known.set(member.nodeId, kind);
        yield { kind, member };
      }
    }
  }

  async transferLeader(partition: number, toNodeId: string, context: CallContext): Promise<void> {
    const { clock } = this.options;
    this.checkPartition(partition);
    const group = groupOf(partition);
    const endsAtMs = clock.monotonicMs() + TRANSFER_MS_MAX;
    try {
      await this.transfer(group, toNodeId, {
        ...context,
        deadlineMs: Math.min(context.deadlineMs, endsAtMs),
      });
    } catch (thrown) {
      const error = RingfoldError.from(thrown);
      if (error.code !== 'DEADLINE_EXCEEDED' || context.deadlineMs <= endsAtMs) throw error;
      const message = `node ${toNodeId} did not become the leader within ${TRANSFER_MS_MAX} ms; try again`;
      throw new RingfoldError('UNAVAILABLE', message);
    }
  }

  async drain(nodeId: string): Promise<void> {
    await this.options.propose({ kind: 'drain', nodeId });
  }

  async undrain(nodeId: string): Promise<void> {
    await this.options.propose({ kind: 'undrain', nodeId });
  }

  async upgrade({ checkOnly }: UpgradeRequest, context: CallContext): Promise<UpgradeView> {
    const { propose } = this.options;
    const { featureLevel, members } = this.record();
    const present = members.filter(({ status }) => status === 'active' || status === 'draining');
    const levels = await softwareLevels(
      present,
      { ...this.options, ownNodeId: this.options.nodeId },
      context,
    );
    const inTheWay = this.members().flatMap((member) => {
      const featureLevelMax = levels.get(member.nodeId) ?? FEATURE_LEVEL;
      return featureLevelMax < FEATURE_LEVEL ? [{ ...member, featureLevelMax }] : [];
    });
    const view = { featureLevel, featureLevelMax: FEATURE_LEVEL, inTheWay };
    if (checkOnly || inTheWay.length > 0 || featureLevel >= FEATURE_LEVEL) return view;
    for (const member of present) {
      const featureLevelMax = levels.get(member.nodeId) ?? member.featureLevelMax;
      // One that was just started may not have told the record yet, which decides.
      if (featureLevelMax > member.featureLevelMax)
        await propose({ kind: 'update_member', member: { ...member, featureLevelMax } });
    }
    await propose({ kind: 'raise_feature_level', featureLevel: FEATURE_LEVEL });
    await this.options.awaitLevel(FEATURE_LEVEL);
    return { ...view, featureLevel: FEATURE_LEVEL };
  }

  async splitPartition({ partition, atHash }: SplitRequest): Promise<SplitView> {
    this.checkPartition(partition);
    return await this.options.split(partition, atHash);
  }

  async movePartition({ partition, fromNodeId, toNodeId }: MoveRequest): Promise<void> {
    this.checkPartition(partition);
    const placed = this.options.placement()[partition] ?? [];
    const refuse = (message: string) => new RingfoldError('INVALID_ARGUMENT', message);
    if (!placed.includes(fromNodeId)) {
      const holders = placed.join(' and ');
      throw refuse(`node ${fromNodeId} has no replica of partition ${partition}: it is on ${holders}`);
    }
    if (placed.includes(toNodeId))
      throw refuse(
        `node ${toNodeId} has a replica of partition ${partition} already: choose a node without one, or add a node`,
      );
    await this.options.move(partition, fromNodeId, toNodeId);
  }

  async *snapshot(request: SnapshotRequest, context: CallContext): AsyncIterable<SnapshotPiece> {
    const { partition } = request;
    this.checkPartition(partition);
    const { groups, nodeId, peers } = this.options;
    let hasBegun = false;
    try {
      for await (const chunk of this.snapshotHere(request, context)) {
        hasBegun = true;
        yield chunk;
      }
      return;
    } catch (thrown) {
      const error = RingfoldError.from(thrown);
      const leader = groups.table.leaderNodeId(groupOf(partition));
      const isElsewhere = error.code === 'NOT_OWNER' || error.code === 'STORAGE_DAMAGED';
      if (hasBegun || !isElsewhere || leader === undefined || leader === nodeId) throw error;
      const { snapshot } = CLUSTER_ADMIN_SERVICE;
      const asked = encodePeerRequest({
        ...{ kind: 'customer_call', method: SNAPSHOT_QUESTION },
        ...{ request: snapshot.requestSerialize(request), principal: context.principal },
      });
      const { deadlineMs, signal } = context;
      for await (const chunk of peers.stream({ nodeId: leader }, asked, { deadlineMs, signal, isBulk: true }))
        yield snapshot.responseDeserialize(chunk);
    }
  }

  /** For another node, which passes it on. */
  async *serveSnapshot(bytes: Uint8Array, context: Pick<CallContext, 'signal' | 'deadlineMs'>) {
    const { snapshot } = CLUSTER_ADMIN_SERVICE;
    const request = snapshot.requestDeserialize(Buffer.from(bytes));
    if (request instanceof RingfoldError) throw request;
    for await (const chunk of this.snapshotHere(request, context)) yield snapshot.responseSerialize(chunk);
  }

  private async *snapshotHere(
    request: SnapshotRequest,
    context: Pick<CallContext, 'signal' | 'deadlineMs'>,
  ): AsyncIterable<SnapshotPiece> {
    if (this.openSnapshots >= SNAPSHOTS_AT_ONCE_MAX) {
      const message = `a node gives at most ${SNAPSHOTS_AT_ONCE_MAX} snapshots at a time; wait until one has ended`;
      throw new RingfoldError('RESOURCE_EXHAUSTED', message, { retryAfterMs: SNAPSHOT_RETRY_AFTER_MS });
    }
    this.openSnapshots++;
    try {
      for await (const chunk of this.options.snapshotHere(request)) {
        this.checkGoingOn(context);
        yield chunk;
      }
    } finally {
      this.openSnapshots--;
    }
  }

  private checkPartition(partition: number): void {
    const count = this.record().partitions.length;
    if (partition >= 0 && partition < count) return;
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      `there is no partition ${partition}; this cluster has 0 to ${count - 1}`,
    );
  }

  private async transfer(group: number, toNodeId: string, context: CallContext): Promise<void> {
    const { groups, nodeId, peers, clock } = this.options;
    const leader = groups.table.leaderNodeId(group);
    if (leader === toNodeId) return;
    if (leader === undefined)
      throw new RingfoldError('UNAVAILABLE', 'the partition has no leader at the moment');
    if (leader === nodeId) await this.options.transferLeaderHere(group, toNodeId);
    else {
      const request = encodePeerRequest({ kind: 'transfer', group, toNodeId });
      await peers.call({ nodeId: leader }, request, context);
    }
    while (groups.table.leaderNodeId(group) !== toNodeId) {
      this.checkGoingOn(context);
      await new Promise<void>((resolve) => clock.schedule(TRANSFER_POLL_MS, resolve));
    }
  }

  private record(): ClusterRecord {
    const record = this.options.record();
    if (record !== undefined) return record;
    throw new RingfoldError('UNAVAILABLE', 'the node does not belong to a cluster yet; it is joining');
  }

  private members(): MemberView[] {
    const { nodeId: ownNodeId, membership, groups, record } = this.options;
    const gossip = new Map(membership.members().map((one) => [one.nodeId, one.health]));
    const leaders = new Map<string, number>();
    const replicas = new Map<string, number>();
    const count = (counts: Map<string, number>, nodeId: string) =>
      counts.set(nodeId, (counts.get(nodeId) ?? 0) + 1);
    for (const partition of record()?.partitions.keys() ?? []) {
      const news = groups.table.get(groupOf(partition));
      if (news === undefined) continue;
      count(leaders, news.leaderNodeId);
      for (const { nodeId } of news.configuration.replicas) count(replicas, nodeId);
    }
    return (record()?.members ?? []).map(({ nodeId, addresses, zone, status, featureLevelMax }) => ({
      nodeId,
      addresses,
      zone,
      status,
      health: nodeId === ownNodeId ? 'alive' : (gossip.get(nodeId) ?? 'unknown'),
      leaders: leaders.get(nodeId) ?? 0,
      replicas: replicas.get(nodeId) ?? 0,
      featureLevelMax,
    }));
  }

  private partitions(): PartitionView[] {
    const { groups, placement } = this.options;
    const placed = placement();
    return this.record().partitions.flatMap(({ start, end }, partition) => {
      // One that is still to be split off: it has no customers.
      if (start === end) return [];
      const news = groups.table.get(groupOf(partition));
      return {
        partition,
        start,
        end,
        leaderNodeId: news?.leaderNodeId || undefined,
        term: news?.term ?? 0,
        configurationIndex: news?.configurationIndex ?? 0,
        replicas: (news?.configuration.replicas ?? []).map(({ nodeId, id, role }) => ({
          nodeId,
          replicaId: id,
          role,
        })),
        placement: placed[partition] ?? [],
      };
    });
  }

  /** The version now, then each later one, until the caller goes or the node stops. */
  private async *versions(context: CallContext): AsyncGenerator<number> {
    const wakeUp = new WakeUp();
    const ring = () => wakeUp.ring();
    const { clock, stopping } = this.options;
    this.watchers.add(ring);
    context.signal?.addEventListener('abort', ring);
    stopping.addEventListener('abort', ring);
    const delayMs = context.deadlineMs - clock.monotonicMs();
    const cancel = Number.isFinite(delayMs) ? clock.schedule(Math.max(0, delayMs), ring) : () => undefined;
    try {
      for (;;) {
        wakeUp.reset();
        if (context.signal?.aborted) return;
        this.checkGoingOn(context);
        yield this.version;
        await wakeUp.rung();
      }
    } finally {
      cancel();
      this.watchers.delete(ring);
      context.signal?.removeEventListener('abort', ring);
      stopping.removeEventListener('abort', ring);
    }
  }

  private checkGoingOn({ signal, deadlineMs }: Pick<CallContext, 'signal' | 'deadlineMs'>): void {
    if (this.options.stopping.aborted) throw new RingfoldError('UNAVAILABLE', 'the node is stopping');
    if (signal?.aborted) throw new RingfoldError('CANCELLED', 'the caller cancelled');
    if (this.options.clock.monotonicMs() >= deadlineMs)
      throw new RingfoldError('DEADLINE_EXCEEDED', 'the deadline passed before it was done');
  }
}

function eventFor(
  { status, health }: MemberView,
  known: MemberEvent['kind'] | undefined,
): MemberEvent['kind'] | undefined {
  const isGone = status === 'removed' || health === 'left';
  const isFailed = status === 'dead' || health === 'failed';
  if (known === undefined) return isGone ? undefined : 'joined';
  if (isGone) return known === 'left' ? undefined : 'left';
  if (isFailed) return known === 'failed' ? undefined : 'failed';
  return known === 'failed' || known === 'left' ? 'rejoined' : undefined;
}

/** How a replica is doing, for status and metrics. */
export function statusOf({ group, replicaId, log, subject }: Replica): ReplicaStatus {
  const partition = partitionOf(group);
  const stopped = subject.quarantine ?? log?.stopped;
  const { sizeBytes, operations } =
    subject instanceof PartitionMachine ? subject.partition : { sizeBytes: 0, operations: 0 };
  if (log === undefined || stopped !== undefined) {
    const problem = stopped?.message ?? 'it could not be opened';
    const indexes = { term: 0, commitIndex: 0, appliedIndex: 0, lagEntries: 0 };
    return { partition, replicaId, role: 'quarantined', ...indexes, problem, sizeBytes, operations };
  }
  const { raft } = log;
  const matched = raft.progress().map(({ matchIndex }) => matchIndex);
  return {
    partition,
    replicaId,
    role: roleOf(log),
    term: raft.term,
    commitIndex: raft.commit,
    appliedIndex: log.appliedIndex,
    lagEntries: matched.length === 0 ? 0 : Math.max(0, raft.lastIndex - Math.min(...matched)),
    problem: '',
    sizeBytes,
    operations,
    ...(subject instanceof PartitionMachine &&
      subject.partition.restoration.isClosed && { isBeingRestored: true }),
  };
}

function roleOf({ raft }: NonNullable<Replica['log']>): ReplicaStatus['role'] {
  if (raft.role === 'leader') return 'leader';
  if (raft.role !== 'follower') return 'candidate';
  const own = raft.configuration.replicas.find(({ id }) => id === raft.replicaId);
  return own?.role === 'voter' ? 'follower' : 'learner';
}
