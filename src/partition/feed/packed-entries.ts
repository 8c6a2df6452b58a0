import type { StreamRemoval } from '../../core/customer-store.js';
import { utf8SizeBytes, writeUtf8 } from '../../lib/binary/bytes.js';
import { Queue } from '../../lib/collections/queue.js';

/** A commit as it is stored, with what its key says. */
export interface TailCommit {
  customerId: string;
  aggregateType: string;
  firstRevision: number;
  index: number;
  /** The value of its commit row. */
  row: Uint8Array;
  /**
   * Whether the commit was restored from an export with its original time. If so, earlier commits may have later times.
   */
  isHistory?: boolean;
}

/** The streams that one entry has removed, by aggregate type, or the event that it has redacted. */
export interface TailRemoval {
  index: number;
  removals: readonly StreamRemoval[];
}

export type ChangedCommit = Pick<TailCommit, 'customerId' | 'aggregateType' | 'firstRevision' | 'row'>;

export type TailEntry = TailCommit | TailRemoval;

export function isRemoval(entry: TailEntry): entry is TailRemoval {
  return 'removals' in entry;
}

/** The offsets of a packed commit's fields. Its customer id and its row follow the header. */
const INDEX = 0;
const FIRST_REVISION = 8;
const ROW_SIZE = 16;
const ID_SIZE = 20;
const AGGREGATE = 22;
const IS_HISTORY = 24;
const HEADER_BYTES = 25;

const MEMORY_BYTES_MIN = 1024;

/**
 * The entries of a tail, oldest first. Commits are packed into one buffer. As objects they would live just long enough
 * for the garbage collector to copy each twice. When the buffer is full, the remaining commits move to its start.
 */
export class PackedEntries {
  /** A number is the offset of a commit in `memory`. */
  private readonly items = new Queue<number | TailRemoval>();
  private readonly aggregateTypes: string[] = [];
  private memory = Buffer.allocUnsafeSlow(0);
  private fields = new DataView(this.memory.buffer);
  private end = 0;
  /** The size of the commits that are still in the queue. */
  private liveBytes = 0;
  /** The last dropped commit: its offset in the buffer, or a copy once that place is reused. */
  private dropped: number | TailCommit | undefined;

  get size(): number {
    return this.items.size;
  }

  push(entry: TailEntry): void {
    this.items.push(isRemoval(entry) ? entry : this.pack(entry));
  }

  /** Drops the oldest entry. */
  shift(): void {
    const item = this.items.shift();
    if (typeof item !== 'number') return;
    this.dropped = item;
    this.liveBytes -= this.sizeBytesAt(item);
    if (this.memory.length > 4 * Math.max(MEMORY_BYTES_MIN, this.liveBytes)) this.move(0);
  }

  /** The last commit that `shift` has dropped. */
  get lastDropped(): TailCommit | undefined {
    return typeof this.dropped === 'number' ? this.unpack(this.dropped) : this.dropped;
  }

  at(place: number): TailEntry {
    const item = this.items.at(place)!;
    return typeof item === 'number' ? this.unpack(item) : item;
  }

  /** Like `at(place).index`, without unpacking. */
  indexAt(place: number): number {
    const item = this.items.at(place)!;
    return typeof item === 'number' ? this.fields.getFloat64(item + INDEX, true) : item.index;
  }

  /** Returns the size of a commit's row, without unpacking, or the removal in that place. */
  rowSizeOrRemovalAt(place: number): number | TailRemoval {
    const item = this.items.at(place)!;
    return typeof item === 'number' ? this.fields.getUint32(item + ROW_SIZE, true) : item;
  }

  /** Drops the commits of these streams. */
  dropCommits(streams: readonly Pick<TailCommit, 'customerId' | 'aggregateType'>[]): void {
    const unwanted = streams.map(({ customerId, aggregateType }) => ({
      id: Buffer.from(customerId),
      aggregate: this.aggregateTypes.indexOf(aggregateType),
    }));
    const isKept = (item: number | TailRemoval) =>
      typeof item !== 'number' || !unwanted.some(({ id, aggregate }) => this.isOfStream(item, id, aggregate));
    const kept = this.items.slice().filter(isKept);
    if (kept.length === this.items.size) return;
    this.items.replace(kept);
    this.move(0);
    // Removed events must not stay in memory either.
    this.memory.fill(0, this.end);
  }

