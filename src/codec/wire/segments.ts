import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import { checkCustomerId } from '../../core/names.js';
import type { Trigger } from '../../core/segment-trigger.js';
import type {
  ConditionRequest,
  MembersPage,
  MembersRequest,
  PersonSegmentsRequest,
  Reason,
  Segment,
  SegmentExplanation,
  SegmentName,
  SegmentPreview,
  SegmentProgress,
  SegmentStatus,
} from '../../core/segments.js';
import { ringfold } from '../generated/messages.js';
import { coding } from '../method.js';
import { enumCoding } from './enum-coding.js';

const { v1, internal } = ringfold;

const STATUSES = enumCoding<SegmentStatus>('the status', { building: 1, live: 2, failed: 3 });
/** Members in a page when the request does not say how many. */
const LIMIT_DEFAULT = 100;

const NAME = coding(
  v1.SegmentName,
  ({ name }: SegmentName) => ({ name }),
  ({ name }) => ({ name }),
);

function segmentToWire(segment: Segment): ringfold.v1.ISegment {
  return { ...segment, status: STATUSES.toWire(segment.status), warnings: segment.warnings?.slice() };
}

function segmentFromWire(message: ringfold.v1.ISegment): Segment {
  const { name, version, condition, definedAtMs, status, builtPercent, count, asOfMs, problem, warnings } =
    message as ringfold.v1.Segment;
  return {
    name,
    version,
    condition,
    definedAtMs,
    status: STATUSES.fromWire(status),
    builtPercent,
    count,
    asOfMs,
    problem,
    ...(warnings.length > 0 && { warnings }),
  };
}

function checkedId(customerId: string): string {
  checkCustomerId(customerId);
  return customerId;
}

export const defineSegmentCodec = {
  request: coding(
    v1.DefineSegmentRequest,
    ({ name, condition }: SegmentName & ConditionRequest) => ({ name, condition }),
    ({ name, condition }) => ({ name, condition }),
  ),
  response: coding(v1.Segment, segmentToWire, segmentFromWire),
};

export const deleteSegmentCodec = {
  request: NAME,
  response: coding(
    v1.DeleteSegmentResponse,
    (result: { isChanged: boolean }) => result,
    ({ isChanged }) => ({ isChanged }),
  ),
};

export const listSegmentsCodec = {
  request: NAME,
  response: coding(
    v1.ListSegmentsResponse,
    (segments: readonly Segment[]) => ({ segments: segments.map(segmentToWire) }),
    ({ segments }) => segments.map(segmentFromWire),
  ),
};

export const listSegmentMembersCodec = {
  request: coding(
    v1.ListSegmentMembersRequest,
    ({ name, limit, pageToken, customerId }: MembersRequest) => ({ name, limit, pageToken, customerId }),
    ({ name, limit, pageToken, customerId }): MembersRequest => {
      if (customerId !== '') checkCustomerId(customerId);
      if (limit <= LIMITS.pageItemsMax)
        return { name, limit: limit || LIMIT_DEFAULT, pageToken, ...(customerId && { customerId }) };
      throw new RingfoldError(
        'INVALID_ARGUMENT',
        `a page has at most ${LIMITS.pageItemsMax} members, not ${limit}`,
      );
    },
  ),
  response: coding(
    v1.ListSegmentMembersResponse,
    ({ members, nextPageToken }: MembersPage) => ({
      members: members.map((member) => ({
        ...member,
        customerIds: [...member.customerIds],
        traits: JSON.stringify(member.traits),
      })),
      nextPageToken,
    }),
    ({ members, nextPageToken }) => ({
      members: (members as ringfold.v1.ListSegmentMembersResponse.Member[]).map(
        ({ personId, customerIds, name, email, phone, traits }) => ({
          personId,
          customerIds,
          ...(phone && { phone }),
          name,
          email,
          ...(traits && { traits: JSON.parse(traits) }),
        }),
      ),
      nextPageToken,
    }),
  ),
};

