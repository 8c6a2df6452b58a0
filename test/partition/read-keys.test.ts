import { expect, it } from 'vitest';
import { CheckedStorage } from '../../src/adapters/checked-storage.js';
import { MemoryStore } from '../../src/adapters/memory/memory-store.js';
import { encodePosting } from '../../src/codec/derived-rows.js';
import type { KeyPlace } from '../../src/core/key-pages.js';
import { encodeKey, selectKeys } from '../../src/core/model/ordered-key.js';
import { NO_BYTES } from '../../src/lib/binary/bytes.js';
import type { PartitionScope } from '../../src/partition/partition-scope.js';
import { SlotKeys } from '../../src/partition/rows/keys.js';
import { readPostings } from '../../src/partition/views/read-keys.js';
import { customerPart } from '../../src/partition/write/checkpoint-changes.js';
import type { Storage } from '../../src/ports/storage.js';

const CUSTOMERS = 1000;
const PAGE = 50;

it.each([false, true])(
  'a page of a key with many customers costs no more than its own rows (descending: %s)',
  async (isDescending) => {
    const store = new MemoryStore();
    const { storage } = await CheckedStorage.open(store, { unmergedSizeBytesMax: 1024 * 1024 });
    const keys = new SlotKeys(1);
    const key = encodeKey('vip');
    const batch = storage.batch();
    const ids = Array.from({ length: CUSTOMERS }, (_, number) => `c${number}`);
    batch.put(
      keys.ofCheckpoint('posting', 1, key),
      encodePosting({ customerId: ids[0]!, more: CUSTOMERS - 1 }),
    );
    for (const id of ids.slice(1))
      batch.put(keys.ofCheckpoint('posting', 1, key, customerPart(id)), NO_BYTES);
    await storage.commit(batch);

    let rowsRead = 0;
    const counting = {
      keys,
      get: (row: Uint8Array) => storage.getSync(row),
      scan: (...of: Parameters<Storage['scan']>) => {
        const scan = storage.scan(...of);
        const next = async (count: number) => {
          const rows = await scan.next(count);
          rowsRead += rows.length;
          return rows;
        };
        return { next, close: () => scan.close() };
      },
    } as PartitionScope;
    const found: string[] = [];
    let after: KeyPlace | undefined;
    for (let hasMore = true; hasMore;) {
      const query = { range: selectKeys({ equals: 'vip' }), after, limit: PAGE, isDescending };
      const page = await readPostings(counting, { number: 1, fingerprint: '' }, query);
      found.push(...page.rows.map(({ who }) => Buffer.from(who).toString('utf8', 4)));
      after = page.rows.at(-1);
      hasMore = page.hasMore;
    }
    expect(found).toHaveLength(CUSTOMERS);
    expect(found.toSorted()).toEqual(ids.toSorted());
    expect(rowsRead).toBeLessThan(2 * CUSTOMERS);
    await storage.close();
  },
);
