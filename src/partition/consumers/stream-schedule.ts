import { neededOptionsIn } from '../../core/forwarder-state.js';
import { customerHash } from '../../core/hash.js';
import { type ConsumedStream, writeTargets } from '../../core/stream/consumer-stream-state.js';
import { DueQueue } from '../../lib/collections/due-queue.js';
import type { StreamName } from './stream-reads.js';
import { idOf } from './stream-reads.js';

/**
 * @limit consumer Streams per partition with failed events or pending timers. In a further stream, a timer fails with
 * `RESOURCE_EXHAUSTED`, and a failed event holds up the consumer's position in the partition.
 */
export const TRACKED_STREAMS_MAX = 100_000;

export interface FailureCounts {
  waitingCount: number;
  parkedCount: number;
}

/** The streams with pending timers or failed events. */
export class StreamSchedule {
  private readonly streams = new Map<string, StreamName & FailureCounts>();
  private readonly due = new DueQueue<string>();
  private readonly counts: FailureCounts = { waitingCount: 0, parkedCount: 0 };
  private readonly neededOptionsByStream = new Map<string, string>();
  private readonly streamsMax: number;
  /** The streams that keep writes, with the hashes of the writes' customers. */
  readonly #writers = new Map<string, StreamName & { targetHashes: number[] }>();

  constructor(streamsMax: number) {
    this.streamsMax = streamsMax;
  }

  /** When the first timer or retry is due. */
  get dueAtMs(): number {
    return this.due.dueAtMs;
  }

  get failureCounts(): Readonly<FailureCounts> {
    return this.counts;
  }

  /** What a forwarder lacks to decide about one of its waiting events. */
  get neededOptions(): string | undefined {
    return this.neededOptionsByStream.values().next().value;
  }

  /** The streams with failed events. */
  *failing(): Iterable<StreamName> {
    for (const one of this.streams.values()) if (one.waitingCount + one.parkedCount > 0) yield one;
  }

  writersTo(isTarget: (customerHash: number) => boolean): StreamName[] {
    return this.#writers
      .values()
      .filter(({ targetHashes }) => targetHashes.some(isTarget))
      .toArray();
  }

  hasRoomFor(name: StreamName): boolean {
    return this.streams.size < this.streamsMax || this.streams.has(idOf(name));
  }

  update(name: StreamName, stream: ConsumedStream): void {
    const { waiting, timers, parked } = stream;
    this.forget(name);
    if (waiting === undefined && timers.length + parked.length === 0) return;
    let dueAtMs = parked.some(({ isDue }) => isDue) ? 0 : (waiting?.retryAtMs ?? Number.POSITIVE_INFINITY);
    let waitingCount = waiting !== undefined && waiting.attempts > 0 ? 1 : 0;
    for (const timer of timers) {
      // No timer is due while an event waits for its retry. Earlier timers were delivered before that event.
      if (waiting === undefined) dueAtMs = Math.min(dueAtMs, timer.dueAtMs);
      if (timer.attempts > 0) waitingCount++;
    }
    const id = idOf(name);
    const { customerId, aggregateType } = name;
    this.streams.set(id, { customerId, aggregateType, waitingCount, parkedCount: parked.length });
    const targetHashes = writeTargets(stream).map((targetId) => customerHash('', targetId));
    if (targetHashes.length > 0) this.#writers.set(id, { customerId, aggregateType, targetHashes });
    this.counts.waitingCount += waitingCount;
    this.counts.parkedCount += parked.length;
    const neededOptions = waiting && neededOptionsIn(waiting.message);
    if (neededOptions !== undefined) this.neededOptionsByStream.set(id, neededOptions);
    if (Number.isFinite(dueAtMs)) this.due.set(id, dueAtMs);
  }

  forget(name: StreamName): void {
    const id = idOf(name);
    const known = this.streams.get(id);
    if (known === undefined) return;
    this.streams.delete(id);
    this.due.delete(id);
    this.#writers.delete(id);
    this.neededOptionsByStream.delete(id);
    this.counts.waitingCount -= known.waitingCount;
    this.counts.parkedCount -= known.parkedCount;
  }

  /** The next stream that is due. It is not returned again until it is updated. */
  takeDue(nowMs: number): StreamName | undefined {
    const id = this.due.takeDue(nowMs);
    return id === undefined ? undefined : this.streams.get(id);
  }
}
