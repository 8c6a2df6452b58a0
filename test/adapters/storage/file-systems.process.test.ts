import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { finished, ringfoldJson, spawnRingfold, startRingfold } from '../../support/ringfold-process.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const PRELOAD = new URL('./failing-directory-sync.mjs', import.meta.url).href;

function failingWith(code: string): string[] {
  return [
    'env',
    `NODE_OPTIONS=${process.env.NODE_OPTIONS} --import=${PRELOAD}`,
    `DIRECTORY_SYNC_ERROR=${code}`,
  ];
}

describe('a new volume', () => {
  it('takes a store and a backup beside the entries that its file system has made', async () => {
    const [store, backup] = [await temporaryDirectory(), await temporaryDirectory()];
    for (const directory of [store, backup]) {
      await mkdir(join(directory, 'lost+found'));
      await writeFile(join(directory, '.DS_Store'), '');
    }
    const { address, controlAddress } = await startRingfold(store);
    await ringfoldJson('append', 'ada', 'tagged', '{"tag":"vip"}', '--address', address);
    expect(
      await ringfoldJson('backup', backup, '--address', address, '--control', controlAddress),
    ).toMatchObject([{ events: 1 }]);
  });

  it('is refused if it has other files, and the message names one', async () => {
    const directory = await temporaryDirectory();
    await mkdir(join(directory, 'lost+found'));
    await writeFile(join(directory, 'taxes.pdf'), '');
    await expect(startRingfold(directory)).rejects.toThrow(/taxes\.pdf.*--data-dir/s);
  });
});

describe('fsync of a directory', () => {
  it('may be unsupported, as on Windows: a node starts, exports and is backed up', async () => {
    const directory = await temporaryDirectory();
    const wrapper = failingWith('EPERM');
    const { address, controlAddress } = await startRingfold(join(directory, 'store'), { wrapper });
    await ringfoldJson('append', 'ada', 'tagged', '{"tag":"vip"}', '--address', address);
    const exported = join(directory, 'all.jsonl');
    for (const words of [
      ['export', '--output', exported],
      ['backup', join(directory, 'backup'), '--control', controlAddress],
    ]) {
      const { exitCode, stderr } = await finished(spawnRingfold([...words, '--address', address], wrapper));
      expect(exitCode, stderr).toBe(0);
    }
    expect(await readFile(exported, 'utf8')).toContain('"vip"');
  });

  it('keeps a node from starting when the disk fails', async () => {
    const starting = startRingfold(await temporaryDirectory(), { wrapper: failingWith('EIO') });
    await expect(starting).rejects.toThrow('did not start');
  });
});
