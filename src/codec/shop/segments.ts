import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import type { Trigger } from '../../core/shop/segment-trigger.js';
import type { Reason, SegmentProgress, SegmentStatus } from '../../core/shop/segments.js';
import type { Traits } from '../../core/shop/trait-values.js';
import type { ringfold } from '../generated/messages.js';
import type { MessageCoding } from '../method.js';
import {
  ABSENT_IF_EMPTY,
  callCodec,
  each,
  internal,
  jsonText,
  onlyField,
  optional,
  plain,
  reshaped,
  v1,
} from '../plain.js';
import { checkedCustomerId } from '../wire/checks.js';
import { enumCoding } from '../wire/enum-coding.js';

const STATUSES = enumCoding<SegmentStatus>('the status', { building: 1, live: 2, failed: 3 });
/** Members in a page when the request does not say how many. */
const LIMIT_DEFAULT = 100;

export const SEGMENT = plain(v1.Segment, { status: STATUSES, warnings: ABSENT_IF_EMPTY });

export const MEMBERS_REQUEST = plain(v1.ListSegmentMembersRequest, {
  customerId: (customerId) => (customerId === '' ? undefined : checkedCustomerId(customerId)),
  limit(limit) {
    if (limit <= LIMITS.pageItemsMax) return limit || LIMIT_DEFAULT;
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      `a page has at most ${LIMITS.pageItemsMax} members, not ${limit}`,
    );
  },
});

export const MEMBERS_PAGE = plain(v1.ListSegmentMembersResponse, {
  members: each(
    plain(v1.ListSegmentMembersResponse.Member, { phone: ABSENT_IF_EMPTY, traits: jsonText<Traits>() }),
  ),
});

const REASON: MessageCoding<Reason, object, ringfold.v1.ExplainSegmentResponse.Reason> = plain(
  v1.ExplainSegmentResponse.Reason,
  {
    kind: (kind) => kind as Reason['kind'],
    value: jsonText(),
    // The message is recursive, so `each(REASON)` would use the constant before it exists.
    parts: {
      toWire: (parts: readonly Reason[]) => parts.map(REASON.toWire),
      fromWire: (parts): readonly Reason[] => parts.map(REASON.fromWire),
    },
  },
);

export const SEGMENT_EXPLANATION = plain(v1.ExplainSegmentResponse, { reason: optional(REASON) });

// ---- between nodes

export const segmentQuestionCoding = onlyField('names', plain(internal.SegmentQuestion));

export const segmentProgressCoding: MessageCoding<SegmentProgress> = plain(internal.SegmentProgress);

export const evaluationCodec = callCodec(
  reshaped(
    plain(internal.EvaluatePersonRequest, { eventAtMs: ABSENT_IF_EMPTY }),
    ({ customerId, trigger }: { customerId: string; trigger: Trigger }) => ({ ...trigger, customerId }),
    ({ customerId, ...trigger }) => ({ customerId, trigger: trigger as Trigger }),
  ),
  onlyField('readEvents', plain(internal.EvaluatePersonResponse)),
);
