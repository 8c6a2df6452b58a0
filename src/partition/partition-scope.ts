import { RingfoldError } from '../core/errors.js';
import type { KeyRange } from '../core/key-range.js';
import type { Checkpoints } from '../core/stream/checkpoints.js';
import type { LogEntry } from '../core/stream/log-entry.js';
import {
  type CustomerRecord,
  headOf,
  redactedAtIndex,
  type StreamHead,
  type Tombstone,
} from '../core/stream/records.js';
import type { TermMarks } from '../core/stream/term-marks.js';
import { untilAborted } from '../lib/async/on-abort.js';
import type { WakeUp } from '../lib/async/wake-up.js';
import { PackedRows } from '../lib/binary/packed-rows.js';
import type { Cancel, Clock } from '../ports/clock.js';
import type { RemoteRows, RowHold } from '../ports/remote-rows.js';
import type { ByteRange, ByteRanges, Row, RowBatch, RowScan, ScanOptions } from '../ports/storage.js';
import { TimeSlice } from '../ports/time-slice.js';
import type { CountFence } from './erasure/count-fence.js';
import type { Tail } from './feed/commit-tail.js';
import type { Attempts } from './job-failures.js';
import type { PartitionCopy } from './partition-copy.js';
import { beingRestored } from './restore/restore-status.js';
import type { CacheUse } from './rows/customer-rows.js';
import type { KeyRowStatus } from './rows/key-rows.js';
import {
  type CustomerAddress,
  customerAddress,
  parseCustomerKey,
  parseStreamKey,
  type SlotKeys,
} from './rows/keys.js';
import { type ExpectRows, preloadRows } from './rows/prefetch-rows.js';
import { RowCursor } from './rows/row-cursor.js';
import type { RowFilters } from './rows/row-filters.js';
import { kindsWhere, ROW_KINDS } from './rows/row-kinds.js';
import type { RowReader } from './rows/row-reader.js';
import type { Outcome } from './write/outcome.js';

export type { ByteRange, Row, RowBatch, RowScan, ScanOptions } from '../ports/storage.js';

/** The kinds of operations of a scope. `read` is synchronous, and all others are awaited. */
export type ScopeOperation = 'read' | 'scan' | 'write' | 'propose' | 'compact' | 'wait' | 'sleep';

/** The run of a job that a scope belongs to. */
export interface JobRun {
  readonly name: string;
  /** Aborted with the copy's signal, and also when the run ends for a reason of its own. */
  readonly signal: AbortSignal;
  /** Whether the job goes on while a restore keeps the partition closed. */
  readonly ignoresRestore: boolean;
  /** Resolves within `intervalMs`, at the partition's turn (see `Rounds`). */
  nextRound(intervalMs: number): Promise<void>;
  attempts(): Attempts;
  /** Called before each operation, and after each awaited one. An awaited operation waits for the result. */
  observe?(operation: ScopeOperation): Promise<void> | undefined;
}

const UNWATCHED: Attempts = { fail: () => undefined, end: () => undefined };
/** Work on a page of this many rows waits for the scheduler. Smaller pages are those of short calls. */
const BULK_ROWS_MIN = 32;
const LOCAL_PAGE_ROWS_MAX = 256;
const SAME_HASH_PAGE_ROWS = 16;
const STREAM_ROW_CODES = new Set<number>(kindsWhere('removal', 'stream').map((kind) => ROW_KINDS[kind]));

/**
 * Fenced access to a partition, for all work that waits. A scope belongs to one copy and one range, and the scope of
 * a leader's job also to one tenure. A split, a snapshot, a restore or damage ends it, and for a job so does a
 * step-down or the node's stop.
 *
 * Every operation throws the reason once the scope has ended, also if it ended while the operation was awaited. So no
 * user needs checks of its own: nothing that was read of an earlier state can be written, proposed or taken for damage.
 * Damage that an operation meets quarantines the copy. Any other failed read only throws.
 */
