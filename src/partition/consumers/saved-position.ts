import { decodeCursor, encodeCursor } from '../../codec/checkpoint.js';
import { areAlike, type ConsumerFilter } from '../../core/consumer-filter.js';
import type { ConsumerStart, ProcessStart } from '../../core/consumers.js';
import { RingfoldError } from '../../core/errors.js';
import type { CheckpointRecord } from '../../core/stream/checkpoints.js';
import type { Cursor } from '../../core/stream/cursor.js';
import type { TotalChange } from '../../core/stream/log-entry.js';
import { assert } from '../../lib/assert.js';
import {
  type Beginning,
  checkAlike,
  checkpointIdOf,
  fingerprintOf,
  recordsOf,
  settingsOf,
} from './consumer-checkpoints.js';
import type { ConsumptionOptions } from './consumption-options.js';

/** Positions are written down so often; after a crash the events since then come once more. */
const SAVE_INTERVAL_MS = 100;
/** When no event was for the consumer. */
const IDLE_SAVE_INTERVAL_MS = 60_000;
/**
 * @limit consumer Lag of a leader's clock behind the start of a consumer that began `now`. Events with an earlier time
 * count as restored history and are not delivered.
 */
const CLOCK_BEHIND_MS_MAX = 24 * 3_600_000;
/** A process gives up a call after this time. A larger difference between its clock and ours is no time in transit. */
const TRANSIT_MS_MAX = 5_000;

/** A consumer's records in the partition's log: where it began, and how far it has come. */
export class SavedPosition {
  /** One for each aggregate; none before `load`. */
  records: readonly CheckpointRecord[] = [];
  /** As the records have it. */
  filter: ConsumerFilter;
  private readonly options: ConsumptionOptions;
  private beginning: Beginning = { recordedFromMs: 0 };
  private savedIndex = 0;
  private savedAtMs = 0;
  private hasFinished = false;
  private isSaving = false;

  constructor(options: ConsumptionOptions) {
    this.options = options;
    this.filter = options.settings;
  }

  /** Where it goes on. @throws INVALID_ARGUMENT when the filter has to change and cannot */
  async load(start: ConsumerStart): Promise<Cursor> {
    const { settings, keepers, readIndexNow, appliedIndex, canChangeFilter } = this.options;
    const isKnown = () => recordsOf(keepers(), settings.name).length > 0;
    const wasKnown = isKnown();
    await readIndexNow();
    if (!wasKnown && !isKnown()) await this.save(this.begin(start), settings, new Map(), appliedIndex());
    const cursor = this.readRecords();
    const begun = settingsOf(this.records[0]!);
    if (!canChangeFilter()) checkAlike(settings, begun);
    this.beginning = begun;
    return cursor;
  }

  /** Whether an event is older than the consumer. @param cursor after the event */
  isBeforeBeginning(recordedAtMs: number, cursor: Cursor): boolean {
    const { recordedFromMs, beganAtIndex = Number.POSITIVE_INFINITY } = this.beginning;
    return recordedAtMs < recordedFromMs - (cursor.fromIndex < beganAtIndex ? 0 : CLOCK_BEHIND_MS_MAX);
  }

  /** An event is dealt with, so the position is worth saving soon. */
  markFinished(): void {
    this.hasFinished = true;
  }

  /** Some event is dealt with, and the log does not say so yet. */
  get isOutdated(): boolean {
    return this.hasFinished || this.isSaving;
  }

  /** Time until the position is to be saved; infinite while it stands still. */
  dueInMs({ fromIndex, scan }: Cursor): number {
    const waitedMs = this.options.clock.monotonicMs() - this.savedAtMs;
    if (this.hasFinished) return SAVE_INTERVAL_MS - waitedMs;
    const hasMoved = scan !== undefined || fromIndex > this.savedIndex;
    return hasMoved ? IDLE_SAVE_INTERVAL_MS - waitedMs : Number.POSITIVE_INFINITY;
  }

  /** Writes the position, the filter and the rows in one entry. @throws UNAVAILABLE when another replica has led meanwhile */
  async save(
    cursor: Cursor,
    filter: ConsumerFilter,
    totals: ReadonlyMap<string, TotalChange[]>,
    derivedAtIndex: number,
  ): Promise<void> {
    const { settings, clock, propose, whenApplied } = this.options;
    this.hasFinished = false;
    this.isSaving = true;
    const fingerprint = fingerprintOf(filter, this.beginning);
    // An aggregate that the filter has dropped keeps its states, timers and parked events.
    const aggregateTypes = new Set([
      ...this.records.map((one) => one.aggregateType),
      ...filter.aggregateTypes,
    ]);
    const outcome = await propose({
      ...{ kind: 'set', space: '', customerId: '', actor: '', stampedAtMs: clock.nowMs() },
      ...{ derivedAtIndex, dropped: [], cursor: encodeCursor(cursor) },
      ...(!areAlike(filter, this.filter) && { isRedefining: true }),
      keepers: [...aggregateTypes].map((aggregateType) => {
        const id = checkpointIdOf(settings.name, aggregateType);
        const counter = this.records.find((record) => record.id === id)?.counter ?? 0;
        const changes = { customers: [], totals: totals.get(aggregateType) ?? [] };
        return { id, counter, aggregateType, isByCustomer: true, fingerprint, ...changes };
      }),
    });
    if (outcome.kind === 'refused') throw outcome.error;
    assert(outcome.kind === 'set', 'a set entry becomes a change of keepers');
    if (!outcome.isApplied)
      throw new RingfoldError('UNAVAILABLE', 'another node has gone further with the consumer');
    await whenApplied(outcome.index);
    this.isSaving = false;
    this.readRecords();
  }

  private begin(start: ConsumerStart): Cursor {
    const { clock, indexBefore, appliedIndex } = this.options;
    if (start.kind !== 'now') {
      this.beginning = { recordedFromMs: start.kind === 'time' ? start.recordedFromMs : 0 };
      return { fromIndex: indexBefore(this.beginning.recordedFromMs) ?? 0, sentEvents: 0 };
    }
    const recordedFromMs = startTimeMs(start, clock.nowMs());
    const fromIndex = indexBefore(recordedFromMs);
    const beganAtIndex = fromIndex ?? appliedIndex();
    this.beginning = { recordedFromMs, beganAtIndex };
    if (fromIndex !== undefined) return { fromIndex, sentEvents: 0 };
    // The past gets a scan of its own, so that an event's cursor tells whether it was there before the consumer.
    return { fromIndex: 0, sentEvents: 0, scan: { toIndex: beganAtIndex } };
  }

  private readRecords(): Cursor {
    const { settings, keepers, clock } = this.options;
    this.records = recordsOf(keepers(), settings.name);
    const [record] = this.records;
    if (record === undefined) throw new RingfoldError('UNAVAILABLE', 'the consumer was forgotten meanwhile');
    const cursor = decodeCursor(record.cursor);
    this.filter = settingsOf(record);
    this.savedIndex = cursor.fromIndex;
    this.savedAtMs = clock.monotonicMs();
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
