import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { type Client, type Condition, connect, segmentEvents } from '../../src/client/index.js';
import { orderEvent } from '../customers.js';
import { untilFresh } from '../fresh-segments.js';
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
import { Load, openLoop } from '../open-loop.js';
import { withCluster } from '../ringfold-cluster.js';
import { patiently } from '../ringfold-nodes.js';
import type { Run, Scenario } from '../scenario.js';
import {
  amountOf,
  CUSTOMERS,
  dataText,
  fill,
  idOf,
  LINK_EVERY,
  ORDERS_PER_CUSTOMER,
} from '../shop-customers.js';

const LOOKUPS_PER_SECOND = 200;
const APPENDS_PER_SECOND = 1000;
/** One in so many appends makes its customer enter a segment. */
const ENTER_EVERY = 10;
const CALLERS = 256;
const LATENCY_MS: Record<Scale['name'], number> = { full: 10_000, small: 50 };
const APPENDS: Record<Scale['name'], number> = { full: 40_000, small: 100 };
const POLL_MS = 100;
const STRIDE = 7919;
/** About a fifth of the customers have paid this much. */
const BIG_MINOR = 32_800;

const LAPSED: Condition = {
  all: [
    { state: 'spend.EUR.paidMinor', gte: BIG_MINOR },
    { consent: 'email-marketing' },
    { not: { did: 'order-placed', within: '90d' } },
  ],
};
const OTHERS: Record<string, Condition> = {
  vip: { state: 'tags', contains: 'vip' },
  frequent: { did: 'order-placed', within: '30d', gte: 3 },
  article: { did: 'order-placed', where: { 'items.sku': 'SKU-7' } },
  dutch: {
    all: [
      { state: 'profile.address.country', eq: 'NL' },
      { state: 'orders.placed', gt: 5 },
    ],
  },
};

export const segmentsScenario: Scenario = {
  name: 'segments',
  about: 'the first build of a segment, the delay of `entered`, and appends with five segments',
  peers: [],

  conditions: (scale) => ({
    nodes: [1],
    clients: 1,
    callers: [CALLERS],
    data: `${dataText(scale)}; a second node has the same data and no segments`,
    warmUp: 'one round of appends on each node',
    duration:
      `one build at ${LOOKUPS_PER_SECOND} lookups a second; ${LATENCY_MS[scale.name]} ms at ${APPENDS_PER_SECOND} appends a second; ` +
      `${APPENDS[scale.name]} orders of different customers, on each node in turn`,
    repetitions: scale.repetitions,
    seed: SEED,
  }),

  run: (run) =>
    withDirectory(async (root) => {
      const { scale, note } = run;
      const withNode = <Result>(
        name: string,
        work: (client: Client, pid: number | undefined) => Promise<Result>,
      ) =>
        withCluster(
          { directory: join(root, name), nodeCount: 1, partitions: scale.comparison.partitions },
          async ({ nodes }) => {
            await using client = connect({ address: nodes[0]!.address, deadlineMs: patiently.deadlineMs });
            return await work(client, nodes[0]!.server.pid);
          },
        );
      note('appending');
      await withNode('with', (client) => fill(client, CUSTOMERS[scale.name]));
      await cp(join(root, 'with'), join(root, 'without'), { recursive: true });
      const measurements = await withNode('with', async (client, pid) => [
        ...(await firstBuild(client, pid, run)),
        ...(await enteringDelay(client, run)),
        ...(await withNode('without', (plain) => appendRates(client, plain, run))),
      ]);
      return { measurements };
    }),
};

