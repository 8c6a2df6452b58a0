import { expect, test } from 'vitest';
import { Cluster } from './support/cluster.js';
import { discardedSlots, GROUP, hasEvents, isSnapshot, ordersOn, placeOrder } from './support/steps.js';

test('clearing spares a slot that is switched on while an earlier slot is being cleared', async () => {
  const cluster = new Cluster();
  const [a] = await cluster.start('a');
  await placeOrder(cluster, a, 'ada', 'first');

  // A new node's first copy of the partition breaks off, and leaves a slot to be cleared.
  const b = cluster.add('b', { settings: { eraseWithinMs: 10_000 } });
  const brokenCopy = cluster.network.drop((sent) => isSnapshot(sent) && sent.answerNumber === 1);
  await cluster.run(b.start());
  await cluster.until('the first copy breaks off', () => brokenCopy.hasCaught);
  brokenCopy.end();
  const brokenSlot = discardedSlots(b).at(-1);

  // The second copy is on its way when clearing begins.
  const secondCopy = cluster.network.hold((sent) => isSnapshot(sent) && sent.answerNumber === 1);
  const clearing = b.disk.holdScans(({ slot }) => slot === brokenSlot);
  await cluster.until('the second copy is on its way', () => secondCopy.hasCaught);
  const filledSlot = discardedSlots(b).at(-1)!;
  expect(filledSlot).not.toBe(brokenSlot);
  expect(clearing.hasCaught).toBe(false);
  await cluster.until('the slot of the first copy is being cleared', () => clearing.hasCaught);

  secondCopy.end();
  await cluster.until('the second copy is switched on', () => b.disk.placeOf(GROUP).slot === filledSlot);
  expect(hasEvents(b)).toBe(true);

  clearing.end();
  await cluster.eventually('clearing has ended', () => discardedSlots(b).length === 0);
  expect(hasEvents(b)).toBe(true);
  expect(await ordersOn(cluster, b, 'ada')).toEqual(['first']);
});
