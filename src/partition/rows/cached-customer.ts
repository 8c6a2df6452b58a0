import type { CustomerRecord } from '../../core/stream/records.js';

/** The approximate memory of a cached record, besides its texts. */
const RECORD_OVERHEAD_BYTES = 320;
const STREAM_OVERHEAD_BYTES = 100;
const VALUE_OVERHEAD_BYTES = 80;

const NO_VALUES: CustomerRecord['values'] = [];

/**
 * A customer's row in the cache. Most customers have one stream and nothing else, and its head is kept in plain fields.
 * An append then changes this one object. A full record is five objects, which would burden the garbage collector and
 * the processor's caches.
 */
export class CachedCustomer {
  /**
   * The slot that the row was read from. Slots are never reused, so a new copy ignores what was cached for an old one.
   */
  readonly slot: number;
  /**
   * The customer's digest. It is cached, because computing it takes longer than reading the row. Latin1 text is 200
   * bytes smaller than a buffer.
   */
  digest: string | undefined = undefined;
  sizeBytes = 0;
  /** Null: there is no row. Undefined: the fields below are the record. */
  #whole: CustomerRecord | null | undefined = null;
  #aggregateType = '';
  #firstRevision = 0;
  #lastRevision = 0;
  #lastRecordedAtMs = Number.NaN;

  constructor(slot: number) {
    this.slot = slot;
  }

  /** Undefined if the customer has no row. */
  get record(): CustomerRecord | undefined {
    if (this.#whole !== undefined) return this.#whole ?? undefined;
    const head = {
      aggregateType: this.#aggregateType,
      firstRevision: this.#firstRevision,
      lastRevision: this.#lastRevision,
      lastRecordedAtMs: this.#lastRecordedAtMs,
    };
    return { streams: [head], values: NO_VALUES, hasTombstone: false };
  }

  update(customerId: string, record: CustomerRecord | null, digest: string | undefined): void {
    this.digest ??= digest;
    this.sizeBytes =
      RECORD_OVERHEAD_BYTES +
      customerId.length +
      (record?.streams.length ?? 0) * STREAM_OVERHEAD_BYTES +
      (record?.values.length ?? 0) * VALUE_OVERHEAD_BYTES;
    if (record?.streams.length !== 1 || record.values.length > 0 || record.hasTombstone) {
      this.#whole = record;
      return;
    }
    const head = record.streams[0]!;
    this.#whole = undefined;
    this.#aggregateType = head.aggregateType;
    this.#firstRevision = head.firstRevision;
    this.#lastRevision = head.lastRevision;
    this.#lastRecordedAtMs = head.lastRecordedAtMs;
  }
}