export class PartitionScope implements RowReader {
  readonly partition: number;
  readonly range: KeyRange;
  readonly keys: SlotKeys;
  readonly remote: RemoteRows | undefined;
  readonly clock: Clock;
  readonly feedStepEventsMax: number;
  /** Aborted when the scope ends. Its reason is a `RingfoldError`. */
  readonly signal: AbortSignal;
  private readonly copy: PartitionCopy;
  private readonly job: JobRun | undefined;
  #slice: TimeSlice | undefined;

  /** Opening a scope is cheap, and it need not be closed. Only the job runner passes `job`. */
  constructor(copy: PartitionCopy, job?: JobRun) {
    this.partition = copy.number;
    this.range = copy.keys.range;
    this.keys = copy.keys;
    this.remote = copy.remote;
    this.clock = copy.clock;
    this.feedStepEventsMax = copy.feedStepEventsMax;
    this.signal = job?.signal ?? copy.signal;
    this.copy = copy;
    this.job = job;
  }

  /** @throws why the scope has ended; UNAVAILABLE while a restore keeps the partition closed */
  check(): void {
    if (this.signal.aborted) throw this.signal.reason;
    if (this.copy.restoration.isClosed && this.job?.ignoresRestore !== true) throw beingRestored();
  }

  /**
   * Classifies an error of work in this scope: quarantines the copy for damage, and returns the error to pass on. The
   * rows under an ended scope may have been cleared, so what looks like damage there is none.
   */
  report(thrown: unknown): RingfoldError {
    const error = RingfoldError.from(thrown);
    if (error.code !== 'STORAGE_DAMAGED') return error;
    const reason = this.signal.reason as RingfoldError | undefined;
    return reason === undefined || reason.code === 'STORAGE_DAMAGED' ? this.copy.report(error) : reason;
  }

  // ---- reading

  get(key: Uint8Array): Uint8Array | undefined {
    return this.read(() => this.copy.storage.getSync(key));
  }

  /**
   * Returns the customer's row. Undefined also for a customer who has left with a split, although its rows stay on disk
   * for a while.
   */
  customer(address: CustomerAddress, cacheUse?: CacheUse): CustomerRecord | undefined {
    return this.read(() =>
      this.keys.has(address.hash) ? this.copy.customers.published(address, cacheUse) : undefined,
    );
  }

  /** Undefined: the customer has no such stream, or no longer. */
  head(address: CustomerAddress, aggregateType: string, cacheUse?: CacheUse): StreamHead | undefined {
    return headOf(this.customer(address, cacheUse), aggregateType);
  }

  tombstone(address: CustomerAddress): Tombstone | undefined {
    return this.read(() => this.copy.customers.tombstone(address));
  }

  /** As `tombstone`, with the applied entries whose rows are not written yet. */
  latestTombstone(address: CustomerAddress): Tombstone | undefined {
    return this.read(() => this.copy.customers.latestTombstone(address));
  }

  /** Finds the customer that a digest names. Undefined if nothing of it is left. */
  async customerIdOf(hash: number, digest: Uint8Array): Promise<string | undefined> {
    for await (const rows of this.pages(this.keys.ofHash('customer', hash), SAME_HASH_PAGE_ROWS)) {
      for (const { key } of rows) {
        const { space, customerId } = parseCustomerKey(key)!;
        const own = this.copy.customers.digestOf(customerAddress(space, customerId, hash));
        if (Buffer.compare(own, digest) === 0) return customerId;
      }
    }
    return undefined;
  }

  /** For a remote store: holds the rows that `customer`, `head` and `tombstone` read. */
  holdCustomer(address: CustomerAddress, hold: RowHold): void {
    hold.add(this.keys.customer(address));
    this.copy.customers.expectTombstone(address, hold);
  }

  /** As `preloadRows`. */
  preload(expect: ExpectRows): Promise<void> | undefined {
    return preloadRows(this.copy, expect);
  }

