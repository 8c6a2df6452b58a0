import { expect, it } from 'vitest';
import { sleep } from '../../src/ports/clock.js';
import { latestEvents } from '../../src/service/subscribe/latest-events.js';
import { MemoryCluster } from '../support/memory-cluster.js';
import { anyCall } from '../support/open-node.js';
import { anAppend, anOrder, orderIdsOf } from '../support/store-requests.js';

const APPENDS = 30;
const LATEST = { aggregateTypes: [], eventTypes: [], matches: () => true, limit: 20, sizeBytesMax: 1e6 };

it('lists the same latest events at every node, also after a split', async () => {
  await using cluster = await MemoryCluster.start({ nodes: 3, settings: { replicationFactor: 1 } });
  const { node: first } = cluster.nodes[0]!;
  const orderIds = Array.from({ length: APPENDS }, (_, at) => `order-${at}`);
  for (const [at, id] of orderIds.entries()) {
    if (at === APPENDS / 2)
      await cluster.patiently(() => first.admin.splitPartition({ partition: 0, atHash: undefined }));
    await sleep(cluster.clock, 1);
    await cluster.patiently(() => first.store.append(anAppend(`c${at}`, [anOrder(id)]), anyCall));
  }
  await cluster.settled();
  for (const { node, clock } of cluster.nodes) {
    const { events, isComplete } = await cluster.patiently(() =>
      latestEvents(node.store, clock, LATEST, anyCall),
    );
    expect([orderIdsOf(events), isComplete]).toEqual([orderIds.slice(-LATEST.limit).reverse(), true]);
  }
});
