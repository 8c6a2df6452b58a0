/** The JSON of reports and orders in the HTTP API. */
import { z } from 'zod';
import {
  orderSchema,
  paymentSchema,
  refundSchema,
  reportSchema,
} from '../../features/reports/report-schema.js';
import { count, listOf, named, names, nextPageToken, Problem, time } from './schemas.js';

const sum = z.int().meta({ format: 'int64' });

named('ReportedOrder', orderSchema);
named('ReportedPayment', paymentSchema);
named('ReportedRefund', refundSchema);
const Report = named('Report', reportSchema);
export const Reports = named('Reports', z.union([Report, z.array(Report)]));

export const Reported = named(
  'Reported',
  z.object({
    status: z
      .enum(['stored', 'unchanged', 'suppressed', 'refused'])
      .describe('`refused` occurs only in a list.'),
    customerId: z.string().optional().describe('The customer who has the sale.'),
    events: listOf(z.object({ type: z.string(), data: z.unknown() })).describe(
      'What this call has appended.',
    ),
    warnings: listOf(z.object({ code: z.string(), message: z.string() })),
    problem: Problem.optional(),
  }),
);
export const ReportResults = named('ReportResults', z.union([Reported, listOf(Reported)]));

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
    sources: names.describe('Empty for a masked account.'),
    isDoubtful: z.boolean().describe('A part of it may belong to another order with the same number.'),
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

export type Reported = z.output<typeof Reported>;
export type Order = z.output<typeof Order>;
export type OrderPage = z.output<typeof OrderPage>;
