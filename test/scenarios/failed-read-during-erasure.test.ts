import { expect, test } from 'vitest';
import { anyCall } from '../support/open-node.js';
import { anAppend, anOrder, aRemove } from '../support/store-requests.js';
import { Cluster } from './support/cluster.js';
import { tracesOf } from './support/customers.js';

const SECRET = 'a-secret-order';
const ERASE_WITHIN_MS = 1000;

test('an erasure whose read fails is repeated within the promised time', async () => {
  const cluster = new Cluster({ settings: { eraseWithinMs: ERASE_WITHIN_MS } });
  const [a] = await cluster.start('a');
  await cluster.run(a.node.store.append(anAppend('ada', [anOrder(SECRET)]), anyCall));
  await cluster.run(a.node.store.remove(aRemove('ada'), anyCall));

  const failing = a.disk.failReads(({ kind, isScan }) => kind === 'erasure' && isScan);
  await cluster.until('the erasure fails to read its work', () => failing.hasCaught);
  failing.end();
  expect(tracesOf(SECRET, a)).toContain('commit');

  await cluster.eventually('the order is erased', () => tracesOf(SECRET, a).length === 0, ERASE_WITHIN_MS);
});
