import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { isAbsolute, resolve } from 'node:path';
import { rolldown } from 'rolldown';
import { expect, onTestFinished } from 'vitest';
import { filesOf, type Mutant } from './mutant.js';
import { applyMutants } from './vite-plugin.js';

/** Builds lie inside the repository, because they import its packages. */
const BUILDS = 'dist-sim/mutants';

/**
 * Bundles programs with the mutants applied, and returns the directory, which is deleted when the test ends.
 * @param entries paths from the repository's root; `src/main.ts` becomes `main.js`
 */
export async function buildMutated(entries: readonly string[], mutants: readonly Mutant[]): Promise<string> {
  await mkdir(BUILDS, { recursive: true });
  const directory = resolve(await mkdtemp(`${BUILDS}/`));
  onTestFinished(() => rm(directory, { recursive: true }));
  await using build = await rolldown({
    input: [...entries],
    platform: 'node',
    external: (id) => !/^(\.|src\/|test\/)/.test(id) && !isAbsolute(id),
    resolve: { extensionAlias: { '.js': ['.ts', '.js'] } },
    plugins: [applyMutants(process.cwd(), mutants)],
    treeshake: false,
  });
  await build.write({ dir: directory });
  const loaded = await build.watchFiles;
  const unused = filesOf(mutants).filter((file) => !loaded.includes(resolve(file)));
  expect(unused, 'patched files that the programs do not import').toEqual([]);
  return directory;
}
