/** What writers give to the ledger, and what they get back. docs/reference/sales.md states the rules. */
import type { Money, OrderItem } from '../customer-events.js';

export type EntryKind = 'order' | 'cancellation' | 'payment' | 'refund';

/** The event that first states each fact. */
export const STATING_EVENTS = {
  order: 'order-placed',
  cancellation: 'order-cancelled',
  payment: 'payment-received',
  refund: 'payment-refunded',
} as const satisfies Record<EntryKind, string>;

/** The event that changes the sums of each fact by a difference. */
export const CORRECTING_EVENTS = {
  order: 'order-corrected',
  cancellation: 'cancellation-corrected',
  payment: 'payment-corrected',
  refund: 'refund-corrected',
} as const satisfies Record<EntryKind, string>;

/** The event that keeps a statement which changes no sum. */
export const NOTE_EVENT = 'order-reported';

const KINDS = new Map([
  ...[...Object.entries(STATING_EVENTS), ...Object.entries(CORRECTING_EVENTS)].map(
    ([kind, type]): [string, EntryKind] => [type, kind as EntryKind],
  ),
  ...['order-itemized', 'order-voided', NOTE_EVENT].map((type): [string, EntryKind] => [type, 'order']),
]);

/** The event types that the ledger reads. */
export const SALE_EVENTS: readonly string[] = [...KINDS.keys()];

/** Returns undefined for an event type that the ledger ignores. */
export function entryKindOf(type: string): EntryKind | undefined {
  return KINDS.get(type);
}

export function isStating(type: string): boolean {
  const kind = entryKindOf(type);
  return kind !== undefined && STATING_EVENTS[kind] === type;
}

export function isMoney(kind: EntryKind): boolean {
  return kind === 'payment' || kind === 'refund';
}

export type Metadata = Readonly<Record<string, unknown>>;

/** The data of the events about sales. A user's own model may lack any field, or give it another type. */
export interface SaleData {
  readonly orderId?: string;
  readonly itemCount?: number;
  readonly total?: Money;
  readonly amount?: Money;
  readonly items?: readonly OrderItem[];
  readonly method?: string;
}

/** An event that a writer should append. */
export interface NewSaleEvent {
  readonly type: string;
  readonly data: unknown;
  readonly metadata?: Metadata | undefined;
  readonly occurredAtMs?: number | undefined;
}

/** A stored event of the aggregate `customer`. */
export interface SaleEvent extends NewSaleEvent {
  readonly customerId: string;
  readonly revision: number;
  /** As the text of a UUID. */
  readonly appendId: string;
  readonly metadata: Metadata;
  readonly occurredAtMs: number;
  readonly isTimeGiven?: boolean | undefined;
  /** False for the imports of early releases. */
  readonly isImported?: boolean | undefined;
  readonly recordedAtMs: number;
}

export type Entrance = 'append' | 'file' | 'tracking' | 'report';

/** What an amount covers: everything of one order so far, all refunds of one payment so far, or one payment or refund. */
export type Scope = 'order' | 'payment' | 'single';

/** An amount that depends on the order. Without any field, it is the order's whole total. */
export interface OpenAmount {
  /** In the major unit of the order's currency. */
  readonly major?: number;
  /** Products to add at the order's prices. Each has the ids by which the order may know it. */
  readonly products?: readonly { readonly skus: readonly string[]; readonly quantity: number }[];
}

/** One statement, in the form of the event that an empty stream would get for it. */
export interface Line extends NewSaleEvent {
  /** The same for every statement of one source about one fact. For a file or a message, it is the append id. */
  readonly id: string;
  /** Default: what the source's files state. */
  readonly scope?: Scope | undefined;
  /** It replaces the amount in `data`, which applies only while the order cannot resolve it. */
  readonly open?: OpenAmount | undefined;
  /**
   * - `update`: it changes an order, and never places one.
   * - `none`: the order is not paid, not refunded or not cancelled. Only a dated report can say that. With an amount, it
   *   is a reversal: this refund has failed, or this dispute was won.
   * - `repeat`: the stored statement stays. The line can only add evidence and missing items.
   */
  readonly role?: 'update' | 'none' | 'repeat' | undefined;
  /** The amount that earlier releases read from the same record, if it differs. It is not stored. */
  readonly misreadMinor?: number | undefined;
}

/** What one source knows about one order, payment or refund at one moment. */
export interface Report {
  readonly entrance: Entrance;
  /** Empty if it has no name. */
  readonly source: string;
  readonly shop?: string | undefined;
  /** Undefined for an undated file. */
  readonly asOfMs?: number | undefined;
  /** An order comes before its money, and a payment before its refunds. */
  readonly lines: readonly Line[];
  /** `placementOf` sets it: the report was sent for another customer, or leaves for another. */
  readonly move?: 'in' | 'out' | undefined;
}
