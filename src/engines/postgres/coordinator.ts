import { encodeMark } from '../../codec/replica-rows.js';
import type { ClusterRecord } from '../../core/cluster/cluster-record.js';
import type { MemberProfile } from '../../core/cluster/commands.js';
import { type Placement, placementOf } from '../../core/cluster/placement.js';
import type { MakeRing } from '../../core/cluster/ring.js';
import { RingfoldError } from '../../core/errors.js';
import { FEATURE_LEVEL } from '../../core/feature-levels.js';
import { shortId } from '../../core/short-id.js';
import { markOf } from '../../core/stream/term-marks.js';
import { type Clock, sleep, wallMsOf, within } from '../../ports/clock.js';
import type { Logger } from '../../ports/logger.js';
import type { Random } from '../../ports/random.js';
import type { SqlDatabase } from '../../ports/sql-database.js';
import { Ticker } from '../../ports/ticker.js';
import type {
  ClusterRows,
  ClusterTables,
  NodeProfile,
  PartitionRow,
  StoredRecord,
} from './cluster-tables.js';
import { LEASE_MS, type Members } from './members.js';
import type { OwnedPartitions } from './owned-partitions.js';
import type { Tenure } from './partition-tenure.js';
import type { PostgresCatalog } from './postgres-catalog.js';
import type { PostgresOwnership } from './postgres-ownership.js';
import { ThrottledLog } from './throttled-log.js';

export interface CoordinatorOptions {
  profile: MemberProfile;
  database: SqlDatabase;
  tables: ClusterTables;
  members: Members;
  catalog: PostgresCatalog;
  ownership: PostgresOwnership;
  owned: OwnedPartitions;
  clock: Clock;
  random: Random;
  logger: Logger;
  makeRing: MakeRing;
  confirmEveryRead: boolean;
  /** Called with an error that waiting cannot resolve. */
  onFatal(error: RingfoldError): void;
}

export interface ContactVerdict {
  /** Other nodes read this in the node's profile. */
  readonly lacksPeers: boolean;
  /** The node leaves its partitions to the others, but keeps its lease. */
  readonly isAside: boolean;
}

const POLL_INTERVAL_MS = 400;
/** The node stops trusting its lease this much earlier than others may end it, because clocks run at different speeds. */
const LEASE_MARGIN_MS = 500;
/** A partition is released after its last write, unless that takes longer than this. */
const LAST_WRITE_MS_MAX = 200;

/**
 * Polls the database: renews this node's lease, ends the leases of silent nodes, and releases and takes partitions until
 * the node has its share of the ring. One poll runs at a time.
 */
export class Coordinator {
  /** Why the last poll has failed. */
  failure: RingfoldError | undefined;
  placement: Placement = [];
  /** Whether this node is handing its partitions over to the others, because it stops. */
  isStopping = false;
  /** While this is false, `start` reports the failures of polls. */
  hasStarted = false;
  renewalCount = 0;
  private contact: ContactVerdict = { lacksPeers: false, isAside: false };
  private readonly options: CoordinatorOptions;
  private readonly ticker: Ticker;
  /** Lost tenures that no poll has compared with the database yet. */
  private readonly lost = new Set<Tenure>();
  private readonly log: ThrottledLog;
  private hasLoggedFailure = false;
  private reconnectedAtMs = Number.NEGATIVE_INFINITY;
  /** The rows that the last poll has read. Undefined if that read failed. */
  private known: ClusterRows | undefined;
  private placedRecord: ClusterRecord | undefined;
  /** When the last renewal that succeeded was sent. */
  private renewedAt: { monotonicMs: number; wallMs: number } | undefined;
  private running: Promise<void> | undefined;
  private next: Promise<void> | undefined;
  private isStopped = false;

  constructor(options: CoordinatorOptions) {
    this.options = options;
    this.log = new ThrottledLog(options.logger, options.clock);
    this.ticker = new Ticker(options.clock, POLL_INTERVAL_MS, () => {
      for (const { tenure } of options.owned.byNumber.values()) tenure.dropUnwanted();
      this.pollSoon();
    });
  }

