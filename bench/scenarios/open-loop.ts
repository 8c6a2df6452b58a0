/**
 * Gives Ringfold, Redis and PostgreSQL the same rates of calls. The systems take turns of 3 s, for one round that does
 * not count and five that do. The report gives the median and the range of each percentile.
 *
 * Each system's calls come from a new process, which warms up by the rule of warm-up.ts. It starts calls on a schedule,
 * whether or not earlier ones are answered, and latency counts from the planned start. It sleeps between arrivals,
 * because spinning would take a core from the servers.
 *
 * Lateness is the part of the latency before a call is sent. Timers tick once a millisecond, so its median is about 0.6
 * ms, and calls at higher rates leave in small groups. A much larger lateness means that the process had to wait for a
 * core or collect garbage, or that it had reached its limit of 1,000 unanswered calls. Latency includes the client
 * library, so a high p99 beside a high lateness may not be the server's.
 */

import { setTimeout as pause } from 'node:timers/promises';
import { type System, withPeers } from '../compare.js';
import { EVENTS_PER_CUSTOMER } from '../customers.js';
import { figure, type Scale, SEED, withDirectory } from '../harness.js';
import {
  LATENCY_ROUNDS,
  type LatencyFigure,
  type LatencyLabel,
  type LatencyRound,
  latencyFigure,
} from '../latency/latency-figure.js';
import { LoadGenerator } from '../latency/load-generator.js';
import { UNDER_WAY_MAX } from '../open-loop.js';
import { PEERS_OF_ONE_NODE } from '../peers/index.js';
import { whyNotHere } from '../peers/peer.js';
import { startRingfold } from '../ringfold-nodes.js';
import type { Run, Scenario } from '../scenario.js';
import { warmUpText } from '../warm-up.js';

/** On two cores, the higher rate is about half of what the slowest system can take. */
const LOADS = [
  { scenario: 'lookups, one node', operation: 'lookup', ratesPerSecond: [1000, 7000] },
  { scenario: 'durable appends, one node', operation: 'append', ratesPerSecond: [500, 2000] },
] as const;
const TURN_MS: Record<Scale['name'], number> = { full: 3000, small: 20 };

interface Entry {
  readonly label: LatencyLabel;
  readonly generator: LoadGenerator;
}

export const openLoopScenario: Scenario = {
  name: 'open-loop',
  about: 'latency of lookups and appends on one node, at the same fixed rates as peers',
  peers: PEERS_OF_ONE_NODE,

  conditions: ({ name, comparison: { customers, steady } }) => ({
    nodes: [1],
    clients: 1,
    callers: [UNDER_WAY_MAX],
    data: `${figure(customers)} customers of ${EVENTS_PER_CUSTOMER} events are looked up, as many others appended to`,
    warmUp: `${warmUpText(steady)}; and one round at each rate`,
    duration: `${TURN_MS[name]} ms of fixed arrivals, alternating with the peers`,
    repetitions: LATENCY_ROUNDS[name],
    seed: SEED,
  }),

  async run(run) {
    const { customers, partitions } = run.scale.comparison;
    const installed = run.peers.filter((peer) => whyNotHere(peer) === undefined);
    const latencies: LatencyFigure[] = [];
    await withDirectory(async (directory) => {
      const ringfold = await startRingfold({ directory, customers, partitions, nodeCount: 1 });
      await withPeers(installed, { customers }, async (peers) => {
        const systems = [{ name: 'Ringfold', contender: ringfold }, ...peers];
        for (const load of LOADS) latencies.push(...(await measureLoad(load, systems, run)));
      }).finally(() => ringfold.stop());
    });
    const skipped = run.peers.flatMap((peer) => whyNotHere(peer) ?? []);
    return { latencies, comparison: { figures: [], skipped } };
  },
};

async function measureLoad(
  { scenario, operation, ratesPerSecond }: (typeof LOADS)[number],
  systems: readonly System[],
  run: Run,
): Promise<LatencyFigure[]> {
  const { customers } = run.scale.comparison;
  const generators = systems.map(() => new LoadGenerator(run.scale));
  try {
    const entries: Entry[] = [];
    for (const [at, { name, contender }] of systems.entries()) {
      run.note(`${scenario}: ${name}, warm-up`);
      const generator = generators[at]!;
      const prepared = await generator.prepare({
        target: contender.target!,
        pids: contender.pids,
        operation,
        customers,
      });
      entries.push({ generator, label: { scenario, system: name, ...prepared } });
    }
    const figures: LatencyFigure[] = [];
    // The highest rate goes first, because it warms up the code for small batches in the least time.
    for (const rate of ratesPerSecond.toReversed())
      figures.unshift(...(await measureRate(rate, entries, run)));
    for (const generator of generators) await generator.check();
    return figures;
  } finally {
    for (const generator of generators) await generator[Symbol.asyncDispose]();
  }
}

async function measureRate(
  ratePerSecond: number,
  entries: readonly Entry[],
  { scale, note }: Run,
): Promise<LatencyFigure[]> {
  const rounds = entries.map((): LatencyRound[] => []);
  for (let round = 0; round <= LATENCY_ROUNDS[scale.name]; round++) {
    for (const [at, { label, generator }] of entries.entries()) {
      note(`${figure(ratePerSecond)}/s, ${round === 0 ? 'warm-up' : `round ${round}`}: ${label.system}`);
      const turn = await generator.during(ratePerSecond, () => pause(TURN_MS[scale.name]));
      if (round > 0) rounds[at]!.push(turn);
    }
  }
  return entries.map(({ label }, at) => latencyFigure(label, rounds[at]!));
}
