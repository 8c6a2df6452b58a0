import { expect, test } from 'vitest';
import { decodeBackupStep } from '../../src/codec/backup-step.js';
import { anyCall } from '../support/open-node.js';
import { anAppend, anOrder } from '../support/store-requests.js';
import { Cluster } from './support/cluster.js';
import type { Sent } from './support/network.js';
import type { StoryNode } from './support/story-node.js';

function opensMoment({ request }: Sent): boolean {
  const isStep = request?.kind === 'customer_call' && request.method === 'BackupStep';
  return isStep && decodeBackupStep(request.request).step === 'open';
}

test('a backup is refused if another node has led a partition since the hold began', async () => {
  const cluster = new Cluster();
  await cluster.start('a', 'b', 'c');
  const [leader, other, director] = (await cluster.placement()) as [StoryNode, StoryNode, StoryNode];
  const { clusterId } = await cluster.run(director.node.admin.describeCluster());

  // The leader holds back the writes of its consumers. The next step of the backup is delayed.
  const opening = cluster.network.hold(opensMoment);
  const backup = director.node.admin.backups.begin({ clusterId, fromHash: 0 }, anyCall);
  const outcome = backup.catch((error: unknown) => error);
  await cluster.until('the leader is asked to open the moment', () => opening.hasCaught);

  // Meanwhile another node leads, which holds nothing back. Then the first one leads again.
  for (const { id } of [other, leader]) {
    await cluster.run(director.node.admin.transferLeader(0, id, anyCall));
    await cluster.eventually(
      `${id} leads`,
      async () => (await cluster.partition(0, leader)).leaderNodeId === id,
    );
  }
  await cluster.run(leader.node.store.append(anAppend('ida', [anOrder('1')]), anyCall));
  opening.end();

  expect(await cluster.run(outcome)).toMatchObject({
    code: 'UNAVAILABLE',
    message: expect.stringContaining('partition 0 changed its leader or its range'),
  });
});
