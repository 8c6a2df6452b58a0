import { expect, it, vi } from 'vitest';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { listsOf, segmentsOf } from '../../support/segments.js';
import { anOrder } from '../../support/store-requests.js';
import { openFeatureNode } from '../feature-node.js';

const DEVICE_COUNT = 100;

it("a person's devices share its evaluations", async () => {
  const { node, clock, append, identify } = await openFeatureNode(builtInModel);
  await node.start({ client: 'node:1', control: 'node:2' });
  await append('ana', anOrder('1'));
  const deviceIds: string[] = [];
  for (let at = 0; at < DEVICE_COUNT; at++) {
    deviceIds.push((await identify({ anonymous: `phone-${at}` })).customerId);
    await identify({ customerId: 'ana', anonymous: `phone-${at}` });
  }
  const { built, settled } = listsOf(
    () => node.store,
    () => clock,
  );
  const reads = vi.spyOn(node, 'readCustomer');
  expect((await built('buyers', { state: 'orders.placed', eq: 1 })).count).toBe(1);
  await settled('buyers');
  // One evaluation for each device would read each device that often.
  expect(reads.mock.calls.length).toBeLessThan(DEVICE_COUNT ** 2 / 2);

  await append(deviceIds[0]!, anOrder('2'));
  await settled('buyers');
  expect(await segmentsOf(() => node.store).changes('ana')).toEqual([
    'backfill-entered buyers: definition',
    'left buyers',
  ]);
});
