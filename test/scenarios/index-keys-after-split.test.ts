import { expect, test } from 'vitest';
import { openWithoutLog } from '../support/test-storage.js';
import { Cluster } from './support/cluster.js';
import {
  findByEmail,
  LEAVING,
  MODEL_WITH_EMAIL_INDEX,
  register,
  removeAndErase,
  tracesOf,
} from './support/customers.js';
import { carries, indexOfEntry } from './support/log-entries.js';
import { GROUP, nodesByRole } from './support/steps.js';

const CUSTOMER = LEAVING[0]!;
const EMAIL = 'late@example.com';
const ERASE_WITHIN_MS = 1000;

test('index keys that reach the log just after a split do not outlive their customer', async () => {
  // Only a search makes the index count events.
  const settings = { eraseWithinMs: ERASE_WITHIN_MS, deriveIntervalMs: 3_600_000 };
  // The fault needs entries that are rows. Any erasure clears the write-ahead log for all partitions.
  const cluster = new Cluster({ model: MODEL_WITH_EMAIL_INDEX, settings, openStorage: openWithoutLog });
  await cluster.start('a', 'b', 'c');
  const [leader] = await nodesByRole(cluster);
  const { slot } = leader.disk.placeOf(GROUP);
  await cluster.run(findByEmail(leader, EMAIL));
  await cluster.run(register(leader, CUSTOMER, EMAIL));

  // The split is in the leader's log, but not committed, when the index proposes the customer's key.
  const keys = cluster.network.hold((sent) => carries('set', sent));
  const split = cluster.network.hold((sent) => carries('split', sent));
  await cluster.run(leader.node.admin.splitPartition({ partition: 0 }));
  await cluster.until('the leader proposes the split', () => split.hasCaught);
  const search = Promise.allSettled([findByEmail(leader, EMAIL)]);
  await cluster.until('the index proposes the key', () => keys.hasCaught);
  expect(indexOfEntry('set', keys.caught[0]!)).toBeGreaterThan(indexOfEntry('split', split.caught[0]!)!);

  // The old partition clears the customer's rows and its log. Only the entry with the key is left.
  split.end();
  await cluster.eventually(
    'the old partition has cleared all but the uncommitted entry',
    () =>
      tracesOf(EMAIL, leader, slot).join() === 'entry' &&
      !tracesOf(CUSTOMER, leader, slot).includes('customer'),
  );
  // The other replicas finish their clearing too.
  await cluster.pass(ERASE_WITHIN_MS);
  keys.end();
  await cluster.run(search);
  await cluster.settle();

  await removeAndErase(cluster, leader, CUSTOMER, ERASE_WITHIN_MS);
  expect(cluster.nodes.map((node) => tracesOf(EMAIL, node))).toEqual([[], [], []]);
});
