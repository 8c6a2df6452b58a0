/** The JSON of segments. The console uses its types, so it imports nothing that needs Node.js. */
import { z } from 'zod';
import { traits } from './person-list-schemas.js';
import { AnyJson, count, listOf, named, names, nextPageToken, time } from './schemas.js';

export const name = z.string().min(1).describe("The segment's name.");
const condition = AnyJson.describe('A condition, such as `{"consent":"newsletter"}`.');
const warnings = names
  .optional()
  .describe('Why the condition may not mean what it says, such as an event that no sampled customer has.');

export const Segment = named(
  'Segment',
  z.object({
    name,
    version: z.int().describe('Each new condition raises it.'),
    condition,
    definedAt: time,
    status: z.enum(['building', 'live', 'failed']),
    builtPercent: z.int(),
    count: count.describe('Persons. It is too low while the segment is `building`.'),
    asOf: time.describe('The count and the members have every change up to this time.'),
    problem: z
      .string()
      .optional()
      .describe('Why it has failed, how far it lags, or which persons could not be evaluated.'),
    warnings: warnings.describe('As in a preview. Only the answer to a definition has them.'),
  }),
);
export const SegmentList = named('SegmentList', z.object({ segments: z.array(Segment) }));
export const Definition = named('SegmentDefinition', z.strictObject({ condition }));
export const SegmentMember = named(
  'SegmentMember',
  z.object({
    personId: z.string(),
    customerIds: names,
    name: z.string().optional(),
    email: z
      .string()
      .optional()
      .describe("The person's address. Absent if the segment rests on a consent that does not cover it."),
    phone: z.string().optional().describe('Chosen like `email`.'),
    traits,
  }),
);
export const SegmentMembers = named(
  'SegmentMembers',
  z.object({ members: z.array(SegmentMember), nextPageToken }),
);
export const SegmentNames = named(
  'SegmentNames',
  z.object({
    segments: names,
    staleSegments: names
      .optional()
      .describe('The segments that could not be evaluated for this person. `segments` has none of them.'),
    hasStaleDefinitions: z
      .boolean()
      .optional()
      .describe(
        "True if the segments' definitions could not be read, and the node has used the last ones that it had.",
      ),
  }),
);
const EventReference = named(
  'EventReference',
  z.object({
    customerId: z.string(),
    aggregate: z.string(),
    revision: count,
    type: z.string(),
    occurredAt: time,
  }),
);
export const SegmentReason = z.object({
  kind: z.enum(['all', 'any', 'not', 'state', 'consent', 'did', 'netSales', 'known']),
  text: z.string().describe('The condition in words.'),
  holds: z.boolean(),
  value: AnyJson.optional().describe("The state's value, or the count or sum of the events."),
  events: listOf(EventReference).describe('The latest events behind the value, newest first.'),
  get parts(): z.ZodArray<typeof SegmentReason> {
    return z.array(SegmentReason);
  },
});
named('SegmentReason', SegmentReason);
export const SegmentExplanation = named(
  'SegmentExplanation',
  z.object({ segment: z.string(), personId: z.string(), isMember: z.boolean(), reason: SegmentReason }),
);
export const SegmentPreview = named(
  'SegmentPreview',
  z.object({
    sampled: count.describe('The customers in the sample.'),
    matching: count.describe('The matching persons in the sample.'),
    customers: count.describe('All customers.'),
    estimate: count.describe('All matching persons.'),
    isExact: z.boolean().describe('The sample has all customers.'),
    failed: count.describe('The customers in the sample whose person could not be evaluated.'),
    warnings,
  }),
);

export type Segment = z.output<typeof Segment>;
export type SegmentList = z.output<typeof SegmentList>;
export type SegmentMembers = z.output<typeof SegmentMembers>;
export type SegmentNames = z.output<typeof SegmentNames>;
export type SegmentReason = z.output<typeof SegmentReason>;
export type SegmentExplanation = z.output<typeof SegmentExplanation>;
export type SegmentPreview = z.output<typeof SegmentPreview>;
