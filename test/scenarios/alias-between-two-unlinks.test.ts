import { expect, test } from 'vitest';
import { builtInModel } from '../../src/core/shop/built-in-model.js';
import { peopleOf } from '../support/people.js';
import { trackerOn } from '../support/tracker.js';
import { Cluster } from './support/cluster.js';

const SERVER_KEY = { name: 'shop', isBrowser: false, key: '', digest: '', rate: 1000, createdAtMs: 0 };

test('an alias does not undo an unlink while another path still joins the two customers', async () => {
  const cluster = new Cluster({ model: builtInModel });
  const [a] = await cluster.start('a');
  const { identify, link, person, unlink } = peopleOf(() => a.node.store);
  const tracker = trackerOn(a.node, { clock: a.clock });
  const alias = { messageId: 'alias', userId: 'ada', previousId: 'bob' };
  for (const customerId of ['ada', 'bob', 'cyd']) await cluster.run(identify({ customerId }));
  await cluster.run(tracker.track(SERVER_KEY, 'alias', alias));
  await cluster.run(link('ada', 'cyd'));
  await cluster.run(link('cyd', 'bob'));

  const first = await cluster.run(unlink('ada', 'bob'));
  expect(first).toMatchObject({ isChanged: true, remainingPath: ['ada', 'cyd', 'bob'] });
  const rejections = await cluster.run(tracker.track(SERVER_KEY, 'alias', alias));
  expect(rejections.size, 'the two are still one person').toBe(0);
  await cluster.run(unlink('cyd', 'bob'));

  expect((await cluster.run(person('bob'))).ids).toEqual(['bob']);
});
