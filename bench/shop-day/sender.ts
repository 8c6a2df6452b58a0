import { Agent } from 'node:http';
import { Pool } from 'undici';
import { postBatch, postWithAgent, postWithDispatcher } from '../tracking-requests.js';
import { Batcher } from './batcher.js';
import type { Day } from './days.js';
import type { Message } from './messages.js';

/** Sends a day's messages over HTTP. Requests go to each of the servers in turn, as behind a load balancer. */
export class Sender implements AsyncDisposable {
  readonly #agent = new Agent({ keepAlive: true });
  readonly #pools: readonly Pool[];
  /** Resolves when the message is stored. */
  readonly send: (message: Message) => Promise<void>;

  constructor({ isDirect, callers, messagesPerRequest }: Day, urls: readonly string[], writeKey: string) {
    this.#pools = isDirect ? [] : urls.map((url) => new Pool(url, { connections: callers }));
    const posts = isDirect
      ? urls.map((url) => postWithAgent(this.#agent, url))
      : this.#pools.map(postWithDispatcher);
    let requests = 0;
    const post = (batch: Message[]) => postBatch(posts[requests++ % posts.length]!, { batch, writeKey });
    const batcher = new Batcher(messagesPerRequest, post);
    this.send = messagesPerRequest === 1 ? (message) => post([message]) : (message) => batcher.add(message);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#agent.destroy();
    await Promise.all(this.#pools.map((pool) => pool.destroy()));
  }
}
