/** Identifiers, links and persons in domain types. docs/reference/people.md has the rules. */

import type {
  CallContext,
  ExplainRequest,
  Explanation,
  FoldedRequest,
  ReadBatch,
  ReadRequest,
} from '../customer-store.js';
import type { OrderTombstone } from './order-tombstone.js';
import type { REFUSAL_REASONS, REVIEW_REASONS } from './refusal-reasons.js';

/** The kind of identifier under which a removal suppresses the name of a sale, or of an account without an identifier. */
export const REMOVED_RECORD = 'removed-record';

/** `email`, `phone`, `anonymous`, or a kind of the user's own. */
export interface Identifier {
  readonly kind: string;
  readonly value: string;
  /** Within a node: how an email address was given or stored, if that is not its normal form in `value`. */
  readonly spelling?: string | undefined;
}

export interface IdentifyRequest {
  /** The caller's own id. Undefined: the identifiers name the customer. */
  readonly customerId?: string | undefined;
  /** Each kind at most once. */
  readonly identifiers: readonly Identifier[];
  /**
   * An email address that is only written on a sale. It is used for the account only while that has no address of its
   * own.
   */
  readonly contact?: string | undefined;
  /** A sale that names this customer but is stored under another one. Removing either customer then reports the other. */
  readonly namedSale?: string | undefined;
  /** `customerId` is not an account: it was made from an email address or a phone number. */
  readonly isGuest?: boolean;
  /**
   * When the caller's data occurred. Undefined: now, but a removed person stays removed. Data without a date has
   * `UNDATED_AT_MS`.
   */
  readonly occurredAtMs?: number | undefined;
  /** When the email address was the customer's, if a record is newer than its registration. Default: `occurredAtMs`. */
  readonly asOfMs?: number | undefined;
  /** The data is neither an order nor a registration from a trusted source, so a removed person stays removed. */
  readonly isPassive?: boolean;
  /** A sync may send the same data with a new time, so a removed person stays removed. Only the node itself sets it. */
  readonly isRepeatable?: boolean | undefined;
  /** Somebody has used the address at `asOfMs`, although the data is passive. Only the node itself sets it. */
  readonly isNewUse?: boolean;
  /** Stores and links nothing. If the customer would be created with an id of Ringfold's, the result has no id. */
  readonly isDryRun?: boolean;
  /**
   * The links that this call makes are marked as imported, so the changes of segments that they cause are backfills.
   */
  readonly isImported?: boolean;
  /** Anybody may have sent the ids, so the link of the device is unconfirmed. Only the node itself sets it. */
  readonly isFromBrowser?: boolean;
  /** The address comes from a tracked message's context, so the guest has not logged in. Only the node itself sets it. */
  readonly isFromContext?: boolean;
}

export interface IdentifyResult {
  /** With `suppressed`, the data belongs to a removed person. Nothing was stored, and the caller must drop the data. */
  readonly status: 'found' | 'created' | 'suppressed';
  /** The customer to store the data under. Empty if suppressed. */
  readonly customerId: string;
  /** The customers that this call has linked to it. */
  readonly linked: readonly string[];
  readonly refusals: readonly Refusal[];
  /** The person was removed at this time. Older and undated data must stay out. 0: never removed. */
  readonly removedAtMs: number;
  /** False after a dry run on a cluster that has never had an identifier, nor removed a person. */
  readonly hasIdentities: boolean;
  /** The request's contact is used as the customer's email address. This field is not sent to clients. */
  readonly usesContact?: boolean | undefined;
  /**
   * Set if somebody has given the email address up, so that the answer depends on the data's time. `passed-on`: this call
   * has taken it from its former holder. `kept`: the data is from after the change, but goes to the former holder.
   */
  readonly formerAddress?: 'passed-on' | 'kept' | 'by-date' | undefined;
  /** Only for the name of an order, which an import asks about. */
  readonly tombstones?: readonly OrderTombstone[] | undefined;
}

export type RefusalReason = (typeof REFUSAL_REASONS)[number];

/** An identifier that a guard has refused, so that it was neither claimed nor used for a link. */
export interface Refusal extends Identifier {
  readonly reason: RefusalReason;
}

export type ReviewReason = (typeof REVIEW_REASONS)[number];

/** A refusal that still stands, a doubtful link or number, or an entry of the block list. */
export interface ListedRefusal extends Identifier {
  readonly reason: ReviewReason;
  /** The customer that gave the identifier. Empty for an entry of the block list. */
  readonly customerId: string;
  /** The customer that the identifier belongs to. Empty if there is none. */
  readonly holderId: string;
  readonly atMs: number;
}

export interface LinkRequest {
  readonly customerId: string;
  readonly otherId: string;
  /** Why the two are one person, or are not. It may be empty. */
  readonly evidence: string;
  /** If true, the link is refused if the two were unlinked before. Only the node sets it, for tracked messages. */
  readonly yieldsToUnlink?: boolean;
}

