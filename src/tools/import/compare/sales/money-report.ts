import type { NewEvent } from '../../../../client/types.js';
import type { Money } from '../../../../core/shop/customer-events.js';
import { moneyText } from '../../../../lib/money.js';
import type { NumberedAppend } from '../../imported-append.js';
import type { Statement } from '../event-difference.js';
import { statementsOf, type Versions } from './event-versions.js';
import { sourceOf } from './sources.js';

/** The metadata field with the append ids of other sources' reports of the same money. */
export const SAME_AS = 'sameAs';
/** The metadata field with the append ids of similar reports that the user has declared to be different money. */
export const SEPARATE_FROM = 'separateFrom';

/** What one source says about one payment, or about all refunds of one payment. */
export interface MoneyReport {
  /** The append id of its first event. */
  readonly id: string;
  readonly type: 'payment-received' | 'payment-refunded';
  source: string;
  /** The latest amount that the source has reported. */
  amount: Money;
  /** What its events add to the customer's sums, in minor units by currency. */
  readonly counted: Map<string, number>;
  /** Undefined if no file has given a time. */
  atMs: number | undefined;
  readonly orderId: string | undefined;
  readonly method: string | undefined;
  /** Its order id and the order numbers that it mentions, as `orderNumber` spells them. */
  readonly orderNumbers: Set<string>;
  /** The ids that a payment provider has given it. */
  readonly references: Set<string>;
  readonly sameAs: Set<string>;
  readonly separateFrom: Set<string>;
}

/** A line of the file with its report: the stored report if one exists. */
export interface MoneyLine {
  readonly append: NumberedAppend;
  readonly report: MoneyReport;
  /** The amount in the file. */
  readonly amount: Money;
  readonly stored: Versions | undefined;
}

const ORDER_IN_TEXT =
  /(?:^#|\b(?:order|bestellung|commande|pedido|ordine|bestelling)[\s_]*(?:no\b\.?|nr\b\.?|number|id\b)?[\s:]{0,3}#?)([a-z-]{0,20}\d[\w-]*)/gi;
/** Stripe's descriptions have at most 1,000 characters. */
const DESCRIPTION_LENGTH_MAX = 1000;

/** Returns a report in which nothing is counted yet, or undefined unless the event is a built-in payment or refund. */
export function reportOf(id: string, event: NewEvent, statement: Statement = event): MoneyReport | undefined {
  const { type } = statement;
  const amount = amountOf(statement);
  if (amount === undefined || (type !== 'payment-received' && type !== 'payment-refunded')) return undefined;
  const { orderId, method } = Object(statement.data);
  const report: MoneyReport = {
    id,
    type,
    amount,
    source: sourceOf(event),
    counted: new Map(),
    sameAs: new Set(),
    orderId: textOf(orderId),
    method: textOf(method),
    separateFrom: new Set(idsIn(event.metadata?.[SEPARATE_FROM])),
    atMs: event.occurredAt === undefined ? undefined : new Date(event.occurredAt).getTime(),
    orderNumbers: new Set(typeof orderId === 'string' ? [orderNumber(orderId)] : []),
    references: new Set(),
  };
  addEvidence(report, event);
  return report;
}

export function storedReportOf(versions: Versions): MoneyReport | undefined {
  const first = versions.appends[0]![0]!;
  const { isTimeGiven, occurredAt } = first;
  const event = { ...first, occurredAt: isTimeGiven ? occurredAt : undefined };
  const report = reportOf(versions.appendId, event, statementsOf(versions).at(-1)!);
  if (report === undefined) return undefined;
  for (const stored of versions.appends.flat()) {
    addEvidence(report, stored);
    count(report, amountOf(stored));
    for (const id of idsIn(stored.metadata[SAME_AS])) report.sameAs.add(id);
  }
  return report;
}

export function count({ counted }: MoneyReport, amount: Money | undefined): void {
  if (amount !== undefined)
    counted.set(amount.currency, (counted.get(amount.currency) ?? 0) + amount.amountMinor);
}

export function addEvidence(report: MoneyReport, { metadata = {} }: Pick<NewEvent, 'metadata'>): void {
  for (const reference of referencesOf({ metadata })) report.references.add(reference);
  const order = textOf(metadata.orderReference);
  if (order !== undefined) report.orderNumbers.add(orderNumber(order));
  const description = textOf(metadata.description)?.slice(0, DESCRIPTION_LENGTH_MAX) ?? '';
  for (const [, number] of description.matchAll(ORDER_IN_TEXT)) report.orderNumbers.add(orderNumber(number!));
}

export function referencesOf({ metadata }: Pick<NewEvent, 'metadata'>): Set<string> {
  return new Set(textOf(metadata?.paymentReference)?.match(/[^\s,+]+/g));
}

export function amountOf({ data }: Statement): Money | undefined {
  const { amountMinor, currency } = Object(Object(data).amount);
  return Number.isSafeInteger(amountMinor) && typeof currency === 'string'
    ? { amountMinor, currency }
    : undefined;
}

export function orderNumber(text: string): string {
  return text.trim().replace(/^#/, '').toLowerCase();
}

function textOf(value: unknown): string | undefined {
  return (typeof value === 'string' && value !== '') || typeof value === 'number' ? String(value) : undefined;
}

export function nounOf({ type }: MoneyReport): string {
  return type === 'payment-refunded' ? 'refund' : 'payment';
}

export function amountText({ amountMinor, currency }: Money): string {
  return moneyText(amountMinor, currency);
}

function idsIn(value: unknown): string[] {
  return Array.isArray(value) ? value.map(String) : [];
}