  /** Resolves when the node serves the partitions that are free now. @throws INVALID_MODEL, DatabaseError */
  async start(): Promise<void> {
    const { members, clock } = this.options;
    await this.refresh();
    // Nodes that crashed long ago keep their partitions until this one has seen their leases run out.
    const endsAtMs = clock.monotonicMs() + 2 * LEASE_MS;
    while (members.hasOverdueLease && clock.monotonicMs() < endsAtMs) {
      await sleep(clock, POLL_INTERVAL_MS);
      await this.refresh();
    }
    await this.options.owned.openAll();
    this.hasStarted = true;
    this.options.ownership.publish();
    this.ticker.start();
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    this.ticker.stop();
    await this.running?.catch(() => undefined);
  }

  /**
   * Returns undefined while the lease holds, and otherwise a promise of its renewal. It checks the wall clock too,
   * because the monotonic clock stands still while a machine is suspended.
   */
  awaitLease(): Promise<void> | undefined {
    const { renewedAt, options } = this;
    if (renewedAt === undefined || options.confirmEveryRead) return this.refresh();
    const { clock } = options;
    const elapsedMs = Math.max(
      clock.monotonicMs() - renewedAt.monotonicMs,
      wallMsOf(clock) - renewedAt.wallMs,
    );
    return elapsedMs < LEASE_MS - LEASE_MARGIN_MS ? undefined : this.refresh();
  }

  /** Resolves after a poll that begins after the call. @throws DatabaseError */
  refresh(): Promise<void> {
    this.next ??= this.pollNext();
    return this.next;
  }

  get isAside(): boolean {
    return this.contact.isAside;
  }

  setContact(contact: ContactVerdict): void {
    if (contact.isAside === this.isAside && contact.lacksPeers === this.contact.lacksPeers) return;
    this.contact = contact;
    this.pollSoon();
  }

  pollSoon(): void {
    // The poll logs its failure.
    this.refresh().catch(() => undefined);
  }

  /**
   * Drops a partition whose cache may differ from the database. The next poll retakes it if it is still this node's.
   */
  lose(tenure: Tenure, reason: string): void {
    if (!this.drop(tenure)) return;
    this.lost.add(tenure);
    const { ownership, database, clock } = this.options;
    this.log.write('warn', { partition: tenure.number }, `partition dropped with its cache: ${reason}`);
    ownership.publish();
    // Reconnect at most once per poll interval, in case partitions are lost as fast as they are taken.
    if (clock.monotonicMs() - this.reconnectedAtMs < POLL_INTERVAL_MS) return;
    this.reconnectedAtMs = clock.monotonicMs();
    database.reconnect();
    this.pollSoon();
  }

  loseAll(reason: string): void {
    for (const { tenure } of [...this.options.owned.byNumber.values()]) this.lose(tenure, reason);
  }

  private get isLeaving(): boolean {
    return this.isStopping || this.isAside;
  }

  private get profile(): NodeProfile {
    return { ...this.options.profile, lacksPeers: this.contact.lacksPeers };
  }

  private async pollNext(): Promise<void> {
    await this.running?.catch(() => undefined);
    this.next = undefined;
    if (this.isStopped) throw new RingfoldError('UNAVAILABLE', 'the node is stopping');
    this.running = this.poll().then(
      () => this.record(undefined),
      (thrown: unknown) => {
        throw this.record(RingfoldError.from(thrown));
      },
    ) as Promise<void>;
    await this.running;
  }

  private record(failure: RingfoldError | undefined): RingfoldError | undefined {
    const { logger, onFatal } = this.options;
    this.failure = failure;
    if (!this.hasStarted) return failure;
    if (failure?.retryable === false) onFatal(failure);
    else if (failure !== undefined) {
      if (this.log.write('error', {}, failure.message)) this.hasLoggedFailure = true;
    } else if (this.hasLoggedFailure) {
      this.hasLoggedFailure = false;
      logger.info({}, 'the database answers again');
    }
    return failure;
  }

