import { expect, it, onTestFinished } from 'vitest';
import { decodeClusterRecord, encodeClusterRecord } from '../../../src/codec/cluster-record.js';
import { PREVIOUS_LEVEL } from '../../../src/core/feature-levels.js';
import { anyCall } from '../../support/open-node.js';
import { connectDatabase, newSchemaName, startPostgresNode } from '../../support/postgres-node.js';
import { hasTestDatabase, testDatabase } from '../../support/postgres-server.js';
import { waitUntil } from '../../support/wait-until.js';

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

it.skipIf(!hasTestDatabase())('the upgrade gives running nodes equal shares of the partitions', async () => {
  const database = await testDatabase();
  const options = { url: database.url, schema: newSchemaName(), settings: { partitions: 64 } };
  await (await startPostgresNode(options)).close();
  const connection = connectDatabase(database.url);
  const [row] = await connection.writes.query<[Uint8Array]>(`select record from ${options.schema}.cluster`);
  const record = encodeClusterRecord({ ...decodeClusterRecord(row![0]), featureLevel: PREVIOUS_LEVEL });
  await connection.writes.query(`update ${options.schema}.cluster set record = $1`, [record]);
  await connection.close();
  const nodes = await Promise.all(Array.from({ length: 4 }, () => startPostgresNode(options)));
  onTestFinished(async () => {
    await Promise.all(nodes.map((node) => node.close()));
    await database.stop();
  });
  await waitUntil(() =>
    nodes.every((node) => node.record!.members.filter(({ status }) => status === 'active').length === 4),
  );

  await nodes[0]!.admin.upgrade({ checkOnly: false }, anyCall);

  await expect.poll(() => nodes.map((node) => node.partitions.length)).toEqual([16, 16, 16, 16]);
});
