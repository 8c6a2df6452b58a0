/** A person's segments while some of them cannot be evaluated. */
import { afterEach, beforeEach, expect, it } from 'vitest';
import { NO_RIGHTS } from '../../src/core/access/account.js';
import { Caller } from '../../src/core/access/caller.js';
import { createModel, customer, defineAggregate, type Model, z } from '../../src/core/model/index.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { anyCall } from '../support/open-node.js';
import { peopleOf } from '../support/people.js';
import { aScore, atLeast, scoreModel } from '../support/score-model.js';
import { listsOf, movableClock, segmentsOf } from '../support/segments.js';
import { anEvent } from '../support/store-requests.js';
import { type Database, newDatabase, openNode } from './engine.js';

const RENAMED = scoreModel(2, { field: 'points' });
const WITHOUT_GAME = createModel([customer]);
const CONSENT = { consent: 'news' };
const SCORED = { did: 'scored', aggregate: 'game', where: { amount: 10 } };

function throwingModel(type: string) {
  const fold = (): { score: number } => {
    throw new Error('a bug');
  };
  const events = { [type]: { schema: z.object({ amount: z.number() }), fold } };
  const game = defineAggregate({ type: 'game', stateVersion: 2, merge: true, initial: { score: 0 }, events });
  return createModel([customer, game]);
}

const clock = movableClock();
let node: RingfoldNode;
let database: Database;

async function start(model: Model) {
  node = await openNode({ database, clock, model });
  await node.start({ client: 'node:1', control: 'node:2' });
}

async function restart(model: Model) {
  await node.close();
  await start(model);
}

beforeEach(() => {
  database = newDatabase();
  return start(scoreModel(1));
});
afterEach(() => node.close());

const store = () => node.store;
const { append, link, identify } = peopleOf(store);
const { define, why, changes } = segmentsOf(store);
const { settled, built } = listsOf(store, () => clock);
const score = (id: string, amount: number) => node.store.append(aScore(id, amount), anyCall);
const agree = (id: string) => append(id, anEvent('consent-given', { purpose: 'news' }));
const withdraw = (id: string) => append(id, anEvent('consent-withdrawn', { purpose: 'news' }));

async function answer(customerId: string, viewer?: Caller) {
  const { names, staleSegments } = await node.ownCalls.getPersonSegments({ customerId, viewer }, anyCall);
  return { names, stale: staleSegments };
}

it.each([
  { cause: 'a renamed field', model: RENAMED, high: atLeast(10) },
  { cause: 'a removed aggregate', model: WITHOUT_GAME, high: atLeast(10) },
  { cause: 'a removed event', model: throwingModel('won'), high: SCORED },
  { cause: 'an unreadable stream', model: throwingModel('won'), high: atLeast(10) },
  { cause: 'a fold that throws', model: throwingModel('scored'), high: atLeast(10), code: 'FOLD_FAILED' },
])(
  'working conditions decide, or else the record: $cause',
  async ({ model, high, code = 'MODEL_OUTDATED' }) => {
    await Promise.all([score('ana', 10), score('ben', 1), agree('ana'), agree('ben')]);
    await Promise.all([
      define('both', { all: [high, CONSENT] }),
      define('either', { any: [high, CONSENT] }),
      define('not-both', { not: { all: [high, CONSENT] } }),
    ]);
    await built('working', CONSENT);
    await restart(model);

    const stale = ['both', 'not-both'];
    expect(await answer('ana')).toEqual({ names: ['both', 'either', 'working'], stale });
    expect(await answer('ben')).toEqual({ names: ['either', 'not-both', 'working'], stale });
    expect(await answer('nobody')).toEqual({ names: [], stale: [] });
    await withdraw('ana');
    expect(await answer('ana')).toEqual({ names: ['either', 'not-both'], stale: ['either'] });
    await expect(why('both', 'ana')).rejects.toMatchObject({ code });
    await settled('working');
    expect(await changes('ana')).toContain('left working');
  },
);

it('a withdrawal behind a presumed link decides', async () => {
  const email = 'ana@example.com';
  await identify({ customerId: 'ana', email });
  await Promise.all([score(email, 10), agree(email)]);
  await built('both', { all: [atLeast(10), CONSENT] });
  await restart(RENAMED);
  expect(await answer(email)).toEqual({ names: ['both'], stale: ['both'] });
  await withdraw('ana');
  expect(await answer(email)).toEqual({ names: [], stale: [] });
});

it("the record counts without the member's only aggregate, and for linked customers", async () => {
  await agree('ben');
  await score('ana', 10);
  await built('high', atLeast(10));
  await restart(WITHOUT_GAME);
  expect(await answer('ana')).toEqual({ names: ['high'], stale: ['high'] });
  await agree('ana');
  await link('ben', 'ana');
  expect(await answer('ben')).toEqual({ names: ['high'], stale: ['high'] });
});

it("a deleted segment's record does not count for a new one of its name", async () => {
  await score('ana', 10);
  await built('high', atLeast(10));
  await restart(throwingModel('scored'));
  await node.store.deleteSegment({ name: 'high' }, anyCall);
  await define('high', atLeast(20));
  expect(await answer('ana')).toEqual({ names: [], stale: ['high'] });
});

it('a masked account gets no membership that may reveal a masked value', async () => {
  await append('ana', anEvent('registered', { name: 'Ana' }));
  await score('ana', 10);
  await define('named', { any: [atLeast(20), { state: 'profile.name', eq: 'Ana' }] });
  await built('high', atLeast(10));
  await restart(WITHOUT_GAME);
  const viewer = new Caller('agent', { ...NO_RIGHTS, read: ['customer', 'game'], masked: true });
  expect(await answer('ana', viewer)).toEqual({ names: [], stale: ['high'] });
});
