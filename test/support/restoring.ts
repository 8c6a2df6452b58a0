import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { connect, connectAdmin } from '../../src/client/index.js';
import type { Client } from '../../src/client/types.js';
import type { RunningNode, StartNodeOptions } from '../../src/embedded.js';
import { type CommandLineResult, run } from './command-line.js';
import type { FakeClient } from './fake-client.js';
import { anyCall } from './open-node.js';
import { runAt, startRealNode } from './real-node.js';
import { temporaryDirectory } from './temporary-directory.js';
import { waitUntil } from './wait-until.js';

/** Whole nodes in this process that are backed up, or restored into. They end with the test. */
export class TestCluster {
  readonly nodes: readonly RunningNode[];
  readonly client: Client;

  private constructor(nodes: readonly RunningNode[]) {
    this.nodes = nodes;
    this.client = connect({ addresses: nodes.map(({ address }) => address), deadlineMs: 60_000 });
  }

  /** Several nodes have their share of the leaders when it resolves. */
  static async start(options: StartNodeOptions, nodeCount = 1): Promise<TestCluster> {
    const isEmbedded = options.postgres === undefined;
    const nodes = [await startRealNode(options)];
    const join = isEmbedded ? [nodes[0]!.gossipAddress] : [];
    while (nodes.length < nodeCount) nodes.push(await startRealNode({ ...options, join }));
    const cluster = new TestCluster(nodes);
    onTestFinished(() => cluster.destroy());
    const copies = isEmbedded ? nodeCount : 1;
    const isPlaced = async () =>
      (await nodes[0]!.admin.describeCluster(anyCall)).members.length === nodeCount &&
      (await cluster.partitions()).every(
        ({ leaderNodeId, placement, replicas }) =>
          placement.length === copies && replicas.length === copies && leaderNodeId === placement[0],
      );
    if (nodeCount > 1) await waitUntil(isPlaced, 'the placement of all partitions');
    return cluster;
  }

  async partitions() {
    await using admin = connectAdmin(this.nodes[0]!.controlAddress);
    return (await admin.listPartitions()).partitions;
  }

  async split(partition: number): Promise<void> {
    const before = await this.partitions();
    const result = await this.run(['partitions', 'split', String(partition)]);
    expect(result.exitCode, result.stderr).toBe(0);
    await waitUntil(async () => (await this.partitions()).length > before.length, 'the split');
  }

  /** Resolves with the directory. */
  async backUp(options: { since?: string } = {}): Promise<string> {
    const directory = join(await temporaryDirectory(), 'backup');
    const since = options.since === undefined ? [] : ['--since', options.since];
    const result = await this.run(['backup', directory, ...since]);
    expect(result.exitCode, result.stderr).toBe(0);
    return directory;
  }

  /** Resolves with its notes, on one line. */
  async restore(directory: string, ...flags: string[]): Promise<string> {
    const { exitCode, stderr } = await this.run(['restore', directory, ...flags]);
    expect(exitCode, stderr).toBe(0);
    return stderr.replace(/\s+/g, ' ').trim();
  }

  /** Runs a restore whose steps go through `intercept`. */
  restoreThrough(
    directory: string,
    intercept: (
      step: Parameters<Client['restoreBackup']>[0],
      send: Client['restoreBackup'],
    ) => ReturnType<Client['restoreBackup']>,
  ): Promise<CommandLineResult> {
    const client = connect({ address: this.nodes[0]!.address });
    const send = client.restoreBackup.bind(client);
    client.restoreBackup = (step) => intercept(step, send);
    return run(['restore', directory], { client: client as unknown as FakeClient });
  }

  run(words: readonly string[]): Promise<CommandLineResult> {
    const [node] = this.nodes as [RunningNode];
    return runAt(node, words, { adminAt: () => connectAdmin(node.controlAddress) });
  }

  /** Idempotent. */
  async destroy(): Promise<void> {
    await this.client.close();
    await Promise.all(this.nodes.map((node) => node.stop()));
  }
}
