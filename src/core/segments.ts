/** Segments in domain types. docs/reference/segments.md has the rules. */
import type { Caller } from './access/caller.js';
import type { CallContext } from './customer-store.js';
import type { Traits } from './shop/profile/traits.js';

export type Scalar = string | number | boolean;

/**
 * All given comparisons must hold. Numbers, times, email addresses, phone numbers and tags are compared by meaning.
 * A time is a text: `2026-11-27` (the whole day in UTC), `2026-11-27T10:00:00Z`, `now-12h` or `today+30d`.
 *
 * @example { gte: 'now', lte: 'now+30d' } // within the next 30 days
 */
export interface Comparison {
  readonly eq?: Scalar;
  readonly ne?: Scalar;
  readonly gt?: number | string;
  readonly gte?: number | string;
  readonly lt?: number | string;
  readonly lte?: number | string;
  readonly in?: readonly Scalar[];
  /** A part of a text, or an item of a list. Case is ignored. */
  readonly contains?: Scalar;
  readonly exists?: boolean;
}

/** Compares a value of the person's state. */
export interface StateCondition extends Comparison {
  /** A path, such as `spend.EUR.paidMinor`. */
  readonly state: string;
  /** Default `customer`. */
  readonly aggregate?: string;
}

/** Compares the number of the person's events, or their sum. Without a comparison, one event is enough. */
export interface EventCondition extends Comparison {
  /** The type of the events. */
  readonly did: string;
  /** Default `customer`. */
  readonly aggregate?: string;
  /** A duration, such as `90d`. Default: all time. */
  readonly within?: string;
  /** By a path in the event's data: a value, or a comparison. */
  readonly where?: Readonly<Record<string, Scalar | Comparison>>;
  /** The path of the number to add up. Default: the events are counted. */
  readonly sum?: string;
}

/** Compares the person's net sales in minor units: each order's total, less the greater of cancelled and refunded. */
export interface NetSalesCondition extends Comparison {
  /** The currency, such as `EUR`. */
  readonly netSales: string;
  /** Only orders that were placed within this duration count, such as `90d`. Default: all time. */
  readonly within?: string;
}

export type Condition =
  | { readonly all: readonly Condition[] }
  | { readonly any: readonly Condition[] }
  | { readonly not: Condition }
  | { readonly consent: string }
  | StateCondition
  | EventCondition
  | NetSalesCondition;

export const SEGMENT_STATUSES = ['building', 'live', 'failed'] as const;
export type SegmentStatus = (typeof SEGMENT_STATUSES)[number];

export interface Segment {
  readonly name: string;
  /** From 1. Each new condition raises it. */
  readonly version: number;
  /** JSON. */
  readonly condition: string;
  readonly definedAtMs: number;
  readonly status: SegmentStatus;
  readonly builtPercent: number;
  readonly count: number;
  /** The count and the list of members have every change up to this time. */
  readonly asOfMs: number;
  /** Why the segment has failed, how far it lags, or which persons could not be evaluated. Empty if all is well. */
  readonly problem: string;
  /** As in a preview. Only `defineSegment` returns them. */
  readonly warnings?: readonly string[];
}

export interface SegmentMember {
  readonly personId: string;
  readonly customerIds: readonly string[];
  /** Empty if the profile has none, or the caller may not see it. */
  readonly name: string;
  readonly email: string;
  /** Present only if the request names a customer. */
  readonly phone?: string;
  readonly traits?: Traits;
}

export const REASON_KINDS = ['all', 'any', 'not', 'state', 'consent', 'did', 'netSales'] as const;

/** One condition, and what it has found. */
export interface Reason {
  readonly kind: (typeof REASON_KINDS)[number];
  /** The condition in words. */
  readonly text: string;
  readonly holds: boolean;
  /** The state's value, or the count or sum of the events. Undefined if there is none. */
  readonly value: unknown;
  /** The latest events behind the value, newest first. */
  readonly events: readonly EventReference[];
  readonly parts: readonly Reason[];
}

