import { expect, it, onTestFinished } from 'vitest';
import type { ProposedEvent } from '../../../src/core/customer-store.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { anyCall, openTestNode } from '../../support/open-node.js';
import { peopleOf } from '../../support/people.js';
import { listsOf, movableClock, segmentsOf } from '../../support/segments.js';
import { anAppend, anEvent, anOrder } from '../../support/store-requests.js';

it('a person with 100,000 events is a member like any other, and a further event does not read them again', async () => {
  const clock = movableClock();
  const node = await openTestNode({ model: builtInModel, clock, settings: { partitions: 1 } });
  onTestFinished(() => node.close());
  await node.start({ client: 'node:1', control: 'node:2' });
  const store = () => node.store;
  const { append, link } = peopleOf(store);
  const { of, members, changes } = segmentsOf(store);
  const { built, settled } = listsOf(store, () => clock);
  const views = Array.from({ length: 1000 }, () => anEvent('page', {}));
  const view = (events: ProposedEvent[]) =>
    node.store.append(anAppend('phone', events, { aggregateType: 'activity' }), anyCall);
  for (let count = 0; count < 100; count++) await view(views);
  for (const id of ['ana', 'ben']) await append(id, anOrder(id));
  await link('ana', 'phone');
  const viewed = (bound: object) => ({
    all: [{ did: 'order-placed' }, { did: 'page', aggregate: 'activity', ...bound }],
  });
  await built('exact', viewed({ eq: 100_000 }));
  expect([await members('exact'), await of('ana')]).toEqual([['ana+phone'], ['exact']]);

  const { read } = node.ownCalls;
  let eventCount = 0;
  const counted: typeof read = async function* (request, context) {
    for await (const batch of read(request, context)) {
      if (request.aggregateType === 'activity') eventCount += batch.events.length;
      yield batch;
    }
  };
  Object.assign(node.ownCalls, { read: counted });
  await view(views.slice(0, 1));
  await settled('exact');
  expect([await members('exact'), await of('ana')]).toEqual([[], []]);
  expect([await changes('ana'), await changes('phone')].flat()).toEqual([
    'backfill-entered exact: definition',
    'left exact',
  ]);
  expect(eventCount).toBeLessThan(100);
});
