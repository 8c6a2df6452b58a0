/** Builds earlier releases from the history. `.ci/run` loads this file without Vitest. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

/** The versions that were released: their stores, programs and nodes go on working. */
const COMMITS = {
  first: '8daa1f8b520245ec0ef65300676002472e5279c3',
  second: '4faa682dc4cec4bd56be6f6b18f17e64e62d73a3',
  third: '55a4617bfc11ab32fa1e5ce05779ee7f06b0f29e',
  fourth: '03cb2bc3a6afae4e2bc32a2f41fc69123739b575',
  fifth: '5e721a1b71559a9e1e1f984e825e2ea12c32a0f0',
  sixth: 'da88e348ad0b9fdf2916526634ca13d5ae5b762d',
};
const REPOSITORY = fileURLToPath(new URL('../..', import.meta.url));
/** Each commit is built once, and kept for later tests and runs. A build uses this clone's packages, so it stays here. */
const BUILDS = join(REPOSITORY, 'dist-releases');
/** record-warnings.cjs ignores the warnings of code in a directory of this name. */
const ROOT_NAME = 'earlier-release';
/** Tools that run meanwhile would take the release's configuration and tests for this project's. */
const LEFT_OUT = [':!biome.json', ':!test'];

const run = promisify(execFile);

export type ReleaseName = keyof typeof COMMITS;

/** Returns the root of a release's build, or undefined if the history lacks it, as in a shallow clone. */
export async function builtRelease(name: ReleaseName): Promise<string | undefined> {
  const commit = COMMITS[name];
  try {
    await run('git', ['cat-file', '-e', commit], { cwd: REPOSITORY });
  } catch {
    return undefined;
  }
  const directory = join(BUILDS, commit);
  if (!existsSync(directory)) await buildInto(directory, commit);
  return join(directory, ROOT_NAME);
}

/** The directory appears only when the build is complete. */
async function buildInto(directory: string, commit: string): Promise<void> {
  await mkdir(BUILDS, { recursive: true });
  const unfinished = await mkdtemp(`${directory}-`);
  try {
    const root = join(unfinished, ROOT_NAME);
    const archive = join(unfinished, 'source.tar');
    await mkdir(root);
    await run('git', ['archive', '--output', archive, commit, '--', ...LEFT_OUT], { cwd: REPOSITORY });
    await run('tar', ['-x', '-f', archive, '-C', root]);
    await rm(archive);
    await symlink(relative(root, join(REPOSITORY, 'node_modules')), join(root, 'node_modules'));
    await leaveOutTypes(root);
    // Except as npm's `prepare`, a build first installs the packages of its own lock file. It must keep this clone's.
    const env = { ...process.env, npm_lifecycle_event: 'prepare' };
    await run(process.execPath, ['scripts/build.mjs'], { cwd: root, env });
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
  for (const script of scripts.filter(existsSync))
    await writeFile(
      script,
      (await readFile(script, 'utf8')).replace(/^ *runTool\('(pbts|tsc)',.*\);$/gm, ''),
    );
  // The first two releases have other scripts.
  const file = join(root, 'tsconfig.build.json');
  const project = JSON.parse(await readFile(file, 'utf8'));
  project.compilerOptions.noCheck = true;
  await writeFile(file, JSON.stringify(project));
}
