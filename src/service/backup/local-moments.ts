import type { BackupStep } from '../../codec/backup-step.js';
import type { BackupItem, OpenPart, ReadBackupRequest } from '../../core/backup-admin.js';
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { shortId } from '../../core/short-id.js';
import { expectNamedCustomers } from '../../partition/backup/checkpoints-snapshot.js';
import { PartitionSnapshot } from '../../partition/backup/partition-snapshot.js';
import type { LocalPartitions } from '../../partition/local-partitions.js';
import type { Partition } from '../../partition/partition.js';
import { type ExpectRows, withRows } from '../../partition/rows/prefetch-rows.js';
import { callerCancelled, nodeIsStopping } from '../../ports/call-checks.js';
import type { Cancel, Clock } from '../../ports/clock.js';
import type { Engine } from '../../ports/engine.js';

export interface LocalMomentsOptions {
  engine: Engine;
  partitions: LocalPartitions;
  clock: Clock;
  stopping: AbortSignal;
}

/** Backups that read from one node at a time. Past this limit, the error is `RESOURCE_EXHAUSTED`. */
const MOMENTS_MAX = 8;
/**
 * Time that a node waits to hear from a running backup. Past this limit, the node ends the backup.
 * While a moment is open, the store keeps everything deleted since, including the rows of removed customers.
 */
const SILENCE_MS_MAX = 60_000;
/** Time for which a starting backup holds back the writes of consumers. Past this limit, the writes continue. */
const HOLD_MS_MAX = 12_000;
const RETRY_AFTER_MS = 1000;

interface HeldPartition {
  partition: Partition;
  /** As `PartitionLog.tenure`, when the hold began. */
  tenure: number;
  hold: ReturnType<Partition['consumers']['holdOutboxes']>;
}

/** This node's share of one moment. */
interface Moment {
  beganAtMs: number;
  digestsOnly: boolean;
  held: HeldPartition[];
  /** The open snapshots, by partition. Each is dropped once it has been read. */
  parts: Map<number, PartitionSnapshot>;
  cancelExpiry: Cancel;
}

/** The moments of running backups, in the partitions that this node owned when they began. */
export class LocalMoments {
  private readonly options: LocalMomentsOptions;
  private readonly moments = new Map<string, Moment>();

  constructor(options: LocalMomentsOptions) {
    this.options = options;
    options.stopping.addEventListener('abort', () => {
      for (const momentId of [...this.moments.keys()]) void this.end(momentId);
    });
  }

  /** When the oldest running backup began, in ms since 1970. */
  get oldestBeganAtMs(): number | undefined {
    const [oldest] = this.moments.values();
    return oldest?.beganAtMs;
  }

  /** Returns the parts after `open`, and none after other steps. */
  async step(request: BackupStep): Promise<readonly OpenPart[]> {
    const { step, momentId } = request;
    try {
      if (step === 'open') return await this.open(momentId);
      if (step === 'hold') this.hold(request);
      else if (step === 'release') await this.release(momentId);
      else if (step === 'keep') this.keep(momentId);
      else await this.end(momentId);
      return [];
    } catch (thrown) {
      await this.end(momentId);
      throw asRetryable(thrown);
    }
  }

  async *read(
    request: ReadBackupRequest,
    { signal, deadlineMs }: Pick<CallContext, 'signal' | 'deadlineMs'>,
  ): AsyncIterable<BackupItem> {
    const { momentId, partition } = request;
    const moment = this.get(momentId);
    const part = moment.parts.get(partition);
    if (part === undefined || part.isRead)
      throw new RingfoldError('UNAVAILABLE', `the backup has read partition ${partition} already`);
    let isComplete = false;
    try {
      for await (const item of part.read(request.since, moment.digestsOnly)) {
        this.keep(momentId);
        yield item;
        if (signal?.aborted) throw callerCancelled();
        if (this.options.clock.monotonicMs() >= deadlineMs)
          throw new RingfoldError('DEADLINE_EXCEEDED', 'the deadline passed before the part was read');
      }
      isComplete = true;
    } catch (thrown) {
      // If the moment has ended, report that, and not the error of a scan that was closed with it.
      this.get(momentId);
      throw asRetryable(thrown);
    } finally {
      moment.parts.delete(partition);
      await part.close();
      // A part cannot be read again, so the other parts are of no use after one has broken off.
      if (!isComplete || moment.parts.size === 0) await this.end(momentId);
    }
  }

