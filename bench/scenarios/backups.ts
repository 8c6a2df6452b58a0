import { join } from 'node:path';
import { type Client, connect } from '../../src/client/index.js';
import {
  checkThat,
  closedLoop,
  type Measurement,
  measurement,
  type Scale,
  SEED,
  withDirectory,
} from '../harness.js';
import { type ClusterNode, withCluster } from '../ringfold-cluster.js';
import { patiently } from '../ringfold-nodes.js';
import type { Run, Scenario } from '../scenario.js';
import { fill, idOf, LINK_EVERY, orderOf } from '../shop-customers.js';
import { timeAndMemory, timedCommand } from '../timed-command.js';

/** The orders and the removals come between a full backup and the next one. */
const SIZES: Record<Scale['name'], { customers: number; orders: number; removals: number }> = {
  full: { customers: 100_000, orders: 10_000, removals: 500 },
  small: { customers: 100, orders: 10, removals: 2 },
};
const CALLERS = 64;

interface Backup {
  readonly events: number;
  readonly sizeBytes: number;
}

export const backupsScenario: Scenario = {
  name: 'backups',
  about: 'a full and an incremental backup, their check, and a scrub',
  peers: [],

  conditions({ name, repetitions }) {
    const { customers, orders, removals } = SIZES[name];
    return {
      nodes: [1],
      clients: 1,
      callers: [1],
      data: `${customers} customers of 10 events; ${orders} orders and ${removals} removals after each full backup`,
      warmUp: 'none',
      duration: 'each command from start to end, on a local directory',
      repetitions,
      seed: SEED,
    };
  },

  run: (run) =>
    withDirectory((directory) =>
      withCluster(
        { directory, nodeCount: 1, partitions: run.scale.comparison.partitions },
        async ({ nodes }) => ({
          measurements: await measure(nodes[0]!, run),
        }),
      ),
    ),
};

async function measure(node: ClusterNode, { scale, note }: Run): Promise<Measurement[]> {
  await using client = connect({ address: node.address, ...patiently });
  note('appending');
  await fill(client, SIZES[scale.name].customers);
  const rounds: Awaited<ReturnType<typeof backUpTwice>>[] = [];
  for (let round = 0; round < scale.repetitions; round++) {
    note(`round ${round + 1}`);
    const between = () => change(client, scale, round);
    rounds.push(await withDirectory((repository) => backUpTwice(repository, node, scale, between)));
  }
  const runsOf = <Step extends keyof (typeof rounds)[number]>(step: Step) => rounds.map((one) => one[step]);
  const sizesKib = (step: 'full' | 'next') => runsOf(step).map(({ lines }) => lines[0]!.sizeBytes / 1024);
  return [
    ...timeAndMemory('backup', runsOf('full')),
    measurement('backup, size', 'KiB', sizesKib('full')),
    ...timeAndMemory('backup --since', runsOf('next')),
    measurement('backup --since, size', 'KiB', sizesKib('next')),
    ...timeAndMemory('backup verify', runsOf('verify')),
    ...timeAndMemory('backup verify --restore', runsOf('restore')),
    ...timeAndMemory('backup scrub', runsOf('scrub')),
  ];
}

async function backUpTwice(
  repository: string,
  node: ClusterNode,
  scale: Scale,
  between: () => Promise<void>,
) {
  const { orders, removals } = SIZES[scale.name];
  const [fullPath, nextPath] = [join(repository, 'full'), join(repository, 'next')];
  const control = ['--control', node.controlAddress];
  const full = await timedCommand<Backup>(['backup', fullPath, ...control]);
  await between();
  const next = await timedCommand<Backup>(['backup', nextPath, '--since', fullPath, ...control]);
  const { events } = next.lines[0]!;
  checkThat(events === orders, `the incremental backup has ${events} events, not ${orders}`);
  const verify = await timedCommand(['backup', 'verify', nextPath]);
  const restore = await timedCommand(['backup', 'verify', nextPath, '--restore']);
  const scrubWords = ['backup', 'scrub', repository, '--removed-before', '0s'];
  const scrub = await timedCommand<{ rewritten: { customers: number }[] }>(scrubWords);
  const erased = scrub.lines[0]!.rewritten[0]?.customers;
  checkThat(erased === removals, `the scrub has erased ${erased} customers, not ${removals}`);
  return { full, next, verify, restore, scrub };
}

/** Customers with odd numbers order. The removed ones have even numbers, and are linked to nobody. */
async function change(client: Client, scale: Scale, round: number): Promise<void> {
  const { orders, removals } = SIZES[scale.name];
  await closedLoop(CALLERS, orders, (at) => client.append(idOf(2 * at + 1), orderOf(at, `new-${round}`, 0)));
  await closedLoop(CALLERS, removals, (at) => client.remove(idOf((round * removals + at) * LINK_EVERY + 2)));
}
