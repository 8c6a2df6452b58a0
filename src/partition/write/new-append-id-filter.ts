/** Ids per filter. At a thousand appends a second, the filters cover the last two to four seconds. */
const FILTERED_IDS_MAX = 2048;
/** Each id sets two bits. At most one new id in a hundred is mistaken for a known one, and looked up in vain. */
const FILTER_BITS = 2 ** 16;

/** An id consists of time (48 bits), version, random bits, variant and random bits. RFC 9562, section 5.7. */
const TIME_BYTES = 6;
const VERSION_AT = 6;
const VARIANT_AT = 8;
const CHANCES_AT = [12, 14] as const;

/** A time before that of any append id. */
const NO_TIME_MS = 1;

/** A Bloom filter of consecutive ids. */
interface Filter {
  bits: Uint32Array;
  count: number;
  latestMs: number;
}

/**
 * Recognises append ids that are certainly new, without reading the disk. An id of version 7 begins with its time. It
 * is new if it is not among the recent ids and is later than all older ones. A caller with a wrong clock only costs
 * lookups: one id from the future makes its partition look up all ids until that time.
 *
 * A retry gets its first answer however late it comes, so every replica would otherwise look up each id, and nearly
 * always find nothing. Skipping that saves 5 % of an append's CPU time. The filters exist because ids arrive out of
 * order under load. The time is stored with the applied index, so every batch, snapshot and new partition has it. Every
 * row of an append id must pass through this filter when it is written.
 *
 * The customer's row cannot keep its latest id instead. A restored removal has only the customer's digest, so it could
 * not update that row, and a late retry would count as new.
 */
export class NewAppendIdFilter {
  /** No id of version 7 that was put is later; undefined when that is not known. */
  private knownUntilMs: number | undefined;
  /** No stored id of version 7 is later than this, except for the ids in the filters. */
  private forgottenUntilMs: number;
  private newer: Filter | undefined;
  private older: Filter | undefined;
  private readonly idsMax: number;

  /** @param untilMs the value of `untilMs` when the rows were written; 0 if there are none */
  constructor(untilMs: number | undefined, idsMax = FILTERED_IDS_MAX) {
    this.knownUntilMs = untilMs === undefined ? undefined : Math.max(untilMs, NO_TIME_MS);
    this.forgottenUntilMs = this.knownUntilMs ?? Number.POSITIVE_INFINITY;
    this.idsMax = idsMax;
  }

  /** The time to store with the rows of the ids. */
  get untilMs(): number | undefined {
    return this.knownUntilMs;
  }

  /** @param start the offset of the id in `key` */
  isNew(key: Buffer, start: number): boolean {
    if (!hasTime(key, start)) return false;
    const timeMs = key.readUIntBE(start, TIME_BYTES);
    if (timeMs <= this.forgottenUntilMs) return false;
    return !has(this.newer, timeMs, key, start) && !has(this.older, timeMs, key, start);
  }

  add(key: Buffer, start: number): void {
    if (this.knownUntilMs === undefined || !hasTime(key, start)) return;
    const timeMs = key.readUIntBE(start, TIME_BYTES);
    if (timeMs <= this.forgottenUntilMs) return;
    this.knownUntilMs = Math.max(this.knownUntilMs, timeMs);
    if (this.newer === undefined || this.newer.count === this.idsMax) this.beginFilter();
    const newer = this.newer!;
    for (const chanceAt of CHANCES_AT) {
      const bit = key.readUInt16BE(start + chanceAt);
      newer.bits[bit >>> 5]! |= 1 << (bit & 31);
    }
    newer.count++;
    newer.latestMs = Math.max(newer.latestMs, timeMs);
  }

  private beginFilter(): void {
    const forgotten = this.older;
    this.forgottenUntilMs = Math.max(this.forgottenUntilMs, forgotten?.latestMs ?? 0);
    this.older = this.newer;
    const bits = forgotten?.bits.fill(0) ?? new Uint32Array(FILTER_BITS / 32);
    this.newer = { bits, count: 0, latestMs: 0 };
  }
}

function hasTime(key: Buffer, start: number): boolean {
  return key[start + VERSION_AT]! >>> 4 === 7 && key[start + VARIANT_AT]! >>> 6 === 2;
}

function has(filter: Filter | undefined, timeMs: number, key: Buffer, start: number): boolean {
  if (filter === undefined || timeMs > filter.latestMs) return false;
  for (const chanceAt of CHANCES_AT) {
    const bit = key.readUInt16BE(start + chanceAt);
    if ((filter.bits[bit >>> 5]! & (1 << (bit & 31))) === 0) return false;
  }
  return true;
}
