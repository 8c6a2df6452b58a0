import { type Comparison, type Contest, compare } from '../compare.js';
import { type Scale, SEED } from '../harness.js';
import { postgresql } from '../peers/postgresql.js';
import { redis } from '../peers/redis.js';
import type { Run, Scenario } from '../scenario.js';
import { warmUpText } from '../warm-up.js';

const EVENT_COUNT = 10;
const CALLERS = 64;

export const manyCustomersScenario = lookupsOfMany({
  name: 'many-customers',
  what: 'lookups of half a million customers',
  caches: 'caches of the default size, which grows with the memory',
  customers: { full: 500_000, small: 50 },
  nodeArguments: [],
});

/** These lookups have to read the store. PostgreSQL keeps its 512 MB of buffers. */
export const largerThanCacheScenario = lookupsOfMany({
  name: 'larger-than-cache',
  what: 'lookups of more customers than the caches hold',
  caches: 'caches of 8 MiB',
  customers: { full: 100_000, small: 50 },
  nodeArguments: ['fold', 'customer', 'store'].flatMap((cache) => [`--${cache}-cache-bytes`, '8MiB']),
});

const WRITERS: Record<Scale['name'], number> = { full: 300_000, small: 50 };
const WRITING_CALLERS = 256;

export const manyWritersScenario: Scenario = {
  name: 'many-writers',
  about: 'appends to 300,000 customers, beside Redis',
  peers: [redis],

  conditions: ({ name, repetitions, comparison: { steady, durationMs } }) => ({
    nodes: [1],
    clients: 1,
    callers: [WRITING_CALLERS],
    data: `${WRITERS[name]} customers`,
    warmUp: `${warmUpText(steady)}; and once every customer`,
    duration: `${durationMs} ms, alternating with the peer`,
    repetitions,
    seed: SEED,
  }),

  run: async (run) => ({ comparison: await compareManyWriters(run) }),
};

/** Each measured append goes to a customer who exists, and who has had none for a long time. */
export async function compareManyWriters({ scale, peers, note }: Run): Promise<Comparison> {
  const customers = WRITERS[scale.name];
  const contest: Contest = {
    scenario: `durable appends to ${customers.toLocaleString('en-US')} customers, one node`,
    callers: [WRITING_CALLERS],
    isWarm: true,
    operationsOf: ({ appends }) => appends,
  };
  const options = { nodeCount: 1, eventCount: 0, peers, contests: [contest], note };
  return await compare(options, { ...scale, comparison: { ...scale.comparison, customers } });
}

interface Variant {
  readonly name: string;
  readonly what: string;
  readonly caches: string;
  readonly customers: Record<Scale['name'], number>;
  readonly nodeArguments: readonly string[];
}

/** Each lookup is of another customer than those before. */
function lookupsOfMany({ name, what, caches, customers, nodeArguments }: Variant): Scenario {
  const contest: Contest = {
    scenario: `${what}, one node`,
    callers: [CALLERS],
    isWarm: true,
    operationsOf: ({ lookups }) => lookups,
  };
  return {
    name,
    about: `${what}, beside PostgreSQL`,
    peers: [postgresql],

    conditions: (scale) => ({
      nodes: [1],
      clients: 1,
      callers: [CALLERS],
      data: `${customers[scale.name]} customers of ${EVENT_COUNT} events, ${caches}`,
      warmUp: `${warmUpText(scale.comparison.steady)}; and once every customer`,
      duration: `${scale.comparison.durationMs} ms, alternating with the peer`,
      repetitions: scale.repetitions,
      seed: SEED,
    }),

    async run({ scale, peers, note }) {
      const comparison = { ...scale.comparison, customers: customers[scale.name] };
      const options = {
        nodeCount: 1,
        nodeArguments,
        eventCount: EVENT_COUNT,
        peers,
        contests: [contest],
        note,
      };
      return { comparison: await compare(options, { ...scale, comparison }) };
    },
  };
}
