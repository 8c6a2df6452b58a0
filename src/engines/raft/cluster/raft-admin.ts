import { encodePeerRequest } from '../../../codec/peer-request.js';
import type { Placement } from '../../../core/cluster/placement.js';
import type {
  MemberView,
  MoveRequest,
  PartitionView,
  ReplicaStatus,
  SplitRequest,
  SplitView,
  UpgradeRequest,
  UpgradeView,
} from '../../../core/cluster-admin.js';
import type { CallContext } from '../../../core/customer-store.js';
import { RingfoldError } from '../../../core/errors.js';
import { FEATURE_LEVEL } from '../../../core/feature-levels.js';
import { shortId } from '../../../core/short-id.js';
import { checkStillWanted } from '../../../ports/call-checks.js';
import { type Clock, sleep } from '../../../ports/clock.js';
import type { EngineAdmin, Ownership } from '../../../ports/engine.js';
import type { Membership } from '../../../ports/membership.js';
import type { PeerTransport } from '../../../ports/peer-transport.js';
import type { Storage } from '../../../ports/storage.js';
import { CLUSTER_GROUP, groupOf, partitionOf } from '../group-ids.js';
import type { HealthJudge } from '../health/health-judge.js';
import type { OldCopyGuard } from '../old-copy/old-copy-guard.js';
import type { GroupRuntime } from '../replica/group-runtime.js';
import { PartitionMachine } from '../replica/partition-state-machine.js';
import type { Replica } from '../replica/replica.js';
import type { SlotRegistry } from '../replica/slot-registry.js';
import type { CurrentPlacement } from './current-placement.js';
import type { PartitionCommands } from './partition-commands.js';
import type { Reconciler } from './placement-reconciler.js';
import type { RaftCatalog } from './raft-catalog.js';
import { supportedLevels } from './supported-levels.js';

export interface RaftAdminOptions {
  nodeId: string;
  clock: Clock;
  catalog: RaftCatalog;
  ownership: Ownership;
  groups: GroupRuntime;
  gossip: Membership;
  transport: PeerTransport;
  placement: CurrentPlacement;
  reconciler: Reconciler;
  judge: Pick<HealthJudge, 'unsteadyNodeIds'>;
  commands: PartitionCommands;
  slots: Pick<SlotRegistry, 'hasDiscarded' | 'isDiscarded'>;
  oldCopy: Pick<OldCopyGuard, 'rolledBackPartitions'>;
  hurryClearing: () => void;
  storage: Pick<Storage, 'overgrownManifestBytes'>;
  freeBytes: (() => number) | undefined;
  recoveryCopies: (() => Promise<string[]>) | undefined;
  stopping: AbortSignal;
}

const TRANSFER_POLL_MS = 20;
/**
 * Time to transfer a leader. Past this limit, the call fails with `UNAVAILABLE`. Try again.
 * A transfer either completes within an election timeout or has to be requested again.
 */
const TRANSFER_MS_MAX = 5000;

/** The operator's calls on replicas and leaders. */
export class RaftAdmin implements EngineAdmin {
  private readonly options: RaftAdminOptions;

  constructor(options: RaftAdminOptions) {
    this.options = options;
  }

  get movesInProgress(): number {
    return this.options.reconciler.movesInProgress;
  }

  get unsteadyNodeIds(): string[] {
    return this.options.judge.unsteadyNodeIds;
  }

  get rolledBackPartitions(): number[] {
    return this.options.oldCopy.rolledBackPartitions;
  }

  async recoveryCopies(): Promise<readonly string[]> {
    return (await this.options.recoveryCopies?.()) ?? [];
  }

  get hasUnservedRows(): boolean {
    const { slots, groups } = this.options;
    const isStopped = ({ group, log }: Replica) => group !== CLUSTER_GROUP && log === undefined;
    return (
      slots.hasDiscarded || groups.replicas.areSomeToBeOpened || [...groups.replicas.all()].some(isStopped)
    );
  }