export interface LinkResult {
  /** False if the two were already linked, or already not linked. */
  readonly isChanged: boolean;
  /** The id of `customerId`'s person after the call. */
  readonly personId: string;
  /** After `link`: ids of the orders that both sides have. */
  readonly sharedOrders: readonly string[];
  /** After `unlink`: other links that still join the two, as a chain of customer ids. Empty if they are apart. */
  readonly remainingPath: readonly string[];
  /** After `link`: why the person may now be two people, as sentences. */
  readonly warnings: readonly string[];
}

export interface PersonRequest extends FoldedRequest {
  /** A customer id, or an identifier. */
  readonly who: string | Identifier;
  readonly aggregateType: string;
  /** Also searches for `relatedIds`, which needs all partitions. */
  readonly withRelated?: boolean | undefined;
  /** Does not find a customer who has only values. It is not sent to other nodes. */
  readonly needsEvents?: boolean | undefined;
}

export interface Person {
  /** The id of the person's oldest known customer. Empty if there is no such person. */
  readonly personId: string;
  /** Known customers first, each group by age. */
  readonly customers: readonly PersonCustomer[];
  readonly links: readonly Link[];
  /** Describes each guard that the person violates because links were made concurrently. */
  readonly conflicts: readonly string[];
  /** JSON in UTF-8. Empty if no customer has events, or the aggregate is not merged. */
  readonly state: Uint8Array;
  readonly stateVersion: number;
  /** Other customers who have paid or held one of the person's sales, or share a vendor's customer number with it. */
  readonly relatedIds?: readonly string[] | undefined;
}

/** An account is named by a caller's id, a guest by other identifiers, and an anonymous customer by a device. */
export type CustomerKind = 'account' | 'guest' | 'anonymous';

export interface PersonCustomer {
  readonly customerId: string;
  readonly kind: CustomerKind;
  /** Values are in their normal form, and empty for a caller who may not see them. */
  readonly identifiers: readonly Identifier[];
  /** The customer's own state, for an aggregate that is not merged. Otherwise empty. */
  readonly state: Uint8Array;
}

export interface Link {
  readonly customerId: string;
  readonly otherId: string;
  /** The account that made the link. Empty if access control was off. */
  readonly actor: string;
  readonly atMs: number;
  /** The kind of identifier by which `identify` made the link. Empty if the call `link` made it. */
  readonly by: string;
  /** The text that was given to `link`. Empty for a caller who may not see it. */
  readonly evidence: string;
}

export interface IdentifierChange {
  readonly action: 'release' | 'block' | 'unblock';
  readonly identifier: Identifier;
}

export interface IdentifierChangeResult {
  /** The customer that has lost the identifier. Empty if there was none. */
  readonly releasedFrom: string;
}

export interface RemovePersonRequest {
  readonly customerId: string;
  /** All customers of the person, as the caller has seen them. */
  readonly expectedCustomerIds: readonly string[];
  /** The number of the person's identifiers, as the caller has seen it. */
  readonly expectedIdentifiers: number;
  /** The email address by which the caller has found the person, if it has used one. */
  readonly email?: string | undefined;
  /** Removes the person although other customers may have its data. */
  readonly alone?: boolean | undefined;
}

export interface RemovePersonResult {
  readonly customerIds: readonly string[];
  /** Other customers that named the person, or that an earlier attempt has removed. A receipt must cover them too. */
  readonly otherIds: readonly string[];
  readonly removedStreams: number;
  readonly removedValues: number;
  /** With `alone`: the customers that stay, although they share an email address, a number or a sale with the person. */
  readonly leftOut?: readonly string[];
  /** Why `leftOut` may be incomplete. */
  readonly searchFailure?: string;
}

/** All methods fail with RingfoldError. None checks rights, and each can be repeated. */
export interface People {
  /** @throws INVALID_ARGUMENT if nothing usable names a customer; `details.reason` then has the refusal's reason */
  identify(request: IdentifyRequest, context: CallContext): Promise<IdentifyResult>;
  link(request: LinkRequest, context: CallContext): Promise<LinkResult>;
  unlink(request: LinkRequest, context: CallContext): Promise<LinkResult>;
  person(request: PersonRequest, context: CallContext): Promise<Person>;
  /** The events of all linked customers, in order of occurrence. The request names no revisions. */
  readPerson(request: ReadRequest, context: CallContext): AsyncIterable<ReadBatch>;
  explainPerson(request: ExplainRequest, context: CallContext): Promise<Explanation>;
  changeIdentifier(change: IdentifierChange, context: CallContext): Promise<IdentifierChangeResult>;
  listRefusals(request: object, context: CallContext): AsyncIterable<readonly ListedRefusal[]>;
  /** @throws REVISION_CONFLICT if the person is not as expected, or is in conflict */
  removePerson(request: RemovePersonRequest, context: CallContext): Promise<RemovePersonResult>;
}
