/** The job evaluates a person only when an event can change a condition. */
import { expect, it, onTestFinished } from 'vitest';
import type { Condition } from '../../../src/client/index.js';
import { countersOf } from '../../support/counters.js';
import { TrackedShop } from '../../support/tracked-shop.js';

const VIEWED = { did: 'page', aggregate: 'activity', within: '30d' };

async function openShop(condition: Condition) {
  const shop = await TrackedShop.start();
  onTestFinished(() => shop.close());
  const { client } = shop;
  await client.segments.define('some', condition);
  const { during } = countersOf(shop);
  /** Returns the evaluations that the work has caused, and the size of the segment. */
  const after = async (work: () => Promise<unknown>) => [
    (await during(work)).evaluations,
    (await client.segments.get('some')).count,
  ];
  const view = (customerId: string, path = '/') =>
    after(() => client.append(customerId, { type: 'page', data: { path } }, { aggregate: 'activity' }));
  await during(async () => undefined);
  return { client, after, view };
}

it('evaluates the first view and the one that reaches the bound, and does not evaluate after its own append', async () => {
  const { view } = await openShop({ ...VIEWED, gte: 4 });
  const results = [];
  for (let count = 0; count < 6; count++) results.push(await view('ana'));
  expect(results).toEqual([
    [1, 0],
    [0, 0],
    [0, 0],
    [1, 1],
    [0, 1],
    [0, 1],
  ]);
});

it('does not look at a person for an event that no condition matches', async () => {
  const { view } = await openShop({ ...VIEWED, where: { path: '/cart' } });
  expect([await view('ana'), await view('ana', '/cart')]).toEqual([
    [0, 0],
    [1, 1],
  ]);
});

it("counts the views of all of a person's customers together, until they are unlinked", async () => {
  const { client, after, view } = await openShop({ ...VIEWED, gte: 4 });
  for (const id of ['ana', 'ben']) await view(id);
  await after(() => client.link('ana', 'ben'));
  expect([await view('ana'), await view('ben')]).toEqual([
    [0, 0],
    [1, 1],
  ]);
  expect((await after(() => client.unlink('ana', 'ben')))[1]).toBe(0);
  expect([await view('ben'), await view('ben')]).toEqual([
    [0, 0],
    [1, 1],
  ]);
});

it('forgets what it has counted when an event is redacted', async () => {
  const { client, after, view } = await openShop({ ...VIEWED, where: { path: '/cart' } });
  await view('ana', '/cart');
  expect(await after(() => client.redact('ana', 0, 'path', { aggregate: 'activity' }))).toEqual([1, 0]);
  expect(await view('ana', '/cart')).toEqual([1, 1]);
});
