import { copyFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { expect } from 'vitest';
import type { Client } from '../../src/client/index.js';
import type { Release } from '../support/releases.js';
import { temporaryDirectory } from '../support/temporary-directory.js';

const SUBSCRIBERS = Array.from({ length: 8 }, (_, at) => `subscriber-${at}`);
const CENTS = 900;
const PATIENTLY = { deadlineMs: 120_000 };
const INVOICES = { ...PATIENTLY, aggregate: 'invoices' };

/** Copies the model of the release's billing example to where a user would have it. Nodes of both releases load it. */
export async function releasedBillingModel({ root }: Release): Promise<string> {
  const file = join(await temporaryDirectory(), 'model.ts');
  await copyFile(join(root, 'examples/billing/model.ts'), file);
  return file;
}

/** Invoices each subscriber month after month. After each month, the model's rules and totals must hold. */
export class BillingLoad {
  readonly #client: Client;
  readonly #done: Promise<void>;
  readonly #months: string[] = [];
  #isStopped = false;

  /** @param pauseMs between two months */
  static async start(client: Client, pauseMs: number): Promise<BillingLoad> {
    const started = { type: 'started', data: { plan: 'team', cents: CENTS } };
    for (const id of SUBSCRIBERS)
      await client.append(id, started, { ...PATIENTLY, aggregate: 'subscription' });
    return new BillingLoad(client, pauseMs);
  }

  private constructor(client: Client, pauseMs: number) {
    this.#client = client;
    this.#done = this.#run(pauseMs);
    // `check` reports the failure.
    this.#done.catch(() => undefined);
  }

  /** Stops the load. Each acknowledged invoice must be in its customer's state, and count once in the totals. */
  async check(): Promise<void> {
    this.#isStopped = true;
    await this.#done;
    await this.#checkTotals();
    const centsByMonth = Object.fromEntries(this.#months.map((month) => [month, CENTS]));
    for (const id of SUBSCRIBERS)
      expect(await this.#client.get(id, INVOICES)).toHaveProperty('state', { centsByMonth });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopped = true;
  }

  async #run(pauseMs: number): Promise<void> {
    while (!this.#isStopped) {
      const month = new Date(Date.UTC(2000, this.#months.length)).toISOString().slice(0, 7);
      const issued = { type: 'issued', data: { month, cents: CENTS } };
      await Promise.all(SUBSCRIBERS.map((id) => this.#client.append(id, issued, INVOICES)));
      this.#months.push(month);
      await expect(this.#client.append('stranger', issued, INVOICES)).rejects.toThrow('is not active');
      await this.#checkTotals();
      await pause(pauseMs);
    }
  }

  async #checkTotals(): Promise<void> {
    const totalsOf = (index: string) => this.#client.totals(index, {}, PATIENTLY).toArray();
    const total = { customers: SUBSCRIBERS.length, sum: SUBSCRIBERS.length * CENTS };
    expect(await totalsOf('mrr')).toEqual([{ key: 'team', ...total }]);
    expect(await totalsOf('invoiced')).toEqual(this.#months.map((key) => ({ key, ...total })));
  }
}
