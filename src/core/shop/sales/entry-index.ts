import { CompactMultimap } from '../../../lib/collections/compact-multimap.js';
import { isAdHoc, type LedgerEntry, sourceGroupOf } from './ledger-entry.js';
import { internalIdReference } from './payment-references.js';
import { isMoney } from './report.js';
import { NEAREST_MAX, Timeline } from './timeline.js';

/**
 * @limit shop Orders and payments of a person with one reference, where an order counts up to four times.
 * A reference that more share is a placeholder, and proves nothing. If another source has payments too,
 * a report has the warning `not-compared`.
 */
export const ENTRIES_PER_REFERENCE_MAX = 200;

/** Finds the entries that may be about the same sale, so that the work for one order does not grow with the history. */
export class EntryIndex {
  readonly all: LedgerEntry[] = [];
  readonly #byKey = new CompactMultimap<LedgerEntry>();
  /** Payments and refunds by source group. They stay in `waiting` until another group first searches by amount. */
  readonly #money = new Map<
    string,
    { readonly waiting: LedgerEntry[]; readonly byAmount: Map<string, Timeline<LedgerEntry>> }
  >();

  add(entry: LedgerEntry): LedgerEntry {
    this.all.push(entry);
    this.#enter(entry, keysOf(entry));
    return entry;
  }

  /** Overwrites an entry with `next`, so that references to it stay valid, and updates its keys. */
  replace(entry: LedgerEntry, next: LedgerEntry): LedgerEntry {
    const known = keysOf(entry);
    const all = keysOf(next);
    const keys = all.filter((key) => !known.includes(key));
    for (const key of known.filter((one) => !all.includes(one))) this.#byKey.delete(key, entry);
    const knownAmount = amountKey(entry);
    this.#enter(Object.assign(entry, next), keys, knownAmount);
    return entry;
  }

  withId(id: string): LedgerEntry[] {
    return this.#byKey.get(id).filter((entry) => entry.id === id);
  }

  withNumber(number: string): readonly LedgerEntry[] {
    return this.#byKey.get(`order ${number}`);
  }

  withReference(reference: string): readonly LedgerEntry[] {
    return this.#byKey.get(`reference ${reference}`);
  }

  /** Whether another source group than the entry's has payments or refunds. */
  hasOtherMoney(entry: LedgerEntry): boolean {
    return this.#money.size > Number(this.#money.has(sourceGroupOf(entry)));
  }

  /**
   * Returns the stored entries that share an id, a reference or an order number with the given ones, directly or
   * through other entries. Returns undefined if there are more than `countMax`.
   */
  around(entries: readonly LedgerEntry[], countMax = Number.POSITIVE_INFINITY): LedgerEntry[] | undefined {
    return this.#connected(entries, new Set(), countMax);
  }

  /** Yields all entries, in groups. Entries of different groups cannot belong to the same sale. */
  *groups(): Generator<LedgerEntry[]> {
    const seen = new Set<LedgerEntry>();
    for (const entry of this.all)
      if (!seen.has(entry)) yield this.#connected([entry], seen, Number.POSITIVE_INFINITY)!;
  }

  /** Returns the payments or refunds of other source groups that have had this entry's amount, and are nearest in time. */
  withAmountOf(entry: LedgerEntry, countPerGroup = NEAREST_MAX): LedgerEntry[] {
    const found: LedgerEntry[] = [];
    for (const [sourceGroup, { waiting, byAmount }] of this.#money) {
      if (sourceGroup === sourceGroupOf(entry)) continue;
      for (const other of new Set(waiting.splice(0))) {
        const timeline = byAmount.get(amountKey(other)) ?? new Timeline();
        byAmount.set(amountKey(other), timeline);
        timeline.add(other.seenAtMs, other);
      }
      found.push(...(byAmount.get(amountKey(entry))?.nearest(entry.seenAtMs, countPerGroup) ?? []));
    }
    return [...new Set(found)];
  }

  /** Follows shared keys from the given entries. It skips the entries in `seen`, and adds those it finds to `seen`. */
  #connected(
    entries: readonly LedgerEntry[],
    seen: Set<LedgerEntry>,
    countMax: number,
  ): LedgerEntry[] | undefined {
    const found: LedgerEntry[] = [];
    const keys = new Set<string>();
    for (const entry of entries) for (const key of keysOf(entry)) keys.add(key);
    for (const key of keys) {
      const sharing = this.#byKey.get(key);
      if (sharing.length > ENTRIES_PER_REFERENCE_MAX && key.startsWith('reference ')) continue;
      if (sharing.length > countMax) return undefined;
      for (const entry of sharing) {
        if (seen.has(entry)) continue;
        seen.add(entry);
        if (found.push(entry) > countMax) return undefined;
        if (entry !== entries[0]) for (const next of keysOf(entry)) keys.add(next);
      }
    }
    return found;
  }

  #enter(entry: LedgerEntry, keys: readonly string[], knownAmount?: string): void {
    for (const key of keys) this.#byKey.add(key, entry);
    if (!isMoney(entry.kind) || (knownAmount !== undefined && knownAmount === amountKey(entry))) return;
    const sourceGroup = sourceGroupOf(entry);
    if (!this.#money.has(sourceGroup)) this.#money.set(sourceGroup, { waiting: [], byAmount: new Map() });
    this.#money.get(sourceGroup)!.waiting.push(entry);
  }
}

function keysOf(entry: LedgerEntry): string[] {
  const keys = [entry.id, ...entry.sameAs];
  for (const number of entry.numbers) keys.push(`order ${number}`);
  for (const reference of entry.references) keys.push(`reference ${reference}`);
  if (entry.internalId !== undefined) keys.push(entry.internalId);
  // A message may name its order by the shop's internal id.
  if (entry.entrance === 'tracking' && entry.kind === 'order' && entry.key !== undefined)
    keys.push(internalIdReference(entry.key));
  const moment = momentKey(entry);
  if (moment !== undefined) keys.push(moment);
  return keys;
}

/** Returns a key of amount and exact time, by which an ad hoc payment or refund without an order id is matched. */
export function momentKey(entry: LedgerEntry): string | undefined {
  const isAnonymous = entry.key === undefined && entry.kind !== 'order' && isAdHoc(entry);
  return isAnonymous ? `${amountKey(entry)} ${entry.seenAtMs}` : undefined;
}

function amountKey({ kind, amount }: LedgerEntry): string {
  return `${kind} ${amount?.currency} ${amount?.amountMinor}`;
}
