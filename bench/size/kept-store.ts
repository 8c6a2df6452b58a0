import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { chmod, mkdir, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describeMachine, withDirectory } from '../harness.js';
import type { SizeFigures } from './job-cost.js';

export type Loaded = Pick<SizeFigures, 'diskBytes' | 'loadedAt' | 'jobs'>;

/**
 * Runs the work on a copy of the store in `kept`, which `load` fills first unless an earlier run has done so. The jobs
 * build indexes and remove customers, so every run needs a copy of its own.
 */
export async function withCopyOf<Result>(
  kept: string,
  load: (directory: string) => Promise<Omit<Loaded, 'loadedAt'>>,
  work: (directory: string, loaded: Loaded) => Promise<Result>,
): Promise<Result> {
  const [files, record] = [join(kept, 'files'), join(kept, 'load.json')];
  // The record is written last, so a load that was interrupted has none.
  if (!existsSync(record)) {
    await rm(files, { recursive: true, force: true });
    await mkdir(files, { recursive: true });
    const { commit } = describeMachine();
    await writeFile(record, JSON.stringify({ ...(await load(files)), loadedAt: commit }));
  }
  return await withDirectory(async (directory) => {
    // PostgreSQL may run as another user, so the copy keeps the owners of its files.
    await chmod(directory, 0o755);
    await promisify(execFile)('cp', ['-a', files, directory]);
    return await work(join(directory, 'files'), JSON.parse(await readFile(record, 'utf8')));
  });
}

export async function bytesIn(directory: string): Promise<number> {
  const paths = await readdir(directory, { recursive: true });
  // A compaction may delete a file meanwhile.
  const files = await Promise.all(paths.map((path) => stat(join(directory, path)).catch(() => undefined)));
  return files.reduce((sum, file) => sum + (file?.isFile() ? file.size : 0), 0);
}
