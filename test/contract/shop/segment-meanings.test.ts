import { afterEach, beforeEach, expect, it } from 'vitest';
import { ACTIVITY_STATE_LIMITS } from '../../../src/core/shop/activity.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import type { RingfoldNode } from '../../../src/service/node.js';
import { anyCall } from '../../support/open-node.js';
import { peopleOf } from '../../support/people.js';
import { DAY_MS, listsOf, movableClock, segmentsOf } from '../../support/segments.js';
import { anAppend, anEvent } from '../../support/store-requests.js';
import { type Database, newDatabase, openShopNode } from '../engine.js';

let node: RingfoldNode;
let database: Database;
let clock: ReturnType<typeof movableClock>;
async function start() {
  node = await openShopNode({ database, clock, model: builtInModel });
  await node.start({ client: 'node:1', control: 'node:2' });
}
beforeEach(async () => {
  [database, clock] = [newDatabase(), movableClock()];
  await start();
});
afterEach(() => node.close());

const { append, link } = peopleOf(() => node.store);
const { preview, changes } = segmentsOf(() => node.store);
const { settled, built } = listsOf(
  () => node.store,
  () => clock,
);
const track = async (customerId: string, ...events: ReturnType<typeof anEvent>[]) =>
  await node.store.append(anAppend(customerId, events, { aggregateType: 'activity' }), anyCall);

it('persons enter and leave as a time in a trait or an event draws near and passes, also across a restart', async () => {
  const soon = { gte: 'now', lte: 'now+30d' };
  const booked = { did: 'booked', aggregate: 'activity', where: { due: soon } };
  await built('soon', { any: [{ state: 'profile.traits.due', ...soon }, booked] });
  const due = new Date(clock.nowMs() + 40 * DAY_MS).toISOString();
  await append('ana', anEvent('traits-changed', { traits: { due } }));
  await track('ben', anEvent('booked', { due }));
  expect((await settled('soon')).count).toBe(0);
  clock.jump(11 * DAY_MS);
  expect((await settled('soon')).count).toBe(2);
  await node.close();
  clock.jump(30 * DAY_MS);
  await start();
  expect((await settled('soon')).count).toBe(0);
  for (const id of ['ana', 'ben']) expect(await changes(id)).toEqual(['entered soon', 'left soon']);
});

it("a type of activity that the state has no room for is read from the person's events", async () => {
  const first = Array.from({ length: ACTIVITY_STATE_LIMITS.typesMax }, (_, at) => anEvent(`type-${at}`, {}));
  const matching = async (path: string, eq: number) =>
    (await preview({ state: `types.${path}`, aggregate: 'activity', eq })).matching;
  await track('ana', ...first, anEvent('late', { step: 1 }), anEvent('late', { step: 2 }));
  expect(await matching('late.events', 2)).toBe(1);
  expect(await matching('late.lastData.step', 2)).toBe(1);
  expect(await matching('never.events', 0)).toBe(1);
  await track('ben', anEvent('late', { step: 3 }));
  await link('ana', 'ben');
  expect(await matching('late.events', 3)).toBe(1);
  expect(await matching('late.lastData.step', 3)).toBe(1);
});