  /** Gives a commit another row, and overwrites the old one. */
  replaceRow({ customerId, aggregateType, firstRevision, row }: ChangedCommit): void {
    const isChanged = (entry: TailEntry): entry is TailCommit =>
      !isRemoval(entry) &&
      entry.firstRevision === firstRevision &&
      entry.customerId === customerId &&
      entry.aggregateType === aggregateType;
    const { lastDropped } = this;
    this.dropped = lastDropped && isChanged(lastDropped) ? { ...lastDropped, row } : lastDropped;
    const entries = Array.from({ length: this.size }, (_, place) => this.at(place));
    // Pack all entries again, because a row of another size moves all later commits in the buffer.
    this.items.replace([]);
    this.memory.fill(0);
    [this.end, this.liveBytes] = [0, 0];
    for (const entry of entries) this.push(isChanged(entry) ? { ...entry, row } : entry);
  }

  /** Replaces each removal, or drops it for undefined. */
  mapRemovals(change: (removal: TailRemoval) => TailRemoval | undefined): void {
    const changed = this.items.slice().map((item) => (typeof item === 'number' ? item : change(item)));
    this.items.replace(changed.filter((item) => item !== undefined));
  }

  private pack({ customerId, aggregateType, firstRevision, index, row, isHistory }: TailCommit): number {
    const idSizeBytes = utf8SizeBytes(customerId);
    const sizeBytes = HEADER_BYTES + idSizeBytes + row.length;
    if (this.end + sizeBytes > this.memory.length) this.move(sizeBytes);
    const { memory, fields, aggregateTypes, end: start } = this;
    let aggregate = aggregateTypes.indexOf(aggregateType);
    if (aggregate === -1) aggregate = aggregateTypes.push(aggregateType) - 1;
    fields.setFloat64(start + INDEX, index, true);
    fields.setFloat64(start + FIRST_REVISION, firstRevision, true);
    fields.setUint32(start + ROW_SIZE, row.length, true);
    fields.setUint16(start + ID_SIZE, idSizeBytes, true);
    fields.setUint16(start + AGGREGATE, aggregate, true);
    memory[start + IS_HISTORY] = isHistory ? 1 : 0;
    memory.set(row, writeUtf8(memory, start + HEADER_BYTES, customerId, idSizeBytes));
    this.end += sizeBytes;
    this.liveBytes += sizeBytes;
    return start;
  }

  private unpack(start: number): TailCommit {
    const { memory, fields } = this;
    const rowStart = start + HEADER_BYTES + fields.getUint16(start + ID_SIZE, true);
    return {
      customerId: memory.toString('utf8', start + HEADER_BYTES, rowStart),
      aggregateType: this.aggregateTypes[fields.getUint16(start + AGGREGATE, true)]!,
      firstRevision: fields.getFloat64(start + FIRST_REVISION, true),
      index: fields.getFloat64(start + INDEX, true),
      row: Buffer.from(memory.subarray(rowStart, start + this.sizeBytesAt(start))),
      isHistory: memory[start + IS_HISTORY] === 1,
    };
  }

  private isOfStream(start: number, id: Buffer, aggregate: number): boolean {
    const { memory, fields } = this;
    if (fields.getUint16(start + ID_SIZE, true) !== id.length) return false;
    // Compare from the end, because ids often share a prefix.
    for (let at = id.length - 1; at >= 0; at--)
      if (memory[start + HEADER_BYTES + at] !== id[at]) return false;
    return fields.getUint16(start + AGGREGATE, true) === aggregate;
  }

  private sizeBytesAt(start: number): number {
    const { fields } = this;
    return HEADER_BYTES + fields.getUint16(start + ID_SIZE, true) + fields.getUint32(start + ROW_SIZE, true);
  }

  /** Moves the commits to the start of a buffer with room for about as many again. Neighbours are copied together. */
  private move(moreBytes: number): void {
    const wantedBytes = Math.max(MEMORY_BYTES_MIN, 2 * this.liveBytes + moreBytes);
    const isReused =
      this.memory.length >= 0.75 * wantedBytes + moreBytes && this.memory.length < 2 * wantedBytes;
    const memory = isReused ? this.memory : Buffer.allocUnsafeSlow(wantedBytes);
    this.dropped = this.lastDropped;
    const items = this.items.slice();
    let end = 0;
    let [runStart, runEnd] = [0, 0];
    const copyRun = () => this.memory.copy(memory, end - (runEnd - runStart), runStart, runEnd);
    for (let place = 0; place < items.length; place++) {
      const start = items[place]!;
      if (typeof start !== 'number') continue;
      if (start !== runEnd) {
        copyRun();
        runStart = start;
      }
      runEnd = start + this.sizeBytesAt(start);
      items[place] = end;
      end += runEnd - start;
    }
    copyRun();
    this.items.replace(items);
    this.memory = memory;
    this.fields = new DataView(memory.buffer);
    this.end = end;
    this.liveBytes = end;
  }
}
