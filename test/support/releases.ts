import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { expect } from 'vitest';
import type * as library from '../../src/client/index.js';
import { RingfoldError } from '../../src/client/index.js';
import { FEATURE_LEVEL } from '../../src/core/feature-levels.js';
import type { LocalCluster, LocalNode } from './local-cluster.js';
import { type NodeHosts, ON_LOOPBACK } from './node-hosts.js';
import { reportNotTested } from './not-tested.js';

/** The versions that were released: their stores, programs and nodes go on working. */
const COMMITS = {
  first: '8daa1f8b520245ec0ef65300676002472e5279c3',
  second: '4faa682dc4cec4bd56be6f6b18f17e64e62d73a3',
  third: '55a4617bfc11ab32fa1e5ce05779ee7f06b0f29e',
  fourth: '03cb2bc3a6afae4e2bc32a2f41fc69123739b575',
  fifth: '5e721a1b71559a9e1e1f984e825e2ea12c32a0f0',
};
/** The feature level of a cluster that a release has founded. */
const LEVELS = { first: 1, second: 6, third: 7, fourth: 8, fifth: 9 };
const REPOSITORY = fileURLToPath(new URL('../..', import.meta.url));
/** Each release is built once, and kept for later tests and runs. */
const BUILDS = join(REPOSITORY, 'dist-releases');
/** record-warnings.cjs ignores the warnings of code in a directory of this name. */
const ROOT_NAME = 'earlier-release';
const STARTER = fileURLToPath(new URL('./start-build.mjs', import.meta.url));

export type ReleaseName = keyof typeof COMMITS;

/** The newest release whose upgrade has both steps: the restarts, and raising the feature level. */
export const RELEASE_OF_PREVIOUS_LEVEL = (Object.keys(LEVELS) as ReleaseName[]).findLast(
  (name) => LEVELS[name] < FEATURE_LEVEL,
)!;

/** A release, built from the history of this repository. */
export class Release {
  readonly featureLevel: number;
  private readonly root: string;

  /** @returns undefined where the history does not go back so far, as in a shallow clone */
  static async build(name: ReleaseName): Promise<Release | undefined> {
    try {
      git('cat-file', '-e', COMMITS[name]);
    } catch {
      reportNotTested(`the ${name} release`, 'the history of this clone does not have it');
      return undefined;
    }
    const directory = join(BUILDS, COMMITS[name]);
    if (!existsSync(directory)) await buildInto(directory, COMMITS[name]);
    return new Release(join(directory, ROOT_NAME), LEVELS[name]);
  }

  private constructor(root: string, featureLevel: number) {
    this.featureLevel = featureLevel;
    this.root = root;
  }

  /** What its `ringfold` exports to programs. */
  async client(): Promise<typeof library> {
    const exported = await import(pathToFileURL(join(this.root, 'dist/client/index.js')).href);
    // So that its errors are understood as those of the client that the tests were written for.
    Object.setPrototypeOf(exported.RingfoldError.prototype, RingfoldError.prototype);
    return exported;
  }

  /** For `wrapper`: what is started through it is this release instead. */
  get wrapper(): readonly string[] {
    return [process.execPath, STARTER, join(this.root, 'dist/main.js')];
  }
}

/** Nodes on this machine, each of the build that it is to have at its next start. */
export class ReleasedHosts implements NodeHosts {
  private readonly release: Release;
  private readonly newOnes = new Set<number>();
  private readonly zones: readonly string[];

  /** @param zones by node number */
  constructor(release: Release, zones: readonly string[] = []) {
    this.zones = zones;
    this.release = release;
  }

  /** From its next start on. */
  choose(number: number, build: 'released' | 'new'): void {
    if (build === 'new') this.newOnes.add(number);
    else this.newOnes.delete(number);
  }

  /** Stops a node, starts the given build in its place, and waits until the cluster has settled. */
  async replace(cluster: LocalCluster, node: LocalNode, build: 'released' | 'new'): Promise<void> {
    this.choose(node.number, build);
    await node.disconnect();
    expect(await node.kill('SIGTERM')).toMatchObject({ exitCode: 0 });
    await node.restart();
    await cluster.settled();
  }

  async place(number: number, directory: string) {
    const zone = this.zones[number];
    const args = [...(await ON_LOOPBACK.place(number, directory)).args];
    if (zone !== undefined) args.push('--zone', zone);
    return { args, wrapper: this.newOnes.has(number) ? [] : this.release.wrapper };
  }

  reach(address: string): string {
    return address;
  }
}

/** The directory appears only when the build is complete. */
async function buildInto(directory: string, commit: string): Promise<void> {
  await mkdir(BUILDS, { recursive: true });
  const unfinished = await mkdtemp(`${directory}-`);
  try {
    const root = join(unfinished, ROOT_NAME);
    await mkdir(root);
    execFileSync('tar', ['-x', '-C', root], { input: git('archive', commit) });
    await symlink(relative(root, join(REPOSITORY, 'node_modules')), join(root, 'node_modules'));
    await leaveOutTypes(root);
    execFileSync(process.execPath, ['scripts/build.mjs'], { cwd: root, stdio: 'pipe' });
    // Other tools would take the release's configuration and tests for this project's.
    for (const name of ['biome.json', 'test']) await rm(join(root, name), { recursive: true, force: true });
    await rename(unfinished, directory).catch((error: unknown) => {
      // Another worker may have built it meanwhile.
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

function git(...args: string[]): Buffer {
  const maxBuffer = 256 * 1024 * 1024;
  return execFileSync('git', args, { cwd: REPOSITORY, maxBuffer, stdio: ['ignore', 'pipe', 'ignore'] });
}
