import type { Sample } from './cpu-time.js';
import {
  closedLoop,
  type Scale,
  type Spread,
  spreadOf,
  spreadOfKnown,
  type WarmUpOutcome,
  withDirectory,
} from './harness.js';
import { type Contender, type Operation, type Peer, type PeerOptions, whyNotHere } from './peers/peer.js';
import { startRingfold } from './ringfold-nodes.js';
import { continuing, sampleLoop } from './timed-loop.js';
import { warmUpWithCallers } from './warm-up.js';

const FIRST_VISIT_CALLERS = 64;

/** A kind of work that Ringfold and its peers do, by so many callers. */
export interface Contest {
  readonly scenario: string;
  readonly callers: readonly number[];
  /** Each system first does the work once for every customer, so that no measured call is a customer's first. */
  readonly isWarm?: boolean;
  /** The peers that take part. Default: all of the comparison. */
  readonly peers?: readonly Peer[];
  operationsOf(contender: Contender): readonly Operation[];
}

/** A row of the comparison's table. */
export interface ComparedFigure {
  readonly scenario: string;
  readonly callers: number;
  readonly system: string;
  readonly how: string;
  readonly perSecond: Spread;
  /** CPU time for each call, in all processes of the system. Undefined where it cannot be read. */
  readonly serversCpuUs?: Spread;
  /** CPU time for each call in the benchmark's own process. */
  readonly clientCpuUs?: Spread;
  /** Ringfold's rate divided by this one, for each round. */
  readonly ratio?: Spread;
  readonly warmUps?: readonly WarmUpOutcome[];
}

export interface Comparison {
  readonly figures: readonly ComparedFigure[];
  /** Peers that are not installed here. */
  readonly skipped: readonly string[];
}

export interface ContestOptions {
  readonly eventCount?: number;
  readonly orders?: number;
  readonly peers: readonly Peer[];
  readonly contests: readonly Contest[];
  readonly note?: (what: string) => void;
}

export interface ComparisonOptions extends ContestOptions {
  readonly nodeCount: number;
  readonly nodeArguments?: readonly string[];
}

/** Ringfold or a peer, while it runs. */
export interface System {
  readonly name: string;
  readonly contender: Contender;
  /** Undefined for Ringfold. */
  readonly peer?: Peer;
}

/** One system's way to do a contest's work. */
interface Entry {
  readonly system: System;
  readonly operation: Operation;
}

/** The samples of one row, in the order of the rounds. */
export interface Series {
  readonly system: string;
  readonly how: string;
  readonly samples: Sample[];
  readonly warmUps?: readonly WarmUpOutcome[];
}

/** Lets Ringfold and the installed peers take turns at each contest, and checks what all of them hold. */
export async function compare(options: ComparisonOptions, scale: Scale): Promise<Comparison> {
  return await withDirectory(async (directory) => {
    const { customers, partitions } = scale.comparison;
    const { nodeCount, nodeArguments, eventCount, orders } = options;
    const cluster = { directory, nodeCount, partitions, nodeArguments };
    const ringfold = await startRingfold({ ...cluster, customers, eventCount, orders });
    try {
      await ringfold.cluster.readyFor(scale);
      return await compareRunning(ringfold, options, scale);
    } finally {
      await ringfold.stop();
    }
  });
}

/** As `compare`, with a Ringfold that is already running. */
export async function compareRunning(
  ringfold: Contender,
  options: ContestOptions,
  scale: Scale,
): Promise<Comparison> {
  const installed = options.peers.filter((peer) => whyNotHere(peer) === undefined);
  const holding = {
    customers: scale.comparison.customers,
    eventCount: options.eventCount,
    orders: options.orders,
  };
  const figures = await withPeers(installed, holding, async (peers) => {
    const systems = [{ name: 'Ringfold', contender: ringfold }, ...peers];
    const found: ComparedFigure[] = [];
    for (const contest of options.contests)
      found.push(...(await runContest(contest, systems, options, scale)));
    for (const { contender } of systems) await contender.check();
    return found;
  });
  return { figures, skipped: options.peers.flatMap((peer) => whyNotHere(peer) ?? []) };
}

/** Starts the peers for the work, and stops them afterwards. */
export async function withPeers<Result>(
  [peer, ...others]: readonly Peer[],
  options: Omit<PeerOptions, 'directory'>,
  work: (systems: readonly System[]) => Promise<Result>,
): Promise<Result> {
  if (peer === undefined) return await work([]);
  return await withDirectory(async (directory) => {
    const contender = await peer.start({ ...options, directory });
    const system = { name: `${peer.name} ${contender.version}`, contender, peer };
    try {
      return await withPeers(others, options, (systems) => work([system, ...systems]));
    } finally {
      await contender.stop();
    }
  });
}

async function runContest(
  contest: Contest,
  systems: readonly System[],
  { note }: ContestOptions,
  { repetitions, comparison }: Scale,
): Promise<ComparedFigure[]> {
  const entries = systems.flatMap((system) => entriesOf(contest, system));
  if (contest.isWarm) {
    note?.(`${contest.scenario}: every customer once`);
    for (const { operation } of entries)
      await closedLoop(FIRST_VISIT_CALLERS, comparison.customers, operation.call);
  }
  const times = { warmUpMs: comparison.leadInMs, durationMs: comparison.durationMs };
  const figures: ComparedFigure[] = [];
  // The most callers go first, because they warm up the code that all rows share in the least time.
  for (const callers of contest.callers.toSorted((a, b) => b - a)) {
    note?.(`${contest.scenario}, callers: ${callers}`);
    const series: Series[] = [];
    for (const { system, operation } of entries) {
      const warmUp = await warmUpWithCallers(operation, callers, system.contender.pids, comparison.steady);
      series.push({ system: system.name, how: operation.how, samples: [], warmUps: [warmUp] });
    }
    for (let round = 0; round < repetitions; round++) {
      for (const [at, { system, operation }] of entries.entries())
        series[at]!.samples.push(await sampleLoop(operation, callers, times, system.contender.pids));
    }
    figures.unshift(...figuresOf(contest.scenario, callers, series));
  }
  return figures;
}

/** Ringfold competes with its first way to do the work, and a peer with all of its ways. */
function entriesOf(contest: Contest, system: System): Entry[] {
  const { peer, contender } = system;
  if (peer !== undefined && contest.peers?.includes(peer) === false) return [];
  const operations = contest.operationsOf(contender).slice(0, peer === undefined ? 1 : undefined);
  return operations.map((operation) => ({ system, operation: continuing(operation) }));
}

/** Returns a row for each series. The first is Ringfold's, and the others get their ratios to it. */
export function figuresOf(scenario: string, callers: number, series: readonly Series[]): ComparedFigure[] {
  const own = series[0]!.samples;
  return series.map(({ system, how, samples, warmUps }, at) => ({
    scenario,
    callers,
    system,
    how,
    perSecond: spreadOf(samples.map(({ perSecond }) => perSecond)),
    serversCpuUs: spreadOfKnown(samples.map(({ serversCpuUs }) => serversCpuUs)),
    clientCpuUs: spreadOfKnown(samples.map(({ clientCpuUs }) => clientCpuUs)),
    ratio:
      at === 0
        ? undefined
        : spreadOf(samples.map(({ perSecond }, round) => own[round]!.perSecond / perSecond)),
    warmUps,
  }));
}
