import type { NumberedAppend } from '../imported-append.js';

/** This many records are resolved together, because one stored order can identify the customer of the others. */
const WINDOW_RECORDS_MAX = 2000;
const WINDOW_BYTES_MAX = 8 * 1024 * 1024;

/** A bounded buffer of consecutive records. A record is the list of its appends, and is never split between windows. */
export class RecordWindow {
  readonly #records: NumberedAppend[][] = [];
  #screenedCount = 0;
  #sizeBytes = 0;

  get isFull(): boolean {
    return this.#records.length >= WINDOW_RECORDS_MAX || this.#sizeBytes >= WINDOW_BYTES_MAX;
  }

  /** Returns false, and adds nothing, if the append begins a new record while the window is full. */
  add(append: NumberedAppend): boolean {
    if (this.#records.at(-1)?.[0]?.record !== append.record) {
      if (this.isFull) return false;
      this.#records.push([]);
      this.#sizeBytes += append.text.length;
    }
    this.#records.at(-1)!.push(append);
    this.#sizeBytes += append.sizeBytes;
    return true;
  }

  /** Replaces the records that were added since the last call with the ones that `keep` returns, which can make room. */
  async screen(keep: (records: NumberedAppend[][]) => Promise<NumberedAppend[][]>): Promise<void> {
    const added = this.#records.splice(this.#screenedCount);
    const kept = await keep(added);
    this.#records.push(...kept);
    this.#screenedCount = this.#records.length;
    this.#sizeBytes += sizeBytesOf(kept) - sizeBytesOf(added);
  }

  /** Empties the window, and returns its records in file order. */
  take(): NumberedAppend[][] {
    this.#screenedCount = 0;
    this.#sizeBytes = 0;
    return this.#records.splice(0);
  }
}

function sizeBytesOf(records: readonly NumberedAppend[][]): number {
  let sizeBytes = 0;
  for (const appends of records) {
    sizeBytes += appends[0]!.text.length;
    for (const append of appends) sizeBytes += append.sizeBytes;
  }
  return sizeBytes;
}
