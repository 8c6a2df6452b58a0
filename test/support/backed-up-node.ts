import { expect } from 'vitest';
import { connect } from '../../src/client/index.js';
import type { Client } from '../../src/client/types.js';
import type { RunningNode, StartNodeOptions } from '../../src/embedded.js';
import { runOn } from './backup-repository.js';
import { startRealNode } from './real-node.js';

/** A real node with a client, for tests of the commands that back it up and restore it. */
export class BackedUpNode implements AsyncDisposable {
  readonly node: RunningNode;
  readonly client: Client;

  private constructor(node: RunningNode) {
    this.node = node;
    this.client = connect({ address: node.address });
  }

  static async start(options: StartNodeOptions = {}): Promise<BackedUpNode> {
    return new BackedUpNode(await startRealNode({ partitions: 2, ...options }));
  }

  get id(): string {
    return this.node.clusterId;
  }

  /** Returns stderr as one line. */
  async run(...words: string[]) {
    const { exitCode, stdout, stderr } = await runOn(this.node, words);
    return { exitCode, stdout, stderr: stderr.replace(/\s+/g, ' ') };
  }

  /** As `run`, and expects success. */
  async must(...words: string[]) {
    const result = await this.run(...words);
    expect(result.exitCode, `${words.join(' ')}: ${result.stderr}`).toBe(0);
    return result;
  }

  /** Runs `backup --once`. */
  async backUp(repository: string, ...words: string[]): Promise<{ directory: string; stderr: string }> {
    const { stdout, stderr } = await this.must('backup', repository, '--once', '--json', ...words);
    return { directory: JSON.parse(stdout.split('\n')[0]!).directory, stderr };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.client.close();
    await this.node.stop();
  }
}
