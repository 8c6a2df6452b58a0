import { expect, test } from 'vitest';
import { Cluster } from './support/cluster.js';
import {
  ERASE_SOON,
  GROUP,
  hasEvents,
  hasNoReplica,
  moveReplica,
  nodesByRole,
  placeOrder,
} from './support/steps.js';

test('a replica that stopped amid the switch to a snapshot takes the snapshot with it when it is removed', async () => {
  const cluster = new Cluster({ settings: { replicationFactor: 1, ...ERASE_SOON } });
  await cluster.start('a', 'b');
  const [leader, spare] = await nodesByRole(cluster);
  await placeOrder(cluster, leader, 'ada', 'first');

  // The disk says that the snapshot is in use, but the replica cannot read it and stops in its old slot.
  const failedReads = spare.disk.failReads(({ kind }) => kind === 'replicaState' && hasEvents(spare));
  await cluster.run(moveReplica(leader, { from: leader, to: spare }));
  await cluster.until('the new replica has stopped', () => spare.hasLogged('a replica has stopped'));
  const { slot } = spare.disk.placeOf(GROUP);
  expect(failedReads.caught).toMatchObject([{ slot }]);

  await cluster.run(moveReplica(leader, { from: spare, to: leader }));
  await cluster.eventually('the replica is removed', () => hasNoReplica(spare));
  failedReads.end();
  await cluster.eventually('the snapshot is cleared', () => spare.disk.rows({ slot }).length === 0);
});