  hurryClearing(): void {
    this.options.hurryClearing();
  }

  isClearing(slot: number): boolean {
    return this.options.slots.isDiscarded(slot);
  }

  get overgrownManifestBytes(): number | undefined {
    return this.options.storage.overgrownManifestBytes;
  }

  get freeBytes(): number | undefined {
    return this.options.freeBytes?.();
  }

  placementAt(featureLevel: number): Placement | undefined {
    return this.options.placement.movedAt(featureLevel);
  }

  localCopies(): ReplicaStatus[] {
    return [...this.options.groups.replicas.all()]
      .filter(({ group }) => group !== CLUSTER_GROUP)
      .map(statusOf);
  }

  members(): MemberView[] {
    const { nodeId: ownNodeId, groups, catalog, ownership } = this.options;
    const gossip = new Map(this.options.gossip.members().map((one) => [one.nodeId, one.health]));
    const leaders = new Map<string, number>();
    const replicas = new Map<string, number>();
    const count = (counts: Map<string, number>, nodeId: string) =>
      counts.set(nodeId, (counts.get(nodeId) ?? 0) + 1);
    for (const partition of ownership.map.ranges.keys()) {
      const update = groups.table.get(groupOf(partition));
      if (update === undefined) continue;
      count(leaders, update.leaderNodeId);
      for (const { nodeId } of update.configuration.replicas) count(replicas, nodeId);
    }
    return (catalog.record?.members ?? []).map(({ nodeId, addresses, zone, status, featureLevelMax }) => ({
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

  partitions(): PartitionView[] {
    const { groups, placement, ownership } = this.options;
    const placed = placement.current;
    return ownership.map.ranges.flatMap(({ start, end }, partition) => {
      if (start === end) return [];
      const update = groups.table.get(groupOf(partition));
      return {
        partition,
        start,
        end,
        leaderNodeId: update?.leaderNodeId || undefined,
        term: update?.term ?? 0,
        configurationIndex: update?.configurationIndex ?? 0,
        replicas: (update?.configuration.replicas ?? []).map(({ nodeId, id, role }) => ({
          nodeId,
          replicaId: id,
          role,
        })),
        placement: placed[partition] ?? [],
      };
    });
  }

  async transferLeader(partition: number, toNodeId: string, context: CallContext): Promise<void> {
    const { clock } = this.options;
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
      const message = `node ${shortId(toNodeId)} did not become the leader within ${TRANSFER_MS_MAX} ms; try again`;
      throw new RingfoldError('UNAVAILABLE', message);
    }
  }

  async drain(nodeId: string): Promise<void> {
    await this.options.catalog.propose({ kind: 'drain', nodeId });
  }

  async undrain(nodeId: string): Promise<void> {
    await this.options.catalog.propose({ kind: 'undrain', nodeId });
  }

  async upgrade({ checkOnly }: UpgradeRequest, context: CallContext): Promise<UpgradeView> {
    const { catalog, nodeId: ownNodeId, clock, transport } = this.options;
    const { featureLevel } = catalog;
    const { members } = catalog.record!;
    const present = members.filter(({ status }) => status === 'active' || status === 'draining');
    const levels = await supportedLevels(present, { ownNodeId, clock, peers: transport }, context);
    const inTheWay = this.members().flatMap((member) => {
      const featureLevelMax = levels.get(member.nodeId) ?? FEATURE_LEVEL;
      return featureLevelMax < FEATURE_LEVEL ? [{ ...member, featureLevelMax }] : [];
    });
    const view = { featureLevel, featureLevelMax: FEATURE_LEVEL, inTheWay };
    if (checkOnly || inTheWay.length > 0 || featureLevel >= FEATURE_LEVEL) return view;
    for (const member of present) {
      const featureLevelMax = levels.get(member.nodeId) ?? member.featureLevelMax;
      // The upgrade checks the levels in the record, which a node that has just started may not have updated yet.
      if (featureLevelMax > member.featureLevelMax)
        await catalog.propose({ kind: 'update_member', member: { ...member, featureLevelMax } });
    }
    await catalog.propose({ kind: 'raise_feature_level', featureLevel: FEATURE_LEVEL });
    await catalog.awaitSpread(FEATURE_LEVEL);
    return { ...view, featureLevel: FEATURE_LEVEL };
  }

  async splitPartition({ partition, atHash }: SplitRequest): Promise<SplitView> {
    return await this.options.commands.split(partition, atHash);
  }

  async movePartition({ partition, fromNodeId, toNodeId }: MoveRequest): Promise<void> {
    const placed = this.options.placement.current[partition] ?? [];
    const refuse = (message: string) => new RingfoldError('INVALID_ARGUMENT', message);
    if (!placed.includes(fromNodeId)) {
      const holders = placed.map(shortId).join(' and ');
      throw refuse(
        `node ${shortId(fromNodeId)} has no replica of partition ${partition}: it is on ${holders}`,
      );
    }
    if (placed.includes(toNodeId))
      throw refuse(
        `node ${shortId(toNodeId)} has a replica of partition ${partition} already: choose a node without one, or add a node`,
      );
    await this.undoObsoleteMoves(partition, [fromNodeId, toNodeId]);
    await this.options.commands.move({ partition, fromNodeId, toNodeId });
  }

  /** This needs no feature level, because every release applies the command. */
  async setReplicationFactor(replicationFactor: number): Promise<void> {
    await this.options.catalog.propose({ kind: 'set_replication_factor', replicationFactor });
  }

  /** The record would take a new move for a repeat or a continuation of an obsolete move to one of its nodes. */
  private async undoObsoleteMoves(partition: number, nodeIds: readonly string[]): Promise<void> {
    const { catalog, placement, commands } = this.options;
    const { moves, members } = catalog.record!;
    const isActive = (id: string) =>
      members.some(({ nodeId, status }) => nodeId === id && status === 'active');
    const obsolete = moves
      .filter((move) => move.partition === partition && nodeIds.includes(move.toNodeId))
      .filter((move) => isActive(move.fromNodeId) && isActive(move.toNodeId) && placement.isObsolete(move));
    for (const { fromNodeId, toNodeId } of obsolete)
      await commands.move({ partition, fromNodeId: toNodeId, toNodeId: fromNodeId });
  }

  private async transfer(group: number, toNodeId: string, context: CallContext): Promise<void> {
    const { groups, nodeId, transport, commands, clock, stopping } = this.options;
    const leader = groups.table.leaderNodeId(group);
    if (leader === toNodeId) return;
    if (leader === undefined)
      throw new RingfoldError('UNAVAILABLE', 'the partition has no leader at the moment');
    if (leader === nodeId) await commands.transferLeader(group, toNodeId);
    else {
      const request = encodePeerRequest({ kind: 'transfer', group, toNodeId });
      await transport.call({ nodeId: leader }, request, context);
    }
    while (groups.table.leaderNodeId(group) !== toNodeId) {
      checkStillWanted(context, clock, stopping);
      await sleep(clock, TRANSFER_POLL_MS);
    }
  }
}

/** Returns a replica's state for status and metrics. */
export function statusOf({ group, replicaId, log, state }: Replica): ReplicaStatus {
  const partition = partitionOf(group);
  const stopped = state.quarantine ?? log?.stopped;
  const { sizeBytes, operations } =
    state instanceof PartitionMachine ? state.partition : { sizeBytes: 0, operations: 0 };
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
    ...(state instanceof PartitionMachine &&
      state.partition.restoration.isClosed && { isBeingRestored: true }),
  };
}

function roleOf({ raft }: NonNullable<Replica['log']>): ReplicaStatus['role'] {
  if (raft.role === 'leader') return 'leader';
  if (raft.role !== 'follower') return 'candidate';
  const own = raft.configuration.replicas.find(({ id }) => id === raft.replicaId);
  return own?.role === 'voter' ? 'follower' : 'learner';
}
