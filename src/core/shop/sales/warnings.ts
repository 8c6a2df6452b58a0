/** The warnings that tell a sender why the sums may differ from what it expects. The codes are public. */
export const WARNINGS = {
  older:
    'This source has already reported a later state, which stays. To change it, send a report with a later date.',
  'total-stays':
    'The order is stored with another total, which stays. To change it, send a report with a later date.',
  'undated-stays':
    'An undated file has reported more money or a cancellation, and may be newer. That stays until a report is dated after its import.',
  'undated-replaced':
    'The report has replaced a total that had no date. If that total was newer, report it again with its date.',
  mended:
    'The stored sums were wrong, or the time of a first or last order. For example, two sources had each been counted, or an order had moved. This is now corrected.',
  misread:
    'The store had an amount that earlier releases misread from this record, such as a total with removed items or without a kept fee. This is now corrected.',
  'doubtful-order':
    'The order number fits several orders, or an order with another total and time. Check the orders of this customer, and name the shop in each report and import.',
  'same-number':
    'The customer has another order with this number. The shop gives the two different ids, so this one is now stored as an order of its own. If it replaces the other, and no webhook reports that deletion, append an order-cancelled event with the total and the time of the other.',
  'maybe-replaced':
    'An imported order has this number, time and total, but another id in the shop. It seems to have been replaced, so the two count once. If both exist, import a file that has both with --as-of.',
  'ambiguous-order':
    "Several orders have this number, and the record lacks the shop's id that tells them apart. None was changed. Import a file with the column Id or order_id, or let the shop's webhook report the change.",
  'two-currencies':
    'The sources name different currencies. Only one of them counts, because Ringfold converts nothing. Send the sale in one currency from all sources.',
  'may-count-twice':
    'Another source has reported the same amount at about the same time, and both count. If it is the same money, report it with its order id.',
  'not-compared':
    "Too many of the customer's orders or payments share a number, a reference or an amount, so only some were compared. The sale may count twice. Give each order and payment an id of its own, and name the order in each payment.",
  'order-unknown':
    'The customer has no such order or payment yet. The report is kept, and joins it when it arrives.',
  'price-unknown':
    "A refund lists a product whose price the order lacks, so it does not count. Report the refund's amount.",
  'other-customer':
    'The order or payment belongs to another customer, and counts there. If the two are one person, link them.',
  moved:
    'This sale, or a part of it, was stored for another customer. It has moved to the buyer whom the shop, or else the source, has named last.',
  'correction-stays':
    'The order has moved to another buyer, but a correction that was appended by hand stays with the former one. Reverse it there, and append it for the new buyer.',
  'deletion-undated':
    'The shop has deleted this order at an unknown time, and this record is older than the arrival of that deletion. The order counts as restored. If the order is in the trash, import it with --as-of and --on-change correct.',
  'maybe-other-customer':
    'A payment names the order number of another customer, but nothing else proves the match, so each keeps their own. If they are one person, link them.',
  'not-stored':
    "The model cannot store a correction or the report's date, so the sums may be wrong or depend on the order of arrival. Give your model the built-in customer's events for orders and payments. Then repeat the report.",
} as const;

export type WarningCode = keyof typeof WARNINGS;
