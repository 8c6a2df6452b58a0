import { z } from 'zod';
import type { Calls } from '../../api/calls.js';
import { RingfoldError } from '../../core/errors.js';
import * as domain from '../../core/segments.js';
import { type Operation, operation } from './operation.js';
import { HttpRefusal } from './problem.js';
import { CUSTOMER, PAGE } from './request-parts.js';
import { AnyJson, count, listOf, named, names, nextPageToken, time } from './schemas.js';

const PATH = '/v1/segments/{name}';
const READING =
  '`--read customer`, and `--read` for what the condition names. Masked fields need `--unmasked`';
const CHANGING = 'as for reading a segment, and `--append customer`';
const name = z.string().min(1).describe("The segment's name.");
const condition = AnyJson.describe('A condition, such as `{"consent":"newsletter"}`.');

export const Segment = named(
  'Segment',
  z.object({
    name,
    version: z.int().describe('Each new condition raises it.'),
    condition,
    definedAt: time,
    status: z.enum(domain.SEGMENT_STATUSES),
    builtPercent: z.int(),
    count: count.describe('Persons. It is too low while the segment is `building`.'),
    asOf: time.describe('The count and the members have every change up to this time.'),
    problem: z.string().optional().describe('Why it has failed, or which persons could not be evaluated.'),
  }),
);
export const SegmentList = named('SegmentList', z.object({ segments: z.array(Segment) }));
const Definition = named('SegmentDefinition', z.strictObject({ condition }));
export const SegmentMember = named(
  'SegmentMember',
  z.object({
    personId: z.string(),
    customerIds: names,
    name: z.string().optional(),
    email: z.string().optional(),
  }),
);
export const SegmentMembers = named(
  'SegmentMembers',
  z.object({ members: z.array(SegmentMember), nextPageToken }),
);
export const SegmentNames = named('SegmentNames', z.object({ segments: names }));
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
  kind: z.enum(domain.REASON_KINDS),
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
  }),
);

export function segmentOperations(calls: Calls): Operation[] {
  return [
    operation({
      id: 'listSegments',
      method: 'GET',
      path: '/v1/segments',
      summary: 'List the segments, with their counts',
      rights: '`--read customer`. It lists the segments that the account may read',
      parameters: {},
      answer: SegmentList,
      run: async (_, { context }) => ({
        segments: (await calls.listSegments({ name: '' }, context)).map(segmentJson),
      }),
    }),
    operation({
      id: 'getSegment',
      method: 'GET',
      path: PATH,
      summary: 'Read a segment, with its count',
      rights: READING,
      parameters: { name },
      answer: Segment,
      run: async ({ name }, { context }) =>
        segmentJson((await orNotFound(calls.listSegments({ name }, context)))[0]!),
    }),
    operation({
      id: 'defineSegment',
      method: 'PUT',
      path: PATH,
      summary: 'Create a segment, or change its condition',
      rights: CHANGING,
      parameters: { name },
      body: Definition,
      answer: Segment,
      run: async ({ name }, { body, context }) =>
        segmentJson(await calls.defineSegment({ name, ...conditionOf(body) }, context)),
    }),
    operation({
      id: 'deleteSegment',
      method: 'DELETE',
      path: PATH,
      summary: 'Delete a segment',
      rights: CHANGING,
      parameters: { name },
      status: 204,
      async run({ name }, { context }) {
        if (!(await calls.deleteSegment({ name }, context)).isChanged)
          throw new HttpRefusal(404, 'there is no such segment');
      },
    }),
    operation({
      id: 'listSegmentMembers',
      method: 'GET',
      path: `${PATH}/members`,
      summary: 'List the members of a segment',
      description:
        'Each member is checked again, so a page may be short or empty before the last one. ' +
        'The status is 503 while the segment is being built.',
      rights: READING,
      parameters: { name, ...PAGE },
      answer: SegmentMembers,
      async run({ name, limit, pageToken = '' }, { context }) {
        const page = await orNotFound(calls.listSegmentMembers({ name, limit, pageToken }, context));
        return {
          members: page.members.map((one) => ({
            ...one,
            name: one.name || undefined,
            email: one.email || undefined,
          })),
          nextPageToken: page.nextPageToken || undefined,
        };
      },
    }),
    operation({
      id: 'explainSegment',
      method: 'GET',
      path: `${PATH}/why/{id}`,
      summary: 'Show why a person is in a segment, or is not',
      rights: READING,
      parameters: { name, ...CUSTOMER },
      answer: SegmentExplanation,
      async run({ name, id: customerId }, { context }) {
        const { personId, reason } = await orNotFound(calls.explainSegment({ name, customerId }, context));
        if (reason === undefined)
          throw new HttpRefusal(404, 'the person has no events, and so is in no segment');
        return { segment: name, personId, isMember: reason.holds, reason: reasonJson(reason) };
      },
    }),
    operation({
      id: 'getSegmentsOf',
      method: 'GET',
      path: '/v1/customers/{id}/segments',
      summary: "List the segments that a customer's person is in now",
      rights: '`--read customer`. It lists the segments that the account may read',
      parameters: CUSTOMER,
      answer: SegmentNames,
      run: async ({ id: customerId }, { context }) => ({
        segments: await calls.getPersonSegments({ customerId }, context),
      }),
    }),
    operation({
      id: 'previewSegment',
      method: 'POST',
      path: '/v1/segment-previews',
      summary: 'Count an unsaved condition on a sample',
      rights: READING,
      parameters: {},
      body: Definition,
      answer: SegmentPreview,
      run: (_, { body, context }) => calls.previewSegment(conditionOf(body), context),
    }),
  ];
}

function conditionOf({ condition = null }: { condition?: unknown }): domain.ConditionRequest {
  return { condition: JSON.stringify(condition) };
}

export async function orNotFound<Answer>(answer: Promise<Answer>): Promise<Answer> {
  try {
    return await answer;
  } catch (thrown) {
    const { details, message } = RingfoldError.from(thrown);
    throw details.unknownSegment === undefined ? thrown : new HttpRefusal(404, message);
  }
}

function segmentJson({ definedAtMs, asOfMs, ...segment }: domain.Segment): z.output<typeof Segment> {
  return {
    ...{ ...segment, condition: JSON.parse(segment.condition), problem: segment.problem || undefined },
    ...{ definedAt: new Date(definedAtMs).toISOString(), asOf: new Date(asOfMs).toISOString() },
  };
}

function reasonJson({
  kind,
  text,
  holds,
  value,
  events,
  parts,
}: domain.Reason): z.output<typeof SegmentReason> {
  return {
    ...{ kind, text, holds, value, parts: parts.map(reasonJson) },
    events: events.map(({ aggregateType: aggregate, occurredAtMs, ...event }) => ({
      ...{ ...event, aggregate, occurredAt: new Date(occurredAtMs).toISOString() },
    })),
  };
}
