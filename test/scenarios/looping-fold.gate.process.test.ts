import { expect, it } from 'vitest';
import { findingsOf } from '../../src/cli/status/findings.js';
import { LocalCluster } from '../support/local-cluster.js';
import { waitUntil } from '../support/wait-until.js';
import { LOOPING_MODEL, runTask, stopped, taskOf } from './looping-tasks.js';

it('a fold that loops fails for its customer, and no node of the cluster ends', async () => {
  const cluster = await LocalCluster.start(3, { partitionCount: 4, args: ['--model', LOOPING_MODEL] });
  const { client } = cluster.nodes[0]!;

  await runTask(client, 'bob', 'loops');

  await expect(taskOf(client, 'bob')).rejects.toMatchObject(stopped('did not return within 2 s'));
  for (const [at, node] of cluster.nodes.entries()) {
    await runTask(node.client, `ada-${at}`, 'returns');
    expect(await taskOf(node.client, `ada-${at}`)).toMatchObject({ state: { count: 1 } });
  }
  const findings = async () => findingsOf(await cluster.status()).map(({ message }) => message);
  const named = "the fold of aggregate 'task' did not return for event 'run'";
  await waitUntil(
    async () => (await findings().catch(() => [])).join().includes(named),
    'a finding in status',
  );
  expect(cluster.running).toHaveLength(3);
  const logs = cluster.nodes.map((node) => node.process.log()).join();
  expect(logs).toContain(named);
  expect(logs).not.toContain('bob');
});
