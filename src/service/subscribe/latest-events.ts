/**
 * Events are stored by customer, and nothing lists them by time. But a subscription can begin at any index of a
 * partition's log, and finds what follows in the tail, by the journal or by PostgreSQL's index. So the search subscribes
 * shortly before the end of every partition, and begins again further back until it has enough.
 */
import { decodeCheckpoint, decodeCursor, encodeCheckpoint, encodeCursor } from '../../codec/checkpoint.js';
import type {
  CallContext,
  RecordedEvent,
  StreamRemoval,
  SubscribeRequest,
  SubscriptionStep,
} from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { customerHash } from '../../core/hash.js';
import { type Cursor, reachedIndex } from '../../core/stream/cursor.js';
import { OMITTED_MARK } from '../../core/stream/history-marks.js';
import type { Clock } from '../../ports/clock.js';
import { TimeSlice } from '../../ports/time-slice.js';

/** @limit http Latest log entries that `/v1/feed/latest` searches, shared evenly by the partitions. The answer has `isComplete: false`. */
export const SEARCHED_ENTRIES_MAX = 262_144;
/** @limit http Time for which `/v1/feed/latest` searches. The answer has `isComplete: false`. */
export const SEARCH_MS_MAX = 3000;
/** Each round reads everything again, so the rounds grow fast. The first is short, so that even a busy node finishes it. */
const ROUND_ENTRIES = [64, 512, 4096, 32_768, SEARCHED_ENTRIES_MAX];
/**
 * The last round is for an idle store, whose log ends in checkpoints of consumers, which cost nothing to pass. It would
 * not finish if the rounds before it have taken longer than this.
 */
const BEFORE_LAST_ROUND_MS_MAX = SEARCH_MS_MAX / 8;
/** A node below feature level 7 refuses a cursor without its history mark. */
const ENDS_OF_SEARCH = new Set(['DEADLINE_EXCEEDED', 'INVALID_CHECKPOINT']);

export interface LatestRequest extends Pick<SubscribeRequest, 'aggregateTypes' | 'eventTypes'> {
  /** A further filter. It gets the events as the caller may see them. */
  matches(event: RecordedEvent): boolean;
  readonly limit: number;
  /** The event that reaches this size is the last. */
  readonly sizeBytesMax: number;
}

export interface LatestEvents {
  /** Newest first, by the time of recording. */
  readonly events: readonly RecordedEvent[];
  /** A subscription from here gets every later event and removal, and none of `events`. */
  readonly checkpoint: string;
  /** False: the search has ended at a limit, so matching events may be missing. */
  readonly isComplete: boolean;
}

export interface LatestSource {
  /** Checks the caller's rights, and applies its masks. */
  subscribe(request: SubscribeRequest, context: CallContext): AsyncIterable<SubscriptionStep>;
}

/** @throws what a subscription throws */
export async function latestEvents(
  source: LatestSource,
  clock: Clock,
  request: LatestRequest,
  context: CallContext,
): Promise<LatestEvents> {
  const { aggregateTypes, eventTypes } = request;
  const filter = { partitions: [], aggregateTypes, eventTypes, removals: true, redactions: true };
  const now = await firstCheckpoint(source.subscribe({ ...filter, start: { kind: 'now' } }, context));
  const startedAtMs = clock.monotonicMs();
  const deadlineMs = Math.min(context.deadlineMs, startedAtMs + SEARCH_MS_MAX);
  const searching = { ...context, deadlineMs };
  let found: LatestEvents = { events: [], checkpoint: now, isComplete: false };
  try {
    for (const entryCount of ROUND_ENTRIES) {
      const spentMs = clock.monotonicMs() - startedAtMs;
      if (entryCount === SEARCHED_ENTRIES_MAX && spentMs > BEFORE_LAST_ROUND_MS_MAX) break;
      const round = new Round(request, now, entryCount);
      const start = { kind: 'checkpoint', checkpoint: round.start } as const;
      found = await round.read(
        source.subscribe({ ...filter, start }, searching),
        new TimeSlice(clock, searching),
      );
      if (found.isComplete) break;
    }
  } catch (thrown) {
    // An unfinished round has no place from which a subscription could go on, so the round before it counts.
    if (!ENDS_OF_SEARCH.has(RingfoldError.from(thrown).code)) throw thrown;
  }
  return found;
}

