import type { Traits } from '../core/shop/profile/traits.js';
import type { Condition, Reason as FoundReason, SegmentStatus } from '../core/shop/segments.js';
import type { CallOptions, TimeInput } from './call-types.js';

export type {
  Comparison,
  Condition,
  EventCondition,
  NetSalesCondition,
  SegmentStatus,
  StateCondition,
} from '../core/shop/segments.js';

/** A segment's definition, with its count and the progress of its build. */
export interface Segment {
  name: string;
  /** Starts at 1, and grows with each new condition. */
  version: number;
  condition: Condition;
  /** When this version was defined. */
  definedAt: Date;
  /** While it is `building`, the count is too low. It has `failed` if the condition no longer fits the model. */
  status: SegmentStatus;
  /** The progress of the build, from 0 to 100. */
  builtPercent: number;
  /** The number of members. Linked customers are one person, and so one member. */
  count: number;
  /** The count and the list of members have every change up to this time. */
  asOf: Date;
  /** Why the segment has failed, how far it lags, or which persons could not be evaluated. */
  problem?: string;
  /** Why the condition may not mean what it says, such as an event that no sampled customer has. Only `define` returns them. */
  warnings?: readonly string[];
}

/** A person in a segment. A field that is unknown is absent. */
export interface SegmentMember {
  /** One of `customerIds`. It can change with a link, so store customer ids. */
  personId: string;
  /** The person's linked customers. */
  customerIds: readonly string[];
  /** The name in the profile. A masked account gets no `name`, `email`, `phone` or `traits`. */
  name?: string;
  /** The person's address. Absent if the condition rests on a consent that does not cover it. */
  email?: string;
  /** Chosen like `email`. */
  phone?: string;
  /** The profile's traits, by name. */
  traits?: Traits;
}

/** One condition, and what it has found. */
export interface SegmentReason {
  /** The field that names the condition, such as `all`, `state` or `did`. */
  kind: FoundReason['kind'];
  /** The condition in words. */
  text: string;
  /** Whether the person meets this condition. */
  holds: boolean;
  /** The state's value, or the count or sum of the events. */
  value?: unknown;
  /** The latest events behind the value, newest first. At most 20 are listed, but the value counts all. */
  events: { customerId: string; aggregate: string; revision: number; type: string; occurredAt: Date }[];
  /** The conditions of `all`, `any` and `not`. */
  parts: SegmentReason[];
}

/** Why a person is or is not in a segment. */
export interface SegmentExplanation {
  /** The segment's name. */
  segment: string;
  personId: string;
  isMember: boolean;
  /** The whole condition. Its `parts` form a tree. */
  reason: SegmentReason;
}

/** How many persons meet a condition. The answer is `estimate`, and the other fields say how reliable it is. */
export interface SegmentPreview {
  /** The number of customers in the sample, at most 2,000. */
  readonly sampled: number;
  /** The number of matching persons in the sample. */
  readonly matching: number;
  /** The number of all customers. It is an estimate unless the sample has them all. */
  readonly customers: number;
  /** The number of matching persons in the whole cluster. With `isExact`, it equals `matching`. */
  readonly estimate: number;
  /** False if there are over 2,000 customers, or if the node could not evaluate them all in half of the deadline. */
  readonly isExact: boolean;
  /** The number of sampled customers whose person could not be evaluated. They count as not matching. */
  readonly failed: number;
  /** Why the condition may not mean what it says, such as an event that no sampled customer has. Absent if there are none. */
  readonly warnings?: readonly string[];
}

/** An unknown segment, or a condition that does not fit the model, fails with INVALID_ARGUMENT. */
export interface SegmentControl {
  /**
   * Creates a segment, or changes its condition. Repeating a definition changes nothing. It does not wait for the list
   * of members, so the result may be `building`, with a `count` that is too low.
   * @param name up to 64 lower-case letters, digits and dashes
   */
  define(name: string, condition: Condition<TimeInput>, options?: CallOptions): Promise<Segment>;
  /** Returns a segment with its current `count` and `status`. */
  get(name: string, options?: CallOptions): Promise<Segment>;
  /** The segments that the account may use, by name. */
  list(options?: CallOptions): Promise<Segment[]>;
  /** Deletes a segment, without emitting an event for its members. Returns false if there was no such segment. */
  delete(name: string, options?: CallOptions): Promise<boolean>;
  /**
   * One item for each person, checked again when its page is fetched. It waits until the segment is built.
   * @param options `deadlineMs` applies to each page, and not to that wait
   * @throws MODEL_OUTDATED if the segment has failed; INVALID_ARGUMENT if its condition changes during the iteration
   */
  members(name: string, options?: CallOptions): AsyncIterable<SegmentMember>;
  /** The customer's person as `members` would list it now. Undefined if it is not a member. */
  member(name: string, customerId: string, options?: CallOptions): Promise<SegmentMember | undefined>;
  /** Each condition with its value and events. Undefined if the customer's person has no events. */
  why(name: string, customerId: string, options?: CallOptions): Promise<SegmentExplanation | undefined>;
  /** Counts an unsaved condition on a sample of the customers. */
  preview(condition: Condition<TimeInput>, options?: CallOptions): Promise<SegmentPreview>;
}

/** Says why a person's segments may be out of date. A current answer has neither field. */
export interface SegmentStaleness {
  /** The segments' definitions could not be read, so the node has used the last ones that it had. */
  readonly hasStaleDefinitions?: true;
  /** The segments that could not be evaluated for this person. The list of names has none of them. */
  readonly staleSegments?: readonly string[];
}

/** An ordinary array of names, such as `['gold']`. If it may be out of date, it also has a field that says why. */
export type SegmentNames = readonly string[] & SegmentStaleness;

export interface SegmentCalls {
  /** Defines segments, and lists their members. */
  readonly segments: SegmentControl;
  /** The names of the segments that the customer's person is in now. It sees every acknowledged write. */
  segmentsOf(customerId: string, options?: CallOptions): Promise<SegmentNames>;
}
