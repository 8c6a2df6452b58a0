/**
 * Stores 50,000 customers of 10 events, and looks up 2,000 of them at 500 calls a second. Another process does the bulk
 * work and checks its result. Lookups count for as long as that work takes, in five alternating rounds. The work is:
 * - Reading 8 batches of 4,000 other customers. Ringfold answers `getMany`, and the node folds the events. PostgreSQL
 *   answers one query for each batch, and the client folds the events.
 * - Building an index of all names. In Ringfold, the first `find` folds the events and stores a key for each word.
 *   PostgreSQL runs `create index concurrently` on the stored JSON states.
 * - Writing 8 batches of 4,000 events. Ringfold gets `appendMany`. PostgreSQL gets one `insert` for each batch, which
 *   updates no state.
 *
 * A built-in index is built only once, so each round starts a new node on a copy of the store. That node's lookups are
 * warm, but it does the bulk work for the first time.
 *
 * Read each latency with the work's duration: shorter work delays fewer lookups, and its p99 rests on fewer calls.
 * Ringfold's bulk work yields to lookups (src/ports/scheduler.ts), and so takes longer beside them.
 */

import { cp } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { type System, withPeers } from '../compare.js';
import { customerNames, writerNames } from '../customers.js';
import { figure, type Scale, SEED, secondsOf, withDirectory } from '../harness.js';
import { BULK_KINDS, type BulkPlan, type BulkWorks, besideTitle } from '../latency/bulk-work.js';
import {
  LATENCY_ROUNDS,
  type LatencyFigure,
  type LatencyLabel,
  type LatencyRound,
  latencyFigure,
} from '../latency/latency-figure.js';
import { LoadGenerator } from '../latency/load-generator.js';
import { postgresqlBulkWorks, undoBulkWorks } from '../latency/postgresql-bulk-work.js';
import { ringfoldBulkWorks } from '../latency/ringfold-bulk-work.js';
import { UNDER_WAY_MAX } from '../open-loop.js';
import { whyNotHere } from '../peers/peer.js';
import { poolOf, postgresql } from '../peers/postgresql.js';
import { type RingfoldOptions, startRingfold } from '../ringfold-nodes.js';
import type { Run, Scenario } from '../scenario.js';
import { warmUpText } from '../warm-up.js';

const SIZES = {
  full: { customers: 50_000, lookedUp: 2000, batches: 8, batchSize: 4000, idleMs: 2000 },
  small: { customers: 50, lookedUp: 10, batches: 2, batchSize: 20, idleMs: 20 },
};
const EVENT_COUNT = 10;
const LOOKUPS_PER_SECOND = 500;

/** One system's lookups beside one kind of work, in one round. */
interface Turn {
  readonly label: Required<LatencyLabel>;
  readonly round: LatencyRound;
}

export const besideWorkScenario: Scenario = {
  name: 'beside-work',
  about: 'latency of lookups during a bulk read, an index build and a bulk write, beside PostgreSQL',
  peers: [postgresql],

  conditions({ name, comparison: { steady } }) {
    const { customers, lookedUp, batches, batchSize } = SIZES[name];
    return {
      nodes: [1],
      clients: 2,
      callers: [UNDER_WAY_MAX],
      data: `${figure(customers)} customers of ${EVENT_COUNT} events, of which ${figure(lookedUp)} are looked up`,
      warmUp: `lookups in each round, ${warmUpText(steady)}; none for the bulk work`,
      duration: `${batches} batches of ${figure(batchSize)} customers, or the whole build, alternating with the peer`,
      repetitions: LATENCY_ROUNDS[name],
      seed: SEED,
    };
  },

  async run(run) {
    const { scale, note } = run;
    const plan = planOf(scale);
    const holding = { customers: plan.customers, eventCount: plan.eventCount };
    const installed = run.peers.filter((peer) => whyNotHere(peer) === undefined);
    const turns: Turn[] = [];
    await withDirectory(async (directory) => {
      note('storing the customers');
      const filled = { ...holding, directory, nodeCount: 1, partitions: scale.comparison.partitions };
      await (await startRingfold(filled)).stop();
      await withPeers(installed, holding, async (peers) => {
        for (let round = 1; round <= LATENCY_ROUNDS[scale.name]; round++) {
          const inRound = { ...run, note: (what: string) => note(`round ${round}: ${what}`) };
          turns.push(...(await measureRingfold(filled, plan, inRound)));
          for (const peer of peers) turns.push(...(await measurePostgresql(peer, plan, inRound)));
        }
      });
    });
    const skipped = run.peers.flatMap((peer) => whyNotHere(peer) ?? []);
    return { latencies: figuresOf(turns), comparison: { figures: [], skipped } };
  },
};

