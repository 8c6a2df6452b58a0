/** The live traffic of the demo's shop. Its website tracks visits, and its server reports sign-ups and orders. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from '../../client/types.js';
import { RingfoldError } from '../../core/errors.js';
import { CURRENCY, MARKETING } from './shop.js';
import { type Order, type Outcome, type Shoppers, VISIT_MS_MAX } from './shoppers.js';

export interface Website {
  readonly client: Client;
  readonly trackingUrl: string;
  /** A key for browsers. */
  readonly writeKey: string;
}

const VISIT_EVERY_MS = 2000;
/** Visits stop after about eight hours, because the demo's node keeps everything in memory. */
const VISITS_MAX = 14_400;
const OUTCOMES: readonly Outcome[] = ['looks', 'looks', 'fills-cart', 'fills-cart', 'orders'];
const SOURCE = 'shop';

/** Starts a visit every few seconds. It ends when `stopped` aborts, and rejects with the first failure. */
export async function keepVisiting(
  website: Website,
  shoppers: Shoppers,
  accountIds: readonly string[],
  stopped: AbortSignal,
): Promise<void> {
  const failed = new AbortController();
  const signal = AbortSignal.any([stopped, failed.signal]);
  const visits = new Set<Promise<void>>();
  // Backdate the first visits, so that the first abandoned cart appears within seconds.
  let startMs = Date.now() - VISIT_MS_MAX;
  for (let count = 0; count < VISITS_MAX && !signal.aborted; count++) {
    const userId = shoppers.prng.chance(0.7) ? shoppers.prng.pick(accountIds) : undefined;
    const visit = new LiveVisit(website, shoppers, userId, signal)
      .run(startMs)
      .catch((thrown) => failed.abort(thrown))
      .finally(() => visits.delete(visit));
    visits.add(visit);
    // After the machine has slept, the missed visits are left out.
    startMs = Math.max(startMs + VISIT_EVERY_MS, Date.now() - VISIT_MS_MAX);
    await until(startMs, signal).catch(() => undefined);
  }
  await Promise.all(visits);
  if (!stopped.aborted) failed.signal.throwIfAborted();
}

function until(atMs: number, signal: AbortSignal): Promise<void> {
  return sleep(Math.max(atMs - Date.now(), 0), undefined, { signal });
}

class LiveVisit {
  readonly #website: Website;
  readonly #shoppers: Shoppers;
  readonly #signal: AbortSignal;
  /** A visitor without an account is known only by the device, until signing up for an order. */
  readonly #sender: { userId?: string; anonymousId?: string };

  constructor(website: Website, shoppers: Shoppers, userId: string | undefined, signal: AbortSignal) {
    this.#website = website;
    this.#shoppers = shoppers;
    this.#signal = signal;
    this.#sender = userId === undefined ? { anonymousId: shoppers.newDeviceId() } : { userId };
  }

  async run(startMs: number): Promise<void> {
    const { actions, order } = this.#shoppers.visit(startMs, this.#shoppers.prng.pick(OUTCOMES));
    for (const { type, data, atMs } of actions) {
      await until(atMs, this.#signal);
      if (type === 'page') await this.#track('page', data, atMs);
      else await this.#track('track', { event: type, properties: data }, atMs);
    }
    if (order === undefined) return;
    await until(order.atMs, this.#signal);
    await this.#reportOrder(this.#sender.userId ?? (await this.#signUp(order.atMs)), order);
  }

  async #signUp(atMs: number): Promise<string> {
    const customerId = this.#shoppers.newAccountId();
    const asOf = new Date(atMs);
    const profile = {
      ...this.#shoppers.newProfile(),
      traits: this.#shoppers.newTraits(),
      consents: this.#shoppers.prng.chance(0.6)
        ? { [MARKETING]: { given: true, source: 'sign-up' } }
        : undefined,
      registeredAt: asOf,
    };
    await this.#website.client.report(
      { source: SOURCE, customerId, asOf, profile },
      { signal: this.#signal },
    );
    this.#sender.userId = customerId;
    await this.#track('identify', {}, atMs);
    return customerId;
  }

  async #reportOrder(customerId: string, { id, atMs, items, totalMinor }: Order): Promise<void> {
    const asOf = new Date(atMs);
    const order = { id, placedAt: asOf, currency: CURRENCY, totalMinor, paidMinor: totalMinor, items };
    await this.#website.client.report({ source: SOURCE, customerId, asOf, order }, { signal: this.#signal });
  }

  async #track(route: string, fields: Readonly<Record<string, unknown>>, atMs: number): Promise<void> {
    const { trackingUrl, writeKey } = this.#website;
    const body = JSON.stringify({ ...this.#sender, ...fields, writeKey, timestamp: new Date(atMs) });
    const response = await fetch(`${trackingUrl}/v1/${route}`, {
      method: 'POST',
      body,
      signal: this.#signal,
    });
    const { message } = (await response.json()) as { message?: string };
    if (!response.ok)
      throw new RingfoldError('UNAVAILABLE', `tracking answered ${response.status}: ${message}`);
  }
}
