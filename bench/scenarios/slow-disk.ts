/**
 * Measures what a store larger than the page cache does to lookups of cached customers. One node has 60,000 customers
 * of 10 events, and caches that hold few of them. A load generator looks up 500 cached customers, 500 times a second.
 * Beside it, this process calls `get`, `person` or `append` for uncached customers at a fixed rate. The disk is:
 * - warm: the page cache holds the whole store;
 * - evicted: the page cache holds about 2 MiB of the store's rows, and each miss reads this machine's disk;
 * - slow: the same, and each miss takes 1 ms longer.
 *
 * A preloaded library evicts the pages, delays the misses and counts them for each thread (`uncached-tables.c`). It needs
 * Linux and gcc, but no special rights, and it touches only the node's own tables.
 *
 * Its limits:
 * - The tables' filters and indexes stay cached, and all tables stay open. A store of many gigabytes misses those too,
 *   and has more levels, so it needs more reads for each call.
 * - The disk serves any number of reads at once, and writes are not delayed.
 * - Each miss costs a signal and some system calls, so the node's CPU time is too high on a cold disk.
 * - A temporary directory in memory has no disk. Only the delay is then real.
 * - A cold disk does not become warm again, so the disks do not take turns.
 */

import { setTimeout as pause } from 'node:timers/promises';
import { type Client, connect } from '../../src/client/index.js';
import type { CustomerState } from '../../src/core/model/index.js';
import { checkState, customerNames, orderEvent } from '../customers.js';
import { mergeFindings } from '../findings.js';
import { checkThat, closedLoop, figure, measurement, type Scale, SEED, withDirectory } from '../harness.js';
import { type LatencyLabel, type LatencyRound, latencyFigure } from '../latency/latency-figure.js';
import { LoadGenerator } from '../latency/load-generator.js';
import { type Latencies, Load, UNDER_WAY_MAX } from '../open-loop.js';
import { checkedLookup, patiently, startRingfold } from '../ringfold-nodes.js';
import type { Findings, Run, Scenario } from '../scenario.js';
import { type DiskReads, SlowDisk, whyNoSlowDisk } from '../slow-disk/slow-disk.js';
import { warmUpText } from '../warm-up.js';

const SIZES = {
  full: { customers: 60_000, cached: 500, warmUpCalls: 5000, durationMs: 2000 },
  small: { customers: 1000, cached: 10, warmUpCalls: 10, durationMs: 30 },
};
const EVENT_COUNT = 10;
const CACHED_PER_SECOND = 500;
const WARM_UP_CALLERS = 64;
const CACHES = [
  '--fold-cache-bytes',
  '4MiB',
  '--customer-cache-bytes',
  '1MiB',
  '--store-cache-bytes',
  '1MiB',
];
const DISKS = [
  { name: 'warm store', delayMs: undefined },
  { name: 'evicted store', delayMs: 0 },
  { name: 'slow disk', delayMs: 1 },
];

/** Calls for uncached customers. */
interface Work {
  readonly name: string;
  readonly ratePerSecond: number;
  call(): Promise<void>;
}

interface Round {
  readonly cached: LatencyRound;
  readonly uncached: Latencies;
  readonly readsPerCall: DiskReads;
}

export const slowDiskScenario: Scenario = {
  name: 'slow-disk',
  about: 'latency of cached lookups beside uncached calls, on a store larger than the page cache',
  peers: [],

  conditions({ name, repetitions, comparison: { steady } }) {
    const { customers, cached, warmUpCalls, durationMs } = SIZES[name];
    return {
      nodes: [1],
      clients: 2,
      callers: [UNDER_WAY_MAX],
      data: `${figure(customers)} customers of ${EVENT_COUNT} events, of which ${cached} are cached`,
      warmUp: `${figure(warmUpCalls)} uncached calls of each kind; cached lookups ${warmUpText(steady)}`,
      duration: `${durationMs} ms, the kinds of calls alternating`,
      repetitions,
      seed: SEED,
    };
  },

  async run(run) {
    const why = whyNoSlowDisk();
    if (why !== undefined) return { comparison: { figures: [], skipped: [why] } };
    return await withDirectory(async (directory) => {
      run.note('storing the customers');
      // The stop moves all rows into LevelDB, and the next start into its tables.
      await (await startRingfold(nodeOptions(directory, run.scale))).stop();
      return await measureDisks(directory, run);
    });
  },
};

function nodeOptions(directory: string, { name, comparison: { partitions } }: Scale) {
  return { directory, nodeCount: 1, partitions, customers: SIZES[name].customers, eventCount: EVENT_COUNT };
}

