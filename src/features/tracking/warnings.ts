import { SALE_WARNINGS, type SaleWarning } from '../reports/warnings.js';

/** Says that an accepted message may not count as its sender expects. */
export interface Warning {
  readonly reason: SaleWarning | 'only-activity' | 'bad-products';
  readonly detail: string;
}

/** Their series begin at 0, so that an alert sees the first increase. */
export const USUAL_WARNINGS: readonly Warning['reason'][] = [
  'order-unknown',
  'doubtful-order',
  'two-currencies',
  'price-unknown',
  'not-stored',
  'only-activity',
  'bad-products',
];

export function ledgerWarning(reason: SaleWarning): Warning {
  return { reason, detail: SALE_WARNINGS[reason] };
}

export function onlyActivity(cause: string): Warning {
  return {
    reason: 'only-activity',
    detail: `The message is stored as activity, and changes no order: ${cause}`,
  };
}

export function badProducts(cause: string): Warning {
  return {
    reason: 'bad-products',
    detail: `The message counts, but without its unreadable products: ${cause}`,
  };
}
