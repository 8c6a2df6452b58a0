import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { openMemoryStorage } from '../../src/adapters/memory/memory-store.js';
import { sha256Digest } from '../../src/adapters/sha256-digest.js';
import { latin1Text } from '../../src/lib/binary/bytes.js';
import { ChunkPool } from '../../src/lib/packed-cache/chunk-pool.js';
import { PackedCache } from '../../src/lib/packed-cache/packed-cache.js';
import { CustomerPacking } from '../../src/partition/rows/cached-customer.js';
import { CustomerRows } from '../../src/partition/rows/customer-rows.js';
import { customerAddress, SlotKeys } from '../../src/partition/rows/keys.js';

it('two copies of a partition share the cache, and each sees only its own record of a customer', async () => {
  const { storage } = await openMemoryStorage();
  const cache = new ChunkPool(10_000, 1);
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

it('returns each row as it was cached, whatever row it has replaced', async () => {
  const [number, name] = [fc.maxSafeInteger(), fc.string({ unit: fc.constantFrom('a', 'é', '😀') })];
  const stream = fc.record({
    aggregateType: name,
    firstRevision: number,
    lastRevision: number,
    lastRecordedAtMs: number,
  });
  const value = fc.record({ name, version: number, expiresAtMs: number });
  const record = fc.record({
    streams: fc.array(stream),
    values: fc.array(value),
    hasTombstone: fc.boolean(),
  });
  const digest = fc.uint8Array({ minLength: 16, maxLength: 16 }).map(latin1Text);
  const row = fc.record({
    record: fc.option(record, { nil: undefined }),
    digest: fc.option(digest, { nil: undefined }),
  });
  const cache = new PackedCache(new ChunkPool(10_000, 1), new CustomerPacking());
  await fc.assert(
    fc.property(row, (cached) => {
      cache.set(0, 'ada', cached);
      expect(cache.get(0, 'ada')).toEqual(cached);
    }),
  );
});