  private async poll(): Promise<void> {
    const { tables, members, catalog, ownership, owned, clock } = this.options;
    const sentAt = { monotonicMs: clock.monotonicMs(), wallMs: wallMsOf(clock) };
    const held = [...owned.byNumber.values()].map(({ tenure }) => tenure);
    const sentAtCounts = new Map([...this.lost, ...held].map((tenure) => [tenure, tenure.batchCount]));
    let renewal = await this.renew(held);
    const isNewMember = renewal === undefined;
    if (renewal === undefined) {
      this.renewedAt = undefined;
      for (const [tenure] of sentAtCounts) this.lose(tenure, "other nodes have ended this node's lease");
      await tables.register(this.profile);
      renewal = await this.renew([]);
      if (renewal === undefined) throw new RingfoldError('UNAVAILABLE', "this node's lease ended at once");
    }
    const rows = renewal.partitions;
    checkRecord(renewal.changed, catalog.clusterId);
    // Do not await the checks. If the poll has seen a batch in flight, that check ends when the batch is answered.
    for (const [tenure, count] of sentAtCounts) void tenure.verify(rows.get(tenure.number), count);
    this.reportLostWrites(sentAtCounts, rows);
    this.renewedAt = sentAt;
    this.renewalCount++;

    for (const { profile: silent, beat } of members.observe(renewal.nodes)) {
      if (!(await tables.expire(silent.nodeId, beat))) continue;
      members.markDeparted(silent.nodeId);
      this.log.write(
        'warn',
        { nodeId: silent.nodeId },
        `node ${shortId(silent.nodeId)} has not renewed its lease, and is left out`,
      );
    }
    ownership.rows = rows;
    members.publish(this.isLeaving);
    catalog.learn(renewal.changed, members.all);
    this.place(catalog.record!);
    const hasReleased = await this.releaseUnplaced(rows);
    const hasTaken = await this.takePlaced(rows);
    ownership.publish();
    if (isNewMember || hasReleased || hasTaken) void members.nudge();
    if (this.hasStarted) this.openTaken();
  }

  /** Renews the lease and reads the tables. Returns undefined if the node has no lease. */
  private async renew(held: readonly Tenure[]): Promise<ClusterRows | undefined> {
    const { tables, catalog, random } = this.options;
    const { known, isLeaving, profile } = this;
    const newBeat = () => markOf(random.uuid());
    const isIdle = held.every(
      ({ number, batchCount }) => known?.partitions.get(number)?.batchCount === batchCount,
    );
    const areLinksWell = !profile.lacksPeers && !known?.nodes.some((node) => node.profile.lacksPeers);
    this.known = undefined;
    if (known !== undefined && isIdle && !isLeaving && areLinksWell)
      this.known = await tables.renewIfUnchanged(profile.nodeId, newBeat(), known, catalog.mark);
    if (this.known !== undefined) return this.known;
    // Partitions are read before nodes. An owner that is missing afterwards has lost the lease under which it took them.
    const partitions = await tables.partitions();
    const renewal = await tables.renew({ profile, beat: newBeat(), isLeaving }, catalog.mark);
    this.known = renewal && { ...renewal, partitions };
    return this.known;
  }

  /**
   * Warns if the database has fewer batches than it has acknowledged. Dropped partitions are checked too, because a
   * failover usually breaks a write, which drops the partition, before the loss can be seen.
   */
  private reportLostWrites(
    sentAtCounts: ReadonlyMap<Tenure, number>,
    rows: ReadonlyMap<number, PartitionRow>,
  ): void {
    const partitions: number[] = [];
    for (const [tenure, count] of sentAtCounts) {
      this.lost.delete(tenure);
      if ((rows.get(tenure.number)?.batchCount ?? 0) < count) partitions.push(tenure.number);
    }
    if (partitions.length === 0) return;
    const named = `${partitions.length === 1 ? 'partition' : 'partitions'} ${partitions.join(', ')}`;
    this.options.logger.warn(
      { partitions },
      `the database has lost acknowledged writes of ${named}. Run \`ringfold status\` to check its settings`,
    );
  }

