import { vi } from 'vitest';
import {
  type AdminClient,
  type CreateWriteKeyOptions,
  connectAdmin,
  type RecordedEvent,
  type WebhookSettings,
} from '../../src/client/index.js';
import { secretVariableOf } from '../../src/core/shop/write-keys.js';
import type { RunningNode, StartNodeOptions } from '../../src/embedded.js';
import { collect } from './collect.js';
import { startRealNode } from './real-node.js';
import { ImportedShop } from './shop-exports.js';

/** A node with a tracking port, a server's key and a browser's key. */
export class TrackedShop extends ImportedShop {
  readonly admin: AdminClient;
  readonly url: string;
  serverKey = '';
  browserKey = '';

  static async start(options: StartNodeOptions = {}): Promise<TrackedShop> {
    const shop = await TrackedShop.startWithoutKeys(options);
    await shop.createKeys();
    return shop;
  }

  /** The node is empty, so it can take a restore. */
  static async startWithoutKeys(options: StartNodeOptions = {}): Promise<TrackedShop> {
    return new TrackedShop(await startRealNode({ partitions: 2, trackingListen: '127.0.0.1:0', ...options }));
  }

  private constructor(node: RunningNode) {
    super(node);
    this.admin = connectAdmin(node.controlAddress);
    this.url = node.trackingUrl!;
  }

  async createKeys(): Promise<void> {
    this.serverKey = (await this.admin.writeKeys.create('shop')).key;
    this.browserKey = (await this.admin.writeKeys.create('site', { isBrowser: true })).key;
  }

  /** @param body is sent as JSON, unless it is text or bytes */
  post(route: string, body: unknown, key = this.serverKey, headers: Record<string, string> = {}) {
    return postTracked(`${this.url}/v1/${route}`, body, key, headers);
  }

  /** Creates a webhook key. Its secret stays in this process's environment until `close`. */
  async connect(
    name: string,
    webhook: WebhookSettings,
    secret: string,
    options: CreateWriteKeyOptions = {},
  ): Promise<void> {
    vi.stubEnv(secretVariableOf(name), secret);
    await this.admin.writeKeys.create(name, { ...options, webhook });
  }

  deliver(name: string, { headers, body }: { headers: Record<string, string>; body: string }) {
    return this.post(`webhooks/${name}`, body, '', headers);
  }

  activity(customerId: string): Promise<RecordedEvent[]> {
    return collect(this.client.read(customerId, { aggregate: 'activity' }));
  }

  override async close(): Promise<void> {
    vi.unstubAllEnvs();
    await this.admin.close();
    await super.close();
  }
}

export async function postTracked(
  url: string,
  body: unknown,
  key: string,
  headers: Record<string, string> = {},
) {
  const response = await fetch(url, {
    method: 'POST',
    headers: { ...(key !== '' && { authorization: `Basic ${btoa(`${key}:`)}` }), ...headers },
    body: typeof body === 'string' || body instanceof Uint8Array ? body : JSON.stringify(body),
  });
  return { status: response.status, headers: response.headers, body: Object(await response.json()) };
}
