import type { EventTypeOf } from '../../core/model/aggregate-definition.js';
import { defineBuiltInIndex, reservedIndex, withKeyRows } from '../../core/model/define-index.js';
import { customer } from '../../core/shop/customer.js';
import { SALE_EVENTS } from '../../core/shop/sales/report.js';
import { sourceOrderKeysOf } from '../../core/shop/sales/source-order-keys.js';

/**
 * Has the numbers of the orders that a report, a webhook, a tracked message or an import has stated. An append whose
 * order number is neither here nor in `payment` can be no copy, so it is answered without reading the customer's past.
 */
export const sourceOrdersIndex = withKeyRows(
  reservedIndex(
    defineBuiltInIndex({
      name: 'source-orders',
      version: 1,
      of: customer,
      eventKeys: sourceOrderKeysOf,
      events: SALE_EVENTS as readonly EventTypeOf<typeof customer>[],
    }),
  ),
);
