import { decodeCommit } from '../../codec/rows.js';
import type { StreamRemoval } from '../../core/customer-store.js';
import { hexText } from '../../lib/bytes.js';
import { Queue } from '../../lib/queue.js';

/** A commit as it is stored, with what its key says. */
export interface TailCommit {
  customerId: string;
  aggregateType: string;
  firstRevision: number;
  index: number;
  /** The value of its commit row: bytes, since thousands of decoded commits would burden the garbage collector. */
  row: Uint8Array;
  /** It came from an export with its own time, so commits before it may have been recorded later. */
  isHistory?: boolean;
}

/** The streams that one entry has removed, by aggregate type. */
export interface TailRemoval {
  index: number;
  removals: readonly StreamRemoval[];
}

export type TailEntry = TailCommit | TailRemoval;

export function isRemoval(entry: TailEntry): entry is TailRemoval {
  return 'removals' in entry;
}

/** A held tail may grow to this many times its size. */
const HELD_SIZE_FACTOR = 16;
/** About what an entry occupies besides the row. */
const ENTRY_OVERHEAD_BYTES = 200;

/**
 * The newest commits and removals of a partition, kept in memory for live feeds. It covers every index after
 * `startIndex`. A feed that is further back reads the store.
 */
export class Tail {
  private readonly sizeBytesMax: number;
  private readonly entries = new Queue<TailEntry>();
  private sizeBytes = 0;
  private holders = 0;
  private checkpointIndexes: readonly number[] = [];
  startIndex: number;
  /** By the wall clock. */
  private readonly sinceMs: number;
  private lastDropped: TailCommit | undefined;

  constructor(sizeBytesMax: number, startIndex: number, sinceMs = Number.POSITIVE_INFINITY) {
    this.sizeBytesMax = sizeBytesMax;
    this.startIndex = startIndex;
    this.sinceMs = sinceMs;
  }

  append(entry: TailEntry): void {
    this.entries.push(entry);
    this.sizeBytes += sizeOf(entry);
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
   * Keeps what views and consumers have not passed, as if it were held. One that falls behind the tail has to read all
   * events of the partition to find the few that it lacks.
   */
  keepAfter(indexes: readonly number[]): void {
    this.checkpointIndexes = indexes;
    this.shrink();
  }

  /**
   * Entries with an index above `index`, oldest first. `index` must be at least `startIndex`. There are at most
   * `countMax`, except that the entries of one index stay together.
   */
  after(index: number, countMax: number): TailEntry[] {
    const from = this.positionAfter(index);
    const last = this.entries.at(from + countMax - 1);
    return this.entries.slice(from, last === undefined ? from + countMax : this.positionAfter(last.index));
  }

  /**
   * Forgets the events of the removed streams, and their earlier removals, which this one includes. Their indexes stay
   * covered, with nothing left to send.
   */
  remove(removal: TailRemoval): void {
    const keys = new Set(removal.removals.map(keyOf));
    const isLeft = (stream: TailCommit | StreamRemoval) => !keys.has(keyOf(stream));
    this.replace(
      this.entries.slice().flatMap((entry): TailEntry[] => {
        if (!isRemoval(entry)) return isLeft(entry) ? [entry] : [];
        const removals = entry.removals.filter(isLeft);
        return removals.length === 0 ? [] : [{ index: entry.index, removals }];
      }),
    );
    this.append(removal);
  }

  /** Keeps only the digests of removed customers, since ids may be e-mail addresses. */
  forgetRemovedCustomers(): void {
    this.replace(
      this.entries.slice().map((entry): TailEntry => {
        if (!isRemoval(entry)) return entry;
        return { ...entry, removals: entry.removals.map((removal) => ({ ...removal, customerId: '' })) };
      }),
    );
  }

  /** The number of entries above `index`. Undefined if the tail does not reach back that far. */
  countAfter(index: number): number | undefined {
    return index < this.startIndex ? undefined : this.entries.size - this.positionAfter(index);
  }

  /** The index after the commits that were recorded before this time. Undefined if only the store knows it. */
  indexBefore(recordedFromMs: number): number | undefined {
    let index: number | undefined;
    for (let place = this.entries.size - 1; place >= 0; place--) {
      const entry = this.entries.at(place)!;
      if (isRemoval(entry)) continue;
      index = recordedAtOf(entry) < recordedFromMs ? (index ?? entry.index) : undefined;
      if (index !== undefined && !entry.isHistory) return index;
    }
    const { lastDropped, sinceMs } = this;
    if (lastDropped?.isHistory) return undefined;
    const isKnown = (lastDropped === undefined ? sinceMs : recordedAtOf(lastDropped)) < recordedFromMs;
    return isKnown ? (index ?? this.startIndex) : undefined;
  }

  private replace(entries: TailEntry[]): void {
    this.entries.replace(entries);
    this.sizeBytes = entries.reduce((sum, entry) => sum + sizeOf(entry), 0);
  }

  private shrink(): void {
    while (this.sizeBytes > this.sizeBytesMax) {
      if (this.sizeBytes <= this.sizeBytesMax * HELD_SIZE_FACTOR && this.isFirstNeeded) return;
      this.dropFirst();
    }
  }

  private get isFirstNeeded(): boolean {
    if (this.holders > 0) return true;
    const { index } = this.entries.first!;
    for (const passed of this.checkpointIndexes) if (passed >= this.startIndex && passed < index) return true;
    return false;
  }

  private dropFirst(): void {
    const dropped = this.entries.shift()!;
    this.sizeBytes -= sizeOf(dropped);
    this.startIndex = dropped.index;
    if (!isRemoval(dropped)) this.lastDropped = dropped;
  }

  private positionAfter(index: number): number {
    let low = 0;
    let high = this.entries.size;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.entries.at(middle)!.index > index) high = middle;
      else low = middle + 1;
    }
    return low;
  }
}

function sizeOf(entry: TailEntry): number {
  return isRemoval(entry)
    ? ENTRY_OVERHEAD_BYTES * (1 + entry.removals.length)
    : ENTRY_OVERHEAD_BYTES + entry.row.length;
}

function recordedAtOf({ row }: TailCommit): number {
  return decodeCommit(row).recordedAtMs;
}

/** Aggregate types hold no zero byte, so the parts cannot run into each other. */
function keyOf(stream: TailCommit | StreamRemoval): string {
  // The id of a removed customer may have been forgotten.
  const isForgotten = stream.customerId === '' && 'customerDigest' in stream;
  const customer = isForgotten ? hexText(stream.customerDigest) : stream.customerId;
  return `${stream.aggregateType}\0${customer}`;
}
