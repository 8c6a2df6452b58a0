import { z } from 'zod';
import { count, listOf, named, names, nextPageToken, time } from './schemas.js';

export const traits = z
  .record(z.string(), z.unknown())
  .optional()
  .describe("The person's traits, by name. Absent for a masked account.");

export const ListedPerson = named(
  'ListedPerson',
  z.object({
    id: z.string().describe('The person id. It is one of `customerIds`, and can change with a link.'),
    customerIds: names.describe("The person's linked customers."),
    name: z.string().optional().describe('Absent if it is unknown or masked, like `email` and `phone`.'),
    email: z
      .string()
      .optional()
      .describe('If the segment requires a consent, this and `phone` belong to the customer who gave it.'),
    phone: z.string().optional(),
    traits,
    lastSeenAt: time
      .optional()
      .describe('The time of the latest event of the built-in `activity`. It needs `--read activity`.'),
    anonymous: z.boolean().optional().describe('Only a device or browser is known.'),
    unreadable: z
      .boolean()
      .optional()
      .describe('The state cannot be computed. Get the person for the reason.'),
    orders: count.optional().describe('Placed orders. Like the next two, only for the built-in customer.'),
    lastOrderAt: time.optional(),
    spend: listOf(
      z.object({
        currency: z.string(),
        orderedMinor: z.number().describe('The totals of all orders, less cancellations.'),
        paidMinor: z.number().describe('All payments, less refunds.'),
        netSalesMinor: z
          .number()
          .optional()
          .describe(
            'The net sales of all orders. Absent if the person has refunds and the orders cannot be read in full.',
          ),
      }),
    )
      .optional()
      .describe('The sums in each currency, in its minor unit, such as cents.'),
  }),
);

export const PersonPage = named(
  'PersonPage',
  z.object({
    persons: listOf(ListedPerson),
    nextPageToken,
    count: count.describe('The number of persons in all pages, at `countedAt`.'),
    countedAt: time
      .optional()
      .describe('The time of the count and the order. Absent if the answer is `partial`.'),
    countingPercent: count.optional().describe('The progress of a count that is running.'),
    currencies: names.describe('The currencies of these persons, the most frequent first.'),
    currency: z.string().optional().describe('The currency that amounts are sorted by.'),
  }),
);

export type ListedPerson = z.output<typeof ListedPerson>;
export type PersonPage = z.output<typeof PersonPage>;
