import { decodeCursor } from '../../codec/checkpoint.js';
import { type ClaimedFilter, haveSameClaims } from '../../core/consumer-filter.js';
import type { ConsumerStart, ProcessStart } from '../../core/consumers.js';
import { RingfoldError } from '../../core/errors.js';
import type { CheckpointRecord } from '../../core/stream/checkpoints.js';
import type { Cursor } from '../../core/stream/cursor.js';
import type { TotalChange } from '../../core/stream/log-entry.js';
import { isWorthSaving, saveCheckpoints } from '../write/save-checkpoints.js';
import {
  type Beginning,
  checkpointIdOf,
  fingerprintOf,
  recordsOf,
  settingsOf,
} from './consumer-checkpoints.js';
import type { ConsumerContext } from './consumer-context.js';
import type { Place } from './delivery-window.js';

/** The position is saved at this interval. After a crash, the events since then are delivered again. */
const SAVE_INTERVAL_MS = 100;
/** The interval while no event passes the consumer's filter. */
const IDLE_SAVE_INTERVAL_MS = 60_000;
/**
 * @limit consumer Time by which a leader's clock may be behind the start of a consumer with `from: 'now'`. Events with
 * an earlier time count as restored history and are not delivered.
 */
const CLOCK_BEHIND_MS_MAX = 24 * 3_600_000;
/**
 * The longest time that a call can be in transit before its process gives up. A larger difference between the process's
 * time and ours means that the clocks differ.
 */
const TRANSIT_MS_MAX = 5_000;

/** A consumer's checkpoints in a partition: where it began, and how far it has come. */
export class SavedPosition {
  /** The consumer's checkpoints, one for each aggregate. Empty before `load`. */
  records: readonly CheckpointRecord[] = [];
  /** The saved filter. */
  filter: ClaimedFilter;
  private readonly context: ConsumerContext;
  private beginning: Beginning = { recordedFromMs: 0 };
  private savedIndex = 0;
  private savedAtMs = 0;
  /** Every event that was recorded before this time is applied. */
  private recordedUntilMs = 0;
  private hasFinished = false;
  private isSaving = false;
  /** The pending request to save the position. All callers of `requestSave` share it. */
  private requested: { saved: Promise<void>; resolve: () => void } | undefined;

  constructor(context: ConsumerContext, filter: ClaimedFilter) {
    this.context = context;
    this.filter = filter;
  }

  /** Returns the saved position. Saves the first one of a new consumer. */
  async load(): Promise<Cursor> {
    const { scope, consumer } = this.context;
    const isKnown = () => recordsOf(scope.checkpoints(), consumer.name).length > 0;
    const wasKnown = isKnown();
    await scope.readIndex();
    if (!wasKnown && !isKnown())
      await this.save(this.begin(consumer.start), this.filter, new Map(), scope.appliedIndex);
    const cursor = this.readRecords();
    this.beginning = settingsOf(this.records[0]!);
    return cursor;
  }

  /** Whether an event is older than the consumer. @param cursor after the event */
  isBeforeBeginning(recordedAtMs: number, cursor: Cursor): boolean {
    const { recordedFromMs, beganAtIndex = Number.POSITIVE_INFINITY } = this.beginning;
    return recordedAtMs < recordedFromMs - (cursor.fromIndex < beganAtIndex ? 0 : CLOCK_BEHIND_MS_MAX);
  }

  /** Lets the position pass the event, and has it saved soon. */
  markFinished(place: Place): void {
    place.isDone = true;
    this.hasFinished = true;
    this.context.pacer.wake();
  }

  /** Resolves when an entry that is proposed after the call is applied. */
  requestSave(): Promise<void> {
    if (this.requested === undefined) {
      let resolve = () => {};
      const saved = this.context.scope.wait(
        new Promise<void>((done) => {
          resolve = done;
        }),
      );
      this.requested = { saved, resolve };
      this.context.pacer.wake();
    }
    return this.requested.saved;
  }

  /**
   * Waits until every event that was recorded before `timeMs` can be read. An event gets its time when it is proposed, and
   * may take long to commit. An entry that is proposed later is applied later, so saving the position is a barrier.
   * @returns the time up to which that holds. It is below `timeMs` only if the clock was set back.
   */
  async whenRecordedUntil(timeMs: number): Promise<number> {
    if (this.recordedUntilMs < timeMs) await this.requestSave();
    return this.recordedUntilMs;
  }

