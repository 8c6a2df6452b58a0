/**
 * Finds the payments and refunds that were stored twice and then corrected. No event marks them, as `order-voided` does
 * for orders.
 */
import type { Balance } from './balances.js';
import { ENTRIES_PER_SALE_MAX } from './decision.js';
import { isManual, type LedgerEntry, sourceGroupOf } from './ledger-entry.js';
import { CORRECTING_EVENTS, isMoney, type SaleEvent, STATING_EVENTS } from './report.js';
import { areEqual, effectOf, isNothing, plus } from './sums.js';

interface EntryEvent {
  readonly entry: LedgerEntry;
  readonly event: SaleEvent;
}

/**
 * Returns each duplicate that a correction has reversed in full, and that correction. Together they add nothing to the
 * sums.
 * @param surplus events to ignore, because a person's state skips them anyway
 */
export function correctedCopies({ kind, entries }: Balance, surplus: readonly SaleEvent[]): SaleEvent[] {
  if (!isMoney(kind) || entries.length > ENTRIES_PER_SALE_MAX) return [];
  const eventsOfType = (type: string): EntryEvent[] =>
    entries
      .flatMap((entry) => entry.events.map((event) => ({ entry, event })))
      .filter(({ entry, event }) => event.type === type && !isManual(entry) && !surplus.includes(event))
      .sort((one, other) => one.event.revision - other.event.revision);
  const counting = eventsOfType(STATING_EVENTS[kind]);
  return eventsOfType(CORRECTING_EVENTS[kind]).flatMap(({ event: correction }) => {
    const at = counting.findLastIndex(({ event }) => takesBack(correction, event));
    if (at < 0 || !countsElsewhere(counting[at]!, counting)) return [];
    return [counting.splice(at, 1)[0]!.event, correction];
  });
}

function takesBack(correction: SaleEvent, event: SaleEvent): boolean {
  return (
    event.customerId === correction.customerId &&
    event.revision < correction.revision &&
    isNothing(plus(effectOf(event), effectOf(correction)))
  );
}

/**
 * Whether another entry or customer still counts this money. If not, the correction undid a mistake and not a
 * duplicate.
 */
function countsElsewhere({ entry, event }: EntryEvent, counting: readonly EntryEvent[]): boolean {
  const isSame = (other: EntryEvent) =>
    sourceGroupOf(other.entry) !== sourceGroupOf(entry) || areEqual(effectOf(other.event), effectOf(event));
  return entry.move === 'out' || counting.some((other) => other.entry !== entry && isSame(other));
}
