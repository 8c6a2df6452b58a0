import { CORRECTED_TO_FIELD } from '../../names.js';
import { type Claim, isManual, SAME_AS, SEPARATE_FROM } from './claim.js';
import { CLAIMS_PER_SALE_MAX } from './decision.js';
import { claimsOf } from './draft.js';
import { type Holder, type Holding, isTwin } from './holders.js';
import type { Ledger } from './ledger.js';
import { itemsEventOf, itemsIn, orderValueOf } from './order-value.js';
import type { Line, Report } from './report.js';
import { salesOf } from './same-money.js';
import type { Order } from './same-order.js';
import { REPORTED_FIELD } from './stored-report.js';

/** A report, and the customer on whose stream to decide it. */
export interface Step {
  readonly customerId: string;
  readonly report: Report;
}

/** Store the gift before the withdrawal, and neither if one of them is refused. */
export interface Move {
  readonly gift: Step;
  readonly withdrawal: Step;
}

/** Returns the claims of one customer that move with the order. */
export function partsOfOrder(head: Claim, claims: readonly Claim[]): Claim[] {
  const twin = claims.find((claim) => isTwin(claim, head));
  if (twin === undefined) return [];
  const order = orderOf(twin, claims)!;
  const itemsEvent = itemsEventOf(orderValueOf(order));
  const data = { ...Object(twin.line.data), ...(itemsEvent && { items: itemsIn(itemsEvent) }) };
  // The twin leaves last, because it leads the next report to the rest.
  const parts = order.claims.filter((claim) => claim !== twin && claim.move !== 'out' && !isManual(claim));
  return [...parts, { ...twin, line: { ...twin.line, data } }];
}

/** Whether a correction that was appended by hand stays behind when the order leaves. */
export function leavesCorrection(head: Claim, { claims }: Holding): boolean {
  const twin = claims.find((claim) => isTwin(claim, head));
  return twin !== undefined && orderOf(twin, claims)!.claims.some(isManual);
}

/** Returns the steps that take the report's order from a customer, and give it to nobody. */
export function withdrawalsOf(report: Report, holder: Omit<Holder, 'isLinked'>): Step[] {
  const fresh = claimsOf(report, { customerId: holder.customerId, nowMs: 0 });
  const claims = holder.ledger.index.around(fresh, CLAIMS_PER_SALE_MAX) ?? [];
  return partsOfOrder(fresh[0]!, claims).map((claim) => moveOf(claim, holder).withdrawal);
}

/** Whether another writer has restated the claim since its withdrawal was planned. The withdrawal must then not be stored. */
export function isOvertaken({ customerId, report }: Step, ledger: Ledger): boolean {
  const stored = ledger.find(customerId, report, report.lines[0]!);
  return report.move === 'out' && stored !== undefined && stored.asOfMs !== report.asOfMs;
}

export function moveOf(claim: Claim, to: Pick<Holder, 'customerId'>): Move {
  const { id, entrance, source, shop, asOfMs, scope, atMs } = claim;
  const metadata = { ...claim.line.metadata };
  for (const field of [CORRECTED_TO_FIELD, REPORTED_FIELD, SAME_AS, SEPARATE_FROM]) delete metadata[field];
  // The claims that it was merged with may move too.
  if (claim.sameAs.length > 0) metadata[SAME_AS] = claim.sameAs;
  const line: Line = { ...claim.line, id, scope, metadata, occurredAtMs: atMs };
  const report = { entrance, source, shop, asOfMs };
  return {
    gift: { customerId: to.customerId, report: { ...report, move: 'in', lines: [line] } },
    withdrawal: { customerId: claim.customerId, report: { ...report, move: 'out', lines: [line] } },
  };
}

export function orderOf(claim: Claim, claims: readonly Claim[]): Order | undefined {
  return salesOf(claims)
    .flatMap(({ orders }) => orders)
    .find((order) => order.claims.includes(claim));
}
