import { expect, it } from 'vitest';
import { SplitLeftovers } from '../../../src/partition/erasure/split-leftovers.js';
import type { PartitionScope } from '../../../src/partition/partition-scope.js';

it('what a split leaves behind is still due after an attempt to clear it has failed', async () => {
  const leftovers = new SplitLeftovers();
  leftovers.expect();
  const dropLog = () => Promise.reject(new Error('the disk is full'));
  await expect(
    leftovers.clear({ dropLog } as unknown as PartitionScope, { hasDropped: false }, { slots: [] }),
  ).rejects.toThrow('full');
  expect(leftovers.isUrgent).toBe(true);
});
