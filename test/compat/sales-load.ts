import { expect } from 'vitest';
import type { Client } from '../../src/client/index.js';
import type { CustomerState } from '../../src/core/model/index.js';
import { type Hook, shopifyOrder, wooOrder } from '../features/webhooks/connected-shop.js';
import { CHANGED, PLACED } from '../features/webhooks/payloads.js';
import { collect } from '../support/collect.js';
import type { LocalCluster } from '../support/local-cluster.js';
import { postTracked } from '../support/tracked-shop.js';
import { signed } from '../support/vendor-deliveries.js';
import { patiently, waitUntil } from '../support/wait-until.js';
import { turnTakingClient } from './turn-taking-client.js';

export const SECRET = 'secret';
export const SHOPS = ['shopify', 'woocommerce'] as const;
const SOURCES = ['report', ...SHOPS] as const;
const SEGMENT = 'buyers';
/** The total of each order, as in the vendors' payloads. */
const TOTAL_MINOR = 4000;

type Source = (typeof SOURCES)[number];

/**
 * One sender for each source places paid orders, and gives every second one to another buyer. A sender repeats a statement
 * until it is acknowledged, and then checks its buyers' sums and segments.
 */
export class SalesLoad implements AsyncDisposable {
  readonly #cluster: LocalCluster;
  readonly #client: Client;
  readonly #orderCounts = new Map<string, number>();
  readonly #rounds = SOURCES.map(() => 0);
  readonly #senders: Promise<unknown>;
  #lastNumber = 1000;
  #turn = 0;
  #isStopped = false;

  static async start(cluster: LocalCluster, clients: readonly Client[]): Promise<SalesLoad> {
    for (const vendor of SHOPS)
      await cluster.nodes[0]!.admin.writeKeys.create(vendor, { webhook: { vendor } });
    await clients[0]!.segments.define(SEGMENT, { state: 'spend.EUR.paidMinor', gt: 0 });
    return new SalesLoad(cluster, clients);
  }

  private constructor(cluster: LocalCluster, clients: readonly Client[]) {
    this.#cluster = cluster;
    this.#client = turnTakingClient(clients);
    this.#senders = Promise.all(SOURCES.map((source, at) => this.#run(source, at)));
    this.#senders.catch(() => {
      this.#isStopped = true;
    });
  }

  /** Waits until every sender has placed and moved further orders. @throws what a sender has found */
  async advance(): Promise<void> {
    const wanted = this.#rounds.map((count) => count + 3);
    await waitUntil(
      () => this.#isStopped || this.#rounds.every((count, at) => count >= wanted[at]!),
      'more orders',
    );
    if (this.#isStopped) await this.#senders;
  }

  /** Checks the buyers of all finished rounds again. */
  async checkAll(): Promise<void> {
    for (const [email, count] of [...this.#orderCounts])
      expect(await this.#read(email)).toEqual(buyer(email, count));
  }

  /** Stops the senders, checks all buyers and the segment's members, and returns the number of orders. */
  async finish(): Promise<number> {
    await this[Symbol.asyncDispose]();
    await this.checkAll();
    const counts = [...this.#orderCounts];
    const members = async () =>
      (await collect(this.#cluster.running[0]!.client.segments.members(SEGMENT))).length;
    await expect.poll(members).toBe(counts.filter(([, count]) => count > 0).length);
    return counts.reduce((sum, [, count]) => sum + count, 0);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopped = true;
    await this.#senders;
  }

  async #run(source: Source, at: number): Promise<void> {
    // These orders wait for some rounds, so that one version of the software moves what another has stored.
    const waiting: number[] = [];
    while (!this.#isStopped) {
      const number = ++this.#lastNumber;
      await this.#send(source, number, firstBuyerOf(number), PLACED);
      expect(await this.#read(firstBuyerOf(number))).toEqual(buyer(firstBuyerOf(number), 1));
      if (waiting.push(number) > 4) await this.#move(source, waiting.shift()!);
      this.#rounds[at]!++;
    }
    for (const number of waiting) this.#orderCounts.set(firstBuyerOf(number), 1);
  }

  async #move(source: Source, number: number): Promise<void> {
    const [former, latest] = [firstBuyerOf(number), `second-${number}@example.com`];
    await this.#send(source, ++this.#lastNumber, latest, PLACED);
    await this.#send(source, number, latest, CHANGED);
    // A late copy of the first statement must not move the order back.
    await this.#send(source, number, former, PLACED);
    for (const [email, count] of [
      [former, 0],
      [latest, 2],
    ] as const) {
      // If a partition had no leader, the cluster finishes the move after its answer.
      await expect.poll(() => this.#read(email)).toEqual(buyer(email, count));
      this.#orderCounts.set(email, count);
    }
  }

  async #send(source: Source, number: number, email: string, asOf: string): Promise<void> {
    if (source === 'shopify')
      return await this.#deliver(shopifyOrder(number, email, null, { id: number, updated_at: asOf }));
    if (source === 'woocommerce') return await this.#deliver(wooOrder(number, email, asOf));
    const money = { currency: 'EUR', totalMinor: TOTAL_MINOR, paidMinor: TOTAL_MINOR };
    const order = { id: String(number), placedAt: PLACED, itemCount: 1, ...money };
    await patiently(() => this.#client.report({ source: 'till', email, asOf, order }));
  }

  async #deliver([vendor, topic, object]: Hook): Promise<void> {
    const { headers, body } = signed(vendor, topic, object, SECRET);
    await waitUntil(async () => {
      const { running } = this.#cluster;
      const url = `${running[this.#turn++ % running.length]!.process.trackingUrl}/v1/webhooks/${vendor}`;
      const answer = await postTracked(url, body, '', headers).catch(() => undefined);
      if (answer === undefined || answer.status === 503) return false;
      expect(answer.body).toEqual({ result: expect.stringMatching(/^(stored|unchanged)$/) });
      return true;
    }, 'a stored webhook');
  }

  async #read(email: string) {
    const person = await patiently(() =>
      this.#client.person<CustomerState>({ email }, { include: { segments: true } }),
    );
    const { placedMinor = 0, paidMinor = 0 } = person?.state?.spend.EUR ?? {};
    return {
      email,
      orders: person?.state?.orders.placed,
      placedMinor,
      paidMinor,
      segments: person?.segments,
    };
  }
}

function firstBuyerOf(number: number): string {
  return `first-${number}@example.com`;
}

function buyer(email: string, orders: number) {
  const sumMinor = orders * TOTAL_MINOR;
  return { email, orders, placedMinor: sumMinor, paidMinor: sumMinor, segments: orders > 0 ? [SEGMENT] : [] };
}
