import { expect, onTestFailed } from 'vitest';
import { connect } from '../../../src/client/index.js';
import { LocalCluster } from '../../support/local-cluster.js';
import { type NodeHosts, ON_LOOPBACK } from '../../support/node-hosts.js';
import { connectDatabase } from '../../support/postgres-node.js';
import { times } from '../../support/thorough.js';
import type { Fault } from '../raft/faults/fault.js';
import { FaultRun } from '../raft/faults/fault-run.js';
import { summaryOf } from '../raft/faults/fault-summary.js';
import { ERASING } from '../raft/faults/inject-all.js';
import { OrderLoad } from './order-load.js';

export const NODE_COUNT = 3;
const ROUNDS = times(1, 4);
const REMOVE_PROBABILITY = 0.03;
/** On a busy machine a commit can outlast the default deadline, and retries would make that worse. */
const PROBE = { attemptDeadlineMs: 5000, hedgeAfterMs: 1000 };
const LOG_CHARACTERS_MAX = 4000;
const ERASED = { interval: 500 };
const TINY_CACHES = ['store', 'customer', 'fold'].flatMap((cache) => [`--${cache}-cache-bytes`, '1MiB']);

/**
 * Starts three nodes, injects the faults one after the other under load, and judges all that the clients were told.
 * Every second node has tiny caches.
 * @param urlOf the database's URL for the node with this number
 */
export async function judgeUnderFaults(
  faults: readonly Fault[],
  urlOf: (number: number) => string,
): Promise<void> {
  const hosts: NodeHosts = {
    ...ON_LOOPBACK,
    place: async (number, directory) => {
      const { args, wrapper } = await ON_LOOPBACK.place(number, directory);
      return {
        args: [...args, '--postgres', urlOf(number), ...(number % 2 === 0 ? TINY_CACHES : [])],
        wrapper,
      };
    },
  };
  const cluster = await LocalCluster.start(NODE_COUNT, { hosts, partitionCount: 8, args: ERASING });
  onTestFailed(async () => {
    for (const { number, process } of cluster.nodes) {
      const { exitCode, signal, stderr } = await process.ended;
      console.log(`node ${number} ended with ${signal ?? exitCode}:\n${stderr.slice(-LOG_CHARACTERS_MAX)}`);
    }
  });
  await using client = connect({ addresses: cluster.nodes.map(({ process }) => process.address) });
  await using orders = new OrderLoad(client);
  const runs: FaultRun[] = [];
  for (let seed = 1; seed <= ROUNDS; seed++) {
    const run = await FaultRun.begin({
      cluster,
      client,
      seed,
      removeProbability: REMOVE_PROBABILITY,
      probe: PROBE,
    });
    runs.push(run);
    for (const fault of faults) {
      await run.during(fault);
      expect(cluster.running, `the nodes that run after: ${fault.name}`).toHaveLength(NODE_COUNT);
    }
    expect(await run.end()).toEqual([]);
  }
  await orders.check();
  const removed = runs.flatMap((run) => [...run.removed]);
  await expect.poll(() => textsInRows(urlOf(0), removed), ERASED).toEqual([]);
  console.log(
    `${summaryOf(runs)}\n0 lost, 0 doubled, 0 stale; no row is left of ${removed.length} removed appends`,
  );
}

/** Returns the texts that some row of a partition contains. */
async function textsInRows(url: string, texts: readonly string[]): Promise<string[]> {
  const database = connectDatabase(url);
  const values = ['commits', 'customers', 'rows'].map((table) => `select value from ringfold.${table}`);
  // A search in SQL would decompress each value once for every text.
  const rows = await database.reads
    .query<[Uint8Array]>(values.join(' union all '), [])
    .finally(() => database.close());
  const stored = Buffer.concat(rows.flatMap(([value]) => [value, Buffer.of(0)]));
  return texts.filter((text) => stored.includes(text));
}