async function firstCheckpoint(steps: AsyncIterable<SubscriptionStep>): Promise<string> {
  for await (const { checkpoint } of steps) return checkpoint;
  throw callerHasGone();
}

function callerHasGone(): RingfoldError {
  return new RingfoldError('CANCELLED', 'the caller has gone');
}

/** Reads the last entries of every partition, and keeps the newest matching events. */
class Round {
  readonly start: string;
  readonly #request: LatestRequest;
  /** Each partition's index when the search began. */
  readonly #endIndexes = new Map<number, number>();
  /** For each partition that is not read from its beginning: the time of the oldest event seen. */
  readonly #reachedMs = new Map<number, number>();
  /** Newest first. */
  #events: RecordedEvent[] = [];
  /** Once the list is full, the time of its last event. */
  #cutoffMs = Number.NEGATIVE_INFINITY;

  constructor(request: LatestRequest, now: string, entryCount: number) {
    this.#request = request;
    const { clusterId, cursors: ends } = decodeCheckpoint(now);
    const cursors = new Map<number, Uint8Array>();
    for (const [partition, encoded] of ends) {
      const { fromIndex: endIndex, range } = decodeCursor(encoded);
      const fromIndex = Math.max(0, endIndex - Math.ceil(entryCount / ends.size));
      const cursor: Cursor = { fromIndex, sentEvents: 0, mark: OMITTED_MARK, range };
      cursors.set(partition, encodeCursor(cursor));
      this.#endIndexes.set(partition, endIndex);
      if (fromIndex > 0) this.#reachedMs.set(partition, Number.POSITIVE_INFINITY);
    }
    this.start = encodeCheckpoint({ clusterId, cursors });
  }

  async read(steps: AsyncIterable<SubscriptionStep>, slices: TimeSlice): Promise<LatestEvents> {
    let isWhole = true;
    for await (const { removals = [], events, checkpoint, caughtUp } of steps) {
      for (const { removal, partition, cursor } of removals) {
        // Events are read with all removals and redactions that were made before the search.
        const isNew = reachedIndex(decodeCursor(cursor)) > (this.#endIndexes.get(partition) ?? 0);
        if (isNew && this.#drop(removal)) isWhole = false;
      }
      for (const { event, partition } of events) this.#see(event, partition);
      this.#trim();
      if (caughtUp) {
        const isDeepEnough = [...this.#reachedMs.values()].every((atMs) => atMs <= this.#cutoffMs);
        return { events: this.#events, checkpoint, isComplete: isWhole && isDeepEnough };
      }
      if (slices.isOver) await slices.next();
    }
    throw callerHasGone();
  }

  #see(event: RecordedEvent, partition: number): void {
    const reachedMs = this.#reachedMs.get(partition);
    if (reachedMs !== undefined) this.#reachedMs.set(partition, Math.min(reachedMs, event.recordedAtMs));
    if (event.recordedAtMs >= this.#cutoffMs && this.#request.matches(event)) this.#events.unshift(event);
  }

  /** The sort is stable, so a stream's events of one millisecond stay in order. */
  #trim(): void {
    const { limit, sizeBytesMax } = this.#request;
    this.#events.sort((one, other) => other.recordedAtMs - one.recordedAtMs);
    let sizeBytes = 0;
    for (const [at, { data, metadata, recordedAtMs }] of this.#events.entries()) {
      sizeBytes += data.length + metadata.length;
      if (at + 1 < limit && sizeBytes < sizeBytesMax) continue;
      this.#events.length = at + 1;
      this.#cutoffMs = recordedAtMs;
      return;
    }
  }

  /** Returns whether an event was dropped. A removal may lack the customer's id, so the hash decides. */
  #drop({ customerHash: hash, aggregateType, lastRevision, isRedaction }: StreamRemoval): boolean {
    const countBefore = this.#events.length;
    this.#events = this.#events.filter(
      (event) =>
        event.aggregateType !== aggregateType ||
        (isRedaction ? event.revision !== lastRevision : event.revision > lastRevision) ||
        customerHash('', event.customerId) !== hash,
    );
    return this.#events.length < countBefore;
  }
}
