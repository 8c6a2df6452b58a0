import { connect } from '../../src/client/index.js';
import { type Contest, compareRunning } from '../compare.js';
import { EVENTS_PER_CUSTOMER, historyOf } from '../customers.js';
import {
  anonymousMemoryMib,
  checkThat,
  closedLoop,
  type Measurement,
  measurement,
  type Scale,
  SEED,
  secondsOf,
  withDirectory,
} from '../harness.js';
import { type Peer, type PeerOptions, whyNotHere } from '../peers/peer.js';
import { postgresql, type RunningPostgresql } from '../peers/postgresql.js';
import { withCluster } from '../ringfold-cluster.js';
import { countEvents, patiently, startRingfold } from '../ringfold-nodes.js';
import type { Findings, Run, Scenario } from '../scenario.js';
import { warmUpText } from '../warm-up.js';

/** With only four, two of three nodes may own them all, and the third would never serve a share. */
const PARTITIONS: Record<Scale['name'], number> = { full: 64, small: 16 };
const CALLERS = [1, 256];
const TINY_CACHES = ['fold', 'customer', 'store'].flatMap((cache) => [`--${cache}-cache-bytes`, '1MiB']);

const APPENDS: Contest = {
  scenario: 'durable appends, one node on PostgreSQL',
  callers: CALLERS,
  operationsOf: ({ appends }) => appends,
};

function lookups(what: string, peersWay: RegExp): Contest {
  return {
    scenario: `${what} lookups, one node on PostgreSQL`,
    callers: CALLERS,
    isWarm: true,
    operationsOf: ({ lookups: all }) =>
      all.length === 1 ? all : all.filter(({ how }) => peersWay.test(how)),
  };
}

/** Ringfold and the peer share one server. */
export const onPostgresScenario: Scenario = {
  name: 'on-postgres',
  about: 'a node on PostgreSQL, beside the same server used directly',
  peers: [postgresql],

  conditions: ({ repetitions, comparison: { customers, steady, durationMs } }) => ({
    nodes: [1],
    clients: 1,
    callers: CALLERS,
    data: `${customers} customers of ${EVENTS_PER_CUSTOMER} events; for uncached lookups, caches of 1 MiB`,
    warmUp: `${warmUpText(steady)}; and of lookups once every customer`,
    duration: `${durationMs} ms, alternating with the peer`,
    repetitions,
    seed: SEED,
  }),

  run: ({ scale, peers, note }) =>
    withServer({ customers: scale.comparison.customers }, async (server, directory) => {
      const sameServer: Peer = {
        ...postgresql,
        start: async () => ({ ...server, stop: async () => undefined }),
      };
      const figuresOf = async (contests: Contest[], nodeArguments: string[], isFilled: boolean) => {
        const cluster = { directory, nodeCount: 1, partitions: PARTITIONS[scale.name], postgres: server.url };
        const { customers } = scale.comparison;
        const ringfold = await startRingfold({ ...cluster, customers, nodeArguments, isFilled });
        const options = { peers: peers.length === 0 ? [] : [sameServer], contests, note };
        const withDatabase = { ...ringfold, pids: [...ringfold.pids, ...server.pids] };
        return (await compareRunning(withDatabase, options, scale).finally(() => ringfold.stop())).figures;
      };
      const uncached = await figuresOf([lookups('uncached', /folded/)], TINY_CACHES, false);
      const cached = await figuresOf([lookups('cached', /ready-made/), APPENDS], [], true);
      return { comparison: { figures: [...cached, ...uncached], skipped: [] } };
    }),
};

const CUSTOMERS: Record<Scale['name'], number> = { full: 100_000, small: 20 };
const TAKEOVERS: Record<Scale['name'], number> = { full: 5, small: 1 };
/** Enough to reach every partition. */
const PROBED_CUSTOMERS_MAX = 1000;
const FILLING_CALLERS = 1024;

