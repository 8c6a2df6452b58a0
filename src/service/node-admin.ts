import { CONTROL_CALLS } from '../api/control-calls.js';
import type { BackupAdmin } from '../core/backup-admin.js';
import { busiestOf } from '../core/busiest-customers.js';
import { CallEnd } from '../core/call-end.js';
import { CLOCK_WARNING_MS } from '../core/cluster/agree-on-time.js';
import type { ClusterRecord } from '../core/cluster/cluster-record.js';
import type {
  ClusterAdmin,
  ClusterView,
  LastBackup,
  MemberEvent,
  MemberView,
  MoveRequest,
  NodeView,
  RecordBackupRequest,
  SnapshotPiece,
  SnapshotRequest,
  SplitRequest,
  SplitView,
  TopologyUpdate,
  UpgradeRequest,
  UpgradeView,
} from '../core/cluster-admin.js';
import type { CallContext } from '../core/customer-store.js';
import { RingfoldError } from '../core/errors.js';
import { FEATURE_LEVEL } from '../core/feature-levels.js';
import type { ModelSummary } from '../core/model/model-summary.js';
import { WakeUp } from '../lib/async/wake-up.js';
import type { LocalPartitions } from '../partition/local-partitions.js';
import { checkStillWanted, nodeIsJoining } from '../ports/call-checks.js';
import type { Clock } from '../ports/clock.js';
import type { Engine } from '../ports/engine.js';
import type { ModelReport } from './model-status.js';
import type { NodeFeatures } from './node-features.js';
import { checkRoom, sharesOf } from './node-shares.js';
import type { BuildSurvey } from './queries/build-survey.js';
import type { ViewStatus } from './queries/view-status.js';

export interface NodeAdminOptions {
  engine: Engine;
  partitions: LocalPartitions;
  backups: BackupAdmin;
  views: ViewStatus;
  builds: Pick<BuildSurvey, 'here'>;
  consumers: { readonly progress: NodeView['consumers'] };
  jobs: { readonly stalled: NodeView['stalledJobs'] };
  unreadyReasons(): readonly string[];
  softwareVersion: string;
  model: ModelSummary;
  modelReport: ModelReport;
  features: Pick<NodeFeatures, 'status' | 'refresh'>;
  /** Undefined when the data ports listen on loopback. */
  publicPorts: { hasTls: boolean; isOpenWithoutAccounts: boolean } | undefined;
  tls: { readonly status: NodeView['tls'] } | undefined;
  clock: Clock;
  stopping: AbortSignal;
}

/** Nodes pass the operator's calls to each other under these names. */
const DESCRIBE_METHOD = 'DescribeNode';
const SNAPSHOT_METHOD = 'Snapshot';
/** Partition snapshots that a node serves at a time. Past this limit, the error is `RESOURCE_EXHAUSTED`. */
const SNAPSHOTS_AT_ONCE_MAX = 4;
const SNAPSHOT_RETRY_AFTER_MS = 1000;

/** The operator's calls that are the same on every engine. The rest are checked here and passed to the engine. */
export class NodeAdmin implements ClusterAdmin {
  readonly backups: BackupAdmin;
  private readonly options: NodeAdminOptions;
  private readonly engine: Engine;
  /** Grows with every change in this node's view of the cluster. */
  private version = 0;
  private readonly watchers = new Set<WakeUp>();
  private openSnapshots = 0;

  constructor(options: NodeAdminOptions) {
    this.options = options;
    this.engine = options.engine;
    this.backups = options.backups;
    const changed = () => {
      this.version++;
      for (const watcher of this.watchers) watcher.ring();
    };
    const { catalog, ownership, peers } = options.engine;
    ownership.follow(changed);
    peers.follow(changed);
    catalog.follow(changed);
    peers.handle(DESCRIBE_METHOD, async (request) => {
      const { requestDeserialize, responseSerialize } = CONTROL_CALLS.describeNode;
      const asked = requestDeserialize(request);
      if (asked instanceof RingfoldError) throw asked;
      return responseSerialize(await this.describeAfresh(asked.withBusiest));
    });
    peers.handleStream(SNAPSHOT_METHOD, (request, _, context) => this.serveSnapshot(request, context));
  }

  async describeCluster(): Promise<ClusterView> {
    const { nodeId } = this.engine;
    const { clusterId, replicationFactor } = this.record();
    const { version, lastBackup } = this;
    return {
      clusterId,
      nodeId,
      version,
      replicationFactor,
      featureLevel: this.options.engine.catalog.featureLevel,
      members: this.engine.admin.members(),
      partitions: this.engine.admin.partitions(),
      ...(lastBackup && { lastBackup }),
    };
  }

