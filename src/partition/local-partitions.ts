import { decodeQuarantine, encodeQuarantine } from '../codec/rows.js';
import { encodeSessionToken } from '../codec/session-token.js';
import type { ErasureStatus, RetentionHold } from '../core/cluster-admin.js';
import { RingfoldError } from '../core/errors.js';
import { customerHash } from '../core/hash.js';
import { isSameRange, type KeyRange } from '../core/key-range.js';
import { modelCodeFingerprint } from '../core/model/state-code.js';
import type { PartitionMap } from '../core/partition-map.js';
import { longestHolds } from '../core/retention-holds.js';
import type { MarkedPosition } from '../core/stream/term-marks.js';
import type { Engine } from '../ports/engine.js';
import type { Logger } from '../ports/logger.js';
import type { LogErasure } from '../ports/partition-log.js';
import type { Job } from './jobs.js';
import { Partition, type PartitionEnvironment } from './partition.js';
import type { PartitionSplits } from './split/splitting.js';

/** The part of a partition's environment that comes from the node, not from the engine. */
export type NodeEnvironment = Omit<
  PartitionEnvironment,
  | 'storage'
  | 'writes'
  | 'sessionToken'
  | 'logErasure'
  | 'logger'
  | 'splits'
  | 'onDamage'
  | 'sharedJobs'
  | 'hasSplitLeftovers'
  | 'foundedRangeAt'
>;

/** A session token names a partition's log. A partition that starts anew gets another generation. */
const FIRST_GENERATION = 1;

/** The partitions that have a copy on this node. The engine creates and replaces them; the node serves from them. */
export class LocalPartitions {
  /** When the backup was taken that the cluster was restored from. */
  backupTakenAtMs: number | undefined;
  /** As `modelCodeFingerprint`. Session tokens carry it, so that they say which code has made a state. */
  readonly codeFingerprint: number;
  private readonly engine: Engine;
  private readonly environment: NodeEnvironment;
  private readonly logger: Logger;
  private readonly sharedJobs: Job[] = [];
  private readonly partitions = new Map<number, Partition>();
  /** Copies that were given up, and the time of the oldest erasure that each had left undone. */
  #givenUp: { slot: number; oldestAtMs: number }[] = [];

  constructor(engine: Engine, environment: NodeEnvironment, logger: Logger) {
    this.engine = engine;
    this.environment = environment;
    this.logger = logger;
    this.codeFingerprint = modelCodeFingerprint(environment.model.aggregates);
    engine.catalog.follow(({ origins }) => {
      this.backupTakenAtMs = origins?.[0]?.takenAtMs;
    });
  }

  get clusterId(): string {
    return this.engine.catalog.clusterId;
  }

  get map(): PartitionMap {
    return this.engine.ownership.map;
  }

  // ---- for the node

  /** @throws NOT_OWNER when it has no copy here */
  partition(number: number): Partition {
    const partition = this.partitions.get(number);
    if (partition === undefined) throw this.engine.ownership.notOwner(number);
    return partition;
  }

  /** Undefined when the customer's partition has no copy here. */
  ofCustomer(customerId: string): Partition | undefined {
    const { map } = this;
    return map.isEmpty ? undefined : this.partitions.get(map.numberOf(customerHash('', customerId)));
  }

  /** In order of their numbers. */
  all(): Partition[] {
    return [...this.partitions.values()].sort((a, b) => a.number - b.number);
  }

  /** Leaves out the partitions that a restore has closed. */
  served(): Partition[] {
    return this.all().filter(({ restoration }) => !restoration.isClosed);
  }

  /** The served partitions that this node owns. */
  owned(): Partition[] {
    return this.served().filter(({ number }) => this.engine.ownership.owns(number));
  }

