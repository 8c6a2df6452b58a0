import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { type Client, connect } from '../../../src/client/index.js';
import { LocalCluster } from '../../support/local-cluster.js';
import { seededPrng } from '../../support/seeds.js';
import { times } from '../../support/thorough.js';
import { patiently } from '../../support/wait-until.js';
import { ConsumerProcesses } from './consumer-processes.js';

const EVENTS = times(2000, 100_000);
const CUSTOMERS = times(100, 2000);
/** Also on a fast machine the appends last long enough for the kills. */
const EVENTS_PER_SECOND_MAX = times(400, 1000);
const STEADY_EVENTS_PER_SECOND = times(25, 300);
/** Handled between two changes of the number of processes. */
const EVENTS_PER_PHASE = times(20, 3000);
const PARTITIONS = 8;
const PROCESSES = 4;
const PROCESS_KILLS_APART_MS = times(1000, 5000);
const NODE_KILLS_APART_MS = times(4000, 30_000);
/** At the small size's pace, a busy machine would do little but start processes. */
const KILLING_MS_MAX = times(20_000, 1_200_000);
const TAKEOVER_MS_MAX = 5000;
const TOTALS = Array.from({ length: 10 }, (_, at) => `total-${at}`);
const PATIENTLY = { deadlineMs: 60_000 };
const TIMER_MS = 8000;

it(`${EVENTS} events lead to what they should, once each, while processes and nodes are killed`, async () => {
  const { cluster, addresses, consumers } = await startCluster();
  await using client = connect({ addresses });
  await Promise.all(Array.from({ length: PROCESSES }, (_, place) => consumers.start(place)));
  const random = seededPrng(1);
  const load = new Load(client);
  const startedAtMs = performance.now();
  const over = new AbortController();
  const killing = setTimeout(() => over.abort(), KILLING_MS_MAX);
  const [processKills, nodeKills] = await Promise.all([
    every(PROCESS_KILLS_APART_MS, over.signal, () => consumers.start(random.below(PROCESSES))),
    every(NODE_KILLS_APART_MS, over.signal, async (kills) => {
      if (kills === 0) await beginSplit(cluster);
      const victim = random.pick(cluster.running);
      await victim.kill('SIGKILL');
      await victim.restart();
    }),
    load.run(EVENTS_PER_SECOND_MAX, () => load.events === EVENTS).finally(() => over.abort()),
  ]).finally(() => over.abort());
  clearTimeout(killing);
  const seconds = (performance.now() - startedAtMs) / 1000;
  expect(nodeKills).toBeGreaterThanOrEqual(times(1, 3));
  const repeated = await load.check(consumers);
  console.log(
    `${EVENTS} events in ${seconds.toFixed(1)} s, with ${processKills} processes and ${nodeKills} nodes killed: each effect ` +
      `once and in order, each event called with one id, ${repeated} calls repeated`,
  );

  // A timer outlives all nodes.
  await client.append('later-0', order(TIMER_MS), PATIENTLY);
  await expect.poll(async () => (await load.totals()).events).toBe(EVENTS + 1);
  expect(consumers.said('timer')).toEqual([]);
  await Promise.all(cluster.nodes.map((node) => node.kill('SIGTERM')));
  await Promise.all(cluster.nodes.map((node) => node.restart()));
  await expect.poll(() => consumers.said('timer')).toEqual(['later-0 t0']);
});

it('1, 4 and then 2 processes lose and double nothing, under load and across a split', async () => {
  const { cluster, addresses, consumers } = await startCluster();
  await using client = connect({ addresses });
  const load = new Load(client);
  const calls = () => consumers.lines('called').length;
  const work = () => expect.poll(calls).toBeGreaterThan(calls() + EVENTS_PER_PHASE);
  const partitions = async () => (await cluster.running[0]!.admin.listPartitions()).partitions;
  const scale = async () => {
    await work();
    const added = await Promise.all([1, 2, 3].map((place) => consumers.start(place)));
    await beginSplit(cluster);
    const joinsMs = await Promise.all(added.map((process) => timeJoining(consumers, process)));
    await expect.poll(partitions).toHaveLength(PARTITIONS + 1);
    await work();
    const takeoversMs = [await timeTakeover(consumers, added[0]!), await timeTakeover(consumers, added[1]!)];
    await work();
    return { joinsMs, takeoversMs };
  };
  await consumers.start(0);
  const over = new AbortController();
  const [{ joinsMs, takeoversMs }] = await Promise.all([
    scale().finally(() => over.abort()),
    load.run(STEADY_EVENTS_PER_SECOND, () => over.signal.aborted),
  ]);
  const repeated = await load.check(consumers);
  console.log(
    `1 → 4 → 2 processes, ${load.events} events: each effect once and in order, ${repeated} calls repeated; new processes ` +
      `got events after ${joinsMs.join(', ')} ms, those of killed ones were taken over after ${takeoversMs.join(', ')} ms`,
  );
  expect(Math.max(...takeoversMs)).toBeLessThan(TAKEOVER_MS_MAX);
});

