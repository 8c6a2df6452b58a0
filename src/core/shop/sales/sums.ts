/** Arithmetic on counts and on amounts in several currencies. */
import type { Money } from '../customer-events.js';
import type { NewSaleEvent } from './report.js';
import { parseSaleData } from './sale-data.js';

/** What events add to a customer's orders, cancellations, payments or refunds. */
export interface Sums {
  /** The number of orders or cancellations. It is zero for payments and refunds, which the state does not count. */
  readonly count: number;
  readonly itemCount: number;
  /** One amount for each currency. None is zero. */
  readonly amounts: readonly Money[];
}

export const NOTHING: Sums = { count: 0, itemCount: 0, amounts: [] };

export function sumsOf(amount: Money | undefined, count = 0, itemCount = 0): Sums {
  return { count, itemCount, amounts: amount?.amountMinor ? [amount] : [] };
}

export function plus(one: Sums, other: Sums, factor = 1): Sums {
  if (one === NOTHING && factor === 1) return other;
  const amounts = [...one.amounts];
  for (const { currency, amountMinor } of other.amounts) {
    const at = amounts.findIndex((amount) => amount.currency === currency);
    const sum = (at < 0 ? 0 : amounts[at]!.amountMinor) + factor * amountMinor;
    amounts[at < 0 ? amounts.length : at] = { amountMinor: sum, currency };
  }
  return {
    count: one.count + factor * other.count,
    itemCount: one.itemCount + factor * other.itemCount,
    amounts: amounts.filter(({ amountMinor }) => amountMinor !== 0),
  };
}

export function minus(one: Sums, other: Sums): Sums {
  return other === NOTHING ? one : plus(one, other, -1);
}

export function total(all: readonly Sums[]): Sums {
  return all.reduce((sum, sums) => plus(sum, sums), NOTHING);
}

export function isNothing({ count, itemCount, amounts }: Sums): boolean {
  return count === 0 && itemCount === 0 && amounts.length === 0;
}

export function areEqual(one: Sums, other: Sums): boolean {
  return isNothing(minus(one, other));
}

export function minorIn({ amounts }: Sums, currency: string | undefined): number {
  return amounts.find((amount) => amount.currency === currency)?.amountMinor ?? 0;
}

export function isSameMoney(one: Money | undefined, other: Money | undefined): boolean {
  return one?.amountMinor === other?.amountMinor && one?.currency === other?.currency;
}

/** The amount or total in an event's data. Undefined if it has another form than in the built-in model. */
export function moneyIn(data: unknown): Money | undefined {
  return parseSaleData(data).money;
}

/** Returns what an event adds to the sums in the built-in customer's state. */
export function effectOf({ type, data }: NewSaleEvent): Sums {
  if (type.startsWith('payment-') || type === 'refund-corrected') return sumsOf(moneyIn(data));
  if (type === 'order-itemized' || type === 'order-reported') return NOTHING;
  const { money, itemCount, isReopened } = parseSaleData(data);
  const count = type.endsWith('-corrected') ? (isReopened ? -1 : 0) : 1;
  const sums = sumsOf(money, count, itemCount);
  return type === 'order-voided' ? minus(NOTHING, sums) : sums;
}
