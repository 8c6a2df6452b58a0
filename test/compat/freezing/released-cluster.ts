import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import type * as library from '../../../src/client/index.js';
import type { Hook } from '../../features/webhooks/connected-shop.js';
import type { NodeProcess } from '../../support/ringfold-process.js';
import { signed } from '../../support/vendor-deliveries.js';
import { waitUntil } from '../../support/wait-until.js';
import { FILES } from './archive.js';

export const WEBHOOK_SECRET = 'the secret of all vendors';
const MAIN = 'dist/main.js';

export interface Content {
  isOfLevel(level: number): boolean;
  /** It is also written to PostgreSQL, if the release has that engine. */
  readonly hasDump?: boolean;
  /** Starts and fills the cluster. Returns the record, as plain data. */
  fill(cluster: ReleasedCluster): Promise<unknown>;
}

interface Place {
  /** A built checkout of the release. */
  readonly checkout: string;
  /** What its `ringfold` exports to programs. */
  readonly library: typeof library;
  /** Default: the checkout's nodes. */
  readonly nodeCheckout?: string;
  readonly level: number;
  /** The directory that becomes the archive. */
  readonly root: string;
  readonly postgresUrl?: string | undefined;
}

/** The nodes, the client and the command of a checkout. */
export class ReleasedCluster {
  readonly level: number;
  readonly isEmbedded: boolean;
  client!: library.Client;
  admin!: library.AdminClient;
  readonly #place: Place;
  readonly #children: ChildProcess[] = [];
  #first: NodeProcess | undefined;
  #token: string | undefined;

  constructor(place: Place) {
    this.#place = place;
    this.level = place.level;
    this.isEmbedded = place.postgresUrl === undefined;
  }

  get address(): string {
    return this.#first!.address;
  }

  /** Starts nodes, and waits until each has every partition. */
  async start(args: readonly string[], { count = 1, environment = {} } = {}): Promise<void> {
    for (let number = 0; number < count; number++) await this.#addNode(args, environment);
    await this.useToken(undefined);
    if (count === 1) return;
    await waitUntil(async () =>
      (await this.admin.listPartitions()).partitions.every(
        ({ replicas }) => replicas.filter(({ role }) => role === 'voter').length === count,
      ),
    );
  }

  async useToken(token: string | undefined): Promise<void> {
    await this.#disconnect();
    this.#token = token;
    const credentials = token === undefined ? {} : { token };
    this.client = this.#place.library.connect({ address: this.#first!.address, ...credentials });
    this.admin = this.#place.library.connectAdmin({ address: this.#first!.controlAddress, ...credentials });
  }

  /** Runs the release's command in the archive's directory, and returns what it prints. */
  async run(words: readonly string[], stdin = ''): Promise<string> {
    const env = {
      ...process.env,
      RINGFOLD_ADDRESS: this.#first!.address,
      RINGFOLD_CONTROL: this.#first!.controlAddress,
      RINGFOLD_TOKEN: this.#token,
    };
    const running = promisify(execFile)(process.execPath, [join(this.#place.checkout, MAIN), ...words], {
      cwd: this.#place.root,
      env,
    });
    running.child.stdin!.end(stdin);
    return (await running).stdout;
  }

  async send(key: string, hooks: readonly Hook[]): Promise<void> {
    for (const hook of hooks) {
      const request = { method: 'POST', ...signed(...hook, WEBHOOK_SECRET) };
      const url = `${this.#first!.trackingUrl}/v1/webhooks/${key}`;
      await waitUntil(async () => (await fetch(url, request)).status === 200, `a webhook for ${key}`);
    }
  }

  async track(key: string, message: object): Promise<void> {
    const headers = { authorization: `Basic ${btoa(`${key}:`)}` };
    const request = { method: 'POST', headers, body: JSON.stringify({ batch: [message] }) };
    const url = `${this.#first!.trackingUrl}/v1/batch`;
    await waitUntil(async () => (await fetch(url, request)).status === 200, 'a tracked message');
  }

  /** Ends the nodes as a crash does, so that the newest rows are only in write-ahead files. */
  async kill(): Promise<void> {
    await this.#disconnect();
    await Promise.all(this.#children.map((child) => child.kill('SIGKILL') && once(child, 'exit')));
  }

  async #addNode(args: readonly string[], environment: object): Promise<void> {
    const { root, postgresUrl, checkout, nodeCheckout = checkout } = this.#place;
    const words = ['start', '--json', '--listen', '127.0.0.1:0', '--log-level', 'error', ...args];
    if (postgresUrl === undefined) words.push('--data-dir', FILES.node(this.#children.length));
    else words.push('--postgres', postgresUrl);
    if (this.#first !== undefined) words.push('--join', this.#first.gossipAddress);
    const child = spawn(process.execPath, [join(nodeCheckout, MAIN), ...words], {
      cwd: root,
      env: { ...process.env, ...environment },
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    this.#children.push(child);
    for await (const line of createInterface({ input: child.stdout })) {
      this.#first ??= JSON.parse(line);
      return;
    }
    throw new Error('the node did not start');
  }

  async #disconnect(): Promise<void> {
    await Promise.all([this.client?.close(), this.admin?.close()]);
  }
}
