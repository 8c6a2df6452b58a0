import { expect, it, onTestFinished } from 'vitest';
import { newSchemaName, startPostgresNode } from '../../support/postgres-node.js';
import { hasTestDatabase, testDatabase } from '../../support/postgres-server.js';

it.skipIf(!hasTestDatabase())('a node that stops hands over to one that has only just started', async () => {
  const database = await testDatabase();
  // Without peers, no nudge tells the first node of the second.
  const options = { url: database.url, schema: newSchemaName(), hasPeers: false };
  const first = await startPostgresNode(options);
  const second = await startPostgresNode(options);
  onTestFinished(async () => {
    await Promise.all([first.close(), second.close()]);
    await database.stop();
  });

  await first.handOver(30_000);

  const owners = first.engine.admin.partitions().map(({ leaderNodeId }) => leaderNodeId);
  expect(owners).not.toContain(first.nodeId);
});
