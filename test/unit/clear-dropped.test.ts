import { expect, it, onTestFinished } from 'vitest';
import type { Checkpoints } from '../../src/core/stream/checkpoints.js';
import { NO_BYTES } from '../../src/lib/bytes.js';
import { clearDroppedViews } from '../../src/partition/erasure/dropped-views.js';
import { parseDerivedKey } from '../../src/partition/rows/keys.js';
import { openTestNode } from '../support/open-node.js';
import { drain } from '../support/rows.js';

it('rows of a dropped view are cleared, but not those of a view that has just begun', async () => {
  const node = await openTestNode({ settings: { partitions: 1 } });
  onTestFinished(() => node.close());
  const scope = node.partitions[0]!.scope();
  const { keys } = scope;
  await scope.write((batch) => {
    for (const checkpoint of [1, 2, 3])
      batch.put(keys.ofCheckpoint('total', checkpoint, Buffer.of(7)), NO_BYTES);
  });
  const second = { ...{ id: 'projection/a/2', number: 2, counter: 1, cursor: NO_BYTES }, fingerprint: '' };
  const known: Checkpoints = {
    keepers: [{ ...second, aggregateType: 'customer', isByCustomer: false }],
    // The third is on disk, and not published yet.
    nextNumber: 3,
  };
  await clearDroppedViews(Object.assign(scope, { checkpoints: () => known }));
  const left = await drain(scope.scan(keys.all('total')));
  expect(left.map(({ key }) => parseDerivedKey(key).checkpoint)).toEqual([2, 3]);
});
