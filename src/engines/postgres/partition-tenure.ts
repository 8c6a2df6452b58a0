import { encodeApplied } from '../../codec/rows.js';
import { RingfoldError } from '../../core/errors.js';
import type { LogEntry } from '../../core/stream/log-entry.js';
import { TermMarks } from '../../core/stream/term-marks.js';
import { latin1Text } from '../../lib/binary/bytes.js';
import { Queue } from '../../lib/collections/queue.js';
import { SlotKeys } from '../../partition/rows/keys.js';
import type { Outcome } from '../../partition/write/outcome.js';
import type { Cancel, Clock } from '../../ports/clock.js';
import type { PartitionLog, ProposeOptions, StateMachine } from '../../ports/partition-log.js';
import { type RemoteRows, type RowHold, RowNotLoaded } from '../../ports/remote-rows.js';
import type { RowBatch } from '../../ports/storage.js';
import type { TimeSlice } from '../../ports/time-slice.js';
import { AppliedWaiters } from '../applied-index-waiters.js';
import { hasGone, mailboxFull, notReached, whyNotToExecute } from '../log-errors.js';
import type { PartitionBatch } from './batch-write-sql.js';
import type { TakenPartition } from './cluster-tables.js';
import type { Fence } from './read-queries.js';

/** What the tenures of a node share. */
export interface TenureHost {
  readonly clock: Clock;
  readonly waitingMax: number;
  readonly rows: RemoteRows & { writeThrough(keyText: string, value: Uint8Array | null): void };
  /** Undefined while the node's lease holds. Otherwise it resolves when the lease is renewed. */
  awaitLease(): Promise<void> | undefined;
  /** Called when the tenure has entries that are ready for the next batch. */
  wake(tenure: Tenure): void;
  /** Called when the database's history of the partition may differ from this tenure's. The host must stop the tenure. */
  onLost(tenure: Tenure, reason: string): void;
}

type Result = Outcome | RingfoldError;

/** Entries that were proposed together. */
interface Run {
  readonly entries: readonly LogEntry[];
  readonly options: readonly ProposeOptions[];
  readonly results: Result[];
  readonly resolve: (results: Result[]) => void;
  readonly hold: RowHold;
  /** The entries from `next` up to `end` are still to be decided. */
  next: number;
  readonly end: number;
  /** The number of results that are not final yet. */
  openCount: number;
  isLoading: boolean;
}

/** The longest wait for an index. If the owner has not applied the index by then, the index does not exist. */
const APPLIED_WAIT_MS_MAX = 2000;
const RETRY_MS = 50;

/**
 * This node's ownership of a partition, from one takeover until the partition is released or lost. It is the partition's
 * log, but stores no entries: it decides them, and the rows that they become are written behind its fence.
 */
export class Tenure implements PartitionLog<LogEntry, Outcome> {
  readonly number: number;
  readonly slot: number;
  readonly keys: SlotKeys;
  readonly term: number;
  readonly mark: number;
  readonly marks = new TermMarks();
  readonly appendIdsUntilMs: number;
  /** Keeps the rows that describe the whole partition, which are read at any time. */
  readonly resident: RowHold;
  /** The number of batches that were durably written to the partition. */
  batchCount: number;
  stopped: RingfoldError | undefined;
  /** Resolves when the batch in flight is settled. */
  writing: Promise<void> | undefined;
  waitingCount = 0;
  private readonly host: TenureHost;
  private readonly applied: AppliedWaiters;
  private readonly waiting = new Queue<Run>();
  private readonly listeners = new Set<() => void>();
  private machine: StateMachine<LogEntry, Outcome> | undefined;
  private next = new OpenBatch();
  private sealed: OpenBatch | undefined;

  constructor(taken: TakenPartition, slot: number, host: TenureHost) {
    this.number = taken.partition;
    this.slot = slot;
    this.keys = new SlotKeys(slot);
    this.term = taken.term;
    this.mark = taken.mark;
    this.batchCount = taken.batchCount;
    this.appendIdsUntilMs = taken.appendIdsUntilMs;
    this.host = host;
    this.applied = new AppliedWaiters(taken.head);
    this.resident = host.rows.hold();
  }

  /** Sets the state machine that applies the entries. Call it before the first proposal. */
  drive(machine: StateMachine<LogEntry, Outcome>): void {
    this.machine = machine;
    this.publishIndex(this.appliedIndex);
  }

  // ---- the partition's log

  get appliedIndex(): number {
    return this.applied.index;
  }

  get tenure(): number | undefined {
    return this.stopped === undefined ? this.slot : undefined;
  }

  get roomCount(): number {
    return this.host.waitingMax - this.waitingCount;
  }

  async propose(entry: LogEntry, options: ProposeOptions): Promise<Outcome> {
    const [result] = await this.proposeAll([entry], [options]);
    if (result instanceof RingfoldError) throw result;
    return result!;
  }