  get lastBackup(): LastBackup | undefined {
    const backup = this.engine.catalog.record?.lastBackup;
    return (
      backup && { ...backup, ageMs: Math.max(0, Math.floor(this.options.clock.nowMs()) - backup.takenAtMs) }
    );
  }

  async recordBackup({ clusterId, backup }: RecordBackupRequest): Promise<void> {
    const { clock } = this.options;
    const { catalog } = this.engine;
    const ownId = this.record().clusterId;
    if (clusterId !== ownId)
      throw new RingfoldError('INVALID_ARGUMENT', `this is cluster ${ownId}, not the one that was backed up`);
    // Cap the time at now. A future time would keep the backup's age at 0, and silence alerts about old backups.
    const takenAtMs = Math.min(backup.takenAtMs, Math.floor(clock.nowMs()));
    await catalog.propose({ kind: 'record_backup', backup: { ...backup, takenAtMs } });
  }

  async describeNode(context: CallContext, otherNodeId?: string, withBusiest?: boolean): Promise<NodeView> {
    const { nodeId: ownNodeId, peers } = this.engine;
    if (otherNodeId === undefined || otherNodeId === ownNodeId) return await this.describeAfresh(withBusiest);
    const { clusterId, members } = this.record();
    if (!members.some(({ nodeId }) => nodeId === otherNodeId))
      throw new RingfoldError('INVALID_ARGUMENT', `cluster ${clusterId} has no node ${otherNodeId}`);
    const { requestSerialize, responseDeserialize } = CONTROL_CALLS.describeNode;
    return responseDeserialize(
      await peers.call(otherNodeId, DESCRIBE_METHOD, requestSerialize({ withBusiest }), context),
    );
  }