export const getPersonSegmentsCodec = {
  request: coding(
    v1.GetPersonSegmentsRequest,
    ({ customerId }: PersonSegmentsRequest) => ({ customerId }),
    ({ customerId }) => ({ customerId: checkedId(customerId) }),
  ),
  response: coding(
    v1.GetPersonSegmentsResponse,
    (names: readonly string[]) => ({ names: [...names] }),
    ({ names }) => names,
  ),
};

function reasonToWire({
  kind,
  text,
  holds,
  value,
  events,
  parts,
}: Reason): ringfold.v1.ExplainSegmentResponse.IReason {
  return {
    kind,
    text,
    holds,
    value: JSON.stringify(value),
    events: [...events],
    parts: parts.map(reasonToWire),
  };
}

function reasonFromWire(message: ringfold.v1.ExplainSegmentResponse.IReason): Reason {
  const { kind, text, holds, value, events, parts } = message as ringfold.v1.ExplainSegmentResponse.Reason;
  return {
    kind: kind as Reason['kind'],
    text,
    holds,
    value: value === '' ? undefined : JSON.parse(value),
    events: (events as ringfold.v1.ExplainSegmentResponse.Event[]).map(
      ({ customerId, aggregateType, revision, type, occurredAtMs }) => ({
        customerId,
        aggregateType,
        revision,
        type,
        occurredAtMs,
      }),
    ),
    parts: parts.map(reasonFromWire),
  };
}

export const explainSegmentCodec = {
  request: coding(
    v1.ExplainSegmentRequest,
    ({ name, customerId }: SegmentName & PersonSegmentsRequest) => ({ name, customerId }),
    ({ name, customerId }) => ({ name, customerId: checkedId(customerId) }),
  ),
  response: coding(
    v1.ExplainSegmentResponse,
    ({ personId, reason }: SegmentExplanation) => ({ personId, reason: reason && reasonToWire(reason) }),
    ({ personId, reason }) => ({ personId, reason: reason ? reasonFromWire(reason) : undefined }),
  ),
};

export const previewSegmentCodec = {
  request: coding(
    v1.PreviewSegmentRequest,
    ({ condition }: ConditionRequest) => ({ condition }),
    ({ condition }) => ({ condition }),
  ),
  response: coding(
    v1.PreviewSegmentResponse,
    (preview: SegmentPreview) => ({ ...preview, warnings: preview.warnings?.slice() }),
    ({ sampled, matching, customers, estimate, isExact, failed, warnings }): SegmentPreview => ({
      sampled,
      matching,
      customers,
      estimate,
      isExact,
      failed,
      ...(warnings.length > 0 && { warnings }),
    }),
  ),
};

export const segmentQuestionCoding = coding(
  internal.SegmentQuestion,
  (names: readonly string[]) => ({ names: [...names] }),
  ({ names }) => names,
);

export const segmentProgressCoding = coding(
  internal.SegmentProgress,
  ({ parts, counts }: SegmentProgress) => ({ parts: [...parts], counts: [...counts] }),
  ({ parts, counts }) => ({
    parts: parts as ringfold.internal.SegmentProgress.Part[],
    counts: counts as ringfold.internal.SegmentProgress.Count[],
  }),
);

export const evaluationCodec = {
  request: coding(
    internal.EvaluatePersonRequest,
    ({ customerId, trigger }: { customerId: string; trigger: Trigger }) => ({
      ...trigger,
      customerId,
      leavings: [...(trigger.leavings ?? [])],
    }),
    ({ customerId, sinceMs, eventAtMs, backfill, leavings }) => ({
      customerId,
      trigger: {
        sinceMs,
        eventAtMs: eventAtMs || undefined,
        backfill: backfill ?? undefined,
        leavings,
      } as Trigger,
    }),
  ),
  response: coding(
    internal.EvaluatePersonResponse,
    (readEvents: number) => ({ readEvents }),
    ({ readEvents }) => readEvents,
  ),
};
