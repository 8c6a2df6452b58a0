import { describe, it } from 'vitest';
import { times } from '../support/thorough.js';
import { simulateSeeds } from './simulate-seeds.js';
import { fullDisks, givingUp, oldDisks, slowReads, throughTwoNodes } from './worlds.js';

// further-seeds.slow.test.ts goes on where these seeds end.
describe('a cluster of whole nodes in the simulator', () => {
  it('keeps its promises in every seed', async () => {
    await simulateSeeds(1, times(3, 500));
  });

  it('never stores an append whose error said that nothing was done', async () => {
    await simulateSeeds(1, times(1, 300), givingUp);
  });

  it('keeps them when disks are full time and again', async () => {
    await simulateSeeds(1, times(1, 500), fullDisks);
  });

  it('keeps them when calls wait for their rows', async () => {
    await simulateSeeds(1, times(1, 300), slowReads);
  });

  it('keeps them when nodes are started on old copies of their disks', async () => {
    await simulateSeeds(1, times(1, 300), oldDisks);
  });

  it('keeps them while it shrinks and grows through two nodes', async () => {
    await simulateSeeds(1, times(1, 300), throughTwoNodes);
  });
});