function planOf({ name }: Scale): BulkPlan {
  const { customers, lookedUp, batches, batchSize } = SIZES[name];
  const cached = new Set(customerNames(lookedUp));
  const uncached = customerNames(customers).filter((customer) => !cached.has(customer));
  return {
    customers,
    eventCount: EVENT_COUNT,
    readBatches: Array.from({ length: batches }, (_, at) =>
      uncached.slice(at * batchSize, (at + 1) * batchSize),
    ),
    writers: writerNames(batchSize),
    writeBatches: batches,
  };
}

/** Starts a node on a copy of the filled store, which has no index yet. */
function measureRingfold(filled: RingfoldOptions, plan: BulkPlan, run: Run): Promise<Turn[]> {
  return withDirectory(async (directory) => {
    await cp(filled.directory, directory, { recursive: true });
    const ringfold = await startRingfold({ ...filled, directory, isFilled: true });
    try {
      return await measure({ name: 'Ringfold', contender: ringfold }, ringfoldBulkWorks(ringfold, plan), run);
    } finally {
      await ringfold.stop();
    }
  });
}

async function measurePostgresql(system: System, plan: BulkPlan, run: Run): Promise<Turn[]> {
  const pool = poolOf(system.contender.target!.address);
  try {
    const turns = await measure(system, postgresqlBulkWorks(pool, plan), run);
    await undoBulkWorks(pool);
    return turns;
  } finally {
    await pool.end();
  }
}

async function measure(
  { name: system, contender }: System,
  works: BulkWorks,
  { scale, note }: Run,
): Promise<Turn[]> {
  const { lookedUp, idleMs } = SIZES[scale.name];
  note(`${system}, warm-up`);
  await using generator = new LoadGenerator(scale);
  const { how, warmUps } = await generator.prepare({
    target: contender.target!,
    pids: contender.pids,
    operation: 'lookup',
    customers: lookedUp,
    eventCount: EVENT_COUNT,
  });
  const idle = await generator.during(LOOKUPS_PER_SECOND, () => pause(idleMs));
  const turns: Turn[] = [
    { label: { scenario: besideTitle('no other work'), system, how, warmUps }, round: idle },
  ];
  for (const kind of BULK_KINDS) {
    note(`${system}, ${kind}`);
    const work = works[kind];
    let workSeconds = 0;
    const latencies = await generator.during(LOOKUPS_PER_SECOND, async () => {
      workSeconds = await secondsOf(work.run);
    });
    turns.push({
      label: { scenario: besideTitle(kind), system, how: `beside ${work.how}`, warmUps },
      // Most of the servers' CPU time is the bulk work's, so it says nothing about a lookup.
      round: { ...latencies, serversCpuUs: undefined, workSeconds },
    });
    await work.check?.();
  }
  return turns;
}

function figuresOf(turns: readonly Turn[]): LatencyFigure[] {
  const byWork = [...Map.groupBy(turns, ({ label }) => label.scenario).values()];
  const rows = byWork.flatMap((ofWork) => [...Map.groupBy(ofWork, ({ label }) => label.system).values()]);
  return rows.map((row) =>
    latencyFigure(
      { ...row[0]!.label, warmUps: row.flatMap(({ label }) => label.warmUps) },
      row.map(({ round }) => round),
    ),
  );
}