  private async describeAfresh(withBusiest = false): Promise<NodeView> {
    const { views, features, modelReport } = this.options;
    await Promise.all([views.refresh(), features.refresh(), modelReport.refresh()]);
    return { ...this.describeThisNode(), ...(withBusiest && { busiest: this.#busiest() }) };
  }

  /** Asks only the partitions that this node leads, because another copy may not have applied a removal yet. */
  #busiest(): NodeView['busiest'] {
    const { partitions, clock } = this.options;
    const led = partitions.all().filter(({ number }) => this.engine.ownership.owns(number));
    const customers = led.flatMap(({ number: partition, machine }) =>
      machine.busyCustomers.list(clock.monotonicMs()).map((customer) => ({ ...customer, partition })),
    );
    return { customers: busiestOf(customers) };
  }

  describeThisNode(): NodeView {
    const { softwareVersion, model, modelReport, views, consumers, jobs, features, tls } = this.options;
    const { nodeId, catalog, admin, health, clock } = this.engine;
    const { freeBytes } = admin;
    return {
      nodeId,
      clusterId: catalog.record?.clusterId ?? '',
      softwareVersion,
      replicas: admin.localCopies(),
      movesInProgress: admin.movesInProgress,
      model,
      modelStatus: modelReport.status,
      derived: views.status(),
      builds: this.options.builds.here(),
      consumers: consumers.progress,
      retentionHolds: this.options.partitions.retentionHolds,
      stalledJobs: jobs.stalled,
      erasure: this.options.partitions.erasureStatus,
      ...features.status,
      sicknesses: health.sicknesses,
      unreadyReasons: this.options.unreadyReasons(),
      unsteadyNodeIds: admin.unsteadyNodeIds ?? [],
      rolledBackPartitions: admin.rolledBackPartitions ?? [],
      ...(Math.abs(clock.offset.aheadMs) >= CLOCK_WARNING_MS && { clockOffset: clock.offset }),
      ...this.exposure(),
      ...(tls && { tls: tls.status }),
      ...(admin.overgrownManifestBytes && { overgrownManifestBytes: admin.overgrownManifestBytes }),
      ...(freeBytes !== undefined && { freeBytes }),
      ...(admin.database && { database: admin.database }),
    };
  }

  exposure(): Pick<NodeView, 'portsLack'> {
    const { publicPorts } = this.options;
    if (publicPorts === undefined) return {};
    const hasNoAccounts = this.engine.catalog.record?.accounts.length === 0;
    // Such a node refuses other machines, so they reach no data.
    if (hasNoAccounts && !publicPorts.isOpenWithoutAccounts) return {};
    return {
      portsLack: [...(hasNoAccounts ? ['access control'] : []), ...(publicPorts.hasTls ? [] : ['TLS'])],
    };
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
      const members = this.engine.admin.members().filter((member) => isNew(`m ${member.nodeId}`, member));
      const partitions = this.engine.admin.partitions().filter((row) => isNew(`p ${row.partition}`, row));
      known = now;
      if (isComplete || members.length > 0 || partitions.length > 0)
        yield { clusterId, version, isComplete, members, partitions };
    }
  }

  async *watchMembers(context: CallContext): AsyncIterable<MemberEvent> {
    const known = new Map<string, MemberEvent['kind']>();
    for await (const _ of this.versions(context)) {
      for (const member of this.engine.admin.members()) {
        const kind = eventFor(member, known.get(member.nodeId));
        if (kind === undefined) continue;
        known.set(member.nodeId, kind);
        yield { kind, member };
      }
    }
  }

  async transferLeader(partition: number, toNodeId: string, context: CallContext): Promise<void> {
    this.checkPartition(partition);
    await this.engine.admin.transferLeader(partition, toNodeId, context);
  }

  drain(nodeId: string): Promise<void> {
    return this.engine.admin.drain(nodeId);
  }

  undrain(nodeId: string): Promise<void> {
    return this.engine.admin.undrain(nodeId);
  }

  async upgrade(request: UpgradeRequest, context: CallContext): Promise<UpgradeView> {
    if (this.engine.catalog.record === undefined) throw nodeIsJoining();
    const { admin } = this.engine;
    const placement = admin.placementAt?.(FEATURE_LEVEL);
    if (placement === undefined) return await admin.upgrade(request, context);
    const checked = await admin.upgrade({ checkOnly: true }, context);
    if (checked.inTheWay.length > 0) return checked;
    const shares = await sharesOf(placement, admin.members(), (nodeId) => this.describeNode(context, nodeId));
    if (request.checkOnly) return { ...checked, shares };
    checkRoom(shares);
    return { ...(await admin.upgrade(request, context)), shares };
  }

  async splitPartition(request: SplitRequest): Promise<SplitView> {
    this.checkPartition(request.partition);
    return await this.engine.admin.splitPartition(request);
  }

  async movePartition(request: MoveRequest): Promise<void> {
    this.checkPartition(request.partition);
    await this.engine.admin.movePartition(request);
  }

  setReplicationFactor(replicationFactor: number): Promise<void> {
    return this.engine.admin.setReplicationFactor(replicationFactor);
  }

  async *snapshot(request: SnapshotRequest, context: CallContext): AsyncIterable<SnapshotPiece> {
    const { partition } = request;
    this.checkPartition(partition);
    const { ownership, nodeId, peers } = this.engine;
    let hasBegun = false;
    try {
      for await (const chunk of this.snapshotHere(request, context)) {
        hasBegun = true;
        yield chunk;
      }
      return;
    } catch (thrown) {
      const error = RingfoldError.from(thrown);
      const owner = ownership.ownerOf(partition);
      const isElsewhere = error.code === 'NOT_OWNER' || error.code === 'STORAGE_DAMAGED';
      if (hasBegun || !isElsewhere || owner === undefined || owner === nodeId) throw error;
      const { snapshot } = CONTROL_CALLS;
      const { principal, deadlineMs, signal } = context;
      const options = { principal, deadlineMs, signal, isBulk: true };
      for await (const chunk of peers.stream(
        owner,
        SNAPSHOT_METHOD,
        snapshot.requestSerialize(request),
        options,
      ))
        yield snapshot.responseDeserialize(chunk);
    }
  }

  /** Sends a snapshot to the node that passes it on. */
  private async *serveSnapshot(bytes: Uint8Array, context: Pick<CallContext, 'signal' | 'deadlineMs'>) {
    const { snapshot } = CONTROL_CALLS;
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
      for await (const chunk of this.options.partitions
        .partition(request.partition)
        .histories.snapshot(request)) {
        checkStillWanted(context, this.options.clock, this.options.stopping);
        yield chunk;
      }
    } finally {
      this.openSnapshots--;
    }
  }

  private checkPartition(partition: number): void {
    if (this.engine.catalog.record === undefined) throw nodeIsJoining();
    const count = this.engine.ownership.map.ranges.length;
    if (partition >= 0 && partition < count) return;
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      `there is no partition ${partition}; this cluster has 0 to ${count - 1}`,
    );
  }

  private record(): ClusterRecord {
    const record = this.engine.catalog.record;
    if (record !== undefined) return record;
    throw nodeIsJoining();
  }

  /** Yields the current version, then each later one, until the caller cancels or the node stops. */
  private async *versions(context: CallContext): AsyncGenerator<number> {
    const { clock, stopping } = this.options;
    const wakeUp = new WakeUp();
    const end = new CallEnd(context, clock, () => wakeUp.ring(), stopping);
    this.watchers.add(wakeUp);
    try {
      for (;;) {
        wakeUp.reset();
        if (context.signal?.aborted) return;
        checkStillWanted(
          end.isDeadlinePassed ? { deadlineMs: clock.monotonicMs() } : context,
          clock,
          stopping,
        );
        yield this.version;
        await wakeUp.rung();
      }
    } finally {
      end.close();
      this.watchers.delete(wakeUp);
    }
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
