import { expect, test } from 'vitest';
import { SlotKeys } from '../../src/partition/rows/keys.js';
import { Cluster, replicaOn } from './support/cluster.js';
import { removeAndErase, tracesOf } from './support/customers.js';
import { leaveBehind, SHORT_LOG } from './support/log-entries.js';
import { GROUP, nodesByRole, placeOrder } from './support/steps.js';

const ERASE_WITHIN_MS = 1000;

test('a replica whose switch to a snapshot meets a damaged row is replaced, and the snapshot is cleared', async () => {
  const cluster = new Cluster({ settings: { ...SHORT_LOG, eraseWithinMs: ERASE_WITHIN_MS } });
  await cluster.start('a', 'b', 'c');
  const [leader, follower] = await nodesByRole(cluster);
  const { slot, replicaId } = follower.disk.placeOf(GROUP);
  await placeOrder(cluster, leader, 'ada', 'secret-order');

  // Only the switch reads the row that names a complete copy. The split itself waits for the leader's copy.
  const leadersCopy = leader.disk.holdScans(({ kind }) => kind === 'keepers');
  await cluster.run(leader.node.admin.splitPartition({ partition: 0 }));
  await cluster.until('the leader copies', () => leadersCopy.hasCaught);
  leadersCopy.disarm();
  await cluster.eventually(
    'the follower has a copy',
    () => follower.disk.rows({ kind: 'splitCopy' }).length > 0,
  );
  follower.disk.damage(new SlotKeys(slot).splitCopy());

  const slotsBefore = new Set(follower.disk.rows().map((row) => row.slot));
  await leaveBehind(cluster, { leader, follower }, 'bob');
  await cluster.until('the switch fails', () => follower.hasLogged('fetching a snapshot failed'));
  expect(follower.log.at(-1)).toContain('checksum');
  expect(follower.disk.placeOf(GROUP).slot).toBe(slot);
  const commits = follower.disk.rows({ kind: 'commit' });
  expect(
    commits.filter((row) => !slotsBefore.has(row.slot)),
    'the snapshot is on disk',
  ).toHaveLength(2);

  await cluster.eventually('the follower has caught up', async () => {
    return (await replicaOn(follower))?.appliedIndex === (await replicaOn(leader))?.appliedIndex;
  });
  expect(follower.disk.placeOf(GROUP).replicaId).toBeGreaterThan(replicaId);

  await removeAndErase(cluster, leader, 'ada', ERASE_WITHIN_MS);
  expect(tracesOf('secret-order', follower)).toEqual([]);
});
