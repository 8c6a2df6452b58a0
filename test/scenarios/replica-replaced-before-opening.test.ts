import { expect, test } from 'vitest';
import { replicaOn } from './support/cluster.js';
import {
  CLUSTER_GROUP,
  ERASE_SOON,
  GROUP,
  isSnapshot,
  moveReplica,
  ordersOn,
  startWithLearner,
} from './support/steps.js';

test('a replica that is replaced before it could be opened takes its rows with it', async () => {
  const { cluster, leader, learner, lostAcknowledgements } = await startWithLearner(ERASE_SOON);
  const old = learner.disk.placeOf(GROUP);

  // While its node is away, the replica is removed, and then wanted there again.
  learner.crash();
  lostAcknowledgements.end();
  await cluster.run(moveReplica(leader, { from: learner, to: leader }));
  await cluster.eventually('the replica is removed', async () => {
    const { partitions } = await leader.node.admin.describeCluster();
    return partitions[0]!.replicas.length === 1;
  });
  await cluster.run(moveReplica(leader, { from: leader, to: learner }));

  // The node comes back without a cluster record, so it opens no partition. Nobody reports the removal to it.
  for (const { key } of learner.disk.rows({ kind: 'record' })) learner.disk.damage(key);
  const record = cluster.network.hold((sent) => isSnapshot(sent, CLUSTER_GROUP));
  cluster.network.drop(({ to, group, failure }) => to === learner.id && group === GROUP && !!failure);
  await cluster.run(learner.start());
  await cluster.until('a successor is made', () => learner.disk.placeOf(GROUP).replicaId > old.replicaId);
  expect(await cluster.run(replicaOn(learner))).toBeUndefined();

  record.end();
  await cluster.settle();
  expect(await ordersOn(cluster, learner, 'ada')).toEqual(['first']);
  await cluster.eventually(
    'the old rows are cleared',
    () => learner.disk.rows({ slot: old.slot }).length === 0,
  );
});