  private hold({ momentId, partitions = [], digestsOnly = false }: BackupStep): void {
    if (this.options.stopping.aborted) throw nodeIsStopping();
    if (this.moments.has(momentId)) throw new RingfoldError('UNAVAILABLE', 'the backup has begun already');
    if (this.moments.size >= MOMENTS_MAX) {
      const message = `a node serves at most ${MOMENTS_MAX} backups at a time; wait until one has ended`;
      throw new RingfoldError('RESOURCE_EXHAUSTED', message, { retryAfterMs: RETRY_AFTER_MS });
    }
    const moment: Moment = {
      beganAtMs: this.options.clock.nowMs(),
      digestsOnly,
      held: [],
      parts: new Map(),
      cancelExpiry: () => undefined,
    };
    this.moments.set(momentId, moment);
    this.keep(momentId);
    for (const number of partitions) {
      const partition = this.options.partitions.partition(number);
      checkReadable(partition, digestsOnly);
      // Not `Ownership.owns`: a lone owner with a full disk takes no writes, but can still be backed up.
      const { tenure } = partition.copy.log;
      if (tenure === undefined) throw disturbed(number);
      const hold = partition.consumers.holdOutboxes(HOLD_MS_MAX);
      moment.held.push({ partition, tenure, hold });
    }
  }

  private async open(momentId: string): Promise<OpenPart[]> {
    const { held, parts } = this.get(momentId);
    const { storage, writes, nodeId } = this.options.engine;
    await Promise.all(held.map(({ hold }) => hold.positionsSaved));
    await Promise.all(held.map(async ({ partition }) => partition.copy.log.readBarrier()));
    const openScans = () => {
      this.get(momentId);
      for (const { partition } of held)
        if (!parts.has(partition.number)) parts.set(partition.number, new PartitionSnapshot(partition));
    };
    // Prefetch the rows that the snapshots read. After each missing row, the remaining scans would be opened at another
    // moment, with another connection.
    const expect: ExpectRows = (hold) => {
      for (const { partition } of held)
        expectNamedCustomers(partition.keys, partition.copy.checkpoints.published(), hold);
    };
    // Between two batches, all scans see the store at the same applied index. A full disk takes no more batches.
    if (storage.state === 'stopped') openScans();
    else await withRows(storage, () => writes.write(openScans), expect);
    return [...parts].map(([partition, { position }]) => ({ partition, nodeId, ...position }));
  }

  /**
   * Lets the consumers write again. Fails if a hold has ended early or a partition has changed its leader or range,
   * because writes may then have gone out.
   */
  private async release(momentId: string): Promise<void> {
    const moment = this.get(momentId);
    await Promise.all(moment.held.map(async ({ partition }) => partition.copy.log.readBarrier()));
    this.get(momentId);
    for (const { partition, tenure, hold } of moment.held) {
      checkReadable(partition, moment.digestsOnly);
      const isSameCopy = this.options.partitions.partition(partition.number) === partition;
      if (!isSameCopy || partition.copy.log.tenure !== tenure || !hold.isUnbroken)
        throw disturbed(partition.number);
    }
    for (const { hold } of moment.held.splice(0)) hold.release();
  }

  private keep(momentId: string): void {
    const moment = this.get(momentId);
    moment.cancelExpiry();
    moment.cancelExpiry = this.options.clock.schedule(SILENCE_MS_MAX, () => void this.end(momentId));
  }

  /** Never rejects. */
  private async end(momentId: string): Promise<void> {
    const moment = this.moments.get(momentId);
    if (moment === undefined) return;
    this.moments.delete(momentId);
    moment.cancelExpiry();
    for (const { hold } of moment.held) hold.release();
    await Promise.all([...moment.parts.values()].map((part) => part.close()));
  }

  private get(momentId: string): Moment {
    const moment = this.moments.get(momentId);
    if (moment !== undefined) return moment;
    if (this.options.stopping.aborted) throw nodeIsStopping();
    throw new RingfoldError(
      'UNAVAILABLE',
      `node ${shortId(this.options.engine.nodeId)} no longer has the moment of this backup: the node was restarted, ` +
        `or the backup was silent for ${SILENCE_MS_MAX / 1000} s`,
    );
  }
}

/**
 * Throws unless the partition can be backed up. During a restore, only digests can be taken. A backup then fails
 * without a retry, because the restore takes too long to wait for.
 */
function checkReadable(partition: Partition, digestsOnly: boolean): void {
  try {
    partition.checkServing();
  } catch (thrown) {
    const error = RingfoldError.from(thrown);
    if (error.details.isBeingRestored === undefined) throw error;
    if (!digestsOnly)
      throw new RingfoldError('INVALID_ARGUMENT', `no backup can be made now: ${error.message}`);
  }
}

function disturbed(partition: number): RingfoldError {
  const message = `partition ${partition} changed its leader or its range while the backup began`;
  return new RingfoldError('UNAVAILABLE', message);
}

/**
 * Turns CLOSED and NOT_OWNER into UNAVAILABLE. CLOSED is transient: the store is reopened after a full disk. For
 * NOT_OWNER, the caller must begin a new moment.
 */
function asRetryable(thrown: unknown): RingfoldError {
  const error = RingfoldError.from(thrown);
  if (error.code === 'CLOSED') return new RingfoldError('UNAVAILABLE', error.message, { cause: error });
  if (error.code !== 'NOT_OWNER') return error;
  return new RingfoldError('UNAVAILABLE', 'a partition changed its leader while the backup began', {
    cause: error,
  });
}
