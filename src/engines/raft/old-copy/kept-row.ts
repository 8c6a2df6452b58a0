import { RingfoldError } from '../../../core/errors.js';
import type { BackgroundWrites } from '../../../ports/background-writes.js';
import type { Storage } from '../../../ports/storage.js';

/** A row whose content lives in memory. A write that fails, as on a full disk, is made up for by `retry`. */
export class KeptRow {
  readonly #writes: BackgroundWrites;
  readonly #key: Uint8Array;
  readonly #encode: () => Uint8Array;
  #latestWrite = 0;
  #state: 'stored' | 'writing' | 'failed' = 'stored';

  constructor(writes: BackgroundWrites, key: Uint8Array, encode: () => Uint8Array) {
    this.#writes = writes;
    this.#key = key;
    this.#encode = encode;
  }

  /** Whether the content as of the last `store` is durable. */
  get isStored(): boolean {
    return this.#state === 'stored';
  }

  /** Puts the row into the next batch. Never rejects. */
  async store(): Promise<void> {
    const number = ++this.#latestWrite;
    const value = this.#encode();
    this.#state = 'writing';
    const state = await this.#writes
      .write((batch) => batch.put(this.#key, value))
      .then(
        () => 'stored' as const,
        () => 'failed' as const,
      );
    if (number === this.#latestWrite) this.#state = state;
  }

  retry(): void {
    if (this.#state === 'failed') void this.store();
  }
}

/** Returns undefined for a row that is absent or damaged. @throws STORAGE_FAILED */
export function intactRow(storage: Storage, key: Uint8Array): Uint8Array | undefined {
  try {
    return storage.getSync(key);
  } catch (thrown) {
    if (RingfoldError.from(thrown).code === 'STORAGE_DAMAGED') return undefined;
    throw thrown;
  }
}
