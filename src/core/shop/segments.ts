/** Segments in domain types. docs/reference/segments.md has the rules. */
import type { Caller } from '../access/caller.js';

export type Scalar = string | number | boolean;

/**
 * All given comparisons must hold. Numbers, times, email addresses, phone numbers and tags are compared by meaning.
 * A time is a text: `2026-11-27` (the whole day in UTC), `2026-11-27T10:00:00Z`, `now-12h` or `today+30d`.
 * `Time` stands for the other forms of a time that the client converts to such a text.
 *
 * @example { gte: 'now', lte: 'now+30d' } // within the next 30 days
 */
export interface Comparison<Time = never> {
  readonly eq?: Scalar | Time;
  readonly ne?: Scalar | Time;
  readonly gt?: number | string | Time;
  readonly gte?: number | string | Time;
  readonly lt?: number | string | Time;
  readonly lte?: number | string | Time;
  readonly in?: readonly (Scalar | Time)[];
  /** A part of a text, or an item of a list. Case is ignored. */
  readonly contains?: Scalar;
  readonly exists?: boolean;
}

/** Compares a value of the person's state. */
export interface StateCondition<Time = never> extends Comparison<Time> {
  /** A path, such as `spend.EUR.paidMinor`. */
  readonly state: string;
  /** Default `customer`. */
  readonly aggregate?: string;
}

/** Compares the number of the person's events, or their sum. Without a comparison, one event is enough. */
export interface EventCondition<Time = never> extends Comparison<Time> {
  /** The type of the events. */
  readonly did: string;
  /** Default `customer`. */
  readonly aggregate?: string;
  /** A duration, such as `90d`. Default: all time. */
  readonly within?: string;
  /** By a path in the event's data: a value, or a comparison. */
  readonly where?: Readonly<Record<string, Scalar | Time | Comparison<Time>>>;
  /** The path of the number to add up. Default: the events are counted. */
  readonly sum?: string;
}

/** Compares the person's net sales in minor units: each order's total, less the greater of cancelled and refunded. */
export interface NetSalesCondition<Time = never> extends Comparison<Time> {
  /** The currency, such as `EUR`. */
  readonly netSales: string;
  /** Only orders that were placed within this duration count, such as `90d`. Default: all time. */
  readonly within?: string;
}

export type Condition<Time = never> =
  | { readonly all: readonly Condition<Time>[] }
  | { readonly any: readonly Condition<Time>[] }
  | { readonly not: Condition<Time> }
  | { readonly consent: string }
  /** A person is known unless all its customers are anonymous devices. */
  | { readonly known: boolean }
  | StateCondition<Time>
  | EventCondition<Time>
  | NetSalesCondition<Time>;

export const SEGMENT_STATUSES = ['building', 'live', 'failed'] as const;
export type SegmentStatus = (typeof SEGMENT_STATUSES)[number];

export const REASON_KINDS = ['all', 'any', 'not', 'state', 'consent', 'did', 'netSales', 'known'] as const;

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

/** Customers in the sample of a preview. Past this limit, the count is an estimate, and `isExact` is false. */
export const SAMPLED_CUSTOMERS_MAX = 2000;

/** What a caller may ask depends on a segment's condition, so the check of rights adds the caller to the request. */
export interface Viewed {
  /** The caller, absent if access control is off. This field is never sent over the network. */
  readonly viewer?: Caller;
}

/** The progress of building segments in some partitions, and the numbers of members there. */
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
  /** Segments that were defined after `builtRevision` are built for the hashes from `start` up to this one. */
  readonly nextHash: number;
  /** The segments that were defined up to this revision began earlier, and have come to `earlierNextHash`. */
  readonly earlierRevision?: number;
  readonly earlierNextHash?: number;
  readonly asOfMs: number;
}
