import { type ConsumedStream, isForgettable } from '../../core/stream/consumer-stream-state.js';
import type { Cursor } from '../../core/stream/cursor.js';
import { Queue } from '../../lib/collections/queue.js';
import type { PartitionScope } from '../partition-scope.js';
import type { Place } from './delivery-window.js';
import type { Pacer } from './loop-pacer.js';
import type { PrefetchedStreams } from './prefetched-streams.js';
import type { StreamName } from './stream-reads.js';
import { StreamSchedule, TRACKED_STREAMS_MAX } from './stream-schedule.js';
import type { OnDecided, StreamStateRows } from './stream-state-rows.js';

/**
 * The most rows that a queue holds for later deletion. Rows beyond this number stay until their stream changes again or
 * another replica leads.
 */
const SPENT_ROWS_MAX = 100_000;
/** An ordinary round forgets fewer rows, and so saves its results without waiting for other work. */
const FORGOTTEN_AT_ONCE = 32;

/** A row that only says which events are finished. */
interface SpentRow {
  readonly name: StreamName;
  readonly nextRevision: number;
}

/** Changes a consumer's rows, tracks what falls due, and deletes rows that the position has made needless. */
export class ProgressTracker {
  readonly tracked = new StreamSchedule(TRACKED_STREAMS_MAX);
  private readonly streams: StreamStateRows;
  private readonly scope: PartitionScope;
  private readonly pacer: Pacer;
  private readonly spentAtPlace = new Queue<SpentRow & { place: Place }>(SPENT_ROWS_MAX);
  private readonly spentAtIndex = new Queue<SpentRow & { index: number }>(SPENT_ROWS_MAX);

  constructor(scope: PartitionScope, streams: StreamStateRows, pacer: Pacer) {
    this.streams = streams;
    this.scope = scope;
    this.pacer = pacer;
  }

  get held(): PrefetchedStreams {
    return this.streams.held;
  }

  get(name: StreamName): ConsumedStream {
    return this.streams.get(name);
  }

  /**
   * Changes a stream's row. `get` sees the change before it is durable.
   * @param cause the event that caused the change
   */
  change(
    name: StreamName,
    stream: ConsumedStream | undefined,
    onDecided?: OnDecided,
    cause = this.causeOf(stream),
  ): void {
    this.streams.set(name, stream, cause, onDecided);
    if (stream === undefined) this.tracked.forget(name);
    else this.tracked.update(name, stream);
    this.pacer.wake();
  }

  /**
   * If the stream's row holds nothing else, it is deleted once the position has passed the events that it covers.
   * @param place the place of the last such event. Events that were read from their stream have none, and may be ahead of the feed.
   */
  forgetLater(name: StreamName, place?: Place): void {
    const stream = this.get(name);
    if (!isForgettable(stream)) return;
    const { nextRevision } = stream;
    if (place !== undefined) this.spentAtPlace.push({ name, nextRevision, place });
    else this.spentAtIndex.push({ name, nextRevision, index: this.scope.appliedIndex });
  }

  /** A position that one slow event has held up can pass very many rows at once. */
  async forgetPassed({ fromIndex }: Cursor): Promise<void> {
    const { spentAtPlace, spentAtIndex, scope } = this;
    for (let count = 1; ; count++) {
      if (spentAtPlace.first?.place.isPassed) this.forget(spentAtPlace.shift()!);
      else if (spentAtIndex.size > 0 && spentAtIndex.first!.index <= fromIndex)
        this.forget(spentAtIndex.shift()!);
      else return;
      if (count >= FORGOTTEN_AT_ONCE && scope.slice.isOver) await scope.nextSlice();
    }
  }

  private forget({ name, nextRevision }: SpentRow): void {
    const forget = () => {
      const stream = this.get(name);
      // By now the row may cover a later event, which the position has not passed.
      if (stream.nextRevision === nextRevision && isForgettable(stream)) this.change(name, undefined);
    };
    this.held.during(name, forget).catch(this.pacer.fail);
  }

  private causeOf(stream: ConsumedStream | undefined): { revision: number; derivedAtIndex: number } {
    const next = stream?.nextRevision ?? 0;
    return {
      revision: stream?.waiting === undefined ? next - 1 : next,
      derivedAtIndex: this.scope.appliedIndex,
    };
  }
}
