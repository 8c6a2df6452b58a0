import { decodeCommit } from '../../codec/rows.js';
import type { StreamRemoval } from '../../core/customer-store.js';
import { hexText } from '../../lib/binary/bytes.js';
import {
  type ChangedCommit,
  isRemoval,
  PackedEntries,
  type TailCommit,
  type TailEntry,
  type TailRemoval,
} from './packed-entries.js';

/** A held tail may grow to this many times its size. */
const HELD_SIZE_FACTOR = 16;
/** The approximate memory of an entry besides its row, including the buffer's spare room. */
const ENTRY_OVERHEAD_BYTES = 200;

/**
 * The newest commits and removals of a partition, kept in memory for live feeds. It covers every index after
 * `startIndex`. A feed that is further back reads the store.
 */
export class Tail {
  private readonly sizeBytesMax: number;
  private readonly entries = new PackedEntries();
  private sizeBytes = 0;
  private holders = 0;
  private checkpointIndexes: readonly number[] = [];
  readonly #lastIndexes = new Map<string, number>();
  startIndex: number;
  /** Returns the date on which the tail began. */
  private readonly sinceMs: () => number;

  constructor(sizeBytesMax: number, startIndex: number, sinceMs = () => Number.POSITIVE_INFINITY) {
    this.sizeBytesMax = sizeBytesMax;
    this.startIndex = startIndex;
    this.sinceMs = sinceMs;
  }

  append(entry: TailEntry): void {
    for (const { aggregateType } of isRemoval(entry) ? entry.removals : [entry])
      this.#lastIndexes.set(aggregateType, entry.index);
    this.entries.push(entry);
    this.sizeBytes += this.sizeBytesAt(this.entries.size - 1);
    this.shrink();
  }

  /**
   * Keeps more entries for a while. Otherwise, under steady writes, a feed that scans the store would find each time
   * that the tail has moved on. Returns the function that releases the hold.
   */
  hold(): () => void {
    this.holders++;
    let isHeld = true;
    return () => {
      if (!isHeld) return;
      isHeld = false;
      this.holders--;
      this.shrink();
    };
  }

  /**
   * Keeps the entries that views and consumers have not read yet, as `hold` does. A reader that falls behind the tail
   * has to scan the store.
   */
  keepAfter(indexes: readonly number[]): void {
    this.checkpointIndexes = indexes;
    this.shrink();
  }

  /**
   * Entries with an index above `index`, oldest first. `index` must be at least `startIndex`. There are at most
   * `countMax`, and the one that reaches `sizeBytesMax` is the last, except that the entries of one index stay together.
   */
  after(index: number, countMax: number, sizeBytesMax = Number.POSITIVE_INFINITY): TailEntry[] {
    const from = this.positionAfter(index);
    const end = Math.min(from + countMax, this.entries.size);
    let to = from;
    for (let sizeBytes = 0; to < end && sizeBytes < sizeBytesMax; to++) sizeBytes += this.sizeBytesAt(to);
    if (to > from) to = this.positionAfter(this.entries.indexAt(to - 1));
    const entries = new Array<TailEntry>(to - from);
    for (let place = from; place < to; place++) entries[place - from] = this.entries.at(place);
    return entries;
  }

  /**
   * Forgets the events of the removed streams, and their earlier removals, which this one includes. Their indexes stay
   * covered, with nothing left to send.
   */
  remove(removal: TailRemoval): void {
    const keys = new Set(removal.removals.map(keyOf));
    this.entries.dropCommits(removal.removals);
    this.entries.mapRemovals(({ index, removals }) => {
      const left = removals.filter((stream) => !keys.has(keyOf(stream)));
      return left.length === 0 ? undefined : { index, removals: left };
    });
    this.measure();
    this.append(removal);
  }

  /** Replaces a commit that a redaction has changed, and adds the notice for subscribers. */
  redact(commit: ChangedCommit, notice: TailRemoval): void {
    this.entries.replaceRow(commit);
    this.measure();
    this.append(notice);
  }

  /** Keeps only the digests of removed customers, since ids may be e-mail addresses. */
  forgetRemovedCustomers(): void {
    this.entries.mapRemovals(({ index, removals }) => ({
      index,
      removals: removals.map((removal) => (removal.isRedaction ? removal : { ...removal, customerId: '' })),
    }));
  }

  /** The index of the aggregate's last commit or removal, even if it has left the tail. 0 if the tail never had one. */
  lastIndexOf(aggregateType: string): number {
    return this.#lastIndexes.get(aggregateType) ?? 0;
  }

  /** The number of entries above `index`. Undefined if the tail does not reach back that far. */
  countAfter(index: number): number | undefined {
    return index < this.startIndex ? undefined : this.entries.size - this.positionAfter(index);
  }

  /** The index after the commits that were recorded before this time. Undefined if only the store knows it. */
  indexBefore(recordedFromMs: number): number | undefined {
    let index: number | undefined;
    for (let place = this.entries.size - 1; place >= 0; place--) {
      const entry = this.entries.at(place);
      if (isRemoval(entry)) continue;
      index = recordedAtOf(entry) < recordedFromMs ? (index ?? entry.index) : undefined;
      if (index !== undefined && !entry.isHistory) return index;
    }
    const { lastDropped } = this.entries;
    if (lastDropped?.isHistory) return undefined;
    const isKnown = (lastDropped === undefined ? this.sinceMs() : recordedAtOf(lastDropped)) < recordedFromMs;
    return isKnown ? (index ?? this.startIndex) : undefined;
  }

  private measure(): void {
    this.sizeBytes = 0;
    for (let place = 0; place < this.entries.size; place++) this.sizeBytes += this.sizeBytesAt(place);
  }

  private shrink(): void {
    const { entries } = this;
    while (this.sizeBytes > this.sizeBytesMax) {
      if (this.sizeBytes <= this.sizeBytesMax * HELD_SIZE_FACTOR && this.isFirstNeeded) return;
      this.sizeBytes -= this.sizeBytesAt(0);
      this.startIndex = entries.indexAt(0);
      entries.shift();
    }
  }

  private get isFirstNeeded(): boolean {
    if (this.holders > 0) return true;
    const index = this.entries.indexAt(0);
    for (const passed of this.checkpointIndexes) if (passed >= this.startIndex && passed < index) return true;
    return false;
  }

  private sizeBytesAt(place: number): number {
    const content = this.entries.rowSizeOrRemovalAt(place);
    if (typeof content === 'number') return ENTRY_OVERHEAD_BYTES + content;
    return ENTRY_OVERHEAD_BYTES * (1 + content.removals.length);
  }

  private positionAfter(index: number): number {
    let low = 0;
    let high = this.entries.size;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.entries.indexAt(middle) > index) high = middle;
      else low = middle + 1;
    }
    return low;
  }
}

function recordedAtOf({ row }: TailCommit): number {
  return decodeCommit(row).recordedAtMs;
}

/** Returns a unique key for a stream. Aggregate types hold no zero byte, so the parts cannot run into each other. */
function keyOf(stream: StreamRemoval): string {
  // The id of a removed customer may have been forgotten.
  const customer = stream.customerId === '' ? hexText(stream.customerDigest) : stream.customerId;
  return `${stream.aggregateType}\0${customer}`;
}
