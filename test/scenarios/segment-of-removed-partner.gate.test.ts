// A removal makes a partition evaluate the former partners, which other nodes may own.
import { expect, test } from 'vitest';
import { builtInModel } from '../../src/core/shop/built-in-model.js';
import { anyCall } from '../support/open-node.js';
import { peopleOf } from '../support/people.js';
import { segmentsOf } from '../support/segments.js';
import { anAppend, anOrder, aRemove } from '../support/store-requests.js';
import { Cluster } from './support/cluster.js';

const IDS = ['ada', 'bob', 'cem', 'dee'];

test('a segment goes on after linked customers have parted', async () => {
  const cluster = new Cluster({ model: builtInModel, settings: { partitions: 6 } });
  const [a] = await cluster.start('a', 'b', 'c');
  const { store } = a.node;
  const { identify, link, unlink, removePerson } = peopleOf(() => store);
  const { define, get } = segmentsOf(() => store);
  const expectCount = async (count: number) => {
    const changedAtMs = a.clock.nowMs();
    await cluster.pass(3000);
    const segment = await cluster.run(get('buyers'));
    expect(segment).toMatchObject({ status: 'live', count });
    expect(segment.asOfMs).toBeGreaterThan(changedAtMs);
  };
  await cluster.run(define('buyers', { did: 'order-placed' }));
  for (const id of IDS) {
    await cluster.run(identify({ customerId: id, anonymous: `${id}-phone` }));
    for (const own of [id, `${id}-at-the-till`])
      await cluster.run(store.append(anAppend(own, [anOrder(own)]), anyCall));
    await cluster.run(link(id, `${id}-at-the-till`));
  }
  await expectCount(4);

  await cluster.run(removePerson('ada'));
  await expectCount(3);
  await cluster.run(store.remove(aRemove('bob'), anyCall));
  await expectCount(3);
  for (const id of ['cem', 'dee']) await cluster.run(unlink(id, `${id}-at-the-till`));
  await expectCount(5);
});
