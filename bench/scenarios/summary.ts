import { type ComparedFigure, type Comparison, type Contest, compareRunning } from '../compare.js';
import { EVENTS_PER_CUSTOMER } from '../customers.js';
import { attempt, mergeFindings } from '../findings.js';
import { type Measurement, measurement, SEED, withDirectory } from '../harness.js';
import { etcd } from '../peers/etcd.js';
import { nats } from '../peers/nats.js';
import type { Peer } from '../peers/peer.js';
import { postgresql } from '../peers/postgresql.js';
import { redis } from '../peers/redis.js';
import { startRingfold } from '../ringfold-nodes.js';
import type { Findings, Run, Scenario } from '../scenario.js';
import { measureBulk } from './bulk.js';
import { perCall } from './cost.js';
import { measureChangingIndex } from './derived.js';
import { FINDS } from './find.js';
import { compareManyWriters } from './many-customers.js';
import { APPENDS, LOOKUPS, MIXED } from './one-node.js';
import { REPLICATED_APPENDS, REPLICATED_LOOKUPS } from './three-nodes.js';

const ONE_NODE = [
  beside(redis, APPENDS, [64, 256]),
  beside(postgresql, APPENDS, [1, 256]),
  beside(redis, LOOKUPS, [64, 256]),
  beside(redis, MIXED, [64]),
  beside(postgresql, FINDS, [64]),
];

const THREE_NODES = [
  beside(etcd, REPLICATED_APPENDS, [1, 256]),
  beside(nats, REPLICATED_APPENDS, [256]),
  beside(etcd, REPLICATED_LOOKUPS, [64, 256]),
];

/** Repeats the main figures of other scenarios, each beside one peer, and returns them as one table. */
export const summaryScenario: Scenario = {
  name: 'summary',
  about: 'the main figures of the other scenarios in one table',
  peers: [redis, postgresql, etcd, nats],

  conditions: (scale) => ({
    nodes: [1, 3],
    clients: 1,
    callers: [1, 64, 256],
    data: `${scale.comparison.customers} customers of ${EVENTS_PER_CUSTOMER} events, unless a row names others`,
    warmUp: 'as in one-node, three-nodes, find, cost, many-writers, derived and bulk',
    duration: 'as there',
    repetitions: scale.repetitions,
    seed: SEED,
  }),

  async run(run) {
    const besideRedis = { ...run, peers: run.peers.filter((peer) => peer === redis) };
    const parts: Record<string, () => Promise<Findings>> = {
      'one node': () => measureCluster(1, ONE_NODE, run),
      'many writers': async () => summarise(await compareManyWriters(besideRedis)),
      'three nodes': () => measureCluster(3, THREE_NODES, run),
      index: async () => ({ measurements: await measureChangingIndex(run) }),
      bulk: async () => ({ measurements: await measureBulk(run) }),
    };
    const found: Findings[] = [];
    for (const [name, measure] of Object.entries(parts))
      found.push(await attempt(`summary (${name})`, measure, run.note));
    return mergeFindings(found);
  },
};

/** The contest against one peer. Where the peer has several ways to do the work, the first one competes. */
function beside(peer: Peer, contest: Contest, callers: readonly number[]): Contest {
  const operationsOf: Contest['operationsOf'] = (contender) => contest.operationsOf(contender).slice(0, 1);
  return { ...contest, callers, peers: [peer], operationsOf };
}

async function measureCluster(
  nodeCount: number,
  contests: readonly Contest[],
  { scale, note, ...run }: Run,
): Promise<Findings> {
  const { customers, partitions } = scale.comparison;
  const peers = run.peers.filter((peer) => contests.some((contest) => contest.peers?.includes(peer)));
  const what = `CPU time of an append, client and ${nodeCount === 1 ? 'one node' : `${nodeCount} nodes`}`;
  return await withDirectory(async (directory) => {
    note(what);
    const ringfold = await startRingfold({ directory, customers, partitions, nodeCount });
    try {
      await ringfold.cluster.readyFor(scale);
      // The cost is measured first, because the contest of searches leaves an index behind.
      const { runs, warmUps } = await perCall(ringfold, ringfold.append, scale);
      const costsUs = runs.map(({ clientCpuUs, nodesCpuUs }) => clientCpuUs + nodesCpuUs);
      const comparison = await compareRunning(ringfold, { peers, contests, note }, scale);
      const appendCost = { ...measurement(what, 'µs', costsUs), warmUps };
      return mergeFindings([summarise(comparison), { measurements: [appendCost] }]);
    } finally {
      await ringfold.stop();
    }
  });
}

function summarise({ figures, skipped }: Comparison): Findings {
  return { measurements: figures.map(rowOf), comparison: { figures: [], skipped } };
}

/** Ringfold's figure becomes its rate, and a peer's figure becomes the ratio of the two. */
function rowOf({ scenario, callers, system, perSecond, ratio, warmUps }: ComparedFigure): Measurement {
  const what = `${scenario}, ${callers} ${callers === 1 ? 'caller' : 'callers'}`;
  return ratio === undefined
    ? { scenario: what, unit: '1/s', warmUps, ...perSecond }
    : { scenario: what, unit: `× ${system}`, warmUps, ...ratio };
}
