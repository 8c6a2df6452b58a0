import { expect, it } from 'vitest';
import { FEATURE_LEVEL } from '../../src/core/feature-levels.js';
import { LocalCluster } from '../support/local-cluster.js';
import { Release, ReleasedHosts } from '../support/releases.js';
import { runRingfold } from '../support/ringfold-process.js';
import { patiently } from '../support/wait-until.js';

const KEY = Buffer.alloc(32, 7).toString('base64');

const release = await Release.build();

it.runIf(release)(
  'a node that has missed the upgrade stops, and returns with the new release',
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
    const start = away.restart().then(async () => (await away.process.ended).stderr, String);
    expect(await start).toContain(`upgraded to feature level ${FEATURE_LEVEL}`);
    await patiently(() => first.client.append('ada', tag('stored')));

    hosts.choose(away.number, 'new');
    await away.restart();
    await cluster.settled();
    expect(await away.client.featureLevel()).toBe(FEATURE_LEVEL);
    expect(await away.client.get('ada')).toMatchObject({ status: 'found', revision: 0n });
  },
  300_000,
);
