/** Seeds for which the gate has no time. Its files have other seeds of the same worlds. */
import { it } from 'vitest';
import { together } from './named-worlds.js';
import { simulateSeeds } from './simulate-seeds.js';
import {
  changingViews,
  fullDisks,
  manyPartitionSplits,
  oldDisks,
  people,
  slowReads,
  subscribersAndCuts,
  throughTwoNodes,
} from './worlds.js';

it('a cluster of whole nodes keeps its promises in further seeds', () => simulateSeeds(4, 7));

it.for([
  { world: fullDisks, from: 2, count: 4 },
  { world: slowReads, from: 2, count: 1 },
  { world: oldDisks, from: 2, count: 1 },
  { world: throughTwoNodes, from: 2, count: 1 },
  { world: changingViews, from: 3, count: 1 },
  { world: together(subscribersAndCuts, manyPartitionSplits), from: 4, count: 3 },
  { world: people, from: 2, count: 1 },
  { world: people, from: 4, count: 1 },
  { world: people, from: 7, count: 1 },
  { world: together(people, manyPartitionSplits), from: 6, count: 1 },
])('it keeps them in $world.name, from seed $from', ({ world, from, count }) =>
  simulateSeeds(from, count, world),
);
