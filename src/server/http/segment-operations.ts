import { z } from 'zod';
import type { Calls } from '../../api/calls.js';
import type * as api from '../../api/segment-calls.js';
import { checkCustomerId } from '../../core/check-names.js';
import { RingfoldError } from '../../core/errors.js';
import type * as domain from '../../core/shop/segments.js';
import { type Operation, operation } from './operation.js';
import { HttpRefusal } from './problem.js';
import {
  Definition,
  name,
  Segment,
  SegmentExplanation,
  SegmentList,
  SegmentMembers,
  SegmentNames,
  SegmentPreview,
  type SegmentReason,
} from './segment-schemas.js';
import { CUSTOMER, PAGE } from './shared-parameters.js';

const PATH = '/v1/segments/{name}';
const READING =
  '`--read customer`, and `--read` for what the condition names. Masked fields need `--unmasked`';
const CHANGING = 'as for reading a segment, and `--define-segments`';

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
      call: 'listSegments',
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
      parameters: {
        name,
        customerId: z.string().optional().describe("List only this customer's person, if it is a member."),
        ...PAGE,
      },
      answer: SegmentMembers,
      async run({ name, customerId, limit, pageToken = '' }, { context }) {
        if (customerId !== undefined) checkCustomerId(customerId);
        const page = await orNotFound(
          calls.listSegmentMembers({ name, customerId, limit, pageToken }, context),
        );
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
      call: 'getPersonSegments',
      method: 'GET',
      path: '/v1/customers/{id}/segments',
      summary: "List the segments that a customer's person is in now",
      rights: '`--read customer`. It lists the segments that the account may read',
      parameters: CUSTOMER,
      answer: SegmentNames,
      run: async ({ id: customerId }, { context }) => {
        const { names, staleSegments, hasStaleDefinitions } = await calls.getPersonSegments(
          { customerId },
          context,
        );
        return {
          segments: names,
          staleSegments: staleSegments.length > 0 ? staleSegments : undefined,
          hasStaleDefinitions: hasStaleDefinitions || undefined,
        };
      },
    }),
    operation({
      id: 'previewSegment',
      onlyReads: true,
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

function conditionOf({ condition = null }: { condition?: unknown }): { condition: string } {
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

function segmentJson({ definedAtMs, asOfMs, ...segment }: api.Segment): Segment {
  return {
    ...segment,
    condition: JSON.parse(segment.condition),
    problem: segment.problem || undefined,
    definedAt: new Date(definedAtMs).toISOString(),
    asOf: new Date(asOfMs).toISOString(),
  };
}

function reasonJson({ kind, text, holds, value, events, parts }: domain.Reason): SegmentReason {
  return {
    kind,
    text,
    holds,
    value,
    parts: parts.map(reasonJson),
    events: events.map(({ aggregateType: aggregate, occurredAtMs, ...event }) => ({
      ...event,
      aggregate,
      occurredAt: new Date(occurredAtMs).toISOString(),
    })),
  };
}
