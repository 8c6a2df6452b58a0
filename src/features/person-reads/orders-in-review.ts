/** Lists the orders that two sources have stored for customers who are not linked. */
import { LRUCache } from 'lru-cache';
import type { FoundCustomer } from '../../core/customer-queries.js';
import type { CallContext } from '../../core/customer-store.js';
import type { ListedRefusal } from '../../core/shop/people.js';
import { isMergedInto, mayHaveCopies } from '../../core/shop/sales/copies-of-other-sources.js';
import type { LedgerEntry } from '../../core/shop/sales/ledger-entry.js';
import { orderKey } from '../../core/shop/sales/payment-references.js';
import { HOLDERS_PER_KEY_MAX, hasBuiltInIndex } from '../base/find-customers-by-index.js';
import { waitingForIndexes } from '../base/patient-calls.js';
import { findAll } from '../base/reserved-streams.js';
import { IDENTITY_LIMITS } from '../identity/limits.js';
import { entriesHeldBy } from '../identity/sales-for-removal.js';
import type { IdentityServices } from '../identity/services.js';

const INDEX = 'order';
const NUMBERS_PER_MESSAGE = 1000;
const CACHED_CUSTOMERS_MAX = 100;
/** Ledger entries that one call keeps in memory. That is room for the longest stream that it reads, and for as much again. */
const CACHED_ENTRIES_MAX = 2 * IDENTITY_LIMITS.removedSaleEventsMax;

/** Each customer's ledger entries, by order key. */
type EntryCache = LRUCache<string, ReadonlyMap<string | undefined, LedgerEntry[]>>;

export async function* ordersInReview(
  services: IdentityServices,
  context: CallContext,
): AsyncIterable<ListedRefusal[]> {
  if (!hasBuiltInIndex(services, INDEX)) return;
  const cache: EntryCache = new LRUCache({ max: CACHED_CUSTOMERS_MAX, maxSize: CACHED_ENTRIES_MAX });
  let count = 0;
  for await (const { key, customerIds } of holdersByNumber(services, context)) {
    // Send an empty batch now and then, because a client gives up on a stream that stays silent.
    if (++count % NUMBERS_PER_MESSAGE === 0) yield [];
    if (customerIds.size > 1 && customerIds.size <= HOLDERS_PER_KEY_MAX)
      yield await rowsOf(services, cache, key, [...customerIds], context);
  }
}

/** The index keeps a number's leading `#`, so this reads both spellings side by side. */
async function* holdersByNumber({ streams, clock }: IdentityServices, context: CallContext) {
  const calls = waitingForIndexes(streams.calls, clock);
  async function* spelled(hasHash: boolean): AsyncGenerator<FoundCustomer & { key: string }, undefined> {
    for await (const { key, customerId } of findAll(calls, INDEX, hasHash ? { prefix: '#' } : {}, context))
      if (String(key).startsWith('#') === hasHash) yield { key: orderKey(String(key)), customerId };
  }
  const cursors = [spelled(true), spelled(false)];
  const heads = await Promise.all(cursors.map(async (cursor) => (await cursor.next()).value));
  for (;;) {
    const [key] = heads.flatMap((head) => head?.key ?? []).sort();
    if (key === undefined) return;
    const customerIds = new Set<string>();
    for (const [at, cursor] of cursors.entries())
      for (; heads[at]?.key === key; heads[at] = (await cursor.next()).value)
        if (customerIds.size <= HOLDERS_PER_KEY_MAX) customerIds.add(heads[at]!.customerId);
    yield { key, customerIds };
  }
}

async function rowsOf(
  services: IdentityServices,
  cache: EntryCache,
  key: string,
  customerIds: readonly string[],
  context: CallContext,
): Promise<ListedRefusal[]> {
  const { identities } = services;
  const held = new Map<string, LedgerEntry[]>();
  for (const id of customerIds.toSorted()) {
    let byKey = cache.get(id);
    if (byKey === undefined) {
      const entries = await entriesHeldBy(services, id, context);
      byKey = Map.groupBy(entries, (entry) => entry.key);
      cache.set(id, byKey, { size: entries.length + 1 });
    }
    held.set(id, byKey.get(key) ?? []);
  }
  const rows: ListedRefusal[] = [];
  for (const [customerId, entries] of held)
    for (const [holderId, others] of held) {
      const isMerged = holderId !== customerId && isMergedInto(entries, others);
      if (!isMerged && !(customerId < holderId && mayHaveCopies(entries, others))) continue;
      const person = await identities.walkKnown(await identities.read(customerId, context), context);
      if (person.some((one) => one.customerId === holderId)) continue;
      const reason = isMerged ? 'same-order' : 'maybe-same-order';
      const atMs = Math.max(entries[0]!.first.recordedAtMs, others[0]!.first.recordedAtMs);
      rows.push({ kind: 'order', value: key, reason, customerId, holderId, atMs });
    }
  return rows;
}
