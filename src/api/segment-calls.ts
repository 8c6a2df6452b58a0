/** The rows of the table for segments. Further rights depend on a segment's condition, so the handlers get the caller. */
import {
  defineSegmentCodec,
  deleteSegmentCodec,
  explainSegmentCodec,
  getPersonSegmentsCodec,
  listSegmentMembersCodec,
  listSegmentsCodec,
  previewSegmentCodec,
} from '../codec/wire/segments.js';
import { type Caller, CUSTOMER } from '../core/access/caller.js';
import type { Viewed } from '../core/segments.js';
import { call } from './call.js';

const READING = {
  route: 'any_node',
  right: (caller: Caller) => caller.need('read', CUSTOMER),
  narrow: <Request extends Viewed>(viewer: Caller, request: Request): Request => ({ ...request, viewer }),
} as const;

const CHANGING = {
  ...READING,
  right(caller: Caller) {
    caller.need('read', CUSTOMER);
    caller.needToChange('segments');
  },
} as const;

export const SEGMENT_CALLS = {
  defineSegment: call({ kind: 'command', codec: defineSegmentCodec, ...CHANGING }),

  deleteSegment: call({ kind: 'command', codec: deleteSegmentCodec, ...CHANGING }),

  listSegments: call({ kind: 'report', codec: listSegmentsCodec, ...READING }),

  listSegmentMembers: call({
    kind: 'report',
    codec: listSegmentMembersCodec,
    ...READING,
    logAs: ({ name }) => ['listSegmentMembers', { name }],
    exchangeField: 18,
  }),

  getPersonSegments: call({
    kind: 'report',
    codec: getPersonSegmentsCodec,
    ...READING,
    logAs: ({ customerId }) => ['segmentsOf', { customerId }],
    exchangeField: 16,
  }),

  explainSegment: call({
    kind: 'report',
    codec: explainSegmentCodec,
    ...READING,
    logAs: ({ name, customerId }) => ['explainSegment', { name, customerId }],
  }),

  previewSegment: call({
    kind: 'report',
    codec: previewSegmentCodec,
    ...READING,
    // The condition may have personal data, so it stays out of the log.
    logAs: () => ['previewSegment', {}],
  }),
};
