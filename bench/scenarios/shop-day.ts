/**
 * Gives the same visits to Ringfold, and to PostgreSQL with tables that were written for this shop
 * (shop-day/postgresql-statements.ts).
 *
 * A visit has one to seven product views, sometimes a log-in, a cart and an order. It ends with a read of the person
 * and their segments. Six in ten visitors have been there before, and some log in on a new device. A visitor waits for
 * each answer, so with hundreds of visits open, many other calls come between two of one visitor. Five segments select
 * by spending, orders, a trait, recent page views and an abandoned cart.
 *
 * Ringfold always takes page views, log-ins and orders on its tracking port, with a server's key. The day has four
 * forms, and shop-day/days.ts has their sizes:
 * - PostgreSQL called directly. Each write is one prepared statement through `pg`, on a pool of 32 connections.
 *   Ringfold's messages are sent with `node:http`.
 * - Both behind HTTP, as tracking libraries need it. Messages are sent with undici's `dispatch`. A `node:http` service
 *   in its own process takes PostgreSQL's messages, and runs the same statements.
 * - Batches of 20. A batch holds the messages of 20 visitors, and is smaller only when no other request is in flight.
 *   PostgreSQL's service runs one statement for each batch.
 * - Three nodes, which get the messages in turn. Ringfold runs alone, because this PostgreSQL has no replicas.
 *
 * Reads use no HTTP service on either side, because they come from the shop's own server. Ringfold answers `person` and
 * then `segmentsOf` through the Node.js client. PostgreSQL answers one prepared, pipelined query through `pg`.
 * Ringfold's node updates the members of segments, with `entered` and `left`. In PostgreSQL, a statement evaluates the
 * changed persons every 100 ms.
 *
 * On both sides, writes are durable and safe to repeat, and a read includes every acknowledged write. The visits come
 * from a fixed seed. The benchmark computes the expected answer to every read, and checks both systems against it. At
 * the end, it checks each person's number of page views and each segment's size.
 *
 * Each form starts new servers. The systems take turns at rounds until both are warm (warm-up.ts), and then run three
 * measured rounds. A longer warm-up leaves more visitors in both stores. A round ends when the members of all segments
 * are up to date. Each message and each read counts as one call. The servers' CPU time covers all their processes and
 * threads, which includes PostgreSQL's backends and its service.
 *
 * The comparison has these limits:
 * - PostgreSQL's service checks only the write key, and its statement for a batch needs each message to be from another
 *   person.
 * - PostgreSQL is vacuumed between rounds, which is not timed.
 * - Its tables keep no history of profiles, do not link by email address, and do not notice when time alone ends a
 *   membership.
 * - Histories are short, and all data fits in memory. Visitors return so soon that Ringfold may still have their ids
 *   cached.
 * - Three nodes share one machine, so that form shows what replication costs, and not what more machines give.
 */

import { type ComparedFigure, figuresOf } from '../compare.js';
import { type Sample, startSample } from '../cpu-time.js';
import { closedLoop, SEED } from '../harness.js';
import { whyNotHere } from '../peers/peer.js';
import { postgresql } from '../peers/postgresql.js';
import type { Run, Scenario } from '../scenario.js';
import { DAYS, type Day } from '../shop-day/days.js';
import { withPostgresqlShop } from '../shop-day/postgresql-shop.js';
import { withRingfoldShop } from '../shop-day/ringfold-shop.js';
import type { Shop } from '../shop-day/shop.js';
import { type Visit, Visits } from '../shop-day/visits.js';
import { warmUpText, warmUpTogether } from '../warm-up.js';

export const shopDayScenario: Scenario = {
  name: 'shop-day',
  about: 'page views, log-ins, orders and reads of persons, with five segments, beside PostgreSQL',
  peers: [postgresql],

  conditions: ({ name, repetitions, comparison: { steady } }) => ({
    nodes: [...new Set(DAYS.map(({ nodeCount }) => nodeCount))],
    clients: 1,
    callers: [...new Set(DAYS.map(({ callers }) => callers))],
    data: 'new and returning visitors, who view pages, log in and order; five segments',
    warmUp: `whole rounds, ${warmUpText(steady)}`,
    duration:
      `rounds of ${DAYS.map(({ visits }) => visits[name]).join(', ')} visits in the order of the rows, ` +
      'until the segments are up to date, alternating with the peer',
    repetitions,
    seed: SEED,
  }),

  async run(run) {
    const skipped = run.peers.flatMap((peer) => whyNotHere(peer) ?? []);
    const hasPeer = run.peers.includes(postgresql) && skipped.length === 0;
    const figures: ComparedFigure[] = [];
    for (const day of DAYS) {
      const rows = await withRingfoldShop(day, run.scale, (ringfold) =>
        hasPeer && day.nodeCount === 1
          ? withPostgresqlShop(day, (peer) => measure(day, [ringfold, peer], run))
          : measure(day, [ringfold], run),
      );
      figures.push(...rows);
    }
    return { comparison: { figures, skipped } };
  },
};

/** The first shop is Ringfold. */
async function measure(day: Day, shops: readonly Shop[], { scale, note }: Run): Promise<ComparedFigure[]> {
  const visits = new Visits();
  const playRound = async (title: string) => {
    const planned = visits.nextRound(day.visits[scale.name]);
    const samples: Sample[] = [];
    for (const shop of shops) {
      note(`${day.scenario}: ${shop.system}, ${title}`);
      samples.push(await sampleOf(shop, planned, day.callers));
      await shop.maintain?.();
    }
    return samples;
  };
  const warmUps = await warmUpTogether(() => playRound('warm-up'), scale.comparison.steady);
  const rounds: Sample[][] = [];
  while (rounds.length < scale.repetitions) rounds.push(await playRound(`round ${rounds.length + 1}`));
  const series = shops.map(({ system, how }, at) => ({
    system,
    how,
    samples: rounds.map((samples) => samples[at]!),
    warmUps: [warmUps[at]!],
  }));
  for (const shop of shops) await visits.check(shop);
  return figuresOf(day.scenario, day.callers, series);
}

async function sampleOf(shop: Shop, visits: readonly Visit[], callers: number): Promise<Sample> {
  const calls = visits.flat().length;
  const endSample = startSample(shop.pids);
  await shop.withSegments(() =>
    closedLoop(callers, visits.length, async (at) => {
      for (const call of visits[at]!) await call(shop);
    }),
  );
  return endSample(calls);
}
