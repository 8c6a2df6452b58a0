import { decodeAppendRecord, decodeCommit } from '../../../codec/rows.js';
import {
  goneOf,
  headOf,
  type RemovedStream,
  removedValueVersion,
  type StreamHead,
} from '../../../core/stream/records.js';
import { hexText } from '../../../lib/binary/bytes.js';
import { type BackupRow, storeKeyOf, streamOf } from '../../../partition/backup/backup-rows.js';
import { parseDigestKey } from '../../../partition/rows/keys.js';
import { type CustomerHeads, digestOfRow, type HashHeads, NO_HEADS } from './customer-heads.js';

/** The heads of the customers with one hash, after one backup of a chain. */
export interface Generation {
  readonly heads: HashHeads;
  /** The log index at which the backup's part was taken. */
  readonly index: number;
}

/** Rolls the customers with one hash back to `untilMs`. Pass every commit and append id to `keeps`, then take `heads`. */
export class PointInTimeRows {
  readonly #customers = new Map<string, CustomerUntil>();

  /**
   * @param newest the heads after all backups and removals. What is removed there stays removed
   * @param valuesAt the generation whose values are restored: values have no history
   */
  constructor(newest: HashHeads, generations: readonly Generation[], valuesAt: number, untilMs: number) {
    for (const [digest, heads] of newest) {
      const earlier = generations.map((generation) => generation.heads.get(digest) ?? NO_HEADS);
      const valuesOf = { heads: earlier[valuesAt]!, index: generations[valuesAt]!.index };
      this.#customers.set(digest, new CustomerUntil(heads, earlier, valuesOf, untilMs));
    }
  }

  /**
   * Whether a commit or an append id is restored. The rows of an earlier backup must come before those of a later one.
   */
  keeps(row: BackupRow): boolean {
    const customer = this.#customers.get(digestOfRow(row));
    if (customer === undefined) return row.kind === 'appendId';
    return row.kind === 'commit' ? customer.keepsCommit(row) : customer.keepsAppendId(row);
  }

  get heads(): HashHeads {
    return new Map([...this.#customers].map(([digest, customer]) => [digest, customer.heads]));
  }
}

/** A stream's head after the commits that were kept so far. */
interface KeptStream extends StreamHead {
  /** Retention has replaced the events before `firstRevision` by a state. */
  readonly cut: { row: BackupRow; stream: RemovedStream } | undefined;
}

class CustomerUntil {
  readonly #newest: CustomerHeads;
  readonly #values: CustomerHeads;
  readonly #valuesIndex: number;
  readonly #untilMs: number;
  readonly #streams = new Map<string, KeptStream>();
  readonly #droppedAppendIds = new Set<string>();

  constructor(
    newest: CustomerHeads,
    earlier: readonly CustomerHeads[],
    valuesOf: { heads: CustomerHeads; index: number },
    untilMs: number,
  ) {
    const isRemovedSince =
      removedValueVersion(newest.tombstone) > removedValueVersion(valuesOf.heads.tombstone);
    this.#newest = newest;
    this.#values = isRemovedSince ? NO_HEADS : valuesOf.heads;
    // A retry of a write from before a removal must not bring the value back, so its append id stays.
    this.#valuesIndex = Math.max(valuesOf.index, newest.tombstone?.customerRemovedIndex ?? 0);
    this.#untilMs = untilMs;
    for (const { aggregateType } of newest.record?.streams ?? [])
      this.#streams.set(aggregateType, this.#beginningOf(aggregateType, earlier));
  }

  keepsCommit(row: BackupRow): boolean {
    const { aggregateType, firstRevision } = streamOf(row);
    const stream = this.#streams.get(aggregateType);
    if (stream === undefined || firstRevision < stream.firstRevision) return false;
    const { recordedAtMs, events, appendId } = decodeCommit(row.value);
    // Keep the first append after a truncated stream's state, even if it is after `untilMs`. Without an event after the
    // state, the stream would be lost.
    const isNeeded = stream.cut !== undefined && firstRevision === stream.firstRevision;
    if (firstRevision !== stream.lastRevision + 1 || (recordedAtMs > this.#untilMs && !isNeeded)) {
      this.#droppedAppendIds.add(hexText(appendId));
      return false;
    }
    stream.lastRevision += events.length;
    stream.lastRecordedAtMs = recordedAtMs;
    return true;
  }

  /** The id of a write that is left out is forgotten, so that a retry stores the write again. */
  keepsAppendId(row: BackupRow): boolean {
    const { index, lastRevision, hasNoEvents } = decodeAppendRecord(row.value);
    if (hasNoEvents) return index <= this.#valuesIndex;
    if (this.#droppedAppendIds.has(hexText(parseDigestKey(storeKeyOf(row)).rest))) return false;
    // Retention may have dropped a late commit before any backup saw it. An id does not name its stream, so it stays if
    // it may belong to another one: a retry must never bring removed events back.
    const streams = [...this.#streams.values(), ...(this.#newest.tombstone?.streams ?? [])];
    return index === 0 || streams.some((stream) => stream.lastRevision >= lastRevision);
  }

  get heads(): CustomerHeads {
    const kept = [...this.#streams.values()].filter((stream) => stream.lastRevision >= stream.firstRevision);
    const cuts = kept.flatMap(({ cut }) => cut ?? []);
    const values = this.#values.record?.values ?? [];
    const { tombstone: known } = this.#newest;
    // Drop the redactions of events that are not restored, because new events may reuse their revisions.
    const redactions = known?.redactions?.filter(
      ({ aggregateType, revision }) =>
        revision <= (headOf({ streams: kept }, aggregateType)?.lastRevision ?? -1),
    );
    // The projections come from an earlier backup or are rebuilt, so the record of what they had counted is void.
    const tombstone = known && {
      ...known,
      redactions,
      cuts: cuts.map(({ stream }) => stream),
      counted: undefined,
    };
    return {
      key: this.#newest.key ?? this.#values.key,
      record: {
        streams: kept.map(({ cut: _, ...head }) => head),
        values,
        hasTombstone: tombstone !== undefined,
      },
      tombstone,
      cuts: new Map(cuts.map(({ row, stream }) => [stream.aggregateType, row])),
      values: this.#values.values,
    };
  }

  /**
   * Chooses where a truncated stream starts: at the latest state without an event after `untilMs`, or else at the
   * earliest.
   */
  #beginningOf(aggregateType: string, earlier: readonly CustomerHeads[]): KeptStream {
    const removed = this.#newest.tombstone?.streams.find((stream) => stream.aggregateType === aggregateType);
    const newest = headOf(this.#newest.record, aggregateType)!;
    const removedUpTo = Math.min(removed?.lastRevision ?? -1, newest.firstRevision - 1);
    const beginnings = earlier.flatMap(({ record, tombstone, cuts }): KeptStream[] => {
      const { firstRevision = -1 } = headOf(record, aggregateType) ?? {};
      if (firstRevision <= removedUpTo) return [];
      const [row, stream] = [cuts.get(aggregateType), goneOf(tombstone, aggregateType)];
      const cut = row && stream && tombstone?.cuts?.includes(stream) ? { row, stream } : undefined;
      return [{ aggregateType, firstRevision, lastRevision: firstRevision - 1, lastRecordedAtMs: 0, cut }];
    });
    return (
      beginnings.findLast(({ cut }) => (cut?.stream.lastRecordedAtMs ?? 0) <= this.#untilMs) ?? beginnings[0]!
    );
  }
}
