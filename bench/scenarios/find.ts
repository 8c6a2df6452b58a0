import { type Comparison, type Contest, compare } from '../compare.js';
import { EVENTS_PER_CUSTOMER } from '../customers.js';
import {
  type Measurement,
  measurement,
  NODE_COUNTS,
  type Scale,
  SEED,
  spreadOf,
  withDirectory,
} from '../harness.js';
import type { Operation } from '../peers/peer.js';
import { postgresql } from '../peers/postgresql.js';
import { REVENUE_MODEL, startRingfold } from '../ringfold-nodes.js';
import type { Run, Scenario } from '../scenario.js';
import { warmUpText } from '../warm-up.js';

const CALLERS = [1, 64];
const ORDERS: Record<Scale['name'], number> = { full: 1_000_000, small: 2000 };
/** One after the other, for each p50. */
const CALLS: Record<Scale['name'], number> = { full: 2000, small: 20 };

export const FINDS: Contest = {
  scenario: 'customers found by email, one node',
  callers: CALLERS,
  isWarm: true,
  operationsOf: ({ finds = [] }) => finds,
};

/** What an index and a projection answer, beside a database that is asked the same. */
export const findScenario: Scenario = {
  name: 'find',
  about: 'customers by email and revenue by day, beside PostgreSQL; find beside get',
  peers: [postgresql],

  conditions: ({ name, repetitions, comparison: { customers, steady, durationMs } }) => ({
    nodes: NODE_COUNTS[name],
    clients: 1,
    callers: CALLERS,
    data: `${customers} customers of ${EVENTS_PER_CUSTOMER} events, ${ORDERS[name]} orders on 365 days`,
    warmUp: `${warmUpText(steady)}; and for emails once every customer`,
    duration: `${durationMs} ms, alternating with the peer; for p50 ${CALLS[name]} calls, alternating find and get`,
    repetitions,
    seed: SEED,
  }),

  async run(run) {
    const { scale, peers, note } = run;
    const comparisons = [
      await compare({ nodeCount: 1, peers, contests: [FINDS], note }, scale),
      await compareRevenue(run),
    ];
    const figures = comparisons.flatMap((one) => one.figures);
    const { skipped } = comparisons[0]!;
    const measurements: Measurement[] = [];
    for (const nodeCount of NODE_COUNTS[scale.name]) measurements.push(...(await besideGet(nodeCount, run)));
    return { comparison: { figures, skipped }, measurements };
  },
};

/** Without other customers, who have paid as well. */
async function compareRevenue({ scale, peers, note }: Run): Promise<Comparison> {
  const orders = ORDERS[scale.name];
  const contest: Contest = {
    scenario: `revenue by day over ${orders.toLocaleString('en-US')} events, one node`,
    callers: [1],
    operationsOf: ({ revenues = [] }) => revenues,
  };
  const options = { nodeCount: 1, nodeArguments: REVENUE_MODEL, orders, peers, contests: [contest], note };
  return await compare(options, { ...scale, comparison: { ...scale.comparison, customers: 0 } });
}

async function besideGet(nodeCount: number, { scale, note }: Run): Promise<Measurement[]> {
  const where = nodeCount === 1 ? 'one node' : `${nodeCount} nodes`;
  note(`find beside get, ${where}`);
  const { customers, partitions } = scale.comparison;
  return await withDirectory(async (directory) => {
    const ringfold = await startRingfold({ directory, customers, partitions, nodeCount });
    try {
      await ringfold.cluster.readyFor(scale);
      const { lookup, find } = ringfold;
      const [gets, finds]: [number[], number[]] = [[], []];
      // The index is built when it is first asked for.
      await medianMs(find, scale);
      for (let i = 0; i < scale.repetitions; i++) {
        gets.push(await medianMs(lookup, scale));
        finds.push(await medianMs(find, scale));
      }
      return [
        measurement(`get, p50, ${where}, 1 caller`, 'ms', gets),
        measurement(`find by email, p50, ${where}, 1 caller`, 'ms', finds),
      ];
    } finally {
      await ringfold.stop();
    }
  });
}

async function medianMs({ call }: Operation, { name }: Scale): Promise<number> {
  const durationsMs: number[] = [];
  for (let at = 0; at < CALLS[name]; at++) {
    const startedAtMs = performance.now();
    await call(at);
    durationsMs.push(performance.now() - startedAtMs);
  }
  return spreadOf(durationsMs).median;
}
