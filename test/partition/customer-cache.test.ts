import { expect, it } from 'vitest';
import { openMemoryStorage } from '../../src/adapters/memory/memory-store.js';
import { sha256Digest } from '../../src/adapters/sha256-digest.js';
import { ByteBoundedCache } from '../../src/partition/rows/byte-bounded-cache.js';
import { type CustomerRecordCache, CustomerRows } from '../../src/partition/rows/customer-rows.js';
import { customerAddress, SlotKeys } from '../../src/partition/rows/keys.js';

it('two copies of a partition share the cache, and each sees only its own record of a customer', async () => {
  const { storage } = await openMemoryStorage();
  const cache: CustomerRecordCache = new ByteBoundedCache(10_000);
  const replaced = new CustomerRows(storage, new SlotKeys(1), sha256Digest, cache);
  const current = new CustomerRows(storage, new SlotKeys(2), sha256Digest, cache);
  const address = customerAddress('', 'ada', 7);
  const record = { streams: [], values: [{ name: 'cart', version: 3, expiresAtMs: 0 }], hasTombstone: false };

  const batch = storage.batch();
  current.putRecord(batch, address, record);
  current.seal();
  await storage.commit(batch);
  current.publish();

  expect(replaced.published(address)).toBeUndefined();
  expect(current.published(address)).toEqual(record);
  await storage.close();
});
