import { expect, test } from 'vitest';
import { builtInModel } from '../../src/core/shop/built-in-model.js';
import { anyCall } from '../support/open-node.js';
import { peopleOf } from '../support/people.js';
import { eventsOf } from '../support/store-requests.js';
import { trackerOn } from '../support/tracker.js';
import { Cluster } from './support/cluster.js';

const BROWSER_KEY = { name: 'web', isBrowser: true, key: '', digest: '', rate: 1000, createdAtMs: 0 };

test('a page view that arrives while the removal of its device is written goes to a new customer', async () => {
  const cluster = new Cluster({ model: builtInModel });
  const [{ node, disk, clock }] = await cluster.start('a');
  const { identify, person } = peopleOf(() => node.store);
  const { customerId } = await cluster.run(identify({ anonymous: 'phone' }));

  const write = disk.holdWrites();
  const removal = node.store.remove({ customerId }, anyCall);
  await cluster.until('the removal is applied and not yet durable', () => write.hasCaught);
  const view = { messageId: 'view', anonymousId: 'phone' };
  const tracked = trackerOn(node, { clock }).track(BROWSER_KEY, 'page', view);
  // The tracker goes as far as it can without the disk.
  await cluster.pass(10);
  const meanwhile = await cluster.run(person({ anonymous: 'phone' }));
  expect(meanwhile.ids, 'reads do not show the removal yet').toEqual([customerId]);
  write.end();
  await cluster.run(Promise.all([removal, tracked]));

  expect(await cluster.run(eventsOf(node.store, customerId, { aggregateType: 'activity' }))).toEqual([]);
  expect((await cluster.run(person({ anonymous: 'phone' }, 'activity'))).state).toMatchObject({ events: 1 });
});
