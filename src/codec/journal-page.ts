/** A page of the journal: `after index · through index · changes`. A change is `index − after index · hash`. */
import { asBuffer } from '../lib/binary/bytes.js';

/**
 * The log indexes per page: page `n` covers those after `n * PAGE_INDEXES`. This number is part of the stored format.
 */
export const PAGE_INDEXES = 64;

const THROUGH_AT = 8;
const CHANGES_AT = 16;
const CHANGE_BYTES = 5;

/** Lists every change above `afterIndex` and up to `throughIndex`. It stays encoded, because each batch writes it. */
export class JournalPage {
  readonly afterIndex: number;
  throughIndex: number;
  readonly #bytes = Buffer.allocUnsafe(CHANGES_AT + PAGE_INDEXES * CHANGE_BYTES);
  #sizeBytes = CHANGES_AT;

  constructor(afterIndex: number) {
    this.afterIndex = afterIndex;
    this.throughIndex = afterIndex;
    this.#bytes.writeDoubleBE(afterIndex);
  }

  static decode(row: Uint8Array): JournalPage {
    const bytes = asBuffer(row);
    const page = new JournalPage(bytes.readDoubleBE());
    page.throughIndex = bytes.readDoubleBE(THROUGH_AT);
    page.#sizeBytes = bytes.copy(page.#bytes);
    return page;
  }

  /** The last index that fits the page. */
  get endIndex(): number {
    return this.afterIndex - (this.afterIndex % PAGE_INDEXES) + PAGE_INDEXES;
  }

  /** Records the hash that the log entry at `index` has changed. Call it at most once for each index. */
  add(index: number, hash: number): void {
    this.#bytes[this.#sizeBytes] = index - this.afterIndex;
    this.#sizeBytes = this.#bytes.writeUInt32BE(hash, this.#sizeBytes + 1);
  }

  hashesBetween(afterIndex: number, throughIndex: number): number[] {
    const hashes: number[] = [];
    for (let at = CHANGES_AT; at < this.#sizeBytes; at += CHANGE_BYTES) {
      const index = this.afterIndex + this.#bytes[at]!;
      if (index > afterIndex && index <= throughIndex) hashes.push(this.#bytes.readUInt32BE(at + 1));
    }
    return hashes;
  }

  /** The result is valid until the page changes. */
  encode(): Uint8Array {
    this.#bytes.writeDoubleBE(this.throughIndex, THROUGH_AT);
    return this.#bytes.subarray(0, this.#sizeBytes);
  }
}
