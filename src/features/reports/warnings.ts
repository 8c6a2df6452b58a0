import { WARNINGS } from '../../core/shop/sales/warnings.js';

/** The ledger's warnings, and those that only a node can give. */
export const SALE_WARNINGS = {
  ...WARNINGS,
  'not-searched':
    'The built-in index `order` or `payment` is missing or did not answer, so the money counts twice if another customer has it too. Name the same customer in each report of a sale, or link the customers.',
  'common-id':
    'Too many customers have this order number or payment id, so only some were compared. Name the same customer in each report of a sale, or link the customers.',
  'not-moved':
    'A part of this sale is stored for another customer, and cannot move because of retention, a stage or the model. It may count twice. If the customers are one person, link them.',
  unfinished:
    'The sale is stored, but a partition did not answer, so it may also count for another customer for now. The cluster finishes it when the partition is back. You need not repeat the report.',
  filtered:
    'A stage of the model has dropped events of this report, so the state may differ from it. If that is not intended, check the filters of the model.',
  'identifier-refused':
    'The email address, phone number or customer id was not used as an identifier, because it is a placeholder, is blocked, or belongs to another person. `identify` gives the reason.',
  'address-passed-on':
    'One customer had given this email address up before another used it, so the two are kept apart. If they are one person, link them. `ringfold identifiers review` names both.',
  'address-reused':
    "The customer's former email address was used after this change, but before the change arrived. The person may have somebody else's data. See `ringfold identifiers review`.",
  'former-address':
    'The customer with this email address had given it up. If the report is about its new owner, name that one by customerId, and correct the profile.',
  'shared-address':
    'Other customers have this email address or phone number in their profiles, so the withdrawal also applies to them. If they are one person, link them.',
  'address-not-searched':
    'Other customers may have this email address and keep their consent, because the built-in index `email` is missing or lists too many. Withdraw it by customerId.',
  'before-removal':
    'The person was removed, and has come back since. What the report dates before the removal is left out, except for withdrawals.',
  'time-ahead':
    "A time in the report is over five minutes ahead of the node's clock, so it counts as of the report's arrival. Check the sender's time zone and clock.",
  'was-removed':
    'This customer was removed before, and the report has brought it back. To keep old orders out, remove the person instead of the customer.',
} as const;

export type SaleWarning = keyof typeof SALE_WARNINGS;
