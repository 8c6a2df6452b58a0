/** The JSON of identifiers, links and persons. */
import { z } from 'zod';
import { REFUSAL_REASONS, REVIEW_REASONS } from '../../core/shop/refusal-reasons.js';
import { OrderPage } from './order-schemas.js';
import { count, listOf, named, names, nextPageToken, Receipt, RecordedEvent, time } from './schemas.js';

const identifier = { kind: z.string(), value: z.string() };
const refusal = { ...identifier, reason: z.enum(REFUSAL_REASONS) };

export const Identify = named(
  'Identify',
  z.strictObject({
    customerId: z
      .string()
      .min(1)
      .nullish()
      .describe('Your own id. Without it, the identifiers name the customer.'),
    identifiers: z
      .record(z.string(), z.string().nullable())
      .default({})
      .describe('By kind: `email`, `phone`, `anonymous`, or one of your own.'),
    guest: z.boolean().optional().describe('`customerId` was made from an email address or a phone number.'),
    occurredAt: time
      .optional()
      .describe(
        'When the data that you are about to store occurred. Default: now, but a removed person then stays removed.',
      ),
    passive: z.boolean().optional().describe('The data is no order, payment or registration.'),
  }),
);

export const Identified = named(
  'Identified',
  z.object({
    status: z
      .enum(['found', 'created', 'suppressed'])
      .describe('`suppressed`: the person was removed; store nothing.'),
    customerId: z.string().optional().describe('The customer to store the data under.'),
    linked: names,
    refusals: listOf(z.object(refusal)),
    removedAt: time.optional().describe('Do not store data from before this time.'),
  }),
);

export const Person = named(
  'Person',
  z.object({
    id: z.string().describe('The id of its oldest known customer.'),
    version: z.string().describe('Names its customers and identifiers, for a removal.'),
    aggregate: z.string(),
    state: z.unknown().optional().describe('Absent if there are no events, or the aggregate is not merged.'),
    customers: listOf(
      z.object({
        customerId: z.string(),
        kind: z.enum(['account', 'guest', 'anonymous']),
        identifiers: listOf(z.object(identifier)),
        state: z.unknown().optional().describe('Its own state, if the aggregate is not merged.'),
      }),
    ),
    links: listOf(
      z.object({
        customerIds: names,
        linkedAt: time,
        actor: z.string().optional(),
        by: z.string().optional().describe('The kind of identifier that made it.'),
        evidence: z.string().optional(),
      }),
    ),
    conflicts: names,
    aggregates: z
      .record(
        z.string(),
        z.object({
          state: z.unknown().optional(),
          customers: listOf(z.object({ customerId: z.string(), state: z.unknown() })).describe(
            'Their own states, if the aggregate is not merged.',
          ),
        }),
      )
      .optional()
      .describe('Only with `include`.'),
    segments: names.optional().describe('Only with `segments`.'),
    staleSegments: names.optional().describe('As in `SegmentNames`.'),
    hasStaleDefinitions: z.boolean().optional().describe('As in `SegmentNames`.'),
    orders: z
      .object({
        latest: OrderPage.shape.orders,
        count: count.describe('It covers all orders, as `netSales` does.'),
        netSales: OrderPage.shape.netSales,
        isPartial: OrderPage.shape.isPartial,
      })
      .optional()
      .describe('Only with `orders`.'),
  }),
);

export const PersonEvents = named('PersonEvents', z.object({ events: listOf(RecordedEvent), nextPageToken }));

export const PersonExplanation = named(
  'PersonExplanation',
  z.object({ value: z.unknown().optional(), events: listOf(RecordedEvent) }),
);

export const Linked = named(
  'Linked',
  z.object({
    changed: z.boolean(),
    personId: z.string(),
    sharedOrders: names.describe('The orders that both sides have. They count once.'),
    warnings: names.optional().describe('Why the person may now be two people.'),
  }),
);

export const Unlinked = named(
  'Unlinked',
  z.object({
    changed: z.boolean(),
    remainingPath: names.describe('A chain of links that still joins the two.'),
  }),
);

export const RemovedPerson = named(
  'RemovedPerson',
  z.object({
    customerIds: names.describe(
      'Empty if an earlier request has removed the person. Without `receipt`, such a repeat gets status 404.',
    ),
    removedStreams: count,
    removedValues: count,
    leftOut: names
      .optional()
      .describe(
        "Customers that were not removed, and share an email address, a phone number, a vendor's number or a sale.",
      ),
    searchFailure: z.string().optional().describe('Why `leftOut` may be incomplete.'),
    receipt: Receipt.optional(),
  }),
);

export const AccessReport = named(
  'AccessReport',
  z.object({
    html: z.string().describe('A whole document, which loads nothing from elsewhere.'),
    warnings: names.describe('The parts that could not be read, each with its reason.'),
    leftOut: names
      .optional()
      .describe(
        "Customers that are not in the report, and share an email address, a phone number, a vendor's number or a sale.",
      ),
    searchFailure: RemovedPerson.shape.searchFailure,
  }),
);

export const ConsumerStates = named(
  'ConsumerStates',
  z.object({
    states: listOf(
      z.object({
        consumer: z.string(),
        aggregate: z.string(),
        state: z.unknown().optional(),
        timers: listOf(z.object({ name: z.string(), data: z.unknown().optional(), dueAt: time })),
      }),
    ),
  }),
);

export const Released = named('Released', z.object({ releasedFrom: z.string().optional() }));

export const Refusals = named(
  'Refusals',
  z.object({
    refusals: listOf(
      z.object({
        ...identifier,
        reason: z.enum(REVIEW_REASONS),
        customerId: z.string().optional().describe('Absent for an entry of the block list.'),
        holderId: z.string().optional(),
        at: time,
      }),
    ),
    hasMore: z
      .boolean()
      .describe('More than `limit` wait. Settle some, or use `ringfold identifiers review`.'),
  }),
);

export type Person = z.output<typeof Person>;
export type PersonExplanation = z.output<typeof PersonExplanation>;
export type AccessReport = z.output<typeof AccessReport>;
export type Linked = z.output<typeof Linked>;
export type Unlinked = z.output<typeof Unlinked>;
export type RemovedPerson = z.output<typeof RemovedPerson>;