  get erasureStatus(): ErasureStatus {
    const jobs = this.all().map(({ erasure }) => erasure);
    return this.environment.erasureRounds.statusOf([...jobs, ...this.#uncleared()]);
  }

  /** The consumers and views that hold back retention in the partitions that this node owns, longest first. */
  get retentionHolds(): RetentionHold[] {
    return longestHolds(
      this.owned().flatMap(({ retention, copy }) => retention.holds.list(copy.clock.monotonicMs())),
    );
  }

  /** Runs the job on every partition. Call it before the engine opens. */
  addJob(job: Job): void {
    this.sharedJobs.push(job);
  }

  // ---- for the engine

  /**
   * Makes a copy of the partition from the rows in `slot`. It serves once it has a log and is `set`. The map must be known.
   * @param stopLog called when the copy is found damaged: it must apply no more entries
   */
  create(
    number: number,
    slot: number,
    splits: PartitionSplits,
    logErasure: LogErasure,
    stopLog: (error: RingfoldError) => void,
  ): Partition {
    const { storage, writes } = this.engine;
    const foundedRange = this.map.foundedRange(number);
    // This is only the initial range: a stored range replaces it, and an empty copy gets one with its rows.
    const range = foundedRange ?? this.map.ranges[number] ?? { start: 0, end: 0 };
    const partition: Partition = new Partition(number, { range, foundedRange }, slot, {
      ...this.environment,
      storage,
      writes,
      splits,
      logErasure,
      logger: this.logger,
      sharedJobs: this.sharedJobs,
      foundedRangeAt: (hash) => this.map.foundedRange(this.map.foundedNumberOf(hash))!,
      hasSplitLeftovers: (range) => this.#hasSplitLeftovers(range),
      sessionToken: (range, position) => this.sessionToken(range, position),
      onDamage: (_, error) => {
        // A late reader of a replaced copy: its slot is being cleared, so nothing is damaged.
        if (this.partitions.get(number) !== partition) return;
        this.saveQuarantine(partition, error);
        stopLog(error);
        partition.copy.wakeFeeds();
      },
    });
    this.quarantineIfMarked(partition);
    this.load(partition);
    return partition;
  }

  /** Serves the partition from this copy; undefined when there is none any more. */
  set(number: number, partition: Partition | undefined): void {
    const old = this.partitions.get(number);
    if (old !== undefined)
      this.#givenUp = [...this.#uncleared(), { slot: old.keys.slot, oldestAtMs: old.erasure.oldestAtMs }];
    if (partition === undefined) this.partitions.delete(number);
    else this.partitions.set(number, partition);
  }

  /** Call when the storage was reopened after a failure: cached rows may never have been stored. */
  clearCaches(): void {
    this.environment.foldCache.clear();
    this.environment.customerCache.clear();
  }

  #uncleared() {
    return this.#givenUp.filter(({ slot }) => this.engine.admin.isClearing?.(slot));
  }

  /** Any partition with the same ancestor may have had the customers before a split. */
  #hasSplitLeftovers({ start }: KeyRange): boolean {
    const { map } = this;
    return [...this.partitions.values()].some(
      (other) =>
        other.hasSplitLeftovers && map.foundedNumberOf(other.range.start) === map.foundedNumberOf(start),
    );
  }

  private sessionToken(range: KeyRange, { index, mark }: MarkedPosition): string {
    const { map, clusterId } = this;
    const partition = map.foundedNumberOf(range.start);
    const isAsFounded = isSameRange(range, map.foundedRange(partition));
    return encodeSessionToken({
      clusterId,
      partition,
      generation: FIRST_GENERATION,
      index,
      mark,
      range: isAsFounded ? undefined : range,
      codeFingerprint: this.codeFingerprint,
    });
  }

  private load(partition: Partition): void {
    try {
      partition.load();
    } catch (error) {
      if (partition.copy.report(error).code !== 'STORAGE_DAMAGED') throw error;
    }
  }

  private quarantineIfMarked(partition: Partition): void {
    let row: Uint8Array | undefined;
    try {
      row = this.engine.storage.getSync(partition.keys.quarantine());
    } catch (error) {
      if (partition.copy.report(error).code !== 'STORAGE_DAMAGED') throw error;
    }
    if (row === undefined) return;
    const { reason } = decodeQuarantine(row);
    partition.copy.quarantineFor(reason);
    this.logger.error({ partition: partition.number }, `partition not served: ${reason}`);
  }

  /** Logs the damage, and stores a row that keeps the partition from serving after a restart. */
  private saveQuarantine({ number, keys }: Partition, error: RingfoldError): void {
    const { logger } = this;
    logger.error({ partition: number, ...error.details }, `partition no longer served: ${error.message}`);
    const row = encodeQuarantine({ reason: error.message, sinceMs: this.environment.clock.nowMs() });
    this.engine.writes
      .write((batch) => batch.put(keys.quarantine(), row))
      .catch((failure: unknown) => {
        const reason = RingfoldError.from(failure).message;
        logger.warn({ reason }, 'the quarantine could not be written down');
      });
  }
}
