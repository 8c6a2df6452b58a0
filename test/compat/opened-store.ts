import { expect, onTestFinished, vi } from 'vitest';
import { type AdminClient, type Client, connect, connectAdmin } from '../../src/client/index.js';
import { FEATURE_LEVEL, PREVIOUS_LEVEL } from '../../src/core/feature-levels.js';
import type { RunningNode, StartNodeOptions } from '../../src/embedded.js';
import type { Hook } from '../features/webhooks/connected-shop.js';
import { run } from '../support/command-line.js';
import { startRealNode } from '../support/real-node.js';
import { postTracked } from '../support/tracked-shop.js';
import { signed } from '../support/vendor-deliveries.js';
import { patiently } from '../support/wait-until.js';
import { WEBHOOK_SECRET } from './freezing/released-cluster.js';

/** A node in this process, with a client and commands that use one account. It stops with the test. */
export class OpenedStore {
  readonly node: RunningNode;
  readonly client: Client;
  readonly admin: AdminClient;
  readonly #token: string | undefined;

  static async open(options: StartNodeOptions, token?: string): Promise<OpenedStore> {
    const ephemeral = options.dataDir === undefined && options.postgres === undefined;
    const node = await startRealNode({ ephemeral, trackingListen: '127.0.0.1:0', ...options });
    const store = new OpenedStore(node, token);
    onTestFinished(() => store.close());
    return store;
  }

  private constructor(node: RunningNode, token: string | undefined) {
    this.node = node;
    this.#token = token;
    this.client = connect({ address: node.address, token, deadlineMs: 60_000 });
    this.admin = connectAdmin({ address: node.controlAddress, token, deadlineMs: 60_000 });
  }

  /** Runs a command that must succeed, and returns what it prints. */
  async run(words: readonly string[], stdin = ''): Promise<{ stdout: string; output: string }> {
    const { exitCode, stdout, stderr } = await run(words, {
      stdin,
      connect: (options) => connect({ ...options, address: this.node.address, token: this.#token }),
      connectAdmin: (options) =>
        connectAdmin({ ...options, address: this.node.controlAddress, token: this.#token }),
    });
    expect(exitCode, stdout + stderr).toBe(0);
    return { stdout, output: stdout + stderr };
  }

  /** Returns the fields of the summary, and all that was printed. */
  async import(text: string, ...words: string[]) {
    const { stdout, output } = await this.run(['import', '-', '--json', ...words], text);
    return { correctedEvents: 0, ...JSON.parse(stdout), output };
  }

  /** Returns the webhook's result. */
  async send(key: string, hook: Hook): Promise<string> {
    const { body, headers } = signed(...hook, WEBHOOK_SECRET);
    const answer = await postTracked(`${this.node.trackingUrl}/v1/webhooks/${key}`, body, '', headers);
    expect(answer.status, JSON.stringify(answer.body)).toBe(200);
    return answer.body.result;
  }

  /** An older store must be at the previous level without a command, and reach this one with `ringfold upgrade`. */
  async upgrade(): Promise<void> {
    await expect.poll(() => patiently(() => this.client.featureLevel())).toBe(PREVIOUS_LEVEL);
    await this.run(['upgrade']);
    await expect.poll(() => this.client.featureLevel()).toBe(FEATURE_LEVEL);
  }

  async close(): Promise<void> {
    await Promise.all([this.client.close(), this.admin.close()]);
    await this.node.stop();
  }
}

/** Sets variables until the test is over. */
export function stubEnvironment(variables: Record<string, string>): void {
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
  onTestFinished(() => void vi.unstubAllEnvs());
}
