/**
 * Events are stored by customer, and nothing lists them by time. But a subscription can begin at any index of a
 * partition's log, and finds what follows in the tail, by the journal or by PostgreSQL's index. So the search subscribes
 * shortly before the end of every partition, and begins again further back until it has enough.
 */
import { decodeCheckpoint, decodeCursor, encodeCheckpoint, encodeCursor } from '../../codec/checkpoint.js';
import { isBehindTruncation } from '../../codec/truncated-checkpoint.js';
import type {
  CallContext,
  RecordedEvent,
  StreamRemoval,
  SubscribedEvent,
  SubscribeRequest,
  SubscriptionStep,
} from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { customerHash } from '../../core/hash.js';
import { ACCEPTS_ALL, type Cursor, reachedIndex } from '../../core/stream/cursor.js';
import { OMITTED_MARK } from '../../core/stream/term-marks.js';
import { callerCancelled } from '../../ports/call-checks.js';
import type { Clock } from '../../ports/clock.js';
import { TimeSlice } from '../../ports/time-slice.js';

/**
 * Latest log entries that `/v1/feed/latest` searches, shared evenly by the partitions. Past this limit, the answer has
 * `isComplete: false`.
 */
export const SEARCHED_ENTRIES_MAX = 262_144;
/** Time for which `/v1/feed/latest` searches. Past this limit, the answer has `isComplete: false`. */
export const SEARCH_MS_MAX = 3000;
/**
 * Log entries searched in each round. Each round reads everything again, so the rounds grow fast. The first is short,
 * so that even a busy node finishes it.
 */
const ROUND_ENTRIES = [64, 512, 4096, 32_768, SEARCHED_ENTRIES_MAX];
/** A round of this size that passes few events shows that the log ends in other entries, such as a segment's backfill. */
const PROBE_ENTRIES = 4096;
/** After this time, the last round would only add work for a node that is busy already. */
const BEFORE_LAST_ROUND_MS_MAX = SEARCH_MS_MAX / 8;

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

interface Found extends Omit<LatestEvents, 'events'> {
  readonly events: readonly SubscribedEvent[];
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
  let found: Found = { events: [], checkpoint: now, isComplete: false };
  let round: Round | undefined;
  try {
    let isSparse = false;
    for (const entryCount of ROUND_ENTRIES) {
      const isLast = entryCount === SEARCHED_ENTRIES_MAX;
      // The last round may finish only some partitions, but that is better than another empty round of all.
      if (isSparse && !isLast) continue;
      if (isLast && !isSparse && clock.monotonicMs() - startedAtMs > BEFORE_LAST_ROUND_MS_MAX) break;
      round = new Round(request, now, entryCount);
      const start = { kind: 'checkpoint', checkpoint: round.start } as const;
      found = await round.read(
        source.subscribe({ ...filter, start }, searching),
        new TimeSlice(clock, 'list', searching),
      );
      if (found.isComplete) break;
      isSparse = entryCount === PROBE_ENTRIES && round.seenCount < request.limit;
    }
  } catch (thrown) {
    // A truncation during the search ends it early, as its deadline does.
    if (RingfoldError.from(thrown).code !== 'DEADLINE_EXCEEDED' && !isBehindTruncation(thrown)) throw thrown;
    found = round!.completedBy(found);
  }
  return { ...found, events: found.events.map(({ event }) => event) };
}

async function firstCheckpoint(steps: AsyncIterable<SubscriptionStep>): Promise<string> {
  for await (const { checkpoint } of steps) return checkpoint;
  throw callerCancelled();
}

/** Reads the last entries of every partition, and keeps the newest matching events. */
class Round {
  readonly start: string;
  /** The number of events read so far, whether or not they match. */
  seenCount = 0;
  /** The checkpoint after the last step that was read. */
  #checkpoint: string | undefined;
  readonly #request: LatestRequest;
  /** Each partition's index when the search began. */
  readonly #endIndexes = new Map<number, number>();
  /** For each partition that is not read from its beginning: the time of the oldest event seen. */
  readonly #reachedMs = new Map<number, number>();
  /** Newest first. */
  #events: SubscribedEvent[] = [];
  /** Once the list is full, the time of its last event. */
  #cutoffMs = Number.NEGATIVE_INFINITY;

