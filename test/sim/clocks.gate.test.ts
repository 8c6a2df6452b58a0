import { describe, it } from 'vitest';
import { times } from '../support/thorough.js';
import { simulateSeeds } from './simulate-seeds.js';
import { clocks } from './worlds.js';

describe('a cluster in which a minority has wrong dates', () => {
  it('lets nothing expire, be truncated, fire or be dated by them', async () => {
    await simulateSeeds(5, times(2, 90), clocks);
  });
});
