import { RingfoldError } from '../../core/errors.js';
import { PackedRows } from '../../lib/binary/packed-rows.js';
import { Queue } from '../../lib/collections/queue.js';
import type { BackgroundWrites } from '../../ports/background-writes.js';
import type { Clock } from '../../ports/clock.js';
import { DatabaseError, type SqlDatabase } from '../../ports/sql-database.js';
import type { RowBatch } from '../../ports/storage.js';
import { BatchGathering, FILLING_MS_MAX } from '../batch-gathering.js';
import type { CommitMeter } from '../engine-metrics.js';
import { batchWriteSql, type PartitionBatch } from './batch-write-sql.js';
import { type Tenure, type TenureHost, tenureEnded } from './partition-tenure.js';
import type { PostgresStorage } from './postgres-storage.js';
import type { SchemaLayout } from './schema.js';
import { slotOf } from './stored-rows.js';

export interface BatchWriterOptions extends Pick<TenureHost, 'onLost'> {
  database: SqlDatabase;
  layout: SchemaLayout;
  storage: PostgresStorage;
  clock: Clock;
  batchBytesMax: number;
  /** Called if building a batch or publishing its results throws, which is a bug. */
  onFatal(error: RingfoldError): void;
}

interface BackgroundWrite {
  readonly fill: (batch: RowBatch) => void;
  readonly resolve: () => void;
  readonly reject: (error: RingfoldError) => void;
  /** The partitions to which the write has added rows. */
  readonly tenures: Set<Tenure>;
}

/** The most background writes that may wait. All partitions together queue far fewer. */
const WAITING_MAX = 10_000;

/** Writes one batch at a time, with all that the node's partitions have gathered meanwhile. */
export class BatchWriter implements BackgroundWrites {
  meter: CommitMeter | undefined;
  /** Why the last batch has failed. */
  failure: RingfoldError | undefined;
  private readonly options: BatchWriterOptions;
  private readonly waiting = new Queue<BackgroundWrite>(WAITING_MAX);
  private readonly woken = new Set<Tenure>();
  private running: Promise<void> | undefined;
  private closedBy: RingfoldError | undefined;
  #lastCommitMs = 0;

  constructor(options: BatchWriterOptions) {
    this.options = options;
  }

  write(fill: (batch: RowBatch) => void): Promise<void> {
    if (this.closedBy !== undefined) return Promise.reject(this.closedBy);
    return new Promise((resolve, reject) => {
      if (this.waiting.push({ fill, resolve, reject, tenures: new Set() })) this.running ??= this.run();
      else
        reject(
          new RingfoldError('RESOURCE_EXHAUSTED', `${WAITING_MAX} background writes are waiting already`),
        );
    });
  }

  wake(tenure: Tenure): void {
    if (this.closedBy !== undefined) return;
    this.woken.add(tenure);
    this.running ??= this.run();
  }

  /** Waits for the batch in flight, and rejects the waiting background writes with `error`. */
  async close(error: RingfoldError): Promise<void> {
    this.closedBy ??= error;
    await this.running;
    for (let write = this.waiting.shift(); write !== undefined; write = this.waiting.shift())
      write.reject(error);
  }

  private async run(): Promise<void> {
    try {
      do {
        // Requests that the event loop has read in this turn join the batch.
        await new Promise<void>((resolve) => this.options.clock.defer(resolve));
        if (this.closedBy === undefined) await this.turn();
      } while (this.closedBy === undefined && this.waiting.size + this.woken.size > 0);
    } catch (thrown) {
      this.closedBy = RingfoldError.from(thrown);
      this.options.onFatal(this.closedBy);
    }
    this.running = undefined;
  }