async function startCluster() {
  const cluster = await LocalCluster.start(3, { partitionCount: PARTITIONS });
  const addresses = cluster.nodes.map(({ process }) => process.address);
  return { cluster, addresses, consumers: new ConsumerProcesses(addresses) };
}

function beginSplit(cluster: LocalCluster) {
  return patiently(() => cluster.running[0]!.admin.splitPartition({ partition: 0 }));
}

function order(amountMinor: number) {
  const data = { orderId: `order-${amountMinor}`, itemCount: 1, total: { amountMinor, currency: 'USD' } };
  return { type: 'order-placed', data };
}

/** Counts the interval from one beginning to the next, but rests at least half of it. Resolves with how often it ran. */
async function every(
  intervalMs: number,
  signal: AbortSignal,
  run: (count: number) => Promise<unknown>,
): Promise<number> {
  for (let count = 0, tookMs = 0; ; count++) {
    await pause(Math.max(intervalMs / 2, intervalMs - tookMs), undefined, { signal }).catch(() => undefined);
    if (signal.aborted) return count;
    const beganAtMs = performance.now();
    await run(count);
    tookMs = performance.now() - beganAtMs;
  }
}

/** From its call of `consume` to its first event. */
async function timeJoining(consumers: ConsumerProcesses, process: ChildProcess): Promise<number> {
  const firstAtMs = (word: string) => consumers.lines(word, process)[0]?.atMs;
  await expect.poll(() => firstAtMs('called')).toBeDefined();
  return Math.round(firstAtMs('called')! - firstAtMs('ready')!);
}

/** Kills a process that has unfinished events, and times until others were called for all of them. */
async function timeTakeover(consumers: ConsumerProcesses, victim: ChildProcess): Promise<number> {
  victim.kill('SIGUSR2');
  await expect.poll(() => consumers.said('holds', victim)).not.toEqual([]);
  const killedAtMs = performance.now();
  victim.kill('SIGKILL');
  await once(victim, 'close');
  const calledAtMs = () => {
    const calls = new Map(consumers.lines('called').map(({ text, atMs }) => [text.split(' ')[0], atMs]));
    return consumers.said('holds', victim).map((source) => calls.get(source));
  };
  await expect.poll(calledAtMs).not.toContain(undefined);
  return Math.round(Math.max(...(calledAtMs() as number[])) - killedAtMs);
}

/** Appends orders, and knows what they must lead to. */
class Load {
  events = 0;
  private points = 0;
  private readonly client: Client;
  private readonly random = seededPrng(2);
  private readonly countOf = new Map<string, number>();

  constructor(client: Client) {
    this.client = client;
  }

  /** Resolves when the consumer has caught up. */
  async run(eventsPerSecond: number, isEnough: () => boolean): Promise<void> {
    while (!isEnough()) {
      const items = Array.from({ length: eventsPerSecond / 5 }, () => this.nextItem());
      const [outcomes] = await Promise.all([this.client.appendMany(items, PATIENTLY), pause(200)]);
      for (const outcome of outcomes) if (!outcome.ok) throw outcome.error;
    }
    await expect.poll(async () => (await this.totals()).events).toBeGreaterThanOrEqual(this.events);
  }

  /** Resolves with the number of calls that were repeated. */
  async check(consumers: ConsumerProcesses): Promise<number> {
    expect([...consumers.said('wrong'), ...consumers.said('failed')]).toEqual([]);
    expect(await this.totals()).toEqual({ events: this.events, points: this.points });
    // All effects of a customer go to one stream, which thus shows their order.
    const effectsOf = new Map<string, number>();
    for (const total of TOTALS)
      for await (const { metadata } of this.client.read(total)) {
        const [customerId, revision] = (metadata as { source: string }).source.split('/') as [string, string];
        const expected = effectsOf.get(customerId) ?? 0;
        if (Number(revision) !== expected)
          expect.fail(`effect ${expected} of ${customerId} comes from event ${revision}`);
        effectsOf.set(customerId, expected + 1);
      }
    expect(effectsOf).toEqual(this.countOf);
    const calls = consumers.said('called');
    const distinct = (part: number) => new Set(calls.map((call) => call.split(' ')[part])).size;
    const { events } = this;
    expect({ events: distinct(0), ids: distinct(1), pairs: new Set(calls).size }).toEqual({
      events,
      ids: events,
      pairs: events,
    });
    return calls.length - events;
  }

  private nextItem() {
    const customerId = `customer-${this.events++ % CUSTOMERS}`;
    const points = 1 + this.random.below(1000);
    this.points += points;
    this.countOf.set(customerId, (this.countOf.get(customerId) ?? 0) + 1);
    return { customerId, events: order(points) };
  }

  async totals(): Promise<{ events: number; points: number }> {
    const sum = { events: 0, points: 0 };
    for (const total of await this.client.getMany<{ points: number }>(TOTALS, PATIENTLY)) {
      if (total.status !== 'found') continue;
      sum.events += Number(total.revision) + 1;
      sum.points += total.state.points;
    }
    return sum;
  }
}
