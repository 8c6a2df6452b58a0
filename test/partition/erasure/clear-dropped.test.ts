import { expect, it, onTestFinished, vi } from 'vitest';
import type { Checkpoints } from '../../../src/core/stream/checkpoints.js';
import { compareBytes, NO_BYTES } from '../../../src/lib/binary/bytes.js';
import { ROWS_PER_BATCH } from '../../../src/partition/erasure/delete-rows.js';
import { clearDroppedViews } from '../../../src/partition/erasure/dropped-views.js';
import { parseDerivedKey } from '../../../src/partition/rows/keys.js';
import { openTestNode } from '../../support/open-node.js';
import { drain } from '../../support/rows.js';

it('rows of a dropped view are cleared, but not those of a view that has just begun', async () => {
  const node = await openTestNode({ settings: { partitions: 1 } });
  onTestFinished(() => node.close());
  const scope = node.partitions[0]!.scope();
  const { keys } = scope;
  await scope.write((batch) => {
    for (const checkpoint of [1, 2, 3])
      batch.put(keys.ofCheckpoint('total', checkpoint, Buffer.of(7)), NO_BYTES);
  });
  const second = { id: 'projection/a/2', number: 2, counter: 1, cursor: NO_BYTES, fingerprint: '' };
  const known: Checkpoints = {
    keepers: [{ ...second, aggregateType: 'customer', isByCustomer: false }],
    // The third is on disk, and not published yet.
    nextNumber: 3,
  };
  await clearDroppedViews(Object.assign(scope, { checkpoints: () => known }), scope.keys);
  const left = await drain(scope.scan(keys.all('total')));
  expect(left.map(({ key }) => parseDerivedKey(key).checkpoint)).toEqual([2, 3]);
});

it('a dropped view is cleared without scanning past all its deleted rows for each page', async () => {
  const node = await openTestNode({ settings: { partitions: 1 } });
  onTestFinished(() => node.close());
  const scope = node.partitions[0]!.scope();
  const keyOf = (row: number) => scope.keys.ofCheckpoint('total', 1, Buffer.of(row >> 8, row & 0xff));
  await scope.write((batch) => {
    for (let row = 0; row < 3 * ROWS_PER_BATCH; row++) batch.put(keyOf(row), NO_BYTES);
  });
  const page = vi.spyOn(scope, 'page');
  const known: Checkpoints = { keepers: [], nextNumber: 2 };
  await clearDroppedViews(Object.assign(scope, { checkpoints: () => known }), scope.keys);
  const firstPages = page.mock.calls.filter(
    ([{ start, end }]) => compareBytes(start, keyOf(0)) <= 0 && compareBytes(keyOf(0), end) < 0,
  );
  expect(firstPages).toHaveLength(1);
  expect(await drain(scope.scan(scope.keys.all('total')))).toEqual([]);
});
