import { expect, it } from 'vitest';
import { LocalCluster } from '../support/local-cluster.js';
import { runAt } from '../support/real-node.js';
import { Release, ReleasedHosts } from '../support/releases.js';

const release = await Release.build();

it.runIf(release)(
  '`ringfold schema` prints nothing for a node of the previous release, and says why',
  async () => {
    const [node] = (await LocalCluster.start(1, { hosts: new ReleasedHosts(release!) })).nodes;
    const { stdout, stderr, exitCode } = await runAt(node!.process, ['schema']);
    expect([stdout, exitCode]).toEqual(['', 2]);
    expect(stderr).toContain('the node runs an earlier release');
  },
);
