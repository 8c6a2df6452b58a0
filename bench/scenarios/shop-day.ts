import type { ComparedFigure } from '../compare.js';
import { closedLoop, type Scale, SEED, secondsOf, spreadOf } from '../harness.js';
import { whyNotHere } from '../peers/peer.js';
import { postgresql } from '../peers/postgresql.js';
import type { Run, Scenario } from '../scenario.js';
import { withPostgresqlShop } from '../shop-day/postgresql-shop.js';
import { withRingfoldShop } from '../shop-day/ringfold-shop.js';
import type { Shop } from '../shop-day/shop.js';
import { type Visit, Visits } from '../shop-day/visits.js';

/** With this seed, the small size is enough to put somebody in each segment. */
const VISITS: Record<Scale['name'], number> = { full: 3000, small: 40 };
/** Nobody returns in the first round, so it takes a second one to warm up every path. */
const WARM_UP_ROUNDS = 2;
const CALLERS = 64;

/** docs/internals/performance.md describes the method. */
export const shopDayScenario: Scenario = {
  name: 'shop-day',
  about: 'page views, log-ins, orders and reads of persons, with five segments, beside PostgreSQL',
  peers: [postgresql],

  conditions: ({ name, repetitions }) => ({
    nodes: [1],
    clients: 1,
    callers: [CALLERS],
    data: 'new and returning visitors, who view pages, log in and order; five segments',
    warmUp: `${WARM_UP_ROUNDS * VISITS[name]} visits`,
    duration: `${VISITS[name]} visits, until the segments are up to date, alternating with the peer`,
    repetitions,
    seed: SEED,
  }),

  run: (run) =>
    withRingfoldShop(run.scale.comparison.partitions, async (ringfold) => {
      const skipped = run.peers.flatMap((peer) => whyNotHere(peer) ?? []);
      const figures =
        run.peers.includes(postgresql) && skipped.length === 0
          ? await withPostgresqlShop((peer) => measure([ringfold, peer], run))
          : await measure([ringfold], run);
      return { comparison: { figures, skipped } };
    }),
};

/** The first shop is Ringfold. */
async function measure(shops: readonly Shop[], { scale, note }: Run): Promise<ComparedFigure[]> {
  const visits = new Visits();
  const rounds: number[][] = [];
  for (let round = -WARM_UP_ROUNDS; round < scale.repetitions; round++) {
    const planned = visits.nextRound(VISITS[scale.name]);
    const rates: number[] = [];
    for (const shop of shops) {
      note(`${shop.system}, ${round < 0 ? 'warm-up' : `round ${round + 1}`}`);
      rates.push(await rateOf(shop, planned));
      await shop.maintain?.();
    }
    if (round >= 0) rounds.push(rates);
  }
  for (const shop of shops) await visits.check(shop);
  return shops.map(({ system, how }, at) => ({
    scenario: "a shop's day, one node",
    callers: CALLERS,
    system,
    how,
    perSecond: spreadOf(rounds.map((rates) => rates[at]!)),
    ratio: at === 0 ? undefined : spreadOf(rounds.map((rates) => rates[0]! / rates[at]!)),
  }));
}

async function rateOf(shop: Shop, visits: readonly Visit[]): Promise<number> {
  const visitAll = () =>
    closedLoop(CALLERS, visits.length, async (at) => {
      for (const call of visits[at]!) await call(shop);
    });
  return visits.flat().length / (await secondsOf(() => shop.withSegments(visitAll)));
}
