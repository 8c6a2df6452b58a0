/** How long new events gather before their persons are evaluated. */
import { expect, test } from 'vitest';
import { builtInModel } from '../../src/core/shop/built-in-model.js';
import { segmentsOf } from '../support/segments.js';
import { Cluster } from './support/cluster.js';
import { LEAVING, placeOrders, STAYING } from './support/customers.js';

async function orderOn({ isBusy, customerId = 'ada' }: { isBusy: boolean; customerId?: string }) {
  const cluster = new Cluster({ model: builtInModel });
  const [a] = await cluster.start('a');
  const segments = segmentsOf(() => a.node.store);
  await cluster.run(segments.define('buyers', { did: 'order-placed' }));
  await cluster.pass(3000);
  await cluster.run(segments.get('buyers'));
  await cluster.pass(200);
  if (isBusy) Object.assign(a.clock, { idleMs: () => 0 });
  await cluster.run(placeOrders(a, customerId, 'A'));
  const changesAfter = async (durationMs: number) => {
    await cluster.pass(durationMs);
    return await cluster.run(segments.changes(customerId));
  };
  return { cluster, a, segments, changesAfter };
}

test('an idle node evaluates a person at once', async () => {
  const { changesAfter } = await orderOn({ isBusy: false });
  expect(await changesAfter(200)).toEqual(['entered buyers']);
});

test('a busy node waits for a second', async () => {
  const { changesAfter } = await orderOn({ isBusy: true });
  expect(await changesAfter(800)).toEqual([]);
  expect(await changesAfter(400)).toEqual(['entered buyers']);
});

test('a busy node stops waiting when a call asks for the count', async () => {
  const { cluster, segments, changesAfter } = await orderOn({ isBusy: true });
  const segment = segments.get('buyers');
  expect(await changesAfter(200)).toEqual(['entered buyers']);
  expect(await cluster.run(segment)).toMatchObject({ count: 1 });
});

test.each([STAYING[0], LEAVING[0]])(
  'a split during the wait loses no evaluation of %s',
  async (customerId) => {
    const { cluster, a, changesAfter } = await orderOn({ isBusy: true, customerId });
    expect(await changesAfter(100)).toEqual([]);
    await cluster.run(a.node.admin.splitPartition({ partition: 0 }));
    expect(await changesAfter(5000)).toEqual(['entered buyers']);
  },
);
