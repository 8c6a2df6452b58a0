/** The JSON of orders in the HTTP API. The console imports its types, so it must not need Node.js. */
import { z } from 'zod';
import { count, listOf, named, names, nextPageToken, time } from './schemas.js';

const sum = z.int().meta({ format: 'int64' });

export const Order = named(
  'Order',
  z.object({
    id: z.string(),
    shop: z.string().optional(),
    customerId: z.string(),
    placedAt: time.optional(),
    cancelledAt: time.optional(),
    currency: z.string(),
    totalMinor: sum,
    cancelledMinor: sum,
    paidMinor: sum,
    refundedMinor: sum,
    netSalesMinor: sum.describe('The total, less the greater of cancelled and refunded.'),
    itemCount: sum,
    sources: names.describe(
      'The named sources, and `append` or `file` for the others. Empty for a masked account.',
    ),
    isDoubtful: z
      .boolean()
      .describe(
        'A part of it may belong to another order with the same number, or still count for another customer.',
      ),
  }),
);

export const OrderPage = named(
  'OrderPage',
  z.object({
    personId: z.string(),
    orders: listOf(Order),
    orderCount: count.describe('It covers all pages, as `netSales` does.'),
    netSales: listOf(z.object({ currency: z.string(), amountMinor: sum })),
    copies: listOf(z.object({ customerId: z.string(), revision: count })).describe(
      'On the first page: events that do not count, because they are voided or another customer has the same.',
    ),
    isPartial: z
      .boolean()
      .describe('Retention has dropped events, so orders or parts of their sums may be missing.'),
    nextPageToken,
  }),
);

export type Order = z.output<typeof Order>;
export type OrderPage = z.output<typeof OrderPage>;
