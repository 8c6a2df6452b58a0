import { WARNINGS } from '../../core/shop/sales/warnings.js';

/** The ledger's warnings, and those that only a node can give. */
export const SALE_WARNINGS = {
  ...WARNINGS,
  'not-searched':
    'The cluster lacks the built-in index `order` or `payment`, so the money counts twice if another customer has it too. Name the same customer in each report of a sale, or link the customers.',
  'common-id':
    'Too many customers have this order number or payment id, so only some were compared. Name the same customer in each report of a sale, or link the customers.',
  'not-moved':
    'A part of this sale is stored for another customer, and cannot move because of retention, a stage, the model or the feature level. It may count twice. If the customers are one person, link them.',
  filtered: 'A stage of the model has dropped events of this report, so the sums may differ from it.',
  'identifier-refused':
    'The email address or customer id was not used, because it is a placeholder, is blocked, or belongs to another person. `identify` gives the reason.',
  'was-removed':
    'This customer was removed before, and the report has brought it back. To keep old orders out, remove the person instead of the customer.',
} as const;

export type SaleWarning = keyof typeof SALE_WARNINGS;
