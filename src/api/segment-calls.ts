/**
 * The entries in the table of calls for segments. Further rights depend on a segment's condition, so the handlers get
 * the caller.
 */

import type { MessageCoding } from '../codec/method.js';
import { ABSENT_IF_EMPTY, callCodec, each, onlyField, plain, type ValueOf, v1 } from '../codec/plain.js';
import { MEMBERS_PAGE, MEMBERS_REQUEST, SEGMENT, SEGMENT_EXPLANATION } from '../codec/shop/segments.js';
import { checkedCustomerId } from '../codec/wire/checks.js';
import { type Caller, CUSTOMER } from '../core/access/caller.js';
import type { Viewed } from '../core/shop/segments.js';
import { call } from './call.js';

export type Segment = ValueOf<typeof SEGMENT>;
export type SegmentMember = ValueOf<typeof MEMBERS_PAGE>['members'][number];

/** Adds the viewer, which `narrow` sets, to the type of the request. */
function viewedCodec<Request extends object, Response>(
  request: MessageCoding<Request>,
  response: MessageCoding<Response>,
) {
  return callCodec<Request & Viewed, Response>(request, response);
}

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
  defineSegment: call({
    kind: 'command',
    codec: viewedCodec(plain(v1.DefineSegmentRequest), SEGMENT),
    ...CHANGING,
  }),

  deleteSegment: call({
    kind: 'command',
    codec: viewedCodec(plain(v1.SegmentName), plain(v1.DeleteSegmentResponse)),
    ...CHANGING,
  }),

  listSegments: call({
    kind: 'report',
    codec: viewedCodec(
      plain(v1.SegmentName),
      onlyField('segments', plain(v1.ListSegmentsResponse, { segments: each(SEGMENT) })),
    ),
    ...READING,
  }),

  listSegmentMembers: call({
    kind: 'report',
    codec: viewedCodec(MEMBERS_REQUEST, MEMBERS_PAGE),
    ...READING,
    logAs: ({ name }) => ['listSegmentMembers', { name }],
    exchangeField: 18,
  }),

  getPersonSegments: call({
    kind: 'report',
    codec: viewedCodec(
      plain(v1.GetPersonSegmentsRequest, { customerId: checkedCustomerId }),
      plain(v1.GetPersonSegmentsResponse),
    ),
    ...READING,
    logAs: ({ customerId }) => ['segmentsOf', { customerId }],
    exchangeField: 16,
  }),

  explainSegment: call({
    kind: 'report',
    codec: viewedCodec(
      plain(v1.ExplainSegmentRequest, { customerId: checkedCustomerId }),
      SEGMENT_EXPLANATION,
    ),
    ...READING,
    logAs: ({ name, customerId }) => ['explainSegment', { name, customerId }],
  }),

  previewSegment: call({
    kind: 'report',
    codec: viewedCodec(
      plain(v1.PreviewSegmentRequest),
      plain(v1.PreviewSegmentResponse, { warnings: ABSENT_IF_EMPTY }),
    ),
    ...READING,
    // The condition may have personal data, so it stays out of the log.
    logAs: () => ['previewSegment', {}],
  }),
};
