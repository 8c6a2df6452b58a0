import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { expect } from 'vitest';
import type * as library from '../../src/client/index.js';
import type { LocalCluster, LocalNode } from './local-cluster.js';
import { type NodeHosts, ON_LOOPBACK } from './node-hosts.js';
import { reportNotTested } from './not-tested.js';
import { builtRelease } from './release-builds.js';

const STARTER = fileURLToPath(new URL('./start-build.mjs', import.meta.url));

/** The previous release, built from the history of this repository. */
export class Release {
  /** Its checkout, with its manual and examples. */
  readonly root: string;

  /** @returns undefined where the history does not go back so far, as in a shallow clone */
  static async build(): Promise<Release | undefined> {
    const root = await builtRelease();
    if (root !== undefined) return new Release(root);
    reportNotTested('the previous release', 'the history of this clone does not have it');
    return undefined;
  }

  private constructor(root: string) {
    this.root = root;
  }

  /** What its `ringfold` exports to programs. */
  async client(): Promise<typeof library> {
    return await import(pathToFileURL(join(this.root, 'dist/client/index.js')).href);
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

  constructor(release: Release) {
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
    const { args } = await ON_LOOPBACK.place(number, directory);
    return { args, wrapper: this.newOnes.has(number) ? [] : this.release.wrapper };
  }

  reach(address: string): string {
    return address;
  }
}
