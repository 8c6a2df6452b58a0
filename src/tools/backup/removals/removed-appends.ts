import type { CustomerHistory, RecordedEvent, RemovedAppend } from '../../../core/customer-store.js';
import { compareBytes, NO_BYTES } from '../../../lib/binary/bytes.js';

/**
 * The most append ids that are held back in case a later backup has their request digest. Beyond this, an id may be
 * restored without its digest, and a retry with other events is then taken for a repeat.
 */
const DEFERRED_APPENDS_MAX = 10_000;

/**
 * Returns the append ids of removed events, which stay so that a late retry brings nothing back. Format 1 has no
 * digests of their requests.
 */
export function appendsOf(events: readonly RecordedEvent[]): RemovedAppend[] {
  const appends: RemovedAppend[] = [];
  for (const { appendId, revision } of events) {
    const last = appends.at(-1);
    if (last !== undefined && compareBytes(last.appendId, appendId) === 0) last.lastRevision = revision;
    else appends.push({ appendId, firstRevision: revision, lastRevision: revision, requestDigest: NO_BYTES });
  }
  return appends;
}

/**
 * Holds back append ids without a request digest, in case a later backup has the digest. A cluster keeps only the first
 * row that it gets for an append id.
 */
export class DeferredAppends {
  #histories: CustomerHistory[] = [];
  #count = 0;

  /** Returns the histories that cannot wait any longer. */
  add(owner: CustomerHistory, removedAppends: readonly RemovedAppend[]): CustomerHistory[] {
    const { customerId, customerHash, customerDigest } = owner;
    this.#histories.push({
      customerId,
      customerHash,
      customerDigest,
      removals: [],
      removedAppends,
      events: [],
    });
    this.#count += removedAppends.length;
    return this.#count > DEFERRED_APPENDS_MAX ? this.take() : [];
  }

  take(): CustomerHistory[] {
    this.#count = 0;
    return this.#histories.splice(0);
  }
}
