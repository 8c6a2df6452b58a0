/** Builds the previous release from the history. `.ci/run` loads this file without Vitest. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

/** The previous release. Its clusters roll to this version, and its programs go on working. */
const COMMIT = '76f80b0b0b02d63d160e7980c5c5510ec9c3735a';
const REPOSITORY = fileURLToPath(new URL('../..', import.meta.url));
/** The commit is built once, and kept for later tests and runs. */
const BUILDS = join(REPOSITORY, 'dist-releases');
/** record-warnings.cjs ignores the warnings of code in a directory of this name. */
const ROOT_NAME = 'earlier-release';
/** Tools that run meanwhile would take the release's configuration and tests for this project's. */
const LEFT_OUT = [':!biome.json', ':!test'];

const run = promisify(execFile);

/** Returns the root of the release's build, or undefined if the history lacks it, as in a shallow clone. */
export async function builtRelease(): Promise<string | undefined> {
  try {
    await run('git', ['cat-file', '-e', COMMIT], { cwd: REPOSITORY });
  } catch {
    return undefined;
  }
  const directory = join(BUILDS, COMMIT);
  if (!existsSync(directory)) await buildInto(directory);
  return join(directory, ROOT_NAME);
}

/** The directory appears only when the build is complete. */
async function buildInto(directory: string): Promise<void> {
  await mkdir(BUILDS, { recursive: true });
  const unfinished = await mkdtemp(`${directory}-`);
  try {
    const root = join(unfinished, ROOT_NAME);
    const archive = join(unfinished, 'source.tar');
    await mkdir(root);
    await run('git', ['archive', '--output', archive, COMMIT, '--', ...LEFT_OUT], { cwd: REPOSITORY });
    await run('tar', ['-x', '-f', archive, '-C', root]);
    await rm(archive);
    // The release runs with the packages of its own lock file, as it does for its users.
    await run('npm', ['ci', '--include=dev', '--ignore-scripts', '--prefer-offline'], { cwd: root });
    await leaveOutTypes(root);
    await run(process.execPath, ['scripts/build.mjs'], { cwd: root });
    await rename(unfinished, directory).catch((error: unknown) => {
      // Another process may have built it meanwhile.
      if (!existsSync(directory)) throw error;
    });
  } finally {
    await rm(unfinished, { recursive: true, force: true });
  }
}

/** Checking and declaring types takes most of a build's time, and does not change its code. */
async function leaveOutTypes(root: string): Promise<void> {
  const scripts = ['generate-codec.mjs', 'bundle.mjs'].map((name) => join(root, 'scripts', name));
  for (const script of scripts)
    await writeFile(
      script,
      (await readFile(script, 'utf8')).replace(/^ *runTool\('(pbts|tsc)',.*\);$/gm, ''),
    );
}
