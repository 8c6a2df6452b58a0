import type { Deliveries } from '../../core/shop/write-keys.js';
import type { Report } from '../../ports/metrics.js';
import { NODE_METRICS } from '../../ports/node-metrics.js';
import type { StoredKey } from './write-keys-aggregate.js';

const RESULTS = [
  'stored',
  'unchanged',
  'suppressed',
  'ignored',
  'unread',
  'deletion-request',
  'rejected',
  'refused',
  'postponed',
] as const;

export type DeliveryResult = (typeof RESULTS)[number];

interface Tally {
  readonly name: string;
  readonly counts: Partial<Record<DeliveryResult, number>>;
  lastAtMs: number;
}

/** Counts this node's webhooks for each key. */
export class DeliveryCounts {
  readonly #byDigest = new Map<string, Tally>();

  count({ digest }: StoredKey, result: DeliveryResult): void {
    const counts = this.#byDigest.get(digest)?.counts;
    if (counts !== undefined) counts[result] = (counts[result] ?? 0) + 1;
  }

  recordSigned({ digest }: StoredKey, atMs: number): void {
    const tally = this.#byDigest.get(digest);
    if (tally !== undefined) tally.lastAtMs = atMs;
  }

  of({ digest }: StoredKey): Deliveries {
    const tally = this.#byDigest.get(digest);
    return { lastAtMs: tally?.lastAtMs ?? 0, counts: { ...tally?.counts } };
  }

  /** Keeps counts for exactly these keys, which are given by digest. */
  retain(keys: ReadonlyMap<string, StoredKey>): void {
    for (const digest of this.#byDigest.keys()) if (!keys.has(digest)) this.#byDigest.delete(digest);
    for (const { digest, name, webhook } of keys.values())
      if (webhook && !this.#byDigest.has(digest))
        this.#byDigest.set(digest, { name, counts: {}, lastAtMs: 0 });
  }

  /** Reports zeros too, so that an alert sees the first increase. */
  scrape(report: Report): void {
    for (const { name: key, counts, lastAtMs } of this.#byDigest.values()) {
      report(NODE_METRICS.lastWebhook, lastAtMs / 1000, { key });
      for (const result of RESULTS) report(NODE_METRICS.webhooks, counts[result] ?? 0, { key, result });
    }
  }
}
