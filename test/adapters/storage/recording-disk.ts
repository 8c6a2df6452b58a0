import { CheckedStorage } from '../../../src/adapters/checked-storage.js';
import { LoggedStorage, type OpenedLoggedStorage } from '../../../src/adapters/logged-storage.js';
import type { WriteBatch } from '../../../src/ports/key-value-store.js';
import { type LogFiles, SECTOR_BYTES, type Segment, SPARE_BYTES } from '../../../src/ports/log-files.js';
import type { DiskImage } from '../../support/disk-image.js';
import { SortedStore } from '../../support/sorted-store.js';

export interface RecordingDiskOptions {
  segmentSizeBytes: number;
  /** Which of two concurrent writes ends last. */
  slower: 'store' | 'log';
  onCrashImage?: (image: DiskImage, place: string) => void;
}

/**
 * A store and its log that report each image that a crash could leave. A power loss keeps any subset of the sectors of a
 * write. A kill keeps its first sectors, or all of them if it comes during the sync, so those images are among the subsets.
 * Files grow no further than they must, which is the hardest case for the check of their size.
 */
export class RecordingDisk extends SortedStore {
  readonly #options: RecordingDiskOptions;
  /** Images share these buffers, so they are replaced and never changed. */
  readonly #log: [Buffer, Buffer];

  constructor({ rows, log }: DiskImage, options: RecordingDiskOptions) {
    super();
    this.restore(rows);
    this.#log = [...log];
    this.#options = options;
  }

  async openStorage(logId: number): Promise<OpenedLoggedStorage> {
    const { storage, suspicion } = await CheckedStorage.open(this, { unmergedSizeBytesMax: 1024 });
    if (suspicion !== undefined) throw new Error(suspicion);
    const files: LogFiles = {
      read: async (segment) => Buffer.from(this.#log[segment]),
      write: (segment, position, bytes) => {
        const sizeBytes = Math.max(this.#log[segment].length, position + bytes.length + SPARE_BYTES);
        this.#log[segment] = Buffer.concat([this.#log[segment]], sizeBytes);
        return this.#write('record', segment, position, bytes);
      },
      zero: (segment, sizeBytes) =>
        this.#write('zeros', segment, 0, Buffer.alloc(Math.min(sizeBytes, this.#log[segment].length))),
      close: async () => undefined,
    };
    const { segmentSizeBytes } = this.#options;
    return await LoggedStorage.open(storage, files, { newLogId: () => logId, segmentSizeBytes });
  }

  override batch(): WriteBatch {
    const batch = super.batch();
    return {
      get sizeBytes() {
        return batch.sizeBytes;
      },
      put: (key, value) => batch.put(key, value),
      delete: (key) => batch.delete(key),
      write: async () => {
        if (this.#options.slower === 'store') await new Promise(setImmediate);
        await batch.write();
        this.#report('flush');
      },
    };
  }

  async #write(kind: string, segment: Segment, position: number, bytes: Uint8Array): Promise<void> {
    if (this.#options.slower === 'log') await new Promise(setImmediate);
    const before = this.#log[segment];
    const after = Buffer.from(before);
    after.set(bytes, position);
    let subsets: number[][] = [[]];
    for (let start = 0; start < after.length; start += SECTOR_BYTES) {
      const end = start + SECTOR_BYTES;
      if (!after.subarray(start, end).equals(before.subarray(start, end)))
        subsets = subsets.flatMap((starts) => [starts, [...starts, start]]);
    }
    // The last subset is the whole write.
    for (const starts of subsets) {
      this.#log[segment] = Buffer.from(before);
      for (const start of starts) after.copy(this.#log[segment], start, start, start + SECTOR_BYTES);
      this.#report(`${kind} at ${position} of segment ${segment}, sectors at [${starts}]`);
    }
  }

  #report(place: string): void {
    this.#options.onCrashImage?.({ rows: this.image(), log: [...this.#log] }, place);
  }
}
