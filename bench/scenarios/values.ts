import { type Contest, compare } from '../compare.js';
import { SEED } from '../harness.js';
import { redis } from '../peers/redis.js';
import type { Scenario } from '../scenario.js';
import { warmUpText } from '../warm-up.js';

const CALLERS = [64, 256];

const CONTESTS: readonly Contest[] = [
  {
    scenario: 'durable puts of a value, one node',
    callers: CALLERS,
    // So that every customer has one to be read.
    isWarm: true,
    operationsOf: ({ valuePuts = [] }) => valuePuts,
  },
  {
    scenario: 'reads of a value, one node',
    callers: CALLERS,
    isWarm: true,
    operationsOf: ({ valueGets = [] }) => valueGets,
  },
];

/** State without history, beside what it is mostly kept in. */
export const valuesScenario: Scenario = {
  name: 'values',
  about: 'puts and reads of values without history on one node, beside Redis',
  peers: [redis],

  conditions: ({ repetitions, comparison: { customers, steady, durationMs } }) => ({
    nodes: [1],
    clients: 1,
    callers: CALLERS,
    data: `${customers} customers with a value each`,
    warmUp: `${warmUpText(steady)}; and once every customer`,
    duration: `${durationMs} ms, alternating with the peer`,
    repetitions,
    seed: SEED,
  }),

  run: async ({ scale, peers, note }) => ({
    comparison: await compare({ nodeCount: 1, peers, contests: CONTESTS, note }, scale),
  }),
};