  /** Where the partition's views and consumers stand. */
  checkpoints(): Checkpoints {
    return this.read(() => this.copy.checkpoints.published());
  }

  get countFence(): CountFence {
    return this.copy.countFence;
  }

  /** The durable row with a customer's keys in an index. @param who as `customerPart` makes it */
  customerKeysRow(checkpoint: number, who: Uint8Array): Uint8Array | undefined {
    return this.read(() => this.copy.checkpoints.indexRow('published', 'customerKeys', checkpoint, who));
  }

  /** Knows of most absent index rows that they are absent. */
  get filters(): RowFilters {
    return this.copy.checkpoints.filters;
  }

  get keyRows(): KeyRowStatus {
    return this.copy.checkpoints.keyRows;
  }

  /** Fences a read that a collaborator makes, such as a fold. A synchronous read stays synchronous. */
  read<Result>(read: () => Result): Result {
    this.job?.observe?.('read');
    this.check();
    try {
      const result = read();
      return result instanceof Promise ? (this.finish('wait', result) as Result) : result;
    } catch (thrown) {
      throw this.report(thrown);
    }
  }

  /** Fences a stream of results: none is passed on after the scope has ended, and neither is the stream's end. */
  async *iterate<Item>(items: AsyncIterable<Item>): AsyncIterable<Item> {
    try {
      for await (const item of items) {
        this.check();
        yield item;
      }
    } catch (thrown) {
      throw this.report(thrown);
    }
    this.check();
  }

  /** The rows of a range, read in pages. No iterator is held between pages, so they may be of different moments. */
  rows(range: ByteRange): RowCursor {
    return new RowCursor(this, range);
  }

  /** As `rows`, a page of up to `limit` rows at a time. */
  async *pages({ start, end }: ByteRange, limit: number): AsyncIterable<Row[]> {
    for (;;) {
      const rows = await this.page({ start, end }, { limit });
      if (rows.length > 0) yield rows;
      if (rows.length < limit) return;
      start = Buffer.concat([rows.at(-1)!.key, Buffer.of(0)]);
    }
  }

  /** The first `limit` rows of a range, or all if it has fewer. */
  page(range: ByteRange, options: ScanOptions & { limit: number }): Promise<Row[]> {
    return this.perform('scan', async () => {
      const scan = this.copy.storage.scan(range, options);
      try {
        const rows: Row[] = [];
        while (rows.length < options.limit) {
          const some = await this.#nextRows(scan, options.limit - rows.length);
          if (some.length === 0) break;
          rows.push(...some);
        }
        return rows;
      } finally {
        await scan.close();
      }
    });
  }

  /** The rows of a range as of one moment. Close it soon: an open scan delays erasure. */
  scan(range: ByteRange, options?: ScanOptions): RowScan {
    const scan = this.read(() => this.copy.storage.scan(range, options));
    return {
      next: (rowsMax) => this.perform('scan', () => this.#nextRows(scan, rowsMax)),
      close: () => scan.close(),
    };
  }

  async #nextRows(scan: RowScan, rowsMax: number): Promise<Row[]> {
    // A local store builds its whole page in one callback. A remote one needs a query for each page.
    const rows = await scan.next(
      this.remote === undefined ? Math.min(rowsMax, LOCAL_PAGE_ROWS_MAX) : rowsMax,
    );
    if (rows.length >= BULK_ROWS_MIN && this.slice.isOver) await this.slice.next();
    return rows;
  }

  // ---- the log

  /** The last index whose rows are durable and visible. */
  get appliedIndex(): number {
    return this.copy.log.appliedIndex;
  }

  /** The index that all restored rows share. 0: the partition was never restored. */
  get restoredAtIndex(): number {
    return this.copy.restoration.restoredAtIndex;
  }

  get ancestorRange(): KeyRange {
    return this.copy.ancestorRange;
  }

  /** The index of the last published redaction. Data that was read before it must not be cached. */
  get lastRedactionIndex(): number {
    return this.copy.lastRedactionIndex;
  }

