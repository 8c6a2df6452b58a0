/**
 * A person's segments while some of them cannot be evaluated.
 *
 * A segment that cannot be evaluated for a person is stale, unless the conditions that still work decide. `not` around a
 * failed condition has failed too. The person's names have no stale segment, whatever the recorded membership.
 */
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest';
import { NO_RIGHTS } from '../../../src/core/access/account.js';
import { Caller } from '../../../src/core/access/caller.js';
import { createModel, customer, defineAggregate, type Model, z } from '../../../src/core/model/index.js';
import { SEGMENT_LIMITS } from '../../../src/features/segments/limits.js';
import type { RingfoldNode } from '../../../src/service/node.js';
import { anyCall } from '../../support/open-node.js';
import { peopleOf } from '../../support/people.js';
import { aScore, atLeast, scoreModel } from '../../support/score-model.js';
import { listsOf, movableClock, segmentsOf } from '../../support/segments.js';
import { anAppend, anEvent, anOrder } from '../../support/store-requests.js';
import { type Database, newDatabase, openShopNode } from '../engine.js';

const RENAMED = scoreModel(2, { field: 'points' });
const WITHOUT_GAME = createModel([customer]);
const CONSENT = { consent: 'news' };
const SCORED = { did: 'scored', aggregate: 'game', where: { amount: 10 } };

function buggyFold(): never {
  throw new Error('a bug');
}

function extendedModel(stateVersion: number, type: string, fold = <State>(state: State) => state) {
  const events = { [type]: { schema: z.object({}), fold } };
  return createModel([customer.extend({ stateVersion, initial: { stars: 0 }, events })]);
}

function throwingModel(type: string) {
  const events = { [type]: { schema: z.object({ amount: z.number() }), fold: buggyFold } };
  const game = defineAggregate({ type: 'game', stateVersion: 2, merge: true, initial: { score: 0 }, events });
  return createModel([customer, game]);
}

const clock = movableClock();
let node: RingfoldNode;
let database: Database;

async function start(model: Model) {
  node = await openShopNode({ database, clock, model });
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
  'the conditions that still work decide, or else the segment is stale: $cause',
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
    expect(await answer('ana')).toEqual({ names: ['either', 'working'], stale });
    expect(await answer('ben')).toEqual({ names: ['either', 'working'], stale });
    expect(await answer('nobody')).toEqual({ names: [], stale: [] });
    await withdraw('ana');
    expect(await answer('ana')).toEqual({ names: ['not-both'], stale: ['either'] });
    await expect(why('both', 'ana')).rejects.toMatchObject({ code });
    await settled('working');
    expect(await changes('ana')).toContain('left working');
  },
);

it.each([
  { cause: 'throws', model: extendedModel(2, 'rated', buggyFold) },
  { cause: 'has lost an event', model: extendedModel(2, 'ranked') },
])("a withdrawal decides although the customer's extension $cause", async ({ model }) => {
  await restart(extendedModel(1, 'rated'));
  await Promise.all(['ana', 'ben', 'ben-2'].map(agree));
  await link('ben', 'ben-2');
  for (const id of ['ana', 'ben']) await append(id, anEvent('rated', {}));
  await define('both', { all: [{ state: 'stars', lt: 1 }, CONSENT] });
  await built('news', CONSENT);
  await restart(model);

  for (const [id, withdrawingId] of Object.entries({ ana: 'ana', ben: 'ben-2' })) {
    const before = await answer(id);
    await withdraw(withdrawingId);
    expect(await answer(id)).toEqual({ names: [], stale: [] });
    expect(before).toEqual({ names: ['news'], stale: ['both'] });
  }
});

it('a condition that reads too many events leaves some for the others', async () => {
  const { readEventsMax } = SEGMENT_LIMITS;
  onTestFinished(() => void Object.assign(SEGMENT_LIMITS, { readEventsMax }));
  Object.assign(SEGMENT_LIMITS, { readEventsMax: 300 });
  const scores = Array.from({ length: 900 }, () => anEvent('scored', { amount: 1 }));
  await node.store.append(anAppend('ana', scores, { aggregateType: 'game' }), anyCall);
  await append('ana', anOrder('1'));
  await define('a-heavy', SCORED);
  await define('b-decided', { all: [SCORED, { did: 'tagged' }] });
  await built('c-light', { did: 'order-placed' });
  expect(await changes('ana')).toEqual([expect.stringContaining('entered c-light')]);
  expect(await answer('ana')).toEqual({ names: ['c-light'], stale: ['a-heavy'] });
});

it('a withdrawal behind a presumed link decides', async () => {
  const email = 'ana@example.com';
  await identify({ customerId: 'ana', email });
  await Promise.all([score(email, 10), agree(email)]);
  await built('both', { all: [atLeast(10), CONSENT] });
  await restart(RENAMED);
  expect(await answer(email)).toEqual({ names: [], stale: ['both'] });
  await withdraw('ana');
  expect(await answer(email)).toEqual({ names: [], stale: [] });
});

it('a segment is stale for a member whose only aggregate the model has lost, and for linked customers', async () => {
  await agree('ben');
  await score('ana', 10);
  await built('high', atLeast(10));
  await restart(WITHOUT_GAME);
  expect(await answer('ana')).toEqual({ names: [], stale: ['high'] });
  await agree('ana');
  await link('ben', 'ana');
  expect(await answer('ben')).toEqual({ names: [], stale: ['high'] });
});

it('a masked account gets no stale segment that names a masked value', async () => {
  await append('ana', anEvent('registered', { name: 'Ana' }));
  await score('ana', 10);
  await define('named', { any: [atLeast(20), { state: 'profile.name', eq: 'Ana' }] });
  await built('high', atLeast(10));
  await restart(WITHOUT_GAME);
  const viewer = new Caller('agent', { ...NO_RIGHTS, read: ['customer', 'game'], masked: true });
  expect(await answer('ana', viewer)).toEqual({ names: [], stale: ['high'] });
});
