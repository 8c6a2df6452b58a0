import { once } from 'node:events';
import { getPriority } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { connect, connectAdmin } from '../../../src/client/index.js';
import { startRealNode } from '../../support/real-node.js';
import { spawnRingfold } from '../../support/ringfold-process.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

async function nodeWithCustomer() {
  const directory = await temporaryDirectory();
  const node = await startRealNode({ ephemeral: false, dataDir: join(directory, 'data'), partitions: 1 });
  onTestFinished(() => node.stop());
  await using client = connect({ address: node.address });
  await client.append('ada', { type: 'tagged', data: { tag: 'vip' } });
  return { node, directory };
}

it('a backup keeps its priority, because erasure waits for it', async () => {
  const { node, directory } = await nodeWithCustomer();
  const words = ['backup', join(directory, 'backups'), '--every', '1h', '--control', node.controlAddress];
  const backup = spawnRingfold(words);
  await once(backup.stdout!, 'data');
  expect(getPriority(backup.pid)).toBe(getPriority());
});

it('a receipt names the backup that it waits for, and is complete after it', async () => {
  const { node } = await nodeWithCustomer();
  await using client = connect({ address: node.address });
  await using admin = connectAdmin({ address: node.controlAddress });
  const { momentId } = await admin.backups.begin({
    clusterId: node.clusterId,
    fromHash: 0,
    digestsOnly: false,
  });
  await client.remove('ada');
  expect(await client.awaitErasure(['ada'], { waitMs: 500 })).toMatchObject({
    complete: false,
    nodes: [{ reason: expect.stringMatching(/erasure waits for the backup that began at \d{4}-.*Z$/) }],
  });
  await admin.backups.end({ momentId, nodeIds: [node.nodeId] });
  expect(await client.awaitErasure(['ada'])).toMatchObject({ complete: true });
});
