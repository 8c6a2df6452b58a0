import { expect, test } from 'vitest';
import { anyCall } from '../support/open-node.js';
import { Cluster } from './support/cluster.js';
import { GROUP, nodesByRole, placeOrder } from './support/steps.js';

/** A leader announces itself to every node within this time, however large the cluster is. */
const ANNOUNCED_WITHIN_MS = 2000;
const NETWORK_MS = 10;

test('nodes that have missed a change of leader hear of it within two seconds', async () => {
  const cluster = new Cluster();
  await cluster.start('a', 'b', 'c', 'd', 'e', 'f');
  // Without a replica, the others know the leader only from its updates.
  const [first, second, , ...others] = await nodesByRole(cluster);
  const leadersKnown = async () => {
    const known: (string | undefined)[] = [];
    for (const node of others) known.push((await cluster.partition(0, node)).leaderNodeId);
    return known;
  };

  const lost = cluster.network.drop(
    ({ from, group, leaderUpdate }) => from === second.id && group === GROUP && leaderUpdate !== undefined,
  );
  await cluster.run(first.node.admin.transferLeader(0, second.id, anyCall));
  await cluster.until('the update to each node is lost', () =>
    others.every(({ id }) => lost.caught.some(({ to }) => to === id)),
  );
  expect(await leadersKnown()).toEqual([first.id, first.id, first.id]);
  lost.end();

  await cluster.pass(ANNOUNCED_WITHIN_MS + NETWORK_MS);
  expect(await leadersKnown()).toEqual([second.id, second.id, second.id]);
  for (const node of others) await placeOrder(cluster, node, 'ada', `through-${node.id}`);
});