  constructor(request: LatestRequest, now: string, entryCount: number) {
    this.#request = request;
    const { clusterId, cursors: ends } = decodeCheckpoint(now);
    const cursors = new Map<number, Uint8Array>();
    for (const [partition, encoded] of ends) {
      const { fromIndex: endIndex, range } = decodeCursor(encoded);
      const fromIndex = Math.max(0, endIndex - Math.ceil(entryCount / ends.size));
      const cursor: Cursor = {
        fromIndex,
        sentEvents: 0,
        acceptedIndex: ACCEPTS_ALL,
        mark: OMITTED_MARK,
        range,
      };
      cursors.set(partition, encodeCursor(cursor));
      this.#endIndexes.set(partition, endIndex);
      if (fromIndex > 0) this.#reachedMs.set(partition, Number.POSITIVE_INFINITY);
    }
    this.start = encodeCheckpoint({ clusterId, cursors });
  }

  async read(steps: AsyncIterable<SubscriptionStep>, slices: TimeSlice): Promise<Found> {
    let isWhole = true;
    for await (const { removals = [], events, checkpoint, caughtUp } of steps) {
      for (const { removal, partition, cursor } of removals) {
        // Events are read with all removals and redactions that were made before the search.
        const isNew = reachedIndex(decodeCursor(cursor)) > (this.#endIndexes.get(partition) ?? 0);
        if (isNew && this.#drop(removal)) isWhole = false;
      }
      for (const item of events) this.#see(item);
      this.#trim();
      this.#checkpoint = checkpoint;
      if (caughtUp) {
        const isDeepEnough = [...this.#reachedMs.values()].every((atMs) => atMs <= this.#cutoffMs);
        return { events: this.#events, checkpoint, isComplete: isWhole && isDeepEnough };
      }
      if (slices.isOver) await slices.next();
    }
    throw callerCancelled();
  }

  /**
   * Returns the result of an interrupted round. A partition that was not read to its end keeps the earlier round's events
   * and cursor, because a subscription from a half-way cursor would deliver old events as new.
   */
  completedBy(earlier: Found): Found {
    if (this.#checkpoint === undefined) return earlier;
    const { cursors: own } = decodeCheckpoint(this.#checkpoint);
    const { clusterId, cursors } = decodeCheckpoint(earlier.checkpoint);
    // After a split, a partition's number stands for other customers.
    if (own.size !== this.#endIndexes.size || cursors.size !== own.size) return earlier;
    const finished = new Map(
      [...own].filter(([partition, encoded]) => {
        const { fromIndex, scan } = decodeCursor(encoded);
        return scan === undefined && fromIndex >= this.#endIndexes.get(partition)!;
      }),
    );
    this.#events = [
      ...this.#events.filter(({ partition }) => finished.has(partition)),
      ...earlier.events.filter(({ partition }) => !finished.has(partition)),
    ];
    this.#trim();
    const checkpoint = encodeCheckpoint({ clusterId, cursors: new Map([...cursors, ...finished]) });
    return { events: this.#events, checkpoint, isComplete: false };
  }

  #see(item: SubscribedEvent): void {
    const { event, partition } = item;
    this.seenCount++;
    const reachedMs = this.#reachedMs.get(partition);
    if (reachedMs !== undefined) this.#reachedMs.set(partition, Math.min(reachedMs, event.recordedAtMs));
    if (event.recordedAtMs >= this.#cutoffMs && this.#request.matches(event)) this.#events.unshift(item);
  }

  /**
   * Keeps the newest events within the limits. The sort is stable, so a stream's events of one millisecond stay in
   * order.
   */
  #trim(): void {
    const { limit, sizeBytesMax } = this.#request;
    this.#events.sort((one, other) => other.event.recordedAtMs - one.event.recordedAtMs);
    let sizeBytes = 0;
    for (const [at, { event }] of this.#events.entries()) {
      const { data, metadata, recordedAtMs } = event;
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
      ({ event }) =>
        event.aggregateType !== aggregateType ||
        (isRedaction ? event.revision !== lastRevision : event.revision > lastRevision) ||
        customerHash('', event.customerId) !== hash,
    );
    return this.#events.length < countBefore;
  }
}
