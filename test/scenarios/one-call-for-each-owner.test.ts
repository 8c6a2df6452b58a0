// A person's customers lie on three nodes, and nothing has changed since the last call.
import { expect, test, vi } from 'vitest';
import { customerHash } from '../../src/core/hash.js';
import { createModel, customer, defineAggregate, z } from '../../src/core/model/index.js';
import { anyCall } from '../support/open-node.js';
import { peopleOf } from '../support/people.js';
import { segmentsOf } from '../support/segments.js';
import { anAppend, anEvent, anOrder } from '../support/store-requests.js';
import { Cluster } from './support/cluster.js';

test('a repeated person with segments and orders makes one call to each owner, and folds nothing', async () => {
  const fold = vi.fn(({ count }: { count: number }) => ({ count: count + 1 }));
  const events = { seen: { schema: z.object({}), fold } };
  const visits = defineAggregate({
    type: 'visits',
    stateVersion: 1,
    initial: { count: 0 },
    merge: true,
    events,
  });
  const cluster = new Cluster({ model: createModel([customer, visits]), settings: { partitions: 6 } });
  const [{ node }] = await cluster.start('a', 'b', 'c');
  await cluster.settle();
  const { store, engine } = node;
  const ownerOf = (id: string) => engine.ownership.ownerOf(node.map.numberOf(customerHash('', id)));
  const candidates = Array.from({ length: 50 }, (_, at) => `c-${at}`);
  const ids = ['a', 'b', 'c'].map((nodeId) => candidates.find((id) => ownerOf(id) === nodeId)!);
  const { identify, link } = peopleOf(() => store);
  for (const id of ids) {
    await cluster.run(store.append(anAppend(id, [anOrder(id, 100)]), anyCall));
    await cluster.run(
      store.append(anAppend(id, [anEvent('seen', {})], { aggregateType: 'visits' }), anyCall),
    );
  }
  await cluster.run(identify({ customerId: ids[0]!, email: 'ana@example.com' }));
  for (const id of ids.slice(1)) await cluster.run(link(ids[0]!, id));
  const { define } = segmentsOf(() => store);
  const regular = [
    { netSales: 'USD', gte: 300 },
    { did: 'order-placed' },
    { state: 'count', aggregate: 'visits', eq: 3 },
  ];
  await cluster.run(define('regulars', { all: regular }));
  await cluster.pass(3000);
  const request = {
    person: { who: ids[0]!, aggregateType: 'customer' },
    aggregateTypes: ['visits'],
    withSegments: true,
    orderLimit: 5,
  };
  const reader = { ...anyCall, principal: 'reader' };
  const first = await cluster.run(store.getPersonOverview(request, reader));
  expect(first).toMatchObject({ segments: ['regulars'], orders: { orderCount: 3 } });
  expect(fold).toHaveBeenCalled();

  fold.mockClear();
  const sent = vi.spyOn(engine.peers, 'call');
  const streamed = vi.spyOn(engine.peers, 'stream');
  const readCustomer = vi.spyOn(node, 'readCustomer');
  const storeCalls = (['get', 'read'] as const).map((name) => vi.spyOn(node.ownCalls, name));
  expect(await cluster.run(store.getPersonOverview(request, reader))).toEqual(first);

  const isOfReader = (call: readonly unknown[]) => Object(call.at(-1)).principal === 'reader';
  expect(
    sent.mock.calls
      .filter(isOfReader)
      .map(([nodeId]) => nodeId)
      .sort(),
  ).toEqual(['b', 'c']);
  for (const spy of [streamed, ...storeCalls]) expect(spy.mock.calls.filter(isOfReader)).toEqual([]);
  // The three customers, and the customer that the address could name. The definitions are leased.
  expect(readCustomer.mock.calls.filter(isOfReader).map(([{ streams }]) => streams)).toEqual(
    Array(4).fill([]),
  );
  expect(fold).not.toHaveBeenCalled();
});
