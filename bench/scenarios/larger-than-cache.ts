import { type Contest, compare } from '../compare.js';
import { type Scale, SEED } from '../harness.js';
import { postgresql } from '../peers/postgresql.js';
import type { Scenario } from '../scenario.js';

const CUSTOMERS: Record<Scale['name'], number> = { full: 500_000, small: 50 };
const EVENT_COUNT = 10;
const CALLERS = 64;
const TIMES_AS_FAST = 3;
/** Room for a fiftieth of the customers. PostgreSQL keeps all of them in its own buffers. */
const NODE_ARGUMENTS = ['--fold-cache-bytes', '8MiB', '--store-cache-bytes', '8MiB'];

const LOOKUPS: Contest = {
  scenario: 'lookups of more customers than the caches hold, one node',
  callers: [CALLERS],
  isWarm: true,
  operationsOf: ({ lookups }) =>
    lookups.map((one) => ({ ...one, toReach: one.toReach && { [CALLERS]: TIMES_AS_FAST } })),
};

/** Lookups that have to read the store, each of another customer than those before. */
export const largerThanCacheScenario: Scenario = {
  name: 'larger-than-cache',
  about: 'lookups of more customers than the caches hold, beside PostgreSQL',
  peers: [postgresql],

  conditions: ({ name, repetitions, comparison: { warmUpMs, durationMs } }) => ({
    nodes: [1],
    clients: 1,
    callers: [CALLERS],
    data: `${CUSTOMERS[name]} customers of ${EVENT_COUNT} events, caches for a fiftieth of them`,
    warmUp: `${warmUpMs} ms, and once every customer`,
    duration: `${durationMs} ms, Ringfold and the peer by turns`,
    repetitions,
    seed: SEED,
  }),

  async run({ scale, peers, note }) {
    const comparison = { ...scale.comparison, customers: CUSTOMERS[scale.name] };
    const node = { nodeCount: 1, nodeArguments: NODE_ARGUMENTS };
    const options = { ...node, eventCount: EVENT_COUNT, peers, contests: [LOOKUPS], note };
    return { comparison: await compare(options, { ...scale, comparison }) };
  },
};
