import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { connectAdmin } from '../../../../src/client/index.js';
import { LocalCluster, portsOf } from '../../../support/local-cluster.js';
import { runRingfold, startRingfold } from '../../../support/ringfold-process.js';
import { temporaryDirectory } from '../../../support/temporary-directory.js';

it('members that have moved find their cluster again without --join, and no other cluster', async () => {
  const cluster = await LocalCluster.start(3);
  const [founder, ...others] = cluster.nodes;
  const { clusterId } = await founder!.admin.listMembers();

  // `start()` gives a node neither the ports that it had nor `--join`.
  const { gossipAddress } = founder!.process;
  await founder!.disconnect();
  await founder!.kill('SIGTERM');
  await founder!.start();
  expect(founder!.process.gossipAddress).not.toBe(gossipAddress);
  await cluster.settled();

  // All are down, two of them move, and another cluster gets the address of one.
  await Promise.all(cluster.nodes.map((node) => node.disconnect()));
  await cluster.killAll();
  const stranger = await startRingfold(await temporaryDirectory(), { args: portsOf(others[0]!.process) });
  await Promise.all(others.map((node) => node.start()));
  await founder!.start(portsOf(founder!.process));
  await cluster.settled();

  for (const { admin } of cluster.nodes) expect(await admin.listMembers()).toMatchObject({ clusterId });

  // All come back, each at the address of another one.
  const ports = cluster.nodes.map((node) => portsOf(node.process));
  await Promise.all(cluster.nodes.map((node) => node.disconnect()));
  await cluster.killAll();
  await Promise.all(cluster.nodes.map((node, at) => node.start(ports[(at + 1) % ports.length])));
  await cluster.settled();

  const strange = connectAdmin({ address: stranger.controlAddress });
  const { members } = await strange.listMembers().finally(() => strange.close());
  expect(members.map(({ nodeId }) => nodeId)).toEqual([stranger.nodeId]);
});

it('a copy of a member that runs is refused, and the member goes on', async () => {
  const cluster = await LocalCluster.start(3);
  const [original] = cluster.nodes;
  await original!.disconnect();
  await original!.kill('SIGTERM');
  const copy = join(await temporaryDirectory(), 'copy');
  await cp(original!.directory, copy, { recursive: true });
  await original!.restart();
  await cluster.settled();

  const options = ['--data-dir', copy, '--listen', '127.0.0.1:0', '--json'];
  const { exitCode, stderr } = await runRingfold('start', ...options);
  expect(exitCode).not.toBe(0);
  expect(stderr).toMatch(/DATA_DIRECTORY_IN_USE.*runs already/);
  await cluster.settled();
});
