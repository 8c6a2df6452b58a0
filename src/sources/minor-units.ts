import Big from 'big.js';
import type { Money } from '../core/shop/customer-events.js';
import { decimalsOf } from '../lib/numbers/money.js';
import { CellError } from './cells.js';

/** A unit price keeps this many decimals of a cent. Further digits are usually floating-point noise. */
const FRACTION_DIGITS_MAX = 4;

/** Converts an amount in the major unit to money. @throws CellError if it is not a whole number of minor units */
export function moneyOf(amount: Big, currency: string): Money {
  const minor = minorOf(amount, currency);
  if (!minor.eq(minor.round()))
    throw new CellError(`has more than the ${decimalsOf(currency)} decimals of its currency`);
  return money(minor, currency);
}

/** Rounds half up, that is, away from zero. */
export function roundedMoneyOf(amount: Big, currency: string): Money {
  return money(minorOf(amount, currency).round(0, Big.roundHalfUp), currency);
}

/** Converts a unit price to money. Unlike other amounts, it may keep a fraction of the minor unit. */
export function priceOf(amount: Big, currency: string): Money {
  return money(minorOf(amount, currency).round(FRACTION_DIGITS_MAX, Big.roundHalfUp), currency);
}

function minorOf(amount: Big, currency: string): Big {
  return amount.times(10 ** decimalsOf(currency)!);
}

function money(minor: Big, currency: string): Money {
  // Adding zero turns -0 into 0.
  const amountMinor = minor.toNumber() + 0;
  if (Math.abs(amountMinor) > Number.MAX_SAFE_INTEGER) throw new CellError('is too large');
  return { amountMinor, currency };
}