export const postgresTakeoverScenario: Scenario = {
  name: 'postgres-takeover',
  about:
    'how long a node on PostgreSQL takes to start and to take over, its memory, and the size of an event',
  peers: [],

  conditions: ({ name }) => ({
    nodes: [3],
    clients: 1,
    callers: [Math.min(PROBED_CUSTOMERS_MAX, CUSTOMERS[name])],
    data: `${CUSTOMERS[name]} customers of ${EVENTS_PER_CUSTOMER} events, each event appended by itself`,
    warmUp: 'none',
    duration: 'from the signal until customers of all partitions were appended to',
    repetitions: TAKEOVERS[name],
    seed: SEED,
  }),

  run: (run) =>
    withServer({ customers: 1 }, async (server, directory) => ({
      measurements: await measureTakeovers(server, directory, run),
    })),
};

async function measureTakeovers(
  server: RunningPostgresql,
  directory: string,
  { scale, note }: Run,
): Promise<Measurement[]> {
  const names = Array.from({ length: CUSTOMERS[scale.name] }, (_, at) => `customer-${at}`);
  const probed = names.slice(0, PROBED_CUSTOMERS_MAX);
  const eventCount = names.length * EVENTS_PER_CUSTOMER;
  const options = { directory, nodeCount: 1, partitions: PARTITIONS[scale.name], postgres: server.url };
  return await withCluster(options, async (cluster) => {
    await using client = connect({ addresses: cluster.addresses });
    note('storing the events');
    await closedLoop(FILLING_CALLERS, eventCount, (at) => {
      const name = names[at % names.length]!;
      const { type, data } = historyOf(name)[Math.floor(at / names.length)]!;
      return client.append(name, { type, data }, patiently);
    });
    const sizeBytes = await server.schemaSizeBytes('ringfold');
    const loadedMib = anonymousMemoryMib(cluster.nodes[0]!.server.pid);
    await cluster.addNode();
    await cluster.addNode();

    const seconds = { SIGKILL: [] as number[], SIGTERM: [] as number[], start: [] as number[] };
    const startedMib: number[] = [];
    const event = { type: 'tagged', data: { tag: 'probed' } };
    let probeCount = 0;
    const probe = async () => {
      probeCount++;
      await Promise.all(probed.map((name) => client.append(name, event, patiently)));
    };
    for (let round = 0; round < TAKEOVERS[scale.name]; round++) {
      for (const signal of ['SIGKILL', 'SIGTERM'] as const) {
        note(`${signal}, round ${round + 1}`);
        await cluster.settled();
        await probe();
        const { server: stopped } = cluster.nodes[2]!;
        // A node that stops cleanly serves until it has handed over, so the appends begin when it has ended.
        seconds[signal].push(await secondsOf(() => stopped.stop(signal).then(probe)));
        seconds.start.push(await secondsOf(() => cluster.restart(2).then(() => cluster.settled(10))));
        startedMib.push(anonymousMemoryMib(cluster.nodes[2]!.server.pid));
      }
    }
    const found = await countEvents(client, probed);
    checkThat(
      found === probed.length * (EVENTS_PER_CUSTOMER + probeCount),
      `the probed customers have ${found} events`,
    );
    const stored = `${eventCount.toLocaleString('en-US')} events on PostgreSQL`;
    return [
      measurement(`${stored}: from kill -9 until all customers are writable`, 's', seconds.SIGKILL),
      measurement(`${stored}: from a clean stop until all customers are writable`, 's', seconds.SIGTERM),
      measurement(`${stored}: from a start until the node serves its share`, 's', seconds.start),
      measurement(`${stored}: memory of a node after its start`, 'MiB', startedMib),
      measurement(`${stored}: memory of the node that appended them`, 'MiB', [loadedMib]),
      measurement(`${stored}: tables and indexes, for each event`, 'bytes', [sizeBytes / eventCount]),
    ];
  });
}

async function withServer(
  options: Omit<PeerOptions, 'directory'>,
  work: (server: RunningPostgresql, directory: string) => Promise<Findings>,
): Promise<Findings> {
  const why = whyNotHere(postgresql);
  if (why !== undefined) return { comparison: { figures: [], skipped: [why] } };
  return await withDirectory(async (directory) => {
    const server = await postgresql.start({ ...options, directory });
    return await work(server, directory).finally(() => server.stop());
  });
}
