import { Prng } from '../../src/lib/numbers/prng.js';
import type { WriteBatch } from '../../src/ports/key-value-store.js';
import type { LogFiles } from '../../src/ports/log-files.js';
import { CrashLogDisk } from './crash-log-disk.js';
import { CrashStore, type CrashStoreOptions } from './crash-store.js';

/** A node's whole disk: a crash store with the files of its write-ahead log. Holds and faults apply to both. */
export class CrashDisk extends CrashStore {
  readonly #log: CrashLogDisk;
  #nextFailure: 'full' | 'failed' | undefined;

  constructor(options: CrashStoreOptions) {
    super(options);
    this.#log = new CrashLogDisk(Prng.seeded(options.seed, 1));
  }

  /** Returns the files for one process. */
  logFiles(): LogFiles {
    const files = this.#log.files();
    return {
      ...files,
      write: (segment, position, bytes) => {
        const failure = this.#takeFailure();
        if (failure !== undefined) this.#log.failNextWrite(failure);
        return files.write(segment, position, bytes);
      },
    };
  }

  override batch(): WriteBatch {
    const batch = super.batch();
    return {
      put: (key, value) => batch.put(key, value),
      delete: (key) => batch.delete(key),
      get sizeBytes() {
        return batch.sizeBytes;
      },
      write: () => {
        const failure = this.#takeFailure();
        if (failure !== undefined) super.failNextWrite(failure);
        return batch.write();
      },
    };
  }

  override get writesUnderWay(): number {
    return super.writesUnderWay + this.#log.writesUnderWay;
  }

  override holdWrites(): void {
    super.holdWrites();
    this.#log.holdWrites();
  }

  /** A write to the log comes before a flush. */
  override async releaseWrite(): Promise<void> {
    if (this.#log.writesUnderWay > 0) this.#log.releaseWrite();
    else await super.releaseWrite();
  }

  override releaseWrites(): Promise<void> {
    this.#log.releaseWrites();
    return super.releaseWrites();
  }

  /** The next write fails, whether it goes to the log or to the store. */
  override failNextWrite(reason: 'full' | 'failed'): void {
    this.#nextFailure = reason;
  }

  override powerLoss(): Promise<void> {
    this.#nextFailure = undefined;
    this.#log.powerLoss();
    return super.powerLoss();
  }

  #takeFailure(): 'full' | 'failed' | undefined {
    const failure = this.#nextFailure;
    this.#nextFailure = undefined;
    return failure;
  }
}
