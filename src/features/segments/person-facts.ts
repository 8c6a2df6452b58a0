/** What the two loaders give of a person: the facts of conditions, and those of the job and of exports. */
import type { RecordedEvent } from '../../core/customer-store.js';
import { type ErrorCode, RingfoldError } from '../../core/errors.js';
import type { Aggregate } from '../../core/model/aggregate.js';
import type { MembershipState } from '../../core/model/segment-events.js';
import type { OrderSums, SalesView } from '../../core/shop/sales/sales-view.js';
import { groupBy } from '../../lib/collections/group-by.js';
import { ByEvent } from '../identity/counted-history.js';
import type { CustomerIdentity } from '../identity/customer-identities.js';
import { groupsOf, linksOf } from '../identity/person-graph.js';
import type { PersonHistories } from '../identity/person-histories.js';
import type { FirstStream } from '../identity/person-reading.js';
import type { IdentityServices } from '../identity/services.js';
import { MissingFact } from '../reading/missing-fact.js';
import type { Revised } from '../reserved-streams.js';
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
  /**
   * The facts of an earlier time, from the events that were recorded by then.
   * @param customers some of the person's. Default: all.
   */
  at(timeMs: number, customers?: readonly CustomerIdentity[]): PersonFacts;
  /** The first stream of the first customer that had events at the time of these facts. */
  firstStream(): FirstStream | undefined;
  search<Found>(search: Search<Found>): Found;
  /** For each customer: its `$segments` stream. */
  memberships(): readonly (Revised<MembershipState> | undefined)[];
  /** For each customer: its own state, or undefined if it has no events of the aggregate. */
  ownStates(aggregate: Aggregate): readonly unknown[];
}

/** A walk through one stream's events, newest first. */
export interface Search<Found> {
  /** Searches with the same name, stream and time share their result. */
  readonly name: string;
  readonly customerId: string;
  readonly aggregateType: string;
  /** The walk ends before the first event that was recorded by this time. */
  readonly afterMs: number;
  readonly found: Found;
  /** Adds the event to `found`. Returns true to end the walk. */
  visit(event: RecordedEvent, found: Found): boolean;
}

/** Continues a search with the next events, newest first. Returns true if it has ended. */
export function searchIn<Found>(events: readonly RecordedEvent[], search: Search<Found>): boolean {
  return events.some((event) => event.recordedAtMs <= search.afterMs || search.visit(event, search.found));
}

/** As `facts.at`, for each of the persons that later links have joined into this one. */
export function personsAt(facts: PersonFacts, timeMs: number): PersonFacts[] {
  const { customers } = facts;
  if (customers.length === 1) return [facts.at(timeMs)];
  const groupOf = groupsOf(linksOf(customers).filter(({ atMs }) => atMs <= timeMs));
  const persons = [...groupBy(customers, ({ customerId }) => groupOf(customerId)).values()];
  return persons.length === 1 ? [facts.at(timeMs)] : persons.map((some) => facts.at(timeMs, some));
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
