/** Identifiers, links and persons in the client. docs/guides/people.md introduces them. */

import type { AccessReport } from '../core/access-report.js';
import type { OrderTombstone } from '../core/shop/order-tombstone.js';
import type {
  CustomerKind,
  Refusal,
  RefusalReason,
  RemovePersonResult,
  ReviewReason,
} from '../core/shop/people.js';
import type { CallOptions, Explanation, RecordedEvent, TimeInput } from './call-types.js';
import type { Order } from './order-types.js';

export type { AccessReport, CustomerKind, Refusal, RefusalReason, RemovePersonResult };

/** Identifiers by their kind. Absent, null and empty ones are ignored. */
export interface Identifiers {
  email?: string | null | undefined;
  phone?: string | null | undefined;
  /** The id of a device or browser. */
  anonymous?: string | null | undefined;
  /** A kind of your own, in lower case, names an account in another system: `{ shopify: '7001' }`. */
  [kind: string]: string | null | undefined;
}

export interface IdentifyOptions extends CallOptions {
  /** Marks `customerId` as a guest's: it was made from an email address or a phone number, and names no login. */
  guest?: boolean;
  /**
   * When the data that you are about to store occurred. Default: now, but a removed person then stays removed. So pass it
   * for a sign-up, an order or a payment.
   */
  occurredAt?: TimeInput;
  /** When the email address was the customer's, if a record is newer than its registration. Default: `occurredAt`. */
  asOf?: TimeInput;
  /**
   * Set this if the data is not an order, payment or registration. Such data does not let a removed person begin anew.
   */
  passive?: boolean;
  /** Stores and links nothing. A customer that would get an id from Ringfold has an empty one, unless it is `imported`. */
  dryRun?: boolean;
  /** The data is history from another system. A person who enters a segment by its links does so as a backfill. */
  imported?: boolean;
  /**
   * An email address that is only written on a sale, such as a receipt's. It is used as long as the user has no address
   * of their own.
   */
  contact?: string | undefined;
  /** For `ringfold import`: a sale that has named this customer, although another one holds it. */
  namedSale?: string;
}

export interface Identified {
  /** With `suppressed`, the data belongs to a removed person: do not store it. */
  status: 'found' | 'created' | 'suppressed';
  /** The customer to store the data under. Empty if suppressed. */
  customerId: string;
  /** The customers that this call has linked to it. */
  linked: readonly string[];
  /** The identifiers that a guard has refused. */
  refusals: readonly Refusal[];
  /** The person was removed at this time. Do not store older or undated data. */
  removedAt?: Date;
  /** False after a dry run on a cluster that has never had an identifier, nor removed a person. */
  hasIdentities: boolean;
  /**
   * Set if somebody has given the email address up, so that the answer depends on the data's time. `passed-on`: this call
   * has taken it from its former holder. `kept`: the data is from after the change, but goes to the former holder.
   */
  formerAddress?: 'passed-on' | 'kept' | 'by-date';
  /** For `ringfold import`, which asks whether a shop has trashed an order. */
  tombstones?: readonly OrderTombstone[] | undefined;
}

export interface LinkOptions extends CallOptions {
  /** Your reason, such as the number of a support ticket. It is stored with the link. */
  evidence?: string;
}

export interface Linked {
  /** False if the link was already there. A retry by the client may also report that. */
  changed: boolean;
  personId: string;
  /** The orders that both sides have. The person's state counts them once. */
  sharedOrders: readonly string[];
  /** Why the person may now be two people. Absent if there is no sign of that. */
  warnings?: readonly string[];
}

export interface Unlinked {
  /** False if there was no such link. A retry by the client may also report that. */
  changed: boolean;
  /** A chain of other links that still joins the two, as customer ids. Empty if they are two persons now. */
  remainingPath: readonly string[];
}

export interface PersonOptions extends CallOptions {
  /** Default: `customer`. */
  aggregate?: string;
}

export interface PersonLookupOptions extends PersonOptions {
  /** Further parts to read in the same request. If one of them fails or is not allowed, the call fails. */
  include?: PersonIncludes;
  /** Also searches for `relatedIds`. It needs all partitions. */
  related?: boolean;
}

export interface PersonIncludes {
  aggregates?: readonly string[];
  segments?: boolean;
  /** How many of the latest orders to list, at most 1,000. 0 gives only their count and net sales. */
  orders?: number;
}

export interface PersonAggregate {
  /** Undefined if there are no events, or the aggregate is not merged. */
  state: unknown;
  /** If the aggregate is not merged: the customers that have a state. */
  customers: { customerId: string; state: unknown }[];
}

export interface PersonOrders {
  /** Newest first. */
  latest: Order[];
  /** The number of all the person's orders, not only those in `latest`. `netSales` covers all of them too. */
  count: number;
  netSales: readonly { currency: string; amountMinor: number }[];
  /** Retention has dropped events, so orders or parts of their sums may be missing. */
  isPartial: boolean;
}

