import { RingfoldError } from '../../../../core/errors.js';
import { type Row, rowOf, spooledRow } from './row-gatherer.js';
import { Spool } from './spool.js';

/**
 * Each record takes about 60 bytes of memory, and each stream about 200 more.
 * @limit import Records in a dump that is sorted by revision. The file is refused before anything is stored. Split it by
 * stream, or into parts with ascending revisions.
 */
const SORTED_RECORDS_MAX = 5_000_000;
const NO_STREAM = -1;

/** Where an event was in the store that it comes from. */
export interface SourcePosition {
  readonly stream: string;
  readonly revision: number;
}

export interface SortedRow {
  readonly row: Row;
  /** Undefined for a row of no stream. */
  readonly position: { readonly streamNumber: number; readonly revision: number } | undefined;
  /** The revision of the row before it in its stream. */
  readonly previousRevision: number | undefined;
  /** Yields the rows after it in its stream. */
  readonly laterRows?: () => Iterable<Row>;
}

/**
 * Sorts the rows of each stream by revision. Without spacing, they only swap places among themselves, so a file that is in
 * order stays as it is. Rows with equal revisions keep their order. The rows wait in a spool.
 */
export class RevisionSorter {
  readonly #recordsMax: number;
  readonly #spool = new Spool();
  readonly #streamNumbers = new Map<string, number>();
  /** The stream number and the revision of each row. */
  readonly #streams: number[] = [];
  readonly #revisions: number[] = [];
  /** The indexes of the rows, by stream and then by revision. */
  #sorted: Uint32Array | undefined;

  constructor(recordsMax = SORTED_RECORDS_MAX) {
    this.#recordsMax = recordsMax;
  }

  get size(): number {
    return this.#streams.length;
  }

  get streamCount(): number {
    return this.#streamNumbers.size;
  }

  /** @throws INVALID_ARGUMENT past the limit */
  add(row: Row, position: SourcePosition | undefined): void {
    if (this.#streams.length === this.#recordsMax) {
      const message = `the file has more than ${this.#recordsMax.toLocaleString('en-US')} records, too many to sort by revision. Split it by stream, or into parts with ascending revisions`;
      throw new RingfoldError('INVALID_ARGUMENT', message);
    }
    this.#spool.add(JSON.stringify(spooledRow(row)));
    this.#streams.push(position === undefined ? NO_STREAM : this.#numberOf(position.stream));
    this.#revisions.push(position?.revision ?? 0);
  }

  /** Yields the pairs of rows that have the same stream and revision. */
  *ties(): Generator<[Row, Row]> {
    const sorted = this.#sort();
    for (let at = 1; at < sorted.length; at++) {
      const [before, index] = [sorted[at - 1]!, sorted[at]!];
      if (this.#isSameStream(before, index) && this.#revisions[before] === this.#revisions[index])
        yield [this.#rowAt(before), this.#rowAt(index)];
    }
  }

  /** Whether two streams have the same revision. */
  sharesRevisions(): boolean {
    const revisions = this.#revisions;
    const byRevision = Uint32Array.from(revisions.keys())
      .filter((index) => this.#streams[index] !== NO_STREAM)
      .sort((a, b) => revisions[a]! - revisions[b]!);
    return byRevision.some((index, at) => {
      const before = byRevision[at - 1];
      return (
        before !== undefined && revisions[before] === revisions[index] && !this.#isSameStream(before, index)
      );
    });
  }

  /** Returns a row whose revision follows a gap in its stream, if there is one. */
  rowAfterGap(): Row | undefined {
    const sorted = this.#sort();
    for (let at = 1; at < sorted.length; at++) {
      const [before, index] = [sorted[at - 1]!, sorted[at]!];
      if (this.#isSameStream(before, index) && this.#revisions[index]! > this.#revisions[before]! + 1)
        return this.#rowAt(index);
    }
    return undefined;
  }

  /** @param spacing how many places of the file apart the rows of one stream should be, if other rows can fill them */
  *inRevisionOrder(spacing: number): Generator<SortedRow> {
    const sorted = this.#sort();
    /** For each stream, the place in `sorted` of its next row. */
    const next = new Uint32Array(this.#streamNumbers.size);
    for (let at = sorted.length - 1; at >= 0; at--) {
      const stream = this.#streams[sorted[at]!]!;
      if (stream !== NO_STREAM) next[stream] = at;
    }
    for (const slot of this.#spacedSlots(spacing)) {
      const streamNumber = this.#streams[slot]!;
      if (streamNumber === NO_STREAM) {
        yield { row: this.#rowAt(slot), position: undefined, previousRevision: undefined };
        continue;
      }
      const at = next[streamNumber]!++;
      const [before, index] = [sorted[at - 1], sorted[at]!];
      const hasPrevious = before !== undefined && this.#isSameStream(before, index);
      yield {
        row: this.#rowAt(index),
        position: { streamNumber, revision: this.#revisions[index]! },
        previousRevision: hasPrevious ? this.#revisions[before] : undefined,
        laterRows: () => this.#rowsAfter(at),
      };
    }
  }

  *inFileOrder(): Generator<SortedRow> {
    for (const index of this.#streams.keys())
      yield { row: this.#rowAt(index), position: undefined, previousRevision: undefined };
  }

  close(): void {
    this.#spool.close();
  }

  #spacedSlots(spacing: number): Uint32Array {
    const earliest = new Float64Array(this.streamCount);
    const places = Float64Array.from(this.#streams, (stream, slot) => {
      if (stream === NO_STREAM) return slot;
      const place = Math.max(slot, earliest[stream]!);
      earliest[stream] = place + spacing;
      return place;
    });
    return Uint32Array.from(places.keys()).sort((a, b) => places[a]! - places[b]! || a - b);
  }

  *#rowsAfter(at: number): Generator<Row> {
    const sorted = this.#sort();
    for (const index of sorted.subarray(at + 1)) {
      if (!this.#isSameStream(sorted[at]!, index)) return;
      yield this.#rowAt(index);
    }
  }

  #sort(): Uint32Array {
    const [streams, revisions] = [this.#streams, this.#revisions];
    this.#sorted ??= Uint32Array.from(streams.keys()).sort(
      (a, b) => streams[a]! - streams[b]! || revisions[a]! - revisions[b]! || a - b,
    );
    return this.#sorted;
  }

  #isSameStream(one: number, other: number): boolean {
    return this.#streams[one] !== NO_STREAM && this.#streams[one] === this.#streams[other];
  }

  #numberOf(stream: string): number {
    const number = this.#streamNumbers.get(stream) ?? this.#streamNumbers.size;
    if (number === this.#streamNumbers.size) this.#streamNumbers.set(stream, number);
    return number;
  }

  #rowAt(index: number): Row {
    return rowOf(JSON.parse(this.#spool.read(index)));
  }
}
