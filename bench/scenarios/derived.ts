import { join } from 'node:path';
import type { Client } from '../../src/client/index.js';
import { orderEvent, writerNames } from '../customers.js';
import {
  checkThat,
  closedLoop,
  type Measurement,
  measurement,
  type Scale,
  SEED,
  withDirectory,
} from '../harness.js';
import {
  countEvents,
  patiently,
  REVENUE_MODEL,
  type RunningRingfold,
  startRingfold,
} from '../ringfold-nodes.js';
import type { Run, Scenario } from '../scenario.js';
import { warmUpText, warmUpTogether } from '../warm-up.js';
import { usageOf } from './cost.js';

const CALLERS = 256;
const INTERVALS: Record<Scale['name'], string[]> = { full: ['100ms', '1s', '10s'], small: ['100ms'] };
const CUSTOMERS: Record<Scale['name'], number> = { full: 2000, small: 50 };
const APPENDS: Record<Scale['name'], number> = { full: 25_000, small: 100 };

/** What a node keeps besides events and the eager indexes. */
interface Kept {
  readonly what: string;
  readonly nodeArguments?: readonly string[];
  /** Resolves when all orders are counted. */
  counted(client: Client): Promise<unknown>;
}

const NAME: Kept = {
  what: 'index that orders do not change (name)',
  counted: (client) => client.find('name', 'nobody', patiently).toArray(),
};
const LAST_ORDER: Kept = {
  what: 'index that each order changes (last-order)',
  counted: (client) => client.find('last-order', '1970-01-01', patiently).toArray(),
};
const REVENUE: Kept = {
  what: 'projection (revenue by day)',
  nodeArguments: REVENUE_MODEL,
  counted: (client) => client.for({ kind: 'projection', name: 'revenue-by-day' }).get('never', patiently),
};
const bothEvery = (interval: string): Kept => ({
  what: `both, --derive-interval-ms ${interval}`,
  nodeArguments: [...REVENUE_MODEL, '--derive-interval-ms', interval],
  counted: async (client) => {
    await LAST_ORDER.counted(client);
    await REVENUE.counted(client);
  },
});

/** Each node is measured right after one that keeps only the eager indexes, until it has counted all of them. */
export const derivedScenario: Scenario = {
  name: 'derived',
  about: 'what indexes and projections take off the throughput of appends',
  peers: [],

  conditions: ({ name, repetitions, comparison: { steady } }) => ({
    nodes: [1],
    clients: 1,
    callers: [CALLERS],
    data: `${CUSTOMERS[name]} customers`,
    warmUp: warmUpText(steady),
    duration: `${APPENDS[name]} appends until they are counted, alternately with and without`,
    repetitions,
    seed: SEED,
  }),

  async run(run) {
    const measurements: Measurement[] = [];
    for (const kept of [NAME, LAST_ORDER, REVENUE, ...INTERVALS[run.scale.name].map(bothEvery)]) {
      run.note(kept.what);
      measurements.push(...(await withDirectory((directory) => measure(directory, kept, run))));
    }
    return { measurements };
  },
};

/** What the index that each append changes costs. */
export function measureChangingIndex(run: Run): Promise<Measurement[]> {
  run.note(LAST_ORDER.what);
  return withDirectory((directory) => measure(directory, LAST_ORDER, run));
}

async function measure(directory: string, kept: Kept, { scale }: Run): Promise<Measurement[]> {
  const { partitions } = scale.comparison;
  const start = (name: string, nodeArguments: readonly string[] = []) =>
    startRingfold({
      directory: join(directory, name),
      customers: 0,
      partitions,
      nodeCount: 1,
      nodeArguments,
    });
  const without = await start('without');
  try {
    const node = await start('with', kept.nodeArguments);
    try {
      // These built-in indexes begin at their first query.
      await kept.counted(node.client);
      const alone = ordersOf(without, scale);
      const beside = ordersOf(node, scale, kept);
      const round = async () => [await alone.place(), await beside.place()] as const;
      const warmUps = await warmUpTogether(round, scale.comparison.steady);
      const [throughputs, cpuTimes, extrasUs]: [number[], number[], number[]] = [[], [], []];
      for (let i = 0; i < scale.repetitions; i++) {
        const [less, more] = await round();
        throughputs.push((more.perSecond / less.perSecond) * 100);
        cpuTimes.push((more.serversCpuUs / less.serversCpuUs) * 100);
        extrasUs.push(more.serversCpuUs - less.serversCpuUs);
      }
      await alone.check();
      await beside.check();
      return [
        measurement(`append throughput with ${kept.what}`, '% of without', throughputs),
        measurement(`CPU time of the node with ${kept.what}`, '% of without', cpuTimes),
        measurement(`CPU time of an append with ${kept.what}`, 'µs more', extrasUs),
      ].map((row) => ({ ...row, warmUps }));
    } finally {
      await node.stop();
    }
  } finally {
    await without.stop();
  }
}

function ordersOf({ client, cluster }: RunningRingfold, scale: Scale, kept?: Kept) {
  const customers = CUSTOMERS[scale.name];
  const writers = writerNames(customers);
  const calls = APPENDS[scale.name];
  let placed = 0;
  const place = async () => {
    const { type, data } = orderEvent(placed);
    await client.append(writers[placed++ % customers]!, { type, data });
  };
  return {
    async place() {
      const before = await usageOf(cluster.nodes);
      const startedAtMs = performance.now();
      await closedLoop(CALLERS, calls, place);
      await kept?.counted(client);
      const durationMs = performance.now() - startedAtMs;
      const cpuUs = (await usageOf(cluster.nodes)).nodesCpuUs - before.nodesCpuUs;
      return { calls, perSecond: (1000 * calls) / durationMs, serversCpuUs: cpuUs / calls };
    },
    async check() {
      const found = await countEvents(client, writers);
      checkThat(found === placed, `${found} of ${placed} orders are there`);
    },
  };
}
