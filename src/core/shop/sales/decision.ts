import { momentText } from '../../../lib/moment.js';
import { moneyText } from '../../../lib/money.js';
import type { LedgerEntry } from './claim.js';
import type { NewSaleEvent } from './report.js';
import type { WarningCode } from './warnings.js';

/**
 * @limit write Payments, refunds and tracked messages of one order. `REQUEST_TOO_LARGE` for a report or an import of a
 * shop's file. An append is not limited.
 */
export const ENTRIES_PER_SALE_MAX = 1000;

/** The stream that a report is decided on, and what can be stored there. */
export interface Target {
  readonly customerId: string;
  readonly nowMs: number;
  /** Whether the model and the feature level allow an event type. It is asked about corrections and notes only. */
  supports(type: string): boolean;
  /** What to do with money that only looks like stored money. Default: `warn`, which counts both. */
  readonly onOverlap?: 'fail' | 'merge' | 'keep' | 'warn' | 'ignore';
  /** Masks or retention hide some claims. Then only the report's own changes are appended, and nothing is mended. */
  readonly isPartial?: boolean;
}

export type Refusal =
  /** Only with `onOverlap: 'fail'`. */
  | { readonly reason: 'overlap'; readonly entry: LedgerEntry; readonly other: LedgerEntry }
  | { readonly reason: 'unsupported'; readonly event: NewSaleEvent }
  /** A refund lists a product whose price its order lacks. */
  | { readonly reason: 'price-unknown' }
  | { readonly reason: 'too-many' };

export interface LineDecision {
  /** Empty if the line is refused, or if the stream has what it says. */
  events: readonly NewSaleEvent[];
  refusal?: Refusal;
  readonly warnings: Set<WarningCode>;
  /** Other sources' claims to the same order or money. */
  matches: readonly LedgerEntry[];
}

/** What a stream lacks. Append it at the revision that was read, and decide again after a conflict. */
export interface Decision {
  /** One for each line of the report. */
  readonly lines: readonly LineDecision[];
  /** Events for other claims, whose sums the report has changed or has shown to be wrong. */
  readonly repairs: readonly NewSaleEvent[];
}

/** A decision for a writer that appends all of it or nothing. */
export function asOneAppend({ lines, repairs }: Decision) {
  return {
    refusal: lines.find(({ refusal }) => refusal !== undefined)?.refusal,
    events: [...lines.flatMap(({ events }) => events), ...repairs],
    warnings: [...new Set(lines.flatMap(({ warnings }) => [...warnings]))],
  };
}

/** Says what was wrong, and what to do. */
export function refusalText(refusal: Refusal): string {
  if (refusal.reason === 'too-many')
    return `its order has more than ${ENTRIES_PER_SALE_MAX} payments, refunds and messages; give each order an id of its own`;
  if (refusal.reason === 'price-unknown')
    return 'it lists a product whose price the order lacks; state the amount';
  if (refusal.reason === 'unsupported')
    return `it needs the event ${refusal.event.type}; run \`ringfold upgrade\`, or add that event to your own model`;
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
