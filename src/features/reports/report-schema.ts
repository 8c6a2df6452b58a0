/**
 * The schema of a report's JSON. Null counts as absent unless a field says otherwise, because shops write
 * `"cancelled_at": null`.
 */
import { z } from 'zod';
import { addressParts, customerEvents } from '../../core/shop/customer-events.js';
import { CUSTOMER_STATE_LIMITS } from '../../core/shop/customer-state.js';
import { STATED_TAGS_MAX } from '../../core/shop/profile/tags.js';
import { traitValue } from '../../core/shop/profile/traits.js';
import { TRACKING_SOURCE } from '../../core/shop/write-keys.js';

const { orderId: anyId, itemCount, total, items } = customerEvents.orderPlaced.shape;
const { currency } = total.shape;
const minor = total.shape.amountMinor.meta({ format: 'int64' });
const method = customerEvents.paymentReceived.shape.method.unwrap();
const time = z.string().meta({ format: 'date-time' });
const orderId = anyId.regex(/[^\s#]/, 'must have more than spaces and #');
const providerId = anyId.regex(/^[^\s,+]+$/, 'must have no space, comma or plus sign');
/** Ringfold uses these names itself, in an order's `sources`, for tracked messages and for sources without a name. */
const RESERVED_SOURCES = [TRACKING_SOURCE, 'append', 'file'];

export const orderSchema = z.strictObject({
  id: orderId.describe('`#1002` and `1002` are the same id.'),
  placedAt: time.nullish().describe('Without it, the order counts from its arrival.'),
  currency,
  totalMinor: minor,
  itemCount: itemCount
    .nullish()
    .describe("Default: the sum of the items' quantities, or 1 for a new order without items."),
  items: items.unwrap().nullish(),
  paidMinor: minor.nullish().describe('All payments so far. Absent: unknown.'),
  refundedMinor: minor.nullish().describe('All refunds so far. Absent: unknown.'),
  cancelledAt: time
    .nullish()
    .describe('Absent: the order is not cancelled. So a later report without it reopens the order.'),
  paymentId: providerId.nullish().describe("The provider's id of the order's payment."),
});

export const paymentSchema = z.strictObject({
  id: providerId.describe("The provider's id."),
  paidAt: time.nullish(),
  currency,
  amountMinor: minor,
  orderId: orderId.nullish(),
  refundedMinor: minor.nullish().describe('All refunds of this payment so far. Absent: unknown.'),
  method: method.nullish(),
});

export const refundSchema = z.strictObject({
  id: providerId.describe("The provider's id."),
  refundedAt: time.nullish(),
  currency,
  amountMinor: minor,
  paymentId: providerId.nullish(),
  orderId: orderId.nullish(),
});

const contact = customerEvents.registered.shape;
const { purpose, source: evidence } = customerEvents.consentGiven.shape;
const { consentsMax } = CUSTOMER_STATE_LIMITS;
const datedConsent = z.strictObject({
  given: z.boolean(),
  at: time.nullish().describe('When the customer decided. Default: `asOf`.'),
  source: evidence.unwrap().nullish().describe('The form or text that was agreed to.'),
});
const consent = z.union(
  [z.boolean(), datedConsent],
  'must be true, false, or an object with given, at and source',
);

export const profileSchema = z.strictObject({
  name: contact.name,
  email: contact.email,
  phone: contact.phone.unwrap().nullish().describe('Null deletes it.'),
  address: addressParts.partial().nullish().describe('Null deletes it.'),
  registeredAt: time.nullish(),
  traits: z.record(z.string(), traitValue.nullable()).optional().describe('By name. Null deletes a trait.'),
  consents: z
    .record(purpose, consent, 'must have purposes such as email-marketing as its keys')
    .refine(
      (consents) => Object.keys(consents).length <= consentsMax,
      `must have at most ${consentsMax} purposes`,
    )
    .nullish()
    .describe('By purpose. False withdraws a consent.'),
});

const importSchema = z.strictObject({
  metadata: z.record(z.string(), z.unknown()),
  notRemovedAfter: z.int().min(0).optional(),
  isDryRun: z.boolean().optional(),
  skipsRules: z.boolean().optional(),
  hasLostSales: z.boolean().optional(),
  address: z.strictObject({ kind: z.enum(['email', 'phone']), value: z.string().min(1) }).optional(),
  consents: z.record(purpose, z.enum(['dated', 'undated', 'unasked'])).optional(),
  tags: z
    .strictObject({
      kind: z.enum(['all', 'some']),
      names: z.array(customerEvents.tagged.shape.tag).max(STATED_TAGS_MAX),
      sinceMs: z.int().optional(),
    })
    .optional(),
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
    asOf: time.nullish().describe('When the source last changed this record. Only a profile may omit it.'),
    history: z.boolean().nullish().describe('True for old data: its events count as imported.'),
    order: orderSchema.nullish(),
    payment: paymentSchema.nullish(),
    refund: refundSchema.nullish(),
    profile: profileSchema.nullish(),
    gone: z
      .strictObject({ id: anyId, reference: anyId.startsWith('id:').optional(), placedAt: time.optional() })
      .optional()
      .describe('For `ringfold import`: an order that a dated file lists as failed or trashed.'),
    import: importSchema
      .optional()
      .describe('For `ringfold import`, which finds the customer of a profile itself.'),
  })
  .describe(
    'It has `customerId`, `email` or both, and exactly one of `order`, `payment`, `refund` and `profile`.',
  );
