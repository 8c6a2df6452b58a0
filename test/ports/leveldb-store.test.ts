import { expect, it } from 'vitest';
import { LevelDbStore } from '../../src/adapters/leveldb/leveldb-store.js';
import { seededPrng } from '../support/seeds.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { keyValueStoreConformance } from './key-value-store.js';

it('LevelDbStore tells about what a range takes on disk', async () => {
  const store = new LevelDbStore({ directory: await temporaryDirectory() });
  await store.open();
  const range = (first: number, end: number) => ({ start: Buffer.of(first), end: Buffer.of(end) });
  const random = seededPrng(1);
  for (let key = 0; key < 200; key++) {
    const batch = store.batch();
    // LevelDB compresses what repeats.
    const value = Uint8Array.from({ length: 10_000 }, () => random.below(256));
    batch.put(Buffer.of(key), value);
    await batch.write();
  }
  await store.compact(range(0, 255));
  const sizes = await Promise.all(
    [range(0, 200), range(0, 100), range(200, 255)].map((one) => store.sizeBytes(one)),
  );
  await store.close();
  expect(sizes.map((size) => Math.round(size / 1e6))).toEqual([2, 1, 0]);
});

keyValueStoreConformance(
  'LevelDbStore',
  async () => new LevelDbStore({ directory: await temporaryDirectory() }),
);
