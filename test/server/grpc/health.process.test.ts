import { describe, expect, it, onTestFinished } from 'vitest';
import { connectAdmin } from '../../../src/client/index.js';
import type { RunningNode } from '../../../src/embedded.js';
import { healthClient } from '../../support/health-client.js';
import { newSchemaName } from '../../support/postgres-node.js';
import { hasTestDatabase, testDatabase } from '../../support/postgres-server.js';
import { startRealNode } from '../../support/real-node.js';
import { startRingfold } from '../../support/ringfold-process.js';
import { TcpProxy } from '../../support/tcp-proxy.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { waitUntil } from '../../support/wait-until.js';

async function expectHealthToFollowReadiness(node: RunningNode, fail: () => void, mend: () => void) {
  const readyz = async () => (await fetch(`http://${node.metricsAddress}/readyz?partial`)).status;
  const ports = [
    { health: healthClient(node.address), service: 'ringfold.v1.CustomerStore' },
    { health: healthClient(node.controlAddress), service: 'ringfold.v1.ClusterAdmin' },
  ];
  for (const { health, service } of ports) {
    onTestFinished(health.close);
    await expect.poll(() => health.check(service)).toBe('SERVING');
  }
  const watches = ports.map(({ health, service }) => health.watch(service));
  const expectWatched = async (status: string) => {
    for (const watch of watches) expect(await watch.next()).toMatchObject({ value: { status } });
  };
  await expectWatched('SERVING');

  fail();
  await expectWatched('NOT_SERVING');
  expect(await readyz()).toBe(503);
  for (const { health } of ports) expect(await health.check('')).toBe('SERVING');

  mend();
  await expectWatched('SERVING');
}

describe('the health of a named gRPC service follows /readyz?partial', { timeout: 90_000 }, () => {
  it('when the node loses the majority', async () => {
    await using node = await startRealNode({ partitions: 2 });
    const args = ['--join', node.gossipAddress!];
    const others = await Promise.all(
      [1, 2].map(async () => startRingfold(await temporaryDirectory(), { args })),
    );
    await using admin = connectAdmin(node.controlAddress);
    await waitUntil(async () => {
      const { partitions } = await admin.listPartitions();
      return partitions.every(({ replicas }) => replicas.filter(({ role }) => role === 'voter').length === 3);
    }, 'three voters');
    const signal = (name: NodeJS.Signals) => () => {
      for (const { pid } of others) process.kill(pid, name);
    };
    await expectHealthToFollowReadiness(node, signal('SIGSTOP'), signal('SIGCONT'));
  });

  it.skipIf(!hasTestDatabase())('when the node loses PostgreSQL', async () => {
    const database = await testDatabase();
    onTestFinished(() => database.stop());
    const url = new URL(database.url);
    const { host } = url;
    const proxy = await TcpProxy.open(() => host);
    onTestFinished(() => proxy.close());
    url.host = proxy.address;
    await using node = await startRealNode({
      postgres: url.href,
      postgresSchema: newSchemaName(),
      partitions: 2,
    });
    await expectHealthToFollowReadiness(
      node,
      () => proxy.stall(),
      () => proxy.resume(),
    );
  });
});
