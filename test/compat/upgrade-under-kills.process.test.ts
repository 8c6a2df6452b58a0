import { expect, it } from 'vitest';
import { connect } from '../../src/client/index.js';
import { FEATURE_LEVEL } from '../../src/core/feature-levels.js';
import { judgeThrough } from '../support/judge-history.js';
import { LocalCluster, type LocalNode } from '../support/local-cluster.js';
import { MixedLoad } from '../support/mixed-load.js';
import { Release, ReleasedHosts } from '../support/releases.js';
import { runRingfold } from '../support/ringfold-process.js';
import { times } from '../support/thorough.js';
import { waitUntil } from '../support/wait-until.js';

const CUSTOMER_IDS = Array.from({ length: 40 }, (_, at) => `customer ${at}`);
const CALLERS = 8;
const DEADLINE_MS = 30_000;
/** Answered calls between two kills. */
const CALLS_BETWEEN = times(50, 3000);

it.for([1, 3])(
  '%i nodes of the previous release lose nothing to kills around the upgrade',
  {
    timeout: times(600_000, 1_800_000),
  },
  async (nodeCount, test) => {
    const release = await Release.build();
    if (release === undefined) return test.skip();
    const hosts = new ReleasedHosts(release);
    const cluster = await LocalCluster.start(nodeCount, { hosts, partitionCount: 4 });
    const { nodes } = cluster;
    const first = nodes[0]!;
    await using client = connect({ addresses: nodes.map(({ process }) => process.address) });
    const load = new MixedLoad({
      client,
      customerIds: CUSTOMER_IDS,
      callers: CALLERS,
      deadlineMs: DEADLINE_MS,
      seed: 2,
      pauseMs: times(100, 25),
    });
    const serve = async () => {
      await cluster.settled();
      const answered = () => load.callCount - load.failures.length;
      const enough = answered() + CALLS_BETWEEN;
      await waitUntil(() => answered() >= enough, `${CALLS_BETWEEN} calls`);
    };
    const restart = async (killed: readonly LocalNode[], build: 'released' | 'new') => {
      for (const node of killed) hosts.choose(node.number, build);
      await Promise.all(killed.map((node) => node.restart()));
      await serve();
    };

    // Each build opens what the other one has left in the middle of its work.
    await serve();
    for (const build of ['new', 'released', 'new'] as const) {
      await cluster.killAll();
      await restart(nodes, build);
    }

    // The nodes die while they learn of the new level.
    expect(await runRingfold('upgrade', '--control', first.process.controlAddress)).toMatchObject({
      exitCode: 0,
    });
    await cluster.killAll();
    await restart(nodes, 'new');
    await first.kill();
    await restart([first], 'new');
    await cluster.killAll();
    await restart(nodes, 'new');

    await load.stop();
    await cluster.settled({ isQuiet: true });
    expect(load.nonsense).toEqual([]);
    expect(await judgeThrough(load.history, [client])).toEqual([]);
    expect(await judgeThrough(load.history, cluster.clients(), { consistency: 'eventual' })).toEqual([]);

    await first.disconnect();
    await first.kill('SIGTERM');
    hosts.choose(first.number, 'released');
    await expect(first.restart()).rejects.toThrow(`says format ${FEATURE_LEVEL}`);
  },
);
