import type { KeyRange } from '../../../core/key-range.js';
import { type BackupRow, packedSizeBytes, packRows } from '../../../partition/backup/backup-rows.js';

/** The size limit of one request, unless a single row is larger. A node handles a request's rows without a pause. */
const BATCH_BYTES_MAX = 256 * 1024;
/** Requests under way. Rows can be stored in any order, so none waits for another. */
const CALLS_MAX = 16;

/** Takes rows in the order of their hashes, and sends them in batches to the partitions that they belong to. */
export class RowSender {
  readonly #ranges: Iterator<KeyRange>;
  readonly #send: (hash: number, rows: Uint8Array) => Promise<void>;
  readonly #calls = new Set<Promise<void>>();
  #failure: { thrown: unknown } | undefined;
  #rangeEnd = 0;
  #batch: BackupRow[] = [];
  #sizeBytes = 0;

  /** @param ranges the target's partitions, in the order of their hashes */
  constructor(ranges: readonly KeyRange[], send: (hash: number, rows: Uint8Array) => Promise<void>) {
    this.#ranges = ranges.values();
    this.#send = send;
  }

  /** Waits while too many requests are in flight. @throws the error of an earlier request */
  async add(rows: readonly BackupRow[]): Promise<void> {
    for (const row of rows) {
      const sizeBytes = packedSizeBytes(row);
      if (row.hash >= this.#rangeEnd || this.#sizeBytes + sizeBytes > BATCH_BYTES_MAX)
        await this.#sendBatch();
      while (row.hash >= this.#rangeEnd) this.#rangeEnd = this.#ranges.next().value.end;
      this.#batch.push(row);
      this.#sizeBytes += sizeBytes;
    }
  }

  /** Resolves when all rows are stored. @throws the error of a failed request */
  async flush(): Promise<void> {
    await this.#sendBatch();
    await this.#waitForCalls(0);
  }

  async #sendBatch(): Promise<void> {
    const batch = this.#batch;
    if (batch.length === 0) return;
    [this.#batch, this.#sizeBytes] = [[], 0];
    await this.#waitForCalls(CALLS_MAX - 1);
    const call = this.#send(batch[0]!.hash, packRows(batch))
      .catch((thrown: unknown) => {
        this.#failure ??= { thrown };
      })
      .finally(() => this.#calls.delete(call));
    this.#calls.add(call);
  }

  async #waitForCalls(countMax: number): Promise<void> {
    while (this.#failure === undefined && this.#calls.size > countMax) await Promise.race(this.#calls);
    if (this.#failure !== undefined) throw this.#failure.thrown;
  }
}