async function measureDisks(directory: string, { scale, note }: Run): Promise<Findings> {
  const { cached, warmUpCalls, durationMs } = SIZES[scale.name];
  const disk = new SlowDisk(directory);
  const ringfold = await startRingfold({
    ...nodeOptions(directory, scale),
    isFilled: true,
    nodeArguments: CACHES,
    environment: disk.environment,
  });
  try {
    note('warm-up');
    const { target, pids } = ringfold;
    await using client = connect(`${target.address}?deadlineMs=${patiently.deadlineMs}`);
    const works = uncachedWorks(client, scale);
    for (const { call } of works) await closedLoop(WARM_UP_CALLERS, warmUpCalls, call);
    await using generator = new LoadGenerator(scale);
    const holding = { customers: cached, eventCount: EVENT_COUNT };
    const { how, warmUps } = await generator.prepare({ ...holding, target, pids, operation: 'lookup' });

    const findings: Findings[] = [];
    for (const { name, delayMs } of DISKS) {
      if (delayMs !== undefined) disk.turnCold(delayMs);
      const alone: LatencyRound[] = [];
      const rounds = works.map((): Round[] => []);
      for (let round = 1; round <= scale.repetitions; round++) {
        note(`${name}, round ${round}`);
        alone.push(await generator.during(CACHED_PER_SECOND, () => pause(durationMs)));
        for (const [at, work] of works.entries())
          rounds[at]!.push(await measureRound(generator, work, disk, scale));
      }
      const label = { scenario: `cached lookups, ${name}`, system: 'Ringfold', how, warmUps };
      findings.push({ latencies: [latencyFigure(label, alone)] });
      for (const [at, work] of works.entries()) {
        findings.push(latenciesOf(label, name, work, rounds[at]!));
        if (delayMs !== undefined) findings.push(readsOf(name, work, rounds[at]!));
      }
    }
    checkThat(disk.reads.mainThread + disk.reads.otherThreads > 0, 'no read has reached the slow disk');
    return mergeFindings(findings);
  } finally {
    await ringfold.stop();
  }
}

/** Each kind of call has customers of its own, and comes back to one only after all others. */
function uncachedWorks(client: Client, { name }: Scale): Work[] {
  const cached = new Set(customerNames(SIZES[name].cached));
  const uncached = customerNames(SIZES[name].customers).filter((customer) => !cached.has(customer));
  const share = Math.floor(uncached.length / 3);
  const inTurn = (part: number, call: (customerId: string, visit: number) => Promise<void>) => {
    let count = 0;
    return () => {
      const at = count++;
      return call(uncached[part * share + (at % share)]!, Math.floor(at / share));
    };
  };
  const lookUp = (customerId: string) => checkedLookup(client, customerId, EVENT_COUNT);
  const readPerson = async (customerId: string) =>
    checkState(customerId, (await client.person<CustomerState>(customerId))?.state, EVENT_COUNT);
  const append = async (customerId: string, visit: number) => {
    const { type, data } = orderEvent(EVENT_COUNT + visit);
    const { lastRevision } = await client.append(customerId, { type, data });
    checkThat(Number(lastRevision) === EVENT_COUNT + visit, 'an append continues its stream');
  };
  return [
    { name: 'uncached lookups', ratePerSecond: 500, call: inTurn(0, lookUp) },
    { name: 'uncached persons', ratePerSecond: 250, call: inTurn(1, readPerson) },
    { name: 'appends to uncached customers', ratePerSecond: 500, call: inTurn(2, append) },
  ];
}

/** The uncached calls begin earlier and end later than the cached lookups that count. */
async function measureRound(
  generator: LoadGenerator,
  work: Work,
  disk: SlowDisk,
  { name }: Scale,
): Promise<Round> {
  const before = disk.reads;
  const load = new Load(work.call, work.ratePerSecond);
  const cached = await generator
    .during(CACHED_PER_SECOND, () => pause(SIZES[name].durationMs))
    .finally(() => load.stop());
  const uncached = load.take();
  const after = disk.reads;
  const perCall = (thread: keyof DiskReads) => (after[thread] - before[thread]) / uncached.calls;
  return {
    // Most of the node's CPU time is for the uncached calls.
    cached: { ...cached, serversCpuUs: undefined },
    uncached,
    readsPerCall: { mainThread: perCall('mainThread'), otherThreads: perCall('otherThreads') },
  };
}

function latenciesOf(alone: LatencyLabel, disk: string, work: Work, rounds: readonly Round[]): Findings {
  const beside = { ...alone, scenario: `cached lookups beside ${work.name}, ${disk}` };
  const own = { scenario: `${work.name}, ${disk}`, system: alone.system, how: 'beside cached lookups' };
  return {
    latencies: [
      latencyFigure(
        beside,
        rounds.map(({ cached }) => cached),
      ),
      latencyFigure(
        own,
        rounds.map(({ uncached }) => uncached),
      ),
    ],
  };
}

/** The reads include those of LevelDB's compactions, which run on another thread. */
function readsOf(disk: string, work: Work, rounds: readonly Round[]): Findings {
  const totals = rounds.map(({ readsPerCall }) => readsPerCall.mainThread + readsPerCall.otherThreads);
  const shares = rounds.map(({ readsPerCall }, at) => (100 * readsPerCall.mainThread) / (totals[at] || 1));
  return {
    measurements: [
      measurement(`${work.name}, ${disk}: reads of the disk`, 'misses a call', totals),
      measurement(`${work.name}, ${disk}: share of them on the main thread`, '%', shares),
    ],
  };
}
