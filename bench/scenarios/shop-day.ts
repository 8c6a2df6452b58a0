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

/**
 * Nobody returns in the first round, so it takes a second one to warm up every path. Two rounds have more calls than
 * the warm-up of the other comparisons must have.
 */
const WARM_UP_ROUNDS = 2;

/** docs/internals/performance.md describes the method. */
export const shopDayScenario: Scenario = {
  name: 'shop-day',
  about: 'page views, log-ins, orders and reads of persons, with five segments, beside PostgreSQL',
  peers: [postgresql],

  conditions: ({ name, repetitions }) => ({
    nodes: [...new Set(DAYS.map(({ nodeCount }) => nodeCount))],
    clients: 1,
    callers: [...new Set(DAYS.map(({ callers }) => callers))],
    data: 'new and returning visitors, who view pages, log in and order; five segments',
    warmUp: `${WARM_UP_ROUNDS} rounds`,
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
  const series = shops.map(({ system, how }) => ({ system, how, samples: [] as Sample[] }));
  for (let round = -WARM_UP_ROUNDS; round < scale.repetitions; round++) {
    const planned = visits.nextRound(day.visits[scale.name]);
    for (const [at, shop] of shops.entries()) {
      note(`${day.scenario}: ${shop.system}, ${round < 0 ? 'warm-up' : `round ${round + 1}`}`);
      const sample = await sampleOf(shop, planned, day.callers);
      if (round >= 0) series[at]!.samples.push(sample);
      await shop.maintain?.();
    }
  }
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