async function firstBuild(
  client: Client,
  pid: number | undefined,
  { scale, note }: Run,
): Promise<Measurement[]> {
  note('the first build');
  const customers = CUSTOMERS[scale.name];
  const lookUp = (at: number) => client.get(idOf((at * STRIDE) % customers));
  await closedLoop(1, 50, lookUp);
  let peakMib = anonymousMemoryMib(pid);
  const beforeMib = peakMib;
  const sampler = setInterval(() => (peakMib = Math.max(peakMib, anonymousMemoryMib(pid))), POLL_MS);
  const lookups = new Load(lookUp, LOOKUPS_PER_SECOND);
  const seconds = await secondsOf(() =>
    client.segments.define('lapsed', LAPSED).then(() => untilFresh(client)),
  ).finally(() => {
    clearInterval(sampler);
    return lookups.stop();
  });
  let [expected, listed] = [0, 0];
  for (let at = 0; at < customers; at++) {
    const amountMinor = amountOf(at) + (at % LINK_EVERY === 0 ? amountOf(at + 1) : 0);
    if (at % LINK_EVERY !== 1 && ORDERS_PER_CUSTOMER * amountMinor >= BIG_MINOR) expected++;
  }
  const exportSeconds = await secondsOf(async () => {
    for await (const _ of client.segments.members('lapsed')) listed++;
  });
  const { count } = await client.segments.get('lapsed');
  checkThat(
    count === expected && listed === expected,
    `the segment counts ${count} and lists ${listed}, not ${expected}`,
  );
  return [
    measurement('first build of a segment', 's', [seconds]),
    measurement('first build of a segment, p99 of lookups meanwhile', 'ms', [lookups.take().p99Ms]),
    measurement('first build of a segment, memory of the node before', 'MiB', [beforeMib]),
    measurement('first build of a segment, peak memory of the node', 'MiB', [peakMib]),
    measurement('export of a segment', 'members/s', [listed / exportSeconds]),
  ];
}

function order(client: Client, scale: Scale, at: number): Promise<unknown> {
  const { type, data } = orderEvent(at);
  return client.append(idOf((at * STRIDE) % CUSTOMERS[scale.name]), { type, data });
}

async function enteringDelay(client: Client, { scale, note }: Run): Promise<Measurement[]> {
  note('four more segments');
  for (const [name, condition] of Object.entries(OTHERS)) await client.segments.define(name, condition);
  await untilFresh(client);
  const sentAtMs = new Map<string, number>();
  let delaysMs: number[] = [];
  const consumer = client
    .for(segmentEvents)
    .consume('bench', { eventTypes: ['entered'] }, ({ customerId, data }) => {
      if (data.segment !== 'vip') return;
      delaysMs.push(performance.now() - sentAtMs.get(customerId)!);
      sentAtMs.delete(customerId);
    });
  let [tagged, ordered] = [0, 0];
  const append = (at: number) => {
    if (at % ENTER_EVERY !== 0) return order(client, scale, ordered++);
    // These customers are linked to nobody, so the event is in their own streams.
    const customerId = idOf(2 + 5 * tagged++);
    sentAtMs.set(customerId, performance.now());
    return client.append(customerId, { type: 'tagged', data: { tag: 'vip' } });
  };
  const p99sMs: number[] = [];
  for (let round = 0; round < scale.repetitions; round++) {
    note('from an append to its entered event');
    await openLoop(append, {
      ratePerSecond: APPENDS_PER_SECOND,
      warmUpMs: 0,
      durationMs: LATENCY_MS[scale.name],
    });
    for (let polls = 0; sentAtMs.size > 0; polls++, await pause(POLL_MS))
      checkThat(polls < 600, `${sentAtMs.size} customers have not entered`);
    p99sMs.push(delaysMs.sort((a, b) => a - b)[Math.floor(delaysMs.length * 0.99)]!);
    delaysMs = [];
  }
  await consumer.close();
  return [measurement('from an append to a consumer of its entered event, p99', 'ms', p99sMs)];
}

/** Evaluations fall behind a node that appends at full speed, so the second rate includes the time to catch up. */
async function appendRates(client: Client, plain: Client, { scale, note }: Run): Promise<Measurement[]> {
  note('appends with and without segments');
  const count = APPENDS[scale.name];
  const rounds: { plainMs: number; withMs: number; freshMs: number }[] = [];
  for (let round = 0; round <= scale.repetitions; round++) {
    const appendAll = (target: Client) =>
      closedLoop(CALLERS, count, (at) => order(target, scale, round * count + at));
    const [plainMs, withMs] = [await appendAll(plain), await appendAll(client)];
    rounds.push({ plainMs, withMs, freshMs: withMs + 1000 * (await secondsOf(() => untilFresh(client))) });
  }
  const row = (name: string, unit: string, figure: (round: (typeof rounds)[number]) => number) =>
    measurement(name, unit, rounds.slice(1).map(figure));
  return [
    row('appends without segments', 'appends/s', ({ plainMs }) => (1000 * count) / plainMs),
    row('appends with five segments', '% of that', ({ plainMs, withMs }) => (100 * plainMs) / withMs),
    row(
      'appends with five segments, until all are evaluated',
      'appends/s',
      ({ freshMs }) => (1000 * count) / freshMs,
    ),
  ];
}