  /** Some event is finished, and the log does not say so yet. */
  get isOutdated(): boolean {
    return this.hasFinished || this.isSaving;
  }

  /** Time until the position is to be saved; infinite while it stands still. */
  dueInMs(cursor: Cursor): number {
    if (this.requested !== undefined) return 0;
    const waitedMs = this.context.scope.clock.monotonicMs() - this.savedAtMs;
    if (this.hasFinished) return SAVE_INTERVAL_MS - waitedMs;
    const hasMoved = isWorthSaving(this.context.scope, cursor, this.savedIndex);
    return hasMoved ? IDLE_SAVE_INTERVAL_MS - waitedMs : Number.POSITIVE_INFINITY;
  }

  /** Writes the position, the filter and the rows in one entry. @throws UNAVAILABLE when another replica has led meanwhile */
  async save(
    cursor: Cursor,
    filter: ClaimedFilter,
    totals: ReadonlyMap<string, TotalChange[]>,
    derivedAtIndex: number,
  ): Promise<void> {
    const { scope, consumer } = this.context;
    const { requested } = this;
    const proposedAtMs = scope.clock.nowMs();
    this.requested = undefined;
    this.hasFinished = false;
    this.isSaving = true;
    const fingerprint = fingerprintOf(filter, this.beginning);
    // An aggregate that the filter has dropped keeps its states, timers and parked events.
    const aggregateTypes = new Set([
      ...this.records.map((one) => one.aggregateType),
      ...filter.aggregateTypes,
    ]);
    const isApplied = await saveCheckpoints(scope, cursor, {
      derivedAtIndex,
      dropped: [],
      ...(!haveSameClaims(filter, this.filter) && { isRedefining: true }),
      keepers: [...aggregateTypes].map((aggregateType) => {
        const id = checkpointIdOf(consumer.name, aggregateType);
        const counter = this.records.find((record) => record.id === id)?.counter ?? 0;
        const changes = { customers: [], totals: totals.get(aggregateType) ?? [] };
        return { id, counter, aggregateType, isByCustomer: true, fingerprint, ...changes };
      }),
    });
    if (!isApplied) throw new RingfoldError('UNAVAILABLE', 'another node has gone further with the consumer');
    this.isSaving = false;
    this.readRecords();
    this.recordedUntilMs = proposedAtMs;
    requested?.resolve();
  }

  private begin(start: ConsumerStart): Cursor {
    const { clock, tail, appliedIndex } = this.context.scope;
    if (start.kind !== 'now') {
      this.beginning = { recordedFromMs: start.kind === 'time' ? start.recordedFromMs : 0 };
      return { fromIndex: tail.indexBefore(this.beginning.recordedFromMs) ?? 0, sentEvents: 0 };
    }
    const recordedFromMs = startTimeMs(start, clock.nowMs());
    const fromIndex = tail.indexBefore(recordedFromMs);
    const beganAtIndex = fromIndex ?? appliedIndex;
    this.beginning = { recordedFromMs, beganAtIndex };
    if (fromIndex !== undefined) return { fromIndex, sentEvents: 0 };
    // Scan the past separately, so that an event's cursor shows whether it predates the consumer.
    return { fromIndex: 0, sentEvents: 0, scan: { toIndex: beganAtIndex } };
  }

  private readRecords(): Cursor {
    const { scope, consumer } = this.context;
    this.records = recordsOf(scope.checkpoints(), consumer.name);
    const [record] = this.records;
    if (record === undefined) throw new RingfoldError('UNAVAILABLE', 'the consumer was forgotten meanwhile');
    const cursor = decodeCursor(record.cursor);
    this.filter = settingsOf(record);
    this.savedIndex = cursor.fromIndex;
    this.savedAtMs = scope.clock.monotonicMs();
    return cursor;
  }
}

/** When a process started, by this node's clock. */
export function startTimeMs({ beganAgoMs = 0, beganAtMs }: ProcessStart, nowMs: number): number {
  // Our own estimate is late by the call's time in transit. The caller's time is exact, unless the clocks differ.
  const estimateMs = nowMs - beganAgoMs;
  const callerMs = beganAtMs ?? estimateMs;
  return estimateMs - callerMs > TRANSIT_MS_MAX ? estimateMs : Math.min(estimateMs, callerMs);
}