  proposeAll(entries: readonly LogEntry[], options: readonly ProposeOptions[]): Promise<readonly Result[]> {
    const end = this.stopped === undefined ? Math.min(entries.length, this.roomCount) : 0;
    const results = new Array<Result>(entries.length);
    if (end < entries.length) results.fill(this.stopped ?? mailboxFull(this.host.waitingMax), end);
    if (end === 0) return Promise.resolve(results);
    return new Promise((resolve) => {
      const hold = this.host.rows.hold();
      const run = {
        entries,
        options,
        results,
        resolve,
        hold,
        next: 0,
        end,
        openCount: end,
        isLoading: false,
      };
      this.waiting.push(run);
      this.waitingCount += end;
      // Prefetch the rows, so that they arrive while the previous batch is written.
      for (let at = 0; at < end; at++) this.machine!.expectRows?.(entries[at]!, hold);
      this.awaitRows(run);
    });
  }

  readBarrier(): Promise<void> | undefined {
    if (this.stopped !== undefined) throw this.stopped;
    return this.host.awaitLease()?.then(() => {
      if (this.stopped !== undefined) throw this.stopped;
    });
  }

  whenApplied(index: number): Promise<void> | undefined {
    const waited = this.applied.when(index);
    if (waited === undefined) return undefined;
    const cancel = this.host.clock.schedule(APPLIED_WAIT_MS_MAX, () => waited.giveUp(notReached(index)));
    return waited.promise.finally(cancel);
  }

