/**
 * A node cannot tell a shop from a stranger while it lacks a key or its secret. So it keeps the latest deliveries that
 * it has refused, and checks their signatures again. Only one that passes proves a loss. Strangers can displace these
 * samples and widen the period of a real loss, but they cannot cause a finding or a write.
 */
import { LRUCache } from 'lru-cache';
import { VENDOR_NAMES, VENDORS } from '../../core/shop/vendors.js';
import type { Clock } from '../../ports/clock.js';
import { TRACKING_LIMITS } from '../write-keys/tracking-limits.js';
import { WEBHOOK_LIMITS } from '../write-keys/webhook-limits.js';
import { type Delivery, headerOf } from './vendors/delivery.js';

const UNREPEATED_SIGNATURES = VENDOR_NAMES.map((name) => VENDORS[name])
  .filter(({ webhooks }) => !webhooks.repeats)
  .map(({ webhooks }) => webhooks.signatureHeader.toLowerCase());

export interface UnverifiedDelivery {
  readonly keyName: string;
  readonly delivery: Delivery;
  /** When the refusals of this key began. Earlier samples may have been displaced. */
  readonly sinceMs: number;
  readonly expiresAtMs: number;
}

export class UnverifiedDeliveries {
  readonly #clock: Clock;
  /** Oldest first. */
  readonly #samples = new Set<UnverifiedDelivery>();
  readonly #sinceMsByKey = new LRUCache<string, number>({ max: TRACKING_LIMITS.keysMax });

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Keeps a refused delivery, if it claims to come from a vendor that never repeats. */
  add(keyName: string, delivery: Delivery): void {
    if (UNREPEATED_SIGNATURES.every((name) => headerOf(delivery, name) === '')) return;
    const { unverifiedMax, unverifiedBytesMax, unverifiedMsMax } = WEBHOOK_LIMITS;
    const sinceMs = this.#sinceMsByKey.get(keyName) ?? this.#clock.nowMs();
    this.#sinceMsByKey.set(keyName, sinceMs);
    if (delivery.body.length > unverifiedBytesMax) return;
    this.#samples.add({
      keyName,
      delivery,
      sinceMs,
      expiresAtMs: this.#clock.monotonicMs() + unverifiedMsMax,
    });
    if (this.#samples.size > unverifiedMax) this.delete(this.#samples.values().next().value!);
  }

  /** Ends the key's period of refusals. */
  recordSigned(keyName: string): void {
    this.#sinceMsByKey.delete(keyName);
  }

  /** Drops the expired samples, and returns the others. */
  list(): UnverifiedDelivery[] {
    for (const sample of this.#samples)
      if (sample.expiresAtMs <= this.#clock.monotonicMs()) this.delete(sample);
    return [...this.#samples];
  }

  /** Returns false if the sample was already gone. */
  delete(sample: UnverifiedDelivery): boolean {
    return this.#samples.delete(sample);
  }
}
