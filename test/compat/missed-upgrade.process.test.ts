import { expect, it } from 'vitest';
import { findingsOf } from '../../src/cli/status/findings.js';
import { FEATURE_LEVEL } from '../../src/core/feature-levels.js';
import { LocalCluster } from '../support/local-cluster.js';
import { Release, ReleasedHosts } from '../support/releases.js';
import { runRingfold } from '../support/ringfold-process.js';
import { patiently, waitUntil } from '../support/wait-until.js';

const KEY = Buffer.alloc(32, 7).toString('base64');
const ADVICE = 'Stop that node, and start it with the new release';

const release = await Release.build();

it.runIf(release)(
  'a node that has missed the upgrade gets links only with the new release',
  async () => {
    const hosts = new ReleasedHosts(release!);
    const cluster = await LocalCluster.start(3, { hosts, args: ['--gossip-key', KEY], partitionCount: 4 });
    for (const node of cluster.nodes) await hosts.replace(cluster, node, 'new');
    const [first, away] = [cluster.nodes[0]!, cluster.nodes[2]!];
    await away.disconnect();
    await away.kill('SIGTERM');
    expect(await runRingfold('upgrade', '--control', first.process.controlAddress)).toMatchObject({
      exitCode: 0,
    });
    const tag = (name: string) => [{ type: 'tagged', data: { tag: name } }];

    hosts.choose(away.number, 'released');
    await away.restart();
    for (const { process } of [first, away])
      await waitUntil(() => process.log().includes(ADVICE), 'the advice');
    await expect(away.client.append('ada', tag('refused'), { deadlineMs: 2000 })).rejects.toThrow();
    await patiently(() => first.client.append('ada', tag('stored')));
    await waitUntil(async () => {
      const findings = findingsOf(await cluster.status(first));
      return findings.some(({ message }) => /missed the upgrade.*start it with the new one/.test(message));
    }, 'the finding');

    await hosts.replace(cluster, away, 'new');
    expect(await away.client.featureLevel()).toBe(FEATURE_LEVEL);
    expect(await away.client.get('ada')).toMatchObject({ status: 'found', revision: 0n });
  },
  300_000,
);
