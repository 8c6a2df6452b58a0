/** What the two loaders give of a person: the facts of conditions, and those of the job and of exports. */
import type { RecordedEvent } from '../../core/customer-store.js';
import { type ErrorCode, RingfoldError } from '../../core/errors.js';
import type { MembershipState } from '../../core/model/segment-events.js';
import type { OrderSums, SalesView } from '../../core/shop/sales/sales-view.js';
import { MissingFact } from '../base/reading/missing-fact.js';
import type { Revised } from '../base/reserved-streams.js';
import type { CustomerIdentity } from '../identity/customer-identities.js';
import { groupsOf, linksOf } from '../identity/person-graph.js';
import type { IdentityServices } from '../identity/services.js';
import { ByEvent } from '../person-reads/counted-history.js';
import type { PersonHistories } from '../person-reads/person-histories.js';
import type { FirstStream } from '../person-reads/person-reading.js';
import type { KnownVerdict } from './cached-verdicts.js';
import type { Withdrawals } from './consented-contact.js';
import type { Definitions } from './definitions.js';
import type { FactOrder, Facts, Leaf } from './evaluate.js';

export interface FactSources {
  readonly services: IdentityServices;
  readonly histories: PersonHistories;
  readonly definitions: { readonly latest: Pick<Definitions, 'leaves' | 'additiveTypes'> };
}

/** Each method may throw `MissingFact`. States and events have the shapes of this node's model. */
export interface PersonFacts extends Facts, Withdrawals {
  /** The first gives the person its id. */
  readonly customers: readonly CustomerIdentity[];
  /** The single conditions that evaluations of these facts have used. */
  readonly verdicts: ReadonlyMap<Leaf, KnownVerdict>;
  /** Whether `test` passes on the facts of an earlier time, from the events that were recorded by then. */
  wasTrue(moment: EarlierMoment, test: (facts: PersonFacts) => boolean): boolean;
  /** The first stream of the first customer that had events at the time of these facts. */
  firstStream(): FirstStream | undefined;
  /** Returns what was found in each stream. */
  search<Found>(search: Search<Found>): readonly Found[];
  /** For each customer: its `$segments` stream. */
  memberships(): readonly (Revised<MembershipState> | undefined)[];
}

export interface EarlierMoment {
  /** Tests with the same name and moment share their result. */
  readonly name: string;
  readonly timeMs: number;
  /** Tests each of the persons that later links have joined into this one. It is enough that one passes. */
  readonly isParted: boolean;
}

/** Returns the customers of each person that the moment tests. Undefined stands for all customers. */
export function partsAt(customers: readonly CustomerIdentity[], { timeMs, isParted }: EarlierMoment) {
  if (!isParted || customers.length === 1) return [undefined];
  const groupOf = groupsOf(linksOf(customers).filter(({ atMs }) => atMs <= timeMs));
  const parts = [...Map.groupBy(customers, ({ customerId }) => groupOf(customerId)).values()];
  return parts.length === 1 ? [undefined] : parts;
}

/** Names a part of a person at a time. No customer is in two parts. */
export function partKey(timeMs: number, part: readonly CustomerIdentity[] | undefined): string {
  return `${timeMs} ${part?.[0]?.customerId ?? ''}`;
}

/** A walk through the events of some streams, each newest first. */
export interface Search<Found> {
  /** Searches with the same name, aggregates and time share their result. */
  readonly name: string;
  /** Default: all of the person's. */
  readonly customers?: readonly { readonly customerId: string }[];
  readonly aggregateTypes: readonly string[];
  /** A stream's walk ends before the first event that was recorded by this time. */
  readonly afterMs: number;
  begin(): Found;
  /** Adds the event to what its stream has given. Returns true to end the stream's walk. */
  visit(event: RecordedEvent, found: Found): boolean;
}

/** Continues a stream's walk with the next events, newest first. Returns true if it has ended. */
export function searchIn<Found>(
  events: readonly RecordedEvent[],
  search: Search<Found>,
  found: Found,
): boolean {
  return events.some((event) => event.recordedAtMs <= search.afterMs || search.visit(event, found));
}

/** What conditions need of a person's ledger. */
export class SaleFacts {
  readonly orders: FactOrder[] = [];
  readonly voided = new ByEvent<true>();

  add({ orders, voided }: SalesView): void {
    for (const order of orders) this.orders.push(factOrder(order));
    for (const event of voided) this.voided.set(event, true);
  }
}

function factOrder({ currency, netSalesMinor, placedAtMs, cancelledAtMs, placement }: OrderSums): FactOrder {
  const atMs = placedAtMs ?? cancelledAtMs;
  if (placement === undefined) return { currency, netSalesMinor, atMs };
  const { customerId, revision, type, occurredAtMs } = placement;
  return {
    currency,
    netSalesMinor,
    atMs,
    placement: { customerId, aggregateType: 'customer', revision, type, occurredAtMs },
  };
}

/** Errors that belong to one person's data. Trying again at once does not help. */
export function isDataFailure(thrown: unknown): boolean {
  return hasCode(thrown, ['REQUEST_TOO_LARGE', 'FOLD_FAILED', 'MODEL_OUTDATED']);
}

/** Errors that fail one segment for one person. The owner of one of its customers may also lack an aggregate. */
export function isEvaluationFailure(thrown: unknown): boolean {
  return isDataFailure(thrown) || hasCode(thrown, ['UNKNOWN_AGGREGATE']);
}

function hasCode(thrown: unknown, codes: readonly ErrorCode[]): boolean {
  return !(thrown instanceof MissingFact) && codes.includes(RingfoldError.from(thrown).code);
}
