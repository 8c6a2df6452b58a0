/** Removals and restores of one customer in each phase of a rolling upgrade, with the commands of both releases. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { connect } from '../../src/client/index.js';
import { FEATURE_LEVEL } from '../../src/core/feature-levels.js';
import { collect } from '../support/collect.js';
import { LocalCluster } from '../support/local-cluster.js';
import { Release, ReleasedHosts } from '../support/releases.js';
import { finished, spawnRingfold, startRingfold, succeed } from '../support/ringfold-process.js';
import { temporaryDirectory } from '../support/temporary-directory.js';

const MODEL = ['--model', fileURLToPath(new URL('./fixtures/tag-count.ts', import.meta.url))];
const TIMEOUT_MS = 600_000;

const release = await Release.build();

it.runIf(release)(
  'removals are undone whole or not at all, and both commands read the backups',
  { timeout: TIMEOUT_MS },
  async () => {
    const hosts = new ReleasedHosts(release!);
    const cluster = await LocalCluster.start(3, { hosts, args: MODEL });
    const { address, controlAddress } = cluster.nodes[0]!.process;
    await using client = (await release!.client()).connect({ address, deadlineMs: 30_000 });
    const directory = await temporaryDirectory();
    const backUp = async (name: string, wrapper?: readonly string[]) => {
      await succeed(['backup', join(directory, name), '--address', address], wrapper);
      return join(directory, name);
    };
    const restore = (backup: string, id: string, wrapper?: readonly string[]) =>
      finished(spawnRingfold(['restore', backup, '--customer', id, '--address', address], wrapper));
    const total = async (from = client) => (await collect(from.for<number>('tags').list()))[0]?.value;
    const eventsOf = (id: string) => collect(client.read(id));

    const ids = ['released', 'mixed', 'rolled', 'upgraded', 'by old command'];
    for (const id of ids) await client.append(id, { type: 'tagged', data: { tag: 'vip' } });
    expect(await total()).toBe(5);
    const backup = await backUp('first', release!.wrapper);
    const removeInVain = async (id: string) => {
      await client.remove(id);
      const { exitCode, stderr } = await restore(backup, id);
      expect(stderr.replace(/\s+/g, ' ')).toContain('run `ringfold upgrade`');
      expect(exitCode).not.toBe(0);
      expect(await eventsOf(id)).toEqual([]);
      expect(await total()).toBe(5);
    };

    await removeInVain('released');
    await hosts.replace(cluster, cluster.nodes[0]!, 'new');
    await removeInVain('mixed');
    for (const node of cluster.nodes.slice(1)) await hosts.replace(cluster, node, 'new');
    await removeInVain('rolled');
    await succeed(['upgrade', '--control', controlAddress]);
    await expect.poll(() => client.featureLevel()).toBe(FEATURE_LEVEL);

    await client.remove('upgraded');
    expect(await restore(backup, 'upgraded')).toMatchObject({ exitCode: 0 });
    expect(await total()).toBe(5);
    const { exitCode, stderr } = await restore(backup, 'mixed');
    expect([exitCode, stderr]).toEqual([0, expect.stringContaining('twice')]);
    expect(await total()).toBe(6);
    await client.remove('by old command');
    expect(await restore(backup, 'by old command', release!.wrapper)).toMatchObject({ exitCode: 0 });
    expect(await eventsOf('by old command')).toHaveLength(1);

    const last = await backUp('last', release!.wrapper);
    for (const wrapper of [release!.wrapper, []]) await succeed(['backup', 'verify', last], wrapper);

    // The way back: the first backup, without the customers who were removed since.
    const removals = join(directory, 'removals.jsonl');
    await writeFile(removals, await succeed(['removals', '--address', address]));
    const older = await startRingfold(await temporaryDirectory(), { args: MODEL, wrapper: release!.wrapper });
    await succeed(['restore', backup, '--removals', removals, '--address', older.address]);
    await using back = connect({ address: older.address });
    expect(await total(back)).toBe(5);
    expect(await collect(back.read('released'))).toEqual([]);
  },
);
