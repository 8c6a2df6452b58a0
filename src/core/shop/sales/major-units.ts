import { decimalsOf } from '../../../lib/numbers/money.js';
import type { Money } from '../customer-events.js';

/**
 * Converts major units to minor ones. It shifts the decimal point as text, because 1.005 × 100 < 100.5 in floating
 * point.
 */
export function moneyOfMajor(major: number, currency: string): Money {
  return {
    amountMinor: Math.round(Number(`${major.toFixed(8)}e${decimalsOf(currency) ?? 0}`)) || 0,
    currency,
  };
}
