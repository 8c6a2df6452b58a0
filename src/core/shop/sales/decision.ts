/** The inputs and results of `decide`. */

import { moneyText } from '../../../lib/numbers/money.js';
import { momentText } from '../../../lib/time/moment.js';
import type { LedgerEntry } from './ledger-entry.js';
import type { NewSaleEvent } from './report.js';
import type { WarningCode } from './warnings.js';

/**
 * Payments, refunds and tracked messages of one order. Past this limit, the call fails with `REQUEST_TOO_LARGE` for a
 * report or an import of a shop's file. An append is not limited.
 */
export const ENTRIES_PER_SALE_MAX = 1000;

/** The stream that gets a report's events, and what can be stored there. */
export interface Target {
  readonly customerId: string;
  readonly nowMs: number;
  /** Whether the model has an event type. It is assumed to have the four `STATING_EVENTS`. */
  supports(type: string): boolean;
  /** What to do with a payment or refund that may duplicate a stored one. Default: `warn`, which counts both. */
  readonly onOverlap?: 'fail' | 'merge' | 'keep' | 'warn' | 'ignore';
  /**
   * Whether retention hides some entries. Then only the report's own changes are appended, and nothing is
   * repaired.
   */
  readonly isPartial?: boolean;
}

export type Refusal =
  /** The payment or refund may duplicate `other`. This is a refusal only with `onOverlap: 'fail'`. */
  | { readonly reason: 'overlap'; readonly entry: LedgerEntry; readonly other: LedgerEntry }
  | { readonly reason: 'unsupported'; readonly event: NewSaleEvent }
  /** A refund lists a product whose price its order lacks. */
  | { readonly reason: 'price-unknown' }
  | { readonly reason: 'too-many' };

export interface LineDecision {
  /** The events to append. Empty if the line is refused, or if the stream already has what it says. */
  events: readonly NewSaleEvent[];
  refusal?: Refusal;
  readonly warnings: Set<WarningCode>;
  /** Other sources' entries for the same order, payment or refund. */
  matches: readonly LedgerEntry[];
}

/** The events that a report needs. Append them at the revision that was read, and decide again after a conflict. */
export interface Decision {
  /** One decision for each line of the report, in the same order. */
  readonly lines: readonly LineDecision[];
  /** Corrections of stored entries that are not in the report, but whose sums it changes or shows to be wrong. */
  readonly repairs: readonly NewSaleEvent[];
}

/** Flattens a decision for a writer that appends all of its events or none. */
export function asOneAppend({ lines, repairs }: Decision) {
  return {
    refusal: lines.find(({ refusal }) => refusal !== undefined)?.refusal,
    events: [...lines.flatMap(({ events }) => events), ...repairs],
    warnings: [...new Set(lines.flatMap(({ warnings }) => [...warnings]))],
  };
}

/** Returns the message for a refusal: what was wrong, and what to do. */
export function refusalText(refusal: Refusal): string {
  if (refusal.reason === 'too-many')
    return `its order has more than ${ENTRIES_PER_SALE_MAX} payments, refunds and messages; give each order an id of its own`;
  if (refusal.reason === 'price-unknown')
    return 'it lists a product whose price the order lacks; state the amount';
  if (refusal.reason === 'unsupported')
    return `it needs the event ${refusal.event.type}; add that event to your own model`;
  const { entry, other } = refusal;
  const details = [
    other.source === '' ? '' : ` from ${other.source}`,
    other.orderId === undefined ? '' : ` for order ${other.orderId}`,
    other.atMs === undefined ? '' : ` at ${momentText(other.atMs)}`,
  ];
  return (
    `its ${entry.kind} of ${moneyText(entry.amount!.amountMinor, entry.amount!.currency)} may be the one that is stored${details.join('')}, ` +
    'but no order number or payment reference proves it; --on-overlap merge counts such money once, ' +
    '--on-overlap keep counts both'
  );
}
