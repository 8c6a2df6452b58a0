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

/** docs/internals/performance.md describes the method. */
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
