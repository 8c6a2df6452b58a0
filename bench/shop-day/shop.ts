export const SEGMENTS = ['big-spender', 'club', 'engaged', 'left-cart', 'repeat-buyer'] as const;
export type SegmentName = (typeof SEGMENTS)[number];

export const BIG_SPENDER_MINOR = 10_000;
export const ENGAGED_VIEWS = 8;
export const REPEAT_ORDERS = 2;
export const CART_PATH = '/cart';

export interface Visitor {
  readonly anonymousId: string;
  /** Missing until the visitor logs in on this device. */
  readonly userId?: string;
}

export interface Traits {
  readonly name: string;
  readonly email: string;
  readonly plan: 'basic' | 'club';
}

export interface Order {
  readonly orderId: string;
  readonly sku: string;
  readonly totalMinor: number;
}

/** What a personalised page needs. The segments are sorted. */
export interface Answer {
  readonly name: string | null;
  readonly orders: number;
  readonly spentMinor: number;
  readonly segments: readonly string[];
}

/** A shop's customer data. A write resolves when it is durable, and may be repeated. A read includes all resolved writes. */
export interface Shop {
  readonly system: string;
  readonly how: string;
  /** The servers whose CPU time counts, each with its child processes. */
  readonly pids: readonly number[];
  view(visitor: Visitor, messageId: string, path: string): Promise<void>;
  logIn(visitor: Visitor, messageId: string, traits: Traits): Promise<void>;
  order(visitor: Visitor, messageId: string, order: Order): Promise<void>;
  read(visitor: Visitor): Promise<Answer>;
  /** Runs the work, and resolves when the stored members of all segments include its writes. */
  withSegments(work: () => Promise<unknown>): Promise<void>;
  /** Maintenance between rounds, which is not timed. */
  maintain?(): Promise<void>;
  countMembers(segment: SegmentName): Promise<number>;
  /** Counts the page views on all devices of the visitor's person. */
  countViews(visitor: Visitor): Promise<number>;
}