  get marks(): TermMarks {
    return this.copy.log.marks;
  }

  /**
   * Returns the sorted hashes of the customers that changed between two indexes. Undefined if the journal has a gap
   * there.
   */
  changedHashes(afterIndex: number, throughIndex: number): Uint32Array | undefined {
    return this.read(() => this.copy.journal.hashesBetween(afterIndex, throughIndex));
  }

  /** The newest commits. Ask again after each wait. */
  get tail(): Tail {
    return this.copy.tail;
  }

  /**
   * The index up to which the partition was committed at some moment after the call. All of that is readable here.
   * Synchronous when there is nothing to wait for.
   * @throws NOT_OWNER, UNAVAILABLE
   */
  readIndex(): number | Promise<number> {
    this.check();
    const barrier = this.copy.log.readBarrier();
    return barrier === undefined ? this.appliedIndex : this.wait(barrier).then(() => this.appliedIndex);
  }

  /** Resolves when the rows of the entry at `index` are visible. @throws UNAVAILABLE when that takes too long */
  whenApplied(index: number): Promise<void> {
    return this.perform('wait', () => untilAborted(this.copy.log.whenApplied(index), this.signal));
  }

  /**
   * Proposes an entry. If the scope ends first, the entry is dropped unless it is in the log already.
   * @param deadlineMs on the monotonic clock
   * @throws as `PartitionLog.propose`
   */
  propose(entry: LogEntry, deadlineMs = Number.POSITIVE_INFINITY): Promise<Outcome> {
    const { signal } = this;
    return this.perform('propose', () =>
      untilAborted(this.copy.log.propose(entry, { deadlineMs, signal }), this.signal),
    );
  }

  /** Drops the applied entries from the log. Resolves with false if the caller must try again later. */
  dropLog(): Promise<boolean> {
    return this.perform('write', () => this.copy.logErasure.dropApplied(this.partition));
  }

  /** Calls `listener` after each batch that feeds must see, until the scope ends. */
  follow(listener: () => void): Cancel {
    if (this.signal.aborted) return () => undefined;
    const stopFollowing = this.copy.followEntries(listener);
    const stop = () => {
      stopFollowing();
      this.signal.removeEventListener('abort', stop);
    };
    this.signal.addEventListener('abort', stop);
    return stop;
  }

  // ---- writing this copy's own rows, bypassing the log

  /**
   * Calls `fill` when the next batch is made, unless the scope has ended by then, and writes all of its rows or none.
   * `fill` sees the rows of all earlier batches.
   * @param readAtIndex the applied index at which the rows were computed. Rows of streams that were removed or redacted since,
   * or that have left with a split, are dropped.
   */
  write(fill: (batch: RowBatch) => void, readAtIndex?: number): Promise<void> {
    return this.perform('write', () =>
      this.copy.writes.write((batch) => {
        this.check();
        // Rows are held back until all of them are known, because filling and filtering can both throw.
        const [pending, kept] = [new PackedRows(), new PackedRows()];
        fill(pending);
        pending.visit((key, value) => {
          if (value === undefined) kept.delete(key);
          else if (readAtIndex === undefined || !this.isRemovedSince(key, readAtIndex)) kept.put(key, value);
        });
        kept.addTo(batch);
      }),
    );
  }

  /** Clears the range's overwritten and deleted rows from disk (see `Storage.compact`). */
  compact(ranges: ByteRanges, skipsLog?: boolean): Promise<void> {
    // It can take minutes and changes no row, so the scope's end does not wait for it.
    return this.perform('compact', () =>
      untilAborted(this.copy.storage.compact(ranges, skipsLog), this.signal),
    );
  }

  /** The number of scans begun since the store was opened. */
  get scansBegun(): number {
    return this.copy.storage.scansBegun;
  }

  /** The number of scans before the oldest open one. */
  get scansEnded(): number {
    return this.copy.storage.scansEnded;
  }

