import { expect, it } from 'vitest';
import { CheckedStorage } from '../../src/adapters/checked-storage.js';
import { MemoryStore } from '../../src/adapters/memory/memory-store.js';
import type { Checkpoints } from '../../src/core/stream/checkpoints.js';
import { NO_BYTES } from '../../src/lib/bytes.js';
import { parseDerivedKey, SlotKeys } from '../../src/partition/rows/keys.js';
import { clearDropped } from '../../src/partition/views/clear-dropped.js';
import type { RowBatch } from '../../src/ports/storage.js';
import { drain } from '../support/rows.js';

it('rows of what was dropped are cleared, not those of what has just begun', async () => {
  const { storage } = await CheckedStorage.open(new MemoryStore(), { unmergedSizeBytesMax: 1024 * 1024 });
  const keys = new SlotKeys(1);
  const write = async (change: (batch: RowBatch) => void) => {
    const batch = storage.batch();
    change(batch);
    await storage.commit(batch);
  };
  await write((batch) => {
    for (const checkpoint of [1, 2, 3])
      batch.put(keys.ofCheckpoint('total', checkpoint, Buffer.of(7)), NO_BYTES);
  });
  const second = { ...{ id: 'projection/a/2', number: 2, counter: 1, cursor: NO_BYTES }, fingerprint: '' };
  const known: Checkpoints = {
    keepers: [{ ...second, aggregateType: 'customer', isByCustomer: false }],
    // The third is on disk, and not published yet.
    nextNumber: 3,
  };
  const isDone = await clearDropped({ storage, keys, writes: { write }, keepers: () => known }, () => false);
  expect(isDone).toBe(true);
  const left = await drain(storage.scan(keys.all('total')));
  expect(left.map(({ key }) => parseDerivedKey(key).checkpoint)).toEqual([2, 3]);
  await storage.close();
});
