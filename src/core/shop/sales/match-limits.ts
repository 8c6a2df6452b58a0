/** Matching compares a line with a bounded number of entries. This finds the lines for which it may have missed one. */
import { ENTRIES_PER_REFERENCE_MAX, type EntryIndex } from './entry-index.js';
import type { Ledger } from './ledger.js';
import { isActive, isAdHoc, type LedgerEntry } from './ledger-entry.js';
import { ORDERS_PER_ID_MAX, SAME_PAYMENT_WITHIN_MS } from './match-orders.js';
import type { Sale } from './match-payments.js';
import { IDS_MAX } from './payment-references.js';
import { apartMs, mayOverlap } from './possible-duplicates.js';
import { isMoney } from './report.js';
import type { Draft, DraftLine } from './report-draft.js';
import { isSameMoney } from './sums.js';
import { NEAREST_MAX } from './timeline.js';

/** Call it once the line's decision has its matches. */
export function exceedsMatchLimits(drafted: DraftLine, draft: Draft, { index }: Ledger): boolean {
  const { entry, decision } = drafted;
  if (!isActive(entry)) return false;
  if (draft.stored.length >= ORDERS_PER_ID_MAX && hasTooManyOrders(entry, draft.sales)) return true;
  if (!isMoney(entry.kind)) return false;
  if (Math.max(entry.references.length, entry.numbers.length) >= IDS_MAX) return true;
  if (isAdHoc(entry) && hasTooManyInstalments(entry, draft.saleOf(drafted))) return true;
  if (decision.matches.length > 0 || !index.hasOtherMoney(entry)) return false;
  return (
    entry.references.some((one) => index.withReference(one).length >= ENTRIES_PER_REFERENCE_MAX) ||
    hasTooManyEqualAmounts(entry, index)
  );
}

function hasTooManyOrders({ numbers, internalId }: LedgerEntry, sales: readonly Sale[]): boolean {
  const orders = sales.flatMap((sale) => sale.orders);
  const count = (fits: (placing: LedgerEntry) => boolean) =>
    orders.filter(({ placings }) => placings.some(fits)).length;
  return (
    numbers.some((number) => count((placing) => placing.numbers[0] === number) > NEAREST_MAX) ||
    (internalId !== undefined && count((placing) => placing.internalId === internalId) > ORDERS_PER_ID_MAX)
  );
}

/** Equal instalments are compared only if they have different writers. */
function hasTooManyInstalments(entry: LedgerEntry, { entries }: Sale): boolean {
  const equal = entries.filter(
    (other) => isAdHoc(other) && other.kind === entry.kind && isSameMoney(other.amount, entry.amount),
  );
  return (
    equal.length > NEAREST_MAX &&
    equal.some(({ entrance, source }) => entrance !== entry.entrance || source !== entry.source)
  );
}

/** Whether the nearest entry that was not compared is still near enough to be the same money. */
function hasTooManyEqualAmounts(entry: LedgerEntry, index: EntryIndex): boolean {
  const compared = new Set(index.withAmountOf(entry));
  return index
    .withAmountOf(entry, NEAREST_MAX + 1)
    .some(
      (other) =>
        !compared.has(other) && mayOverlap(entry, other) && apartMs(entry, other) <= SAME_PAYMENT_WITHIN_MS,
    );
}