  private place(record: ClusterRecord): void {
    if (record === this.placedRecord) return;
    this.placedRecord = record;
    this.placement = placementOf(record, this.options.makeRing);
  }

  /** Whether the partition belongs on another node. False while all nodes are leaving, so each keeps its partitions. */
  private isPlacedElsewhere(partition: number): boolean {
    const [placed] = this.placement[partition] ?? [];
    return placed !== undefined && placed !== this.options.profile.nodeId;
  }

  private async releaseUnplaced(rows: ReadonlyMap<number, PartitionRow>): Promise<boolean> {
    const { tables, owned, profile, clock } = this.options;
    const unplaced = [...rows.values()].filter(
      ({ partition, owner }) => owner === profile.nodeId && this.isPlacedElsewhere(partition),
    );
    if (unplaced.length === 0) return false;
    const tenures = unplaced.flatMap(({ partition }) => owned.byNumber.get(partition)?.tenure ?? []);
    for (const tenure of tenures) this.drop(tenure);
    await within(clock, LAST_WRITE_MS_MAX, Promise.all(tenures.map(({ writing }) => writing)));
    return (await tables.release(unplaced)).length > 0;
  }

  private async takePlaced(rows: ReadonlyMap<number, PartitionRow>): Promise<boolean> {
    const { tables, owned, members, random, profile } = this.options;
    const isFree = ({ partition, owner }: PartitionRow) =>
      !owned.byNumber.has(partition) &&
      (owner === undefined || owner === profile.nodeId || !members.isPresent(owner));
    const takeovers = [...rows.values()]
      .filter((row) => this.placement[row.partition]?.[0] === profile.nodeId && isFree(row))
      .map(({ partition, mark: seenMark }) => {
        const mark = markOf(random.uuid());
        return { partition, seenMark, mark, markRow: encodeMark(mark) };
      });
    if (takeovers.length === 0) return false;
    const taken = await tables.take(profile.nodeId, takeovers);
    for (const partition of taken) owned.add(partition);
    return taken.length > 0;
  }

  /**
   * Opens newly taken partitions in the background, so that slow reads cannot delay the lease's renewal. The next poll
   * tries again after a failure.
   */
  private openTaken(): void {
    const { owned, ownership, logger, onFatal } = this.options;
    owned
      .openAll()
      .catch((thrown: unknown) => {
        const error = RingfoldError.from(thrown);
        if (error.retryable) logger.debug({}, `a partition cannot be opened yet: ${error.message}`);
        else onFatal(error);
      })
      .then(() => ownership.publish());
  }

  private drop(tenure: Tenure): boolean {
    const error = new RingfoldError('NOT_OWNER', "this node no longer owns the customer's partition");
    return this.options.owned.drop(tenure, error);
  }
}

/** @throws INVALID_CONFIGURATION for a record that this node must not serve */
export function checkRecord(stored: StoredRecord | undefined, clusterId: string): void {
  if (stored === undefined) return;
  const { clusterId: storedId, featureLevel } = stored.record;
  if (storedId !== clusterId) {
    const message = `the database now holds cluster ${storedId}, not ${clusterId}. Start this node again to join it`;
    throw new RingfoldError('INVALID_CONFIGURATION', message);
  }
  if (featureLevel <= FEATURE_LEVEL) return;
  const message = `the cluster has feature level ${featureLevel}, and this Ringfold knows ${FEATURE_LEVEL}. Start a newer one`;
  throw new RingfoldError('INVALID_CONFIGURATION', message);
}
