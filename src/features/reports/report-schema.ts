/** The JSON of a report, on every entrance. Null counts as absent, because shops write `"cancelled_at": null`. */
import { z } from 'zod';
import { customerEvents } from '../../core/shop/customer-events.js';
import { TRACKING_SOURCE } from '../../core/write-keys.js';

const { orderId: anyId, itemCount, total, items } = customerEvents.orderPlaced.shape;
const { currency } = total.shape;
const minor = total.shape.amountMinor.meta({ format: 'int64' });
const method = customerEvents.paymentReceived.shape.method.unwrap();
const time = z.string().meta({ format: 'date-time' });
const orderId = anyId.regex(/[^\s#]/, 'must have more than spaces and #');
const providerId = anyId.regex(/^[^\s,+]+$/, 'must have no space, comma or plus sign');
/** An order lists `append` and `file` for its sources that have no name. */
const RESERVED_SOURCES = [TRACKING_SOURCE, 'append', 'file'];

export const orderSchema = z.strictObject({
  id: orderId,
  placedAt: time.nullish(),
  currency,
  totalMinor: minor,
  itemCount: itemCount.nullish().describe("Default: the sum of the items' quantities."),
  items: items.unwrap().nullish(),
  paidMinor: minor.nullish().describe('All payments so far. Absent: unknown.'),
  refundedMinor: minor.nullish().describe('All refunds so far. Absent: unknown.'),
  cancelledAt: time.nullish().describe('Absent: the order is not cancelled.'),
  paymentId: providerId.nullish().describe("The provider's id of the order's payment."),
});

export const paymentSchema = z.strictObject({
  id: providerId,
  paidAt: time.nullish(),
  currency,
  amountMinor: minor,
  orderId: orderId.nullish(),
  refundedMinor: minor.nullish().describe('All refunds of this payment so far. Absent: unknown.'),
  method: method.nullish(),
});

export const refundSchema = z.strictObject({
  id: providerId,
  refundedAt: time.nullish(),
  currency,
  amountMinor: minor,
  paymentId: providerId.nullish(),
  orderId: orderId.nullish(),
});

export const reportSchema = z
  .strictObject({
    source: method
      .refine(
        (source) => !RESERVED_SOURCES.includes(source),
        'is reserved: name your own system, such as shop',
      )
      .describe('The system that reports, such as `shopify`.'),
    shop: anyId.nullish().describe('Different shops never share an order.'),
    customerId: z.string().nullish(),
    email: z.string().nullish(),
    asOf: time.describe('When the source last changed this record.'),
    order: orderSchema.nullish(),
    payment: paymentSchema.nullish(),
    refund: refundSchema.nullish(),
  })
  .describe('It has `customerId`, `email` or both, and exactly one of `order`, `payment` and `refund`.');
