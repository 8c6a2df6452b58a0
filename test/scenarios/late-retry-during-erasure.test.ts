import { expect, test } from 'vitest';
import { anyCall } from '../support/open-node.js';
import { anAppend, anOrder, appendIdOf, aRemove } from '../support/store-requests.js';
import { Cluster } from './support/cluster.js';
import { tracesOf } from './support/customers.js';
import { ERASE_SOON, nodesByRole } from './support/steps.js';

const SECRET = 'a-secret-order';

test('a late retry that enters the log during an erasure is erased as well', async () => {
  // A partition with a single replica keeps no log.
  const cluster = new Cluster({ settings: ERASE_SOON });
  await cluster.start('a', 'b');
  const [leader] = await nodesByRole(cluster);
  const { disk, node } = leader;
  const append = anAppend('ada', [anOrder(SECRET)], { appendId: appendIdOf(1) });
  const first = await cluster.run(node.store.append(append, anyCall));

  // An erasure ends its work on the files with an empty range.
  const lastStep = disk.holdCompactions(({ start, end }) => Buffer.compare(start, end) === 0);
  await cluster.run(node.store.remove(aRemove('ada'), anyCall));
  await cluster.until('the erasure has cleared the log for the last time', () => lastStep.hasCaught);

  const retry = node.store.append(append, anyCall);
  expect(await cluster.run(retry)).toMatchObject({ firstRevision: first.firstRevision });
  expect(tracesOf(SECRET, leader), 'the retry is in the log').toContain('entry');
  expect(disk.rows({ kind: 'erasure' }), 'the first erasure is still under way').toHaveLength(1);

  // Applied rows are written lazily. The retry's row must be on disk when the first erasure ends.
  await cluster.pass(2000);
  lastStep.end();
  await cluster.eventually('no disk has the removed order', () =>
    cluster.nodes.every((one) => tracesOf(SECRET, one).length === 0),
  );
});