  // ---- waiting

  /** The scope's time on the main thread. A loop does `if (scope.slice.isOver) await scope.nextSlice()`. */
  get slice(): TimeSlice {
    const { clock, job } = this;
    this.#slice ??=
      job === undefined ? new TimeSlice(clock, 'scan') : TimeSlice.inBackground(clock, job.name);
    return this.#slice;
  }

  /** Yields to the node's other work. */
  nextSlice(): Promise<void> {
    return this.finish('wait', this.slice.next());
  }

  /** Waits for something outside the scope, but not past the scope's end. Its failure is not taken for damage. */
  wait<Result>(promise: Promise<Result>): Promise<Result> {
    return this.pause('wait', promise);
  }

  /** Waits for `delayMs`, or until `wakeUp` rings. */
  async sleep(delayMs: number, wakeUp?: WakeUp): Promise<void> {
    let cancel: Cancel | undefined;
    const elapsed = new Promise<void>((resolve) => {
      if (Number.isFinite(delayMs)) cancel = this.clock.schedule(delayMs, resolve);
    });
    try {
      await this.doze(elapsed, wakeUp);
    } finally {
      cancel?.();
    }
  }

  /** As `sleep`, for periodic work. It ends at the partition's next turn (see `Rounds`), which may be sooner. */
  nextRound(intervalMs: number, wakeUp?: WakeUp): Promise<void> {
    if (this.job === undefined) return this.sleep(intervalMs, wakeUp);
    return this.doze(this.job.nextRound(intervalMs), wakeUp);
  }

  /** A loop that retries within a job reports its failures here, so that the operator learns when it has stalled. */
  attempts(): Attempts {
    return this.job?.attempts() ?? UNWATCHED;
  }

  private async doze(elapsed: Promise<void>, wakeUp: WakeUp | undefined): Promise<void> {
    await this.pause('sleep', wakeUp === undefined ? elapsed : Promise.race([elapsed, wakeUp.rung()]));
    wakeUp?.reset();
  }

  private async pause<Result>(operation: ScopeOperation, promise: Promise<Result>): Promise<Result> {
    const result = await untilAborted(promise, this.signal);
    if (this.job?.observe !== undefined) await this.job.observe(operation);
    this.check();
    return result;
  }

  /**
   * Runs an operation, and checks the scope before and after it. An operation on the store is awaited even if the scope
   * ends, so that a stopped job leaves none running.
   */
  private async perform<Result>(operation: ScopeOperation, start: () => Promise<Result>): Promise<Result> {
    if (this.job?.observe !== undefined) await this.job.observe(operation);
    this.check();
    return await this.finish(operation, start());
  }

  private async finish<Result>(operation: ScopeOperation, started: Promise<Result>): Promise<Result> {
    let result: Result;
    try {
      result = await started;
    } catch (thrown) {
      throw this.report(thrown);
    }
    if (this.job?.observe !== undefined) await this.job.observe(operation);
    this.check();
    return result;
  }

  private isRemovedSince(key: Uint8Array, index: number): boolean {
    const stream = STREAM_ROW_CODES.has(key[1]!) ? parseStreamKey(key) : undefined;
    if (stream === undefined) return false;
    const address = customerAddress(stream.space, stream.customerId, stream.hash);
    const customer = this.customer(address);
    if (headOf(customer, stream.aggregateType) === undefined) return true;
    // Check unpublished redactions too. A redaction keeps the revisions, so a state that is written in its batch would
    // look current.
    const { customers } = this.copy;
    const latest = customers.latest(address)?.hasTombstone ? customers.latestTombstone(address) : undefined;
    if (redactedAtIndex(latest, stream.aggregateType) > index) return true;
    const removals = customer?.hasTombstone ? this.tombstone(address)?.streams : undefined;
    return removals?.some((one) => one.aggregateType === stream.aggregateType && one.index > index) === true;
  }
}