  private async turn(): Promise<void> {
    const { storage, clock, batchBytesMax } = this.options;
    const touched = new Set<Tenure>();
    let roomBytes = batchBytesMax;
    const writes: BackgroundWrite[] = [];
    const filledAtMs = clock.scheduler.workMs() + FILLING_MS_MAX;
    while (roomBytes > 0 && this.waiting.size > 0) {
      const write = this.waiting.shift()!;
      const sizeBytes = this.fill(write);
      if (sizeBytes === undefined) continue;
      roomBytes -= sizeBytes;
      writes.push(write);
      for (const tenure of write.tenures) touched.add(tenure);
      if (clock.scheduler.workMs() >= filledAtMs) break;
    }
    const moment = storage.openMoment();
    const gathering = new BatchGathering(clock, this.#lastCommitMs);
    // Partitions take turns: one that still has entries afterwards moves to the end of `woken`.
    for (const tenure of this.woken) {
      if (roomBytes <= 0) break;
      const before = tenure.batch.sizeBytes;
      tenure.decide(before + roomBytes, gathering.slice);
      roomBytes -= tenure.batch.sizeBytes - before;
      touched.add(tenure);
      this.woken.delete(tenure);
      if (tenure.hasWork) this.woken.add(tenure);
      if (this.woken.size === 0 || !gathering.slice.isOver) continue;
      if (gathering.hasEnded) break;
      await gathering.slice.next();
    }
    if (moment !== undefined) await moment;
    const failures = await this.commit([...touched], batchBytesMax - roomBytes);
    for (const { tenures, resolve, reject } of writes) {
      const failure = [...tenures].map((tenure) => failures.get(tenure)).find(Boolean);
      if (failure === undefined) resolve();
      else reject(failure);
    }
  }

  /**
   * Adds a write's rows to their partitions' batches, and returns their size. On a failure, it adds none, rejects the
   * write, and returns undefined.
   */
  private fill(write: BackgroundWrite): number | undefined {
    const { tenures } = this.options.storage;
    const rows = new PackedRows();
    try {
      write.fill(rows);
      rows.visit((key) => {
        const tenure = tenures.get(slotOf(key));
        if (tenure === undefined || tenure.stopped !== undefined) throw tenureEnded();
        write.tenures.add(tenure);
      });
    } catch (thrown) {
      write.reject(RingfoldError.from(thrown));
      return undefined;
    }
    rows.visit((key, value) => {
      const { batch } = tenures.get(slotOf(key))!;
      if (value === undefined) batch.delete(key);
      else batch.put(key, value);
    });
    return rows.sizeBytes;
  }

  /** Writes the tenures' batches. Returns an error for each tenure whose batch is not known to be durable. */
  private async commit(touched: readonly Tenure[], sizeBytes: number): Promise<Map<Tenure, RingfoldError>> {
    const failures = new Map<Tenure, RingfoldError>();
    const batches = new Map<Tenure, PartitionBatch>();
    const { promise: settled, resolve: markSettled } = Promise.withResolvers<void>();
    for (const tenure of touched) {
      if (tenure.stopped !== undefined) failures.set(tenure, tenure.readError);
      const batch = tenure.seal();
      if (batch === undefined) continue;
      batches.set(tenure, batch);
      tenure.writing = settled;
    }
    if (batches.size === 0) return failures;
    const answer = await this.send([...batches.values()], sizeBytes);
    this.failure = answer instanceof DatabaseError ? answer : undefined;
    for (const tenure of batches.keys()) {
      const error = this.errorOf(tenure, answer);
      if (error === undefined) tenure.settle();
      else {
        tenure.fail(error);
        failures.set(tenure, error);
      }
    }
    markSettled();
    return failures;
  }

  private errorOf(tenure: Tenure, answer: ReadonlySet<number> | DatabaseError): RingfoldError | undefined {
    const { onLost } = this.options;
    if (!(answer instanceof DatabaseError)) {
      if (answer.has(tenure.number)) return undefined;
      onLost(tenure, 'the database names another owner, or has lost writes');
      return tenure.stopped;
    }
    if (answer.failure.isRolledBack) return answer;
    // The commit may still land. A takeover waits for it or fences it out, and then reads the stored rows.
    onLost(tenure, `the outcome of a write is unknown (${answer.message})`);
    const message = `${answer.message}. The write may or may not be done: an append is safe to repeat with the same append id`;
    return new RingfoldError('UNAVAILABLE', message, { retryAfterMs: answer.retryAfterMs });
  }

  /** Sends the batches in one statement. Returns the partitions that were written, or the database's error. */
  private async send(
    batches: readonly PartitionBatch[],
    sizeBytes: number,
  ): Promise<ReadonlySet<number> | DatabaseError> {
    const { database, layout, clock } = this.options;
    const { text, values } = batchWriteSql(layout.schema, batches);
    const startedAtMs = clock.monotonicMs();
    try {
      const fenced = await database.writes.query<[number]>(text, values, {
        isReusable: !layout.isDistributed,
      });
      const rowCount = batches.reduce((sum, { rows }) => sum + rows.size, 0);
      this.#lastCommitMs = clock.monotonicMs() - startedAtMs;
      this.meter?.(this.#lastCommitMs, sizeBytes, rowCount);
      return new Set(fenced.map(([partition]) => partition));
    } catch (thrown) {
      if (thrown instanceof DatabaseError) return thrown;
      throw thrown;
    }
  }
}
