import { setTimeout as pause } from 'node:timers/promises';
import { expect } from 'vitest';
import type { Client, Consumer } from '../../../src/client/index.js';
import { collect } from '../../support/collect.js';

const CUSTOMER_IDS = Array.from({ length: 12 }, (_, at) => `buyer-${at}`);
const PAUSE_MS = 200;
/** With this much beside each order, a cache of 1 MiB overflows several times in a run. */
const PADDING = 'x'.repeat(4096);
const PATIENTLY = { deadlineMs: 120_000 };
const CAUGHT_UP = { interval: 200 };

/** Places orders, which an index lists. A consumer counts each buyer's orders, and notes the count in a ledger. */
export class OrderLoad {
  private readonly client: Client;
  private readonly consumer: Consumer;
  private readonly done: Promise<void>;
  private roundCount = 0;
  private isStopped = false;

  /** @param pauseMs between two rounds of orders */
  constructor(client: Client, pauseMs = PAUSE_MS) {
    this.client = client;
    this.consumer = client.consume(
      'ledger',
      // Faults make attempts fail. The ledgers show whether that did harm.
      { from: 'beginning', eventTypes: ['order-placed'], retryMs: 100, onError: () => undefined },
      ({ customerId, revision }, { state = 0 }) => ({
        state: Number(state) + 1,
        append: [{ customerId: `ledger-${customerId}`, events: note(`${state} before ${revision}`) }],
      }),
    );
    this.done = this.run(pauseMs);
    // `check` reports the failure.
    this.done.catch(() => undefined);
  }

  /** Stops the load. Each order must be in the index, and must have had its effect once and in order. */
  async check(): Promise<void> {
    this.isStopped = true;
    await this.done;
    const rounds = Array.from({ length: this.roundCount }, (_, round) => round);
    for (const customerId of CUSTOMER_IDS) {
      const ledger = async () =>
        (await collect(this.client.read(`ledger-${customerId}`))).map(({ data }) => data);
      await expect
        .poll(ledger, CAUGHT_UP)
        .toEqual(rounds.map((round) => note(`${round} before ${round}`).data));
      const listed = await this.client.find('order', { prefix: `${customerId}/` }, PATIENTLY).toArray();
      expect(listed.map(({ key }) => key)).toEqual(rounds.map((round) => orderIdOf(customerId, round)));
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.isStopped = true;
    await this.consumer.close();
  }

  private async run(pauseMs: number): Promise<void> {
    for (; !this.isStopped; this.roundCount++) {
      const items = CUSTOMER_IDS.map((customerId) => ({
        customerId,
        events: order(orderIdOf(customerId, this.roundCount)),
      }));
      for (const outcome of await this.client.appendMany(items, PATIENTLY))
        if (!outcome.ok) throw outcome.error;
      await pause(pauseMs);
    }
  }
}

function orderIdOf(customerId: string, round: number): string {
  return `${customerId}/${String(round).padStart(6, '0')}`;
}

function order(orderId: string) {
  const data = { orderId, itemCount: 1, total: { amountMinor: 100, currency: 'USD' } };
  return { type: 'order-placed', data, metadata: { padding: PADDING } };
}

function note(text: string) {
  return { type: 'note-added', data: { text } };
}
