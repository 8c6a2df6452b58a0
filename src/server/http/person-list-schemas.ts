import { z } from 'zod';
import { count, listOf, named, names, nextPageToken, time } from './schemas.js';

export const traits = z
  .record(z.string(), z.unknown())
  .optional()
  .describe("The person's traits, by name. Absent for a masked account.");

export const ListedPerson = named(
  'ListedPerson',
  z.object({
    id: z.string(),
    customerIds: names,
    name: z.string().optional(),
    email: z.string().optional(),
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
        orderedMinor: z.number().describe('Without cancellations.'),
        paidMinor: z.number().describe('After refunds.'),
        netSalesMinor: z
          .number()
          .optional()
          .describe(
            'The net sales of all orders. Absent if the person has refunds and the orders cannot be read in full.',
          ),
      }),
    ).optional(),
  }),
);

export const PersonPage = named(
  'PersonPage',
  z.object({
    persons: listOf(ListedPerson),
    nextPageToken,
    count: count.describe('The persons in all pages.'),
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
