/** A node that wakes keeps the earlier time for a moment. Its leases must end all the same. */
import { expect, it } from 'vitest';
import { anyCall } from '../support/open-node.js';
import { aGet } from '../support/store-requests.js';
import { DAY_MS, startWithValue } from './support/clocks.js';
import { letViewsRest, placeOrder } from './support/steps.js';

it('a read lease ends in a sleep', async () => {
  const { cluster, leader, errorDays } = await startWithValue();
  await placeOrder(cluster, leader, 'ada', 'first');
  await letViewsRest(cluster);
  const lookUp = () => leader.node.store.get(aGet('ada'), anyCall);
  await cluster.run(lookUp());
  expect(lookUp()).not.toBeInstanceOf(Promise);

  leader.setClock(DAY_MS);
  const afterSleep = lookUp();
  expect(afterSleep).toBeInstanceOf(Promise);
  expect(errorDays(leader)).toBe(0);
  await cluster.run(afterSleep);
});

it("the lease on the segments' definitions ends in a sleep", async () => {
  const { cluster, leader, second, errorDays } = await startWithValue();
  await placeOrder(cluster, leader, 'ada', 'first');
  const calls = cluster.network.watch(({ from, request }) => from === second.id && request !== undefined);
  const callsForAnswer = async () => {
    calls.length = 0;
    await cluster.run(second.node.store.getPersonSegments({ customerId: 'ada' }, anyCall));
    return calls.length;
  };
  await callsForAnswer();
  const underLease = await callsForAnswer();

  second.setClock(DAY_MS);
  expect(await callsForAnswer()).toBe(underLease + 1);
  expect(errorDays(second)).toBe(0);
});
