import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { expect } from 'vitest';
import type * as library from '../../src/client/index.js';
import { RingfoldError } from '../../src/client/index.js';
import { FEATURE_LEVEL } from '../../src/core/feature-levels.js';
import type { LocalCluster, LocalNode } from './local-cluster.js';
import { type NodeHosts, ON_LOOPBACK } from './node-hosts.js';
import { reportNotTested } from './not-tested.js';
import { builtRelease, type ReleaseName } from './release-builds.js';

/** The feature level of a cluster that a release has founded. */
const LEVELS: Record<ReleaseName, number> = { first: 1, second: 6, third: 7, fourth: 8, fifth: 9, sixth: 10 };
const STARTER = fileURLToPath(new URL('./start-build.mjs', import.meta.url));

export type { ReleaseName };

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
    const root = await builtRelease(name);
    if (root !== undefined) return new Release(root, LEVELS[name]);
    reportNotTested(`the ${name} release`, 'the history of this clone does not have it');
    return undefined;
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
