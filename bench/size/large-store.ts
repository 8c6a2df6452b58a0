import { join } from 'node:path';
import { type AdminClient, type Client, connect, connectAdmin } from '../../src/client/index.js';
import type { Scale } from '../harness.js';
import { PostgresqlServer } from '../peers/postgresql-server.js';
import { type ClusterOptions, MAIN, RingfoldCluster } from '../ringfold-cluster.js';
import { Commands } from './commands.js';
import { bytesIn } from './kept-store.js';
import type { Measured } from './meter.js';

export const MEMORY_MIB = 512;
/**
 * The heap, the caches and the allocator that a node has in a container of `MEMORY_MIB`. V8 gives the old generation half
 * of that memory, and each half of the young one 1 MiB (`Heap::YoungGenerationSizeFromOldGenerationSize`).
 */
const SMALL_NODE = {
  // As in the Dockerfile.
  environment: { MALLOC_MMAP_THRESHOLD_: '65536' },
  runtimeArguments: [`--max-old-space-size=${MEMORY_MIB / 2}`, '--max-semi-space-size=1'],
  nodeArguments: Object.entries({ fold: 16, customer: 32, store: 32 }).flatMap(([cache, divisor]) => [
    `--${cache}-cache-bytes`,
    `${MEMORY_MIB / divisor}MiB`,
  ]),
};

export interface Setup {
  readonly title: string;
  readonly nodeCount: number;
  readonly engine: 'embedded' | 'postgres';
}

export interface StoreOptions {
  readonly setup: Setup;
  readonly scale: Scale;
  readonly customers: number;
  readonly directory: string;
}

/** Ringfold on the files of a directory, with a client. On that engine, it runs its own PostgreSQL server. */
export class LargeStore implements Measured {
  readonly setup: Setup;
  readonly scale: Scale;
  readonly customers: number;
  readonly directory: string;
  readonly cluster: RingfoldCluster;
  readonly client: Client;
  readonly #database: PostgresqlServer | undefined;
  readonly #commands = new Commands();
  /** An empty cluster that a job restores into. */
  target: RingfoldCluster | undefined;
  /** The orders that customers have placed since the load. */
  newOrders = 0;

  private constructor(options: StoreOptions, cluster: RingfoldCluster, database?: PostgresqlServer) {
    ({
      setup: this.setup,
      scale: this.scale,
      customers: this.customers,
      directory: this.directory,
    } = options);
    this.cluster = cluster;
    this.client = connect({ addresses: cluster.addresses });
    this.#database = database;
  }

  static async start(options: StoreOptions): Promise<LargeStore> {
    const { setup, scale, directory } = options;
    const database =
      setup.engine === 'postgres' ? await PostgresqlServer.start(join(directory, 'database')) : undefined;
    const cluster = await RingfoldCluster.start(clusterOptions(options, 'nodes', database));
    await cluster.readyFor(scale);
    return new LargeStore(options, cluster, database);
  }

  get serverPids(): number[] {
    return [...this.cluster.pids, ...(this.target?.pids ?? []), ...(this.#database?.pids ?? [])];
  }

  get commandPids(): number[] {
    return this.#commands.pids;
  }

  get awaitsIdle(): boolean {
    return this.scale.name === 'full';
  }

  admin(): AdminClient {
    return connectAdmin(this.cluster.nodes[0]!.controlAddress);
  }

  /** Yields the lines that `ringfold` prints. */
  lines(...words: string[]): AsyncGenerator<string> {
    return this.#commands.lines(process.execPath, [MAIN, ...words]);
  }

  /** Runs `ringfold` with `--json`, and returns its last line. */
  async command<Result>(...words: string[]): Promise<Result> {
    return JSON.parse((await this.#commands.run(process.execPath, [MAIN, ...words, '--json'])).at(-1)!);
  }

  async startTarget(): Promise<void> {
    this.target = await RingfoldCluster.start(clusterOptions(this, 'restored', this.#database));
  }

  async stopTarget(): Promise<void> {
    await this.target?.stop();
    this.target = undefined;
  }

  /** Leaves out PostgreSQL's own log, whose size depends on its settings. */
  diskBytes(): Promise<number> {
    return this.#database?.sizeBytes() ?? bytesIn(this.directory);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.client.close();
    await this.stopTarget();
    await this.cluster.stop();
    await this.#database?.stop();
  }
}

function clusterOptions(
  { setup, directory }: StoreOptions,
  name: string,
  database: PostgresqlServer | undefined,
): ClusterOptions {
  const schema = database === undefined ? [] : ['--postgres-schema', name];
  return {
    directory: join(directory, name),
    nodeCount: setup.nodeCount,
    // These are the engines' defaults.
    partitions: database === undefined ? 8 : 64,
    concurrentMoves: 4,
    postgres: database?.url,
    environment: SMALL_NODE.environment,
    runtimeArguments: SMALL_NODE.runtimeArguments,
    nodeArguments: [...SMALL_NODE.nodeArguments, ...schema],
  };
}
