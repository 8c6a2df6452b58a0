import { chmod, readdir, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { recover } from '../../../src/wiring/recovery.js';
import { backUp } from '../../support/back-up-and-restore.js';
import { silentLogger } from '../../support/open-node.js';
import { startRealNode } from '../../support/real-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const modeOf = async (path: string) => ((await stat(path)).mode & 0o777).toString(8);
const start = (dataDir: string) => startRealNode({ dataDir, ephemeral: false, partitions: 1 });

/** Returns the entries that other users can read or enter. */
async function openEntriesIn(directory: string): Promise<string[]> {
  const open: string[] = [];
  for (const name of await readdir(directory))
    if (!(await modeOf(join(directory, name))).endsWith('00')) open.push(name);
  return open;
}

describe.skipIf(process.platform === 'win32')('with the usual umask', () => {
  beforeEach(() => {
    const umask = process.umask(0o022);
    return () => void process.umask(umask);
  });

  it('a node and a backup create private directories', async () => {
    const parent = join(await temporaryDirectory(), 'new');
    const root = join(parent, 'data');
    await using node = await start(root);
    expect(await Promise.all([parent, root, join(root, 'store')].map(modeOf))).toEqual(['700', '700', '700']);
    expect(await modeOf(await backUp(node))).toBe('700');
    expect(process.umask(0o022)).toBe(0o022);
  });

  it('an existing root keeps its mode, and every start closes the stores in it', async () => {
    const root = await temporaryDirectory();
    await chmod(root, 0o755);
    await (await start(root)).stop();
    expect(await openEntriesIn(root)).toEqual(['ringfold.json']);

    await chmod(join(root, 'store'), 0o755);
    await writeFile(join(root, 'suspect.json'), '{"reason":"fsync failed"}\n');
    await recover({ dataDirectory: root, acceptLoss: true, logger: silentLogger });
    expect(await modeOf(join(root, 'store'))).toBe('700');

    await chmod(join(root, 'store'), 0o755);
    expect(await openEntriesIn(root)).toHaveLength(3);
    await (await start(root)).stop();
    expect(await openEntriesIn(root)).toEqual(['ringfold.json']);
    expect(await modeOf(root)).toBe('755');
  });
});