export interface EventReference {
  readonly customerId: string;
  readonly aggregateType: string;
  readonly revision: number;
  readonly type: string;
  readonly occurredAtMs: number;
}

export interface SegmentExplanation {
  readonly personId: string;
  /** Undefined if the person has no events. Such a person is in no segment. */
  readonly reason: Reason | undefined;
}

/** @limit segments Customers in the sample of a preview. The count is then an estimate. */
export const SAMPLED_CUSTOMERS_MAX = 2000;

export interface SegmentPreview {
  /** The customers in the sample. */
  readonly sampled: number;
  /** The matching persons in the sample. */
  readonly matching: number;
  /** All customers. It is an estimate unless the sample has them all. */
  readonly customers: number;
  readonly estimate: number;
  /** False if there are over 2,000 customers, or if the node could not evaluate them all in half of the deadline. */
  readonly isExact: boolean;
  /** The customers in the sample whose person could not be evaluated. They count as not matching. */
  readonly failed: number;
  /** Why the condition may not mean what it says, such as an event that no sampled customer has. Absent if there are none. */
  readonly warnings?: readonly string[];
}

/** What a caller may ask depends on a segment's condition, so the check of rights adds the caller to the request. */
export interface Viewed {
  /** Absent: access control is off. It is never sent. */
  readonly viewer?: Caller;
}

export interface SegmentName extends Viewed {
  readonly name: string;
}

export interface ConditionRequest extends Viewed {
  /** JSON. */
  readonly condition: string;
}

export interface PersonSegmentsRequest extends Viewed {
  readonly customerId: string;
}

export interface MembersRequest extends SegmentName {
  /** Lists only this customer's person, even while the segment is being built. */
  readonly customerId?: string;
  readonly limit: number;
  /** Empty for the first page. */
  readonly pageToken: string;
}

export interface MembersPage {
  /** A page may be short, or empty, even if it is not the last. */
  readonly members: readonly SegmentMember[];
  /** Empty on the last page. */
  readonly nextPageToken: string;
}

/** All methods fail with RingfoldError, and each can be repeated. An unknown segment is INVALID_ARGUMENT. */
export interface Segments {
  defineSegment(request: SegmentName & ConditionRequest, context: CallContext): Promise<Segment>;
  deleteSegment(request: SegmentName, context: CallContext): Promise<{ isChanged: boolean }>;
  /** With an empty name, it lists all segments that the caller may use. */
  listSegments(request: SegmentName, context: CallContext): Promise<readonly Segment[]>;
  /** @throws UNAVAILABLE with `isBeingBuilt` while the list would be incomplete */
  listSegmentMembers(request: MembersRequest, context: CallContext): Promise<MembersPage>;
  getPersonSegments(request: PersonSegmentsRequest, context: CallContext): Promise<readonly string[]>;
  explainSegment(
    request: SegmentName & PersonSegmentsRequest,
    context: CallContext,
  ): Promise<SegmentExplanation>;
  previewSegment(request: ConditionRequest, context: CallContext): Promise<SegmentPreview>;
}

/** How far some partitions have come with the segments. */
export interface SegmentProgress {
  readonly parts: readonly PartProgress[];
  /** One for each segment that was asked about. */
  readonly counts: readonly SegmentCount[];
}

export interface SegmentCount {
  readonly members: number;
  /** The persons that could not be evaluated. */
  readonly failed: number;
  /** Why the segment does not fit the model of an owner. Absent or empty if it fits. */
  readonly failure?: string | undefined;
}

export interface PartProgress {
  /** The partition's range of hashes. */
  readonly start: number;
  readonly end: number;
  /** The segments that were defined up to this revision of the definitions are built. -1: none is. */
  readonly builtRevision: number;
  /** The build of later segments has covered as many hashes as the range has before this one. */
  readonly nextHash: number;
  /** The segments that were defined up to this revision began earlier, and have come to `earlierNextHash`. */
  readonly earlierRevision?: number;
  readonly earlierNextHash?: number;
  readonly asOfMs: number;
}
