import { expect, onTestFinished, test } from 'vitest';
import { recordAt } from '../../src/adapters/logged-storage/log-record.js';
import { readSegments } from '../../src/adapters/logged-storage/replay.js';
import { salvageLog } from '../../src/adapters/logged-storage/salvage-log.js';
import { StoreError } from '../../src/ports/key-value-store.js';
import { type LogFiles, SECTOR_BYTES } from '../../src/ports/log-files.js';
import type { Storage } from '../../src/ports/storage.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { openTestStorage, openWithoutLog, storeInDirectory } from '../support/test-storage.js';

const SLOT = 1;

/** Commits a row and an entry that spans several sectors. */
function append(storage: Storage, index: number): Promise<void> {
  const batch = storage.batch();
  batch.put(Buffer.from('last'), Buffer.from(`entry ${index}`));
  const payload = Buffer.alloc(2 * SECTOR_BYTES, index);
  storage.entryLog!.append(batch, SLOT, index, [{ index, term: 1, kind: 'command', payload }]);
  return storage.commit(batch);
}

/** Appends entries, and crashes at the change of segment that a close makes. Only the `kept` bytes of that write last. */
async function appendAndCrash(directory: string, indexes: number[], kept: { start: number; end?: number }) {
  const store = storeInDirectory(directory);
  const files = store.logFiles();
  const tearing: LogFiles = {
    read: (segment) => files.read(segment),
    zero: (segment, sizeBytes) => files.zero(segment, sizeBytes),
    close: () => files.close(),
    async write(segment, position, bytes) {
      if (segment === 1) return await files.write(segment, position, bytes);
      await files.write(segment, kept.start, bytes.subarray(kept.start, kept.end));
      throw new StoreError('closed', 'the power was lost');
    },
  };
  const storage = await openTestStorage(Object.assign(store, { logFiles: () => tearing }));
  await storage.entryLog!.begin();
  for (const index of indexes) await append(storage, index);
  await storage.close();
}

/** Returns a store on which the second torn write has completed the first. */
async function tornTwice(laterIndexes: number[]) {
  const directory = await temporaryDirectory();
  await appendAndCrash(directory, [1], { start: 0, end: SECTOR_BYTES });
  await appendAndCrash(directory, laterIndexes, { start: SECTOR_BYTES });
  const store = storeInDirectory(directory);
  onTestFinished(() => store.close());
  const segments = await readSegments(store.logFiles());
  expect(recordAt(segments[0], 0), 'the first attempt is intact').toMatchObject({
    generation: 2,
    sequence: 3,
  });
  return { store, segments };
}

test.each([0, 1, 2])('a store opens with %i batches between two torn starts of a segment', async (count) => {
  const later = [2, 3].slice(0, count);
  const { store } = await tornTwice(later);
  const opening = openTestStorage(store);
  expect(await opening.then(() => 'open', String)).toBe('open');
  const storage = await opening;
  expect(storage.entryLog!.entriesOf(SLOT).map(({ index }) => index)).toEqual([1, ...later]);
  expect(String(storage.getSync(Buffer.from('last')))).toBe(`entry ${count + 1}`);
  await storage.close();
});

test('damage to a batch between them is refused', async () => {
  const { store, segments } = await tornTwice([2, 3]);
  const files = store.logFiles();
  await files.write(1, segments[1].indexOf('entry 2'), Buffer.from('damage'));
  await files.close();
  await expect(openTestStorage(store)).rejects.toThrow(/of the write-ahead log is damaged/);
});

test('a recovery keeps the entries between them', async () => {
  const { store, segments } = await tornTwice([2, 3]);
  const { damage, entries } = await salvageLog(segments, await openWithoutLog(store));
  expect(damage).toBeUndefined();
  expect(entries.get(SLOT)?.map(({ index }) => index)).toEqual([1, 2, 3]);
});