export interface Person<State = unknown> {
  /** The id of its oldest known customer. It changes when an older one is linked. */
  id: string;
  /** The fold over the events of all its customers. Undefined if there are none, or the aggregate is not merged. */
  state: State | undefined;
  /** Known customers first, each group by age. */
  customers: PersonCustomer<State>[];
  links: PersonLink[];
  /** The guards that this person violates, which concurrent links can cause. Normally empty. */
  conflicts: readonly string[];
  /** With `related`: other customers who have paid or held one of its sales, or have one of its vendors' numbers. */
  relatedIds?: readonly string[];
  /** The included aggregates, by name. This field and the next two are present only if `include` names them. */
  aggregates?: Record<string, PersonAggregate>;
  segments?: readonly string[];
  orders?: PersonOrders;
  /** As in the result of `segmentsOf`. */
  hasStaleDefinitions?: true;
  /** As in the result of `segmentsOf`. */
  staleSegments?: readonly string[];
}

export interface PersonCustomer<State = unknown> {
  customerId: string;
  kind: CustomerKind;
  /** Values are in their normal form, and empty for an account that may not see them. */
  identifiers: readonly { kind: string; value: string }[];
  /** The customer's own state, if the aggregate is not merged. */
  state?: State;
}

export interface PersonLink {
  customerIds: [string, string];
  linkedAt: Date;
  /** The account that made it. Absent if access control was off. */
  actor?: string;
  /** The kind of identifier by which `identify` made it. Absent for a link by `link`. */
  by?: string;
  evidence?: string;
}

export interface PersonReadOptions extends PersonOptions {
  direction?: 'forwards' | 'backwards';
  limit?: number;
  /** Events as they were appended, instead of in their newest shape. */
  asStored?: boolean;
}

export interface ListedRefusal extends Omit<Refusal, 'reason'> {
  /** If `kind` is `customer`, `customerId` and `holderId` may be two people. Unlinking `customerId` from `value` parts them. */
  reason: ReviewReason;
  /** The customer that gave the identifier. Absent for an entry of the block list. */
  customerId?: string;
  /** The customer that has the identifier, or that the device is linked to. */
  holderId?: string;
  at: Date;
}

export interface PeopleCalls {
  /**
   * Finds or creates the customer that these ids name, and links what they prove to be one person:
   * `identify({ customerId: 'u-17', email, anonymous })`. It is safe to repeat.
   * @throws INVALID_ARGUMENT if every id is junk or blocked
   */
  identify(
    ids: Identifiers & { customerId?: string | null | undefined },
    options?: IdentifyOptions,
  ): Promise<Identified>;
  /**
   * States that two customers are one person. No event moves.
   * @throws INVALID_ARGUMENT for an unknown customer, CUSTOMER_REMOVED, REQUEST_TOO_LARGE past a limit
   */
  link(customerId: string, otherId: string, options?: LinkOptions): Promise<Linked>;
  /** Takes a link back. `identify` does not make it again. */
  unlink(customerId: string, otherId: string, options?: LinkOptions): Promise<Unlinked>;
  /** Looks a person up by any of its customer ids, or by one identifier: `person({ email })`. Undefined: nobody. */
  person<State = unknown>(
    who: string | Identifiers,
    options?: PersonLookupOptions,
  ): Promise<Person<State> | undefined>;
  /** A person's events and explanations, and its removal. */
  readonly persons: Persons;
  /** Releasing and blocking identifiers, and what the guards have refused. */
  readonly identifiers: IdentifierControl;
}

export interface Persons {
  /** The events of all linked customers in order of occurrence, copies included. */
  read(customerId: string, options?: PersonReadOptions): AsyncIterable<RecordedEvent>;
  /** As `Client.explain`, for the person's state. */
  explain<Value = unknown>(
    customerId: string,
    path: string | readonly (string | number)[],
    options?: PersonOptions,
  ): Promise<Omit<Explanation<Value>, 'revision'>>;
  /**
   * Returns what is stored about a person, as one HTML file for that person to read. Undefined: nobody.
   * @throws REQUEST_TOO_LARGE if the person has too much data for one file; `histories` has no limit
   */
  accessReport(customerId: string, options?: CallOptions): Promise<AccessReport | undefined>;
  /**
   * Removes all customers and identifiers of a person permanently, and keeps its older data out from now on. After a
   * failure, look the person up again and remove what is left.
   * @param person as `person` has returned it
   * @throws REVISION_CONFLICT if the person has changed since, is in conflict, or was found by an email address that is
   * not its present one. Also, with the reason `related-customers`, if other customers may have its data
   */
  remove(
    person: Pick<Person, 'id' | 'customers'>,
    options?: RemovePersonOptions,
  ): Promise<RemovePersonResult>;
}

export interface RemovePersonOptions extends CallOptions {
  /** Keeps the customers that share an email address, a number or a sale with the person. Default: they stop the removal. */
  alone?: boolean;
}

/** Each method takes one identifier, such as `{ email }`. */
export interface IdentifierControl {
  /** Frees an identifier, and returns the customer that had it. Links stay. */
  release(identifier: Identifiers, options?: CallOptions): Promise<string | undefined>;
  /** As `release`, and `identify` ignores the identifier from now on. `{ customer: id }` blocks a customer id. */
  block(identifier: Identifiers, options?: CallOptions): Promise<string | undefined>;
  unblock(identifier: Identifiers, options?: CallOptions): Promise<void>;
  /** The refusals that still stand, and the block list. It scans the whole cluster. */
  review(options?: CallOptions): AsyncIterable<ListedRefusal>;
}
