import { CheckedStorage } from '../../src/adapters/checked-storage.js';
import { LoggedStorage, type OpenedLoggedStorage } from '../../src/adapters/logged-storage.js';
import { Prng } from '../../src/lib/numbers/prng.js';
import type { RowScan } from '../../src/ports/storage.js';
import { CrashLogDisk } from './crash-log-disk.js';
import { CrashStore } from './crash-store.js';

/** A store and its write-ahead log, on one disk that can lose power. */
export class LoggedDisk {
  readonly store: CrashStore;
  readonly log: CrashLogDisk;
  private readonly segmentSizeBytes: number;

  constructor(seed: number, segmentSizeBytes: number) {
    this.store = new CrashStore({ seed, writeDelayMicrotasksMax: 60 });
    this.log = new CrashLogDisk(Prng.seeded(seed, 1));
    this.segmentSizeBytes = segmentSizeBytes;
  }

  async openStore(): Promise<CheckedStorage> {
    return (await CheckedStorage.open(this.store, { unmergedSizeBytesMax: 1024 })).storage;
  }

  async tryToOpen(): Promise<OpenedLoggedStorage> {
    const options = { newLogId: () => 0x5eed1e55, segmentSizeBytes: this.segmentSizeBytes };
    return await LoggedStorage.open(await this.openStore(), this.log.files(), options);
  }

  /** Opens the storage, and begins its log if it has none. */
  async open(): Promise<LoggedStorage> {
    const { storage, suspicion } = await this.tryToOpen();
    if (suspicion !== undefined) throw new Error(suspicion);
    await storage.begin();
    return storage;
  }

  async powerLoss(): Promise<void> {
    this.log.powerLoss();
    await this.store.powerLoss();
    // What the dead process still tries must fail before the store is open again.
    await new Promise(setImmediate);
  }
}

/** Reads a scan to its end, as pairs of texts. */
export async function textsOf(scan: RowScan, pageRows = 100): Promise<[string, string][]> {
  const rows: [string, string][] = [];
  for (let page = await scan.next(pageRows); page.length > 0; page = await scan.next(pageRows)) {
    for (const { key, value } of page)
      rows.push([Buffer.from(key).toString('latin1'), Buffer.from(value).toString('latin1')]);
  }
  await scan.close();
  return rows;
}
