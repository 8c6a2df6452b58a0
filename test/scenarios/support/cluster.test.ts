import { expect, test } from 'vitest';
import { anyCall } from '../../support/open-node.js';
import { anAppend, anOrder, eventsOf, orderIdsOf } from '../../support/store-requests.js';
import { Cluster } from './cluster.js';

async function crashAndReturn() {
  const cluster = new Cluster({ settings: { partitions: 2 } });
  const [a, b] = await cluster.start('a', 'b', 'c', 'd');
  await cluster.run(a.node.store.append(anAppend('ada', [anOrder('first')]), anyCall));
  b.crash();
  await cluster.run(b.start());
  await cluster.settle();
  const orders = orderIdsOf(await cluster.run(eventsOf(b.node.store, 'ada')));
  return { orders, eventCount: cluster.time.eventCount, rows: cluster.nodes.map(({ disk }) => disk.rows()) };
}

test('a story takes the same course each time', async () => {
  const first = await crashAndReturn();
  expect(first.orders).toEqual(['first']);
  expect(await crashAndReturn()).toEqual(first);
});
