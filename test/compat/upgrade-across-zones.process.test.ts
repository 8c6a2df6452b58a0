import { expect, it, onTestFinished } from 'vitest';
import { connect } from '../../src/client/index.js';
import { FEATURE_LEVEL } from '../../src/core/feature-levels.js';
import { AppendLoad } from '../support/append-load.js';
import { LocalCluster } from '../support/local-cluster.js';
import { Release, ReleasedHosts } from '../support/releases.js';
import { runRingfold } from '../support/ringfold-process.js';
import { times } from '../support/thorough.js';
import { patiently, WAIT_MS_MAX } from '../support/wait-until.js';

it('upgrades a cluster of the third release under load, and only then spreads its replicas over the zones', {
  timeout: times(600_000, 1_800_000),
}, async (test) => {
  const release = await Release.build('third');
  if (release === undefined) return test.skip();
  // That release gives a node at most 15 of the 16 partitions, so some have two replicas in zone a.
  const hosts = new ReleasedHosts(release, ['a', 'a', 'b', 'c']);
  const cluster = await LocalCluster.start(4, { hosts, partitionCount: 16 });
  const addresses = cluster.nodes.map(({ process }) => process.address);
  await using released = (await release.client()).connect({ addresses });
  await using current = connect({ addresses });
  const load = AppendLoad.onAll(
    { clients: () => [released, current], partitionCount: 16 },
    { pauseMs: times(500, 200) },
  ).start();
  onTestFinished(() => load.stop());
  const placement = async () => (await cluster.status()).partitions.map((row) => row.placement);
  const operate = (command: string) =>
    runRingfold(command, '--control', cluster.nodes[0]!.process.controlAddress);

  /** The first node removes a person whose email address another customer was refused. */
  const expectRefusalErased = async (name: string) => {
    const { address } = cluster.nodes[0]!.process;
    const email = `${name}@example.com`;
    await using client = connect({ address, discover: false });
    for (const customerId of [name, 'ben']) await client.identify({ customerId, email });
    const exported = async () =>
      (await runRingfold('export', '--customer', 'ben', '--address', address)).stdout;
    expect(await exported()).toContain(email);
    // Leaders may still be moving, and the client does not repeat a removal whose outcome is unknown.
    await patiently(async () => {
      const person = await client.person(name);
      if (person) await client.persons.remove(person, { deadlineMs: WAIT_MS_MAX });
    });
    expect(await exported()).not.toContain(email);
  };

  const before = await placement();
  await hosts.replace(cluster, cluster.nodes[0]!, 'new');
  await expectRefusalErased('ana');
  expect(await operate('upgrade')).toMatchObject({ exitCode: 7 });
  await hosts.replace(cluster, cluster.nodes[0]!, 'released');
  for (const node of cluster.nodes) await hosts.replace(cluster, node, 'new');
  expect(await placement()).toEqual(before);
  await expectRefusalErased('cai');
  expect((await operate('status')).stdout).toMatch(/losing zone 'a' would stop .* Run `ringfold upgrade`/);

  expect(await operate('upgrade')).toMatchObject({ exitCode: 0, stderr: '' });
  await cluster.settled();
  expect(await cluster.status()).toMatchObject({ featureLevel: FEATURE_LEVEL });
  expect((await operate('status')).stdout).not.toContain('losing zone');
  await expectRefusalErased('dev');
  await load.stop();
  expect(load.failures).toEqual([]);
  for (const node of cluster.nodes.slice(0, 2)) await node.kill();
  // Zone a is gone, so its partitions first need new leaders.
  expect(await patiently(() => load.history.violations(current))).toEqual([]);

  hosts.choose(0, 'released');
  await expect(cluster.nodes[0]!.restart()).rejects.toThrow(`says format ${FEATURE_LEVEL}`);
});
