import { type ComparedFigure, type Contest, compare, figuresOf } from '../compare.js';
import { type Sample, startSample } from '../cpu-time.js';
import { EVENTS_PER_CUSTOMER } from '../customers.js';
import { closedLoop, figure, type Scale, SEED, withDirectory } from '../harness.js';
import { PEERS_OF_ONE_NODE } from '../peers/index.js';
import { startRingfold } from '../ringfold-nodes.js';
import type { Run, Scenario } from '../scenario.js';
import { warmUpText } from '../warm-up.js';
import { mixedOperations } from './mixed.js';

const FIRST_APPENDS: Record<Scale['name'], number> = { full: 1000, small: 10 };

export const LOOKUPS: Contest = {
  scenario: 'lookups of a customer of 20 events, one node',
  callers: [64, 256],
  isWarm: true,
  operationsOf: ({ lookups }) => lookups,
};

export const APPENDS: Contest = {
  scenario: 'durable appends, one node',
  callers: [1, 64, 256],
  operationsOf: ({ appends }) => appends,
};

export const MIXED: Contest = {
  scenario: 'nine lookups to an append, one node',
  callers: [64],
  operationsOf: mixedOperations,
};

/** One node as its users have it, a process of its own, beside caches and databases of one node. */
export const oneNodeScenario: Scenario = {
  name: 'one-node',
  about: 'lookups and appends of one node, beside peers',
  peers: PEERS_OF_ONE_NODE,

  conditions: ({ repetitions, comparison: { customers, steady, durationMs } }) => ({
    nodes: [1],
    clients: 1,
    callers: [1, 64, 256],
    data: `${customers} customers of ${EVENTS_PER_CUSTOMER} events are looked up, as many others appended to`,
    warmUp: `${warmUpText(steady)}; and of lookups once every customer`,
    duration: `${durationMs} ms, alternating with the peer`,
    repetitions,
    seed: SEED,
  }),

  async run(run) {
    const { scale, peers, note } = run;
    const contests = [LOOKUPS, APPENDS, MIXED];
    const { figures, skipped } = await compare({ nodeCount: 1, peers, contests, note }, scale);
    const steadyAt = figures.findIndex(
      ({ scenario, callers }) => scenario === APPENDS.scenario && callers === 1,
    );
    const cold = await firstAppends(run);
    return {
      comparison: { figures: [...figures.slice(0, steadyAt), ...cold, ...figures.slice(steadyAt)], skipped },
    };
  },
};

/** What one caller gets from a node whose code V8 has not compiled yet. Each round starts a new node. */
async function firstAppends({ scale, note }: Run): Promise<ComparedFigure[]> {
  const count = FIRST_APPENDS[scale.name];
  const how = `a new node's first ${figure(count)} appends`;
  note(how);
  const options = { nodeCount: 1, partitions: scale.comparison.partitions, customers: count, eventCount: 0 };
  const samples: Sample[] = [];
  while (samples.length < scale.repetitions) {
    await withDirectory(async (directory) => {
      const ringfold = await startRingfold({ ...options, directory });
      try {
        const endSample = startSample(ringfold.pids);
        await closedLoop(1, count, ringfold.append.call);
        samples.push(endSample(count));
        await ringfold.check();
      } finally {
        await ringfold.stop();
      }
    });
  }
  return figuresOf(APPENDS.scenario, 1, [{ system: 'Ringfold, cold', how, samples }]);
}
