import { createHook } from 'node:async_hooks';
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { AppendResult } from '../../../src/core/customer-store.js';
import type { RingfoldNode } from '../../../src/service/node.js';
import { anyCall, openTestNode } from '../../support/open-node.js';
import {
  anAppend,
  anEvent,
  anOrder,
  aRemove,
  aWrite,
  eventsOf,
  orderIdsOf,
} from '../../support/store-requests.js';
import { untilOrdersAreIndexed } from '../../support/until-orders-are-indexed.js';

let node: RingfoldNode;
beforeEach(async () => {
  node = await openTestNode({ settings: { partitions: 1 } });
  await node.store.append(anAppend('first', [anOrder('first')]), anyCall);
});
afterEach(() => node.close());

const order = (customerId: string, orderId: string) => anAppend(customerId, [anOrder(orderId)]);

it('writes that start together keep their order, whatever their kind', async () => {
  const { store } = node;
  await Promise.all([
    store.append(order('ada', 'removed'), anyCall),
    store.remove(aRemove('ada'), anyCall),
    store.write({ ...aWrite('ada', [{ name: 'cart', value: 1 }]), streams: [order('ada', 'a')] }, anyCall),
    store.append(order('ada', 'b'), anyCall),
  ]);
  expect(orderIdsOf(await eventsOf(store, 'ada'))).toEqual(['a', 'b']);
});

it('each write of a run fails by itself', async () => {
  const { store } = node;
  const outcomes = await Promise.allSettled([
    store.append(order('ada', 'a'), anyCall),
    store.append(anAppend('ada', [anEvent('order-placed', {})]), anyCall),
    store.append({ ...order('ada', 'conflict'), expected: { kind: 'no_stream' } }, anyCall),
    store.append(order('ada', 'late'), { ...anyCall, deadlineMs: -1 }),
    store.append(order('ada', 'unwanted'), { ...anyCall, isCancelled: true }),
    store.append(order('ada', 'b'), anyCall),
  ]);
  expect(
    outcomes.map((one) => (one.status === 'fulfilled' ? one.value.lastRevision : one.reason.code)),
  ).toEqual([0, 'INVALID_EVENT', 'REVISION_CONFLICT', 'DEADLINE_EXCEEDED', 'CANCELLED', 1]);
});

it('a run of appends needs fewer promises than it has appends', async () => {
  const COUNT = 500;
  await untilOrdersAreIndexed(node);
  const { submit } = node.dispatcher({ access: undefined, meters: undefined });
  const results: AppendResult[] = [];
  let promiseCount = 0;
  const hook = createHook({ init: (_, type) => void (type === 'PROMISE' && promiseCount++) }).enable();
  await new Promise<void>((done, reject) => {
    const resolve = (result: AppendResult) => results.push(result) === COUNT && done();
    for (let at = 0; at < COUNT; at++) submit.append(order('ada', `${at}`), anyCall, { resolve, reject });
  }).finally(() => hook.disable());
  expect(results.map(({ firstRevision }) => firstRevision)).toEqual([...results.keys()]);
  expect(promiseCount).toBeLessThan(COUNT);
});