  follow(listener: () => void): Cancel {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  /** Refuses the waiting runs whose callers have all gone. One caller would keep its whole run in memory. */
  dropUnwanted(): void {
    if (this.waitingCount === 0) return;
    const nowMs = this.host.clock.monotonicMs();
    const runs = this.waiting.slice();
    this.waiting.replace([]);
    for (const run of runs) {
      if (run.options.slice(run.next, run.end).every((options) => hasGone(options, nowMs)))
        this.refuse(run, (at) => whyNotToExecute(run.options[at]!, nowMs)!);
      else this.waiting.push(run);
    }
    if (this.hasWork) this.host.wake(this);
  }

  /** Refuses all entries that were not sent to the database. The batch in flight still gets its answers. */
  stop(error: RingfoldError): void {
    if (this.stopped !== undefined) return;
    this.stopped = error;
    this.next.finish(error);
    this.next = new OpenBatch();
    this.refuseFrom(0, error);
    this.applied.rejectAll(this.readError);
    for (const listener of this.listeners) listener();
  }

  // ---- for readers of the database

  /** Why rows cannot be read after the stop. NOT_OWNER would claim that nothing was done, which a reader cannot know. */
  get readError(): RingfoldError {
    return this.stopped === undefined || this.stopped.code === 'NOT_OWNER' ? tenureEnded() : this.stopped;
  }

  /**
   * Stops the tenure if a query's fence does not match it. If the query has seen the batch in flight, this waits until
   * that is published, so that cached and fetched rows agree.
   * @param sentAtCount `batchCount` when the query was sent
   */
  verify(fence: Fence | undefined, sentAtCount: number): Promise<void> | undefined {
    if (fence?.mark !== this.mark) this.host.onLost(this, 'the database names another owner');
    else if (fence.batchCount < sentAtCount)
      this.host.onLost(this, 'the database has answered with an earlier state');
    else if (fence.batchCount > this.batchCount) {
      if (this.writing !== undefined && fence.batchCount === this.batchCount + 1)
        return this.writing.then(() => this.verify(fence, sentAtCount));
      this.host.onLost(this, 'the database has writes that this node does not know');
    }
    return undefined;
  }

  // ---- for the batch writer

  /** The next batch. Background work adds its rows to it before the entries are applied. */
  get batch(): RowBatch {
    return this.next;
  }

  get hasWork(): boolean {
    return this.waiting.first?.isLoading === false;
  }

  /** Decides waiting entries in order, until the batch has this size, the slice is over, or an entry must wait for rows. */
  decide(sizeBytesMax: number, slice: TimeSlice): void {
    const nowMs = this.host.clock.monotonicMs();
    while (this.hasWork && this.next.sizeBytes < sizeBytesMax) {
      const run = this.waiting.first!;
      const at = run.next;
      const refusal = whyNotToExecute(run.options[at]!, nowMs);
      const result = refusal ?? this.apply(run, run.entries[at]!);
      if (result === undefined) continue;
      // If applying found damage, the tenure has stopped and has already answered the run.
      if (this.stopped !== undefined) return;
      run.results[at] = result;
      if (refusal === undefined) this.next.decided.push({ run, at });
      else confirm(run, 1);
      this.waitingCount--;
      if (++run.next === run.end) {
        this.waiting.shift();
        run.hold.release();
      }
      if (slice.isOver) return;
    }
  }

  /** Returns what to write, if anything. Call `settle` or `fail` after it. */
  seal(): PartitionBatch | undefined {
    const { next, machine } = this;
    if (next.decided.length + next.rows.size === 0) return undefined;
    machine?.seal();
    this.sealed = next;
    this.next = new OpenBatch();
    return {
      partition: this.number,
      mark: this.mark,
      batchCount: this.batchCount,
      rows: next.rows,
      head: this.appliedIndex + next.decided.length,
      appendIdsUntilMs: machine?.appendIdsUntilMs ?? this.appendIdsUntilMs,
    };
  }

  /** Publishes the sealed batch and answers its entries. Call it once the batch is durable. */
  settle(): void {
    const sealed = this.takeSealed();
    this.batchCount++;
    if (this.stopped === undefined) {
      for (const [keyText, value] of sealed.rows) this.host.rows.writeThrough(keyText, value);
      this.publishIndex(this.appliedIndex + sealed.decided.length);
      this.machine?.publish();
    }
    sealed.finish(undefined);
  }

  /** Fails the sealed batch and all waiting entries. Call it if the batch is not known to be durable. */
  fail(error: RingfoldError): void {
    this.machine?.discard();
    this.takeSealed().finish(error);
    this.refuseFrom(0, error);
  }

  private takeSealed(): OpenBatch {
    const sealed = this.sealed!;
    this.sealed = undefined;
    this.writing = undefined;
    return sealed;
  }

  /**
   * Advances the applied index, and caches it as the `applied` row that backups read. The database itself keeps the
   * index in the table `partitions`.
   */
  private publishIndex(index: number): void {
    this.host.rows.writeThrough(latin1Text(this.keys.applied()), encodeApplied({ index, term: this.term }));
    this.applied.advance(index);
  }

  /** Returns undefined if the entry must be applied again, once its rows are loaded. */
  private apply(run: Run, entry: LogEntry): Outcome | undefined {
    const { next } = this;
    try {
      return this.machine!.apply(entry, this.appliedIndex + next.decided.length + 1, next);
    } catch (thrown) {
      if (!(thrown instanceof RowNotLoaded)) throw thrown;
      run.hold.add(thrown.key);
      this.machine!.expectRows?.(entry, run.hold);
      this.awaitRows(run);
      return undefined;
    }
  }

  private awaitRows(run: Run): void {
    const loading = run.hold.loaded();
    if (loading === undefined) {
      this.host.wake(this);
      return;
    }
    run.isLoading = true;
    loading
      .catch((thrown: unknown) => {
        const at = this.waiting.slice().indexOf(run);
        if (at !== -1) this.refuseFrom(at, RingfoldError.from(thrown));
      })
      .then(() => {
        run.isLoading = false;
        this.host.wake(this);
      });
  }

  /** Refuses the waiting run at `at` and all later ones, so that no entry overtakes an earlier one that failed. */
  private refuseFrom(at: number, error: RingfoldError): void {
    const runs = this.waiting.slice();
    this.waiting.replace(runs.slice(0, at));
    for (const run of runs.slice(at)) this.refuse(run, () => error);
  }

  /** Refuses the entries of a run that are not decided yet. */
  private refuse(run: Run, errorAt: (at: number) => RingfoldError): void {
    const count = run.end - run.next;
    for (; run.next < run.end; run.next++) run.results[run.next] = errorAt(run.next);
    run.hold.release();
    this.waitingCount -= count;
    confirm(run, count);
  }
}

/** The rows and outcomes of one batch. A later change of a row replaces an earlier one. */
class OpenBatch implements RowBatch {
  readonly rows = new Map<string, Uint8Array | null>();
  readonly decided: { run: Run; at: number }[] = [];
  sizeBytes = 0;

  put(key: Uint8Array, value: Uint8Array): void {
    this.rows.set(latin1Text(key), Buffer.from(value));
    this.sizeBytes += key.length + value.length;
  }

  delete(key: Uint8Array): void {
    this.rows.set(latin1Text(key), null);
    this.sizeBytes += key.length;
  }

  /** Makes the outcomes final, or replaces them with the error. */
  finish(error: RingfoldError | undefined): void {
    for (const { run, at } of this.decided) {
      if (error !== undefined) run.results[at] = error;
      confirm(run, 1);
    }
  }
}

function confirm(run: Run, count: number): void {
  run.openCount -= count;
  if (run.openCount === 0) run.resolve(run.results);
}

export function tenureEnded(): RingfoldError {
  return new RingfoldError('UNAVAILABLE', 'this node no longer owns the partition; try again', {
    retryAfterMs: RETRY_MS,
  });
}
