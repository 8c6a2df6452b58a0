import { expect, test } from 'vitest';
import { anyCall } from '../support/open-node.js';
import { anAppend, anOrder } from '../support/store-requests.js';
import { Cluster, replicaOn } from './support/cluster.js';
import { placeOrders } from './support/customers.js';
import { GROUP, moveReplica, nodesByRole } from './support/steps.js';

test('a learner that no leader has written to passes appends on', async () => {
  const cluster = new Cluster();
  await cluster.start('a', 'b', 'c', 'd');
  const [leader, follower, , target] = await nodesByRole(cluster);

  // The leader's first message makes the replica. No other follows, as when the addition is undone.
  let messageCount = 0;
  cluster.network.drop(
    ({ to, group, message }) =>
      to === target.id && group === GROUP && message !== undefined && ++messageCount > 1,
  );
  await cluster.run(moveReplica(leader, { from: follower, to: target }));
  await cluster.eventually('the node has a replica', async () => (await replicaOn(target)) !== undefined);

  const answer = await cluster.run(placeOrders(target, 'ada', 'first').catch(String));
  expect(answer).toMatchObject({ firstRevision: 0 });
  // A client that routes its own calls is sent on, instead of waiting here for an election.
  const direct = target.node.store.append(anAppend('ada', [anOrder('second')]), {
    ...anyCall,
    isForOwner: true,
  });
  expect(await cluster.run(direct.catch((error) => error))).toMatchObject({ code: 'NOT_OWNER' });
  expect(await cluster.run(replicaOn(target)), 'it has heard no leader').toMatchObject({
    term: 0,
    appliedIndex: 0,
  });
});
