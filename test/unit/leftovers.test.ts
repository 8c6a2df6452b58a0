import { expect, it } from 'vitest';
import { Leftovers, type LeftoversSource } from '../../src/partition/split/leftovers.js';
import type { BackgroundWrites } from '../../src/ports/background-writes.js';

it('what a split leaves behind is still due after an attempt to clear it has failed', async () => {
  const leftovers = new Leftovers({} as LeftoversSource, {} as BackgroundWrites, () => true);
  const dropLog = () => Promise.reject(new Error('the disk is full'));
  await expect(leftovers.clear(() => false, dropLog)).rejects.toThrow('full');
  expect(leftovers.isDue).toBe(true);
});
