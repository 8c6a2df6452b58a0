/** The keys of the tracking port, in domain types. docs/reference/tracking.md has the rules. */

import type { CallContext } from '../customer-store.js';
import { HIDDEN_ID_PREFIX, WRITE_KEYS_AGGREGATE } from '../reserved-names.js';
import type { DeletedRecord, RemainingRecords } from './deletion-details.js';
import type { SiteAcceptance } from './webhook-sites.js';

/** The stream that holds all write keys of a cluster. It exists from the first key on. */
export const WRITE_KEYS_STREAM = {
  customerId: `${HIDDEN_ID_PREFIX}write-keys`,
  aggregateType: WRITE_KEYS_AGGREGATE,
};

/** The `source` in the metadata of tracked events. */
export const TRACKING_SOURCE = 'tracking';

/** A webhook key's name follows this path, on the tracking port. */
export const WEBHOOKS_PATH = '/v1/webhooks/';

/** Returns the name of the environment variable that holds a key's signing secret. */
export function secretVariableOf(keyName: string): string {
  return `RINGFOLD_WEBHOOK_SECRET_${keyName.toUpperCase().replace(/\W/g, '_')}`;
}

/** Whose webhooks a key takes. docs/reference/webhooks.md has the rules. */
export interface WebhookSettings {
  /** `shopify`, `stripe` or `woocommerce`. */
  readonly vendor: string;
  /** The same name as in `ringfold import --source`. */
  readonly shop?: string | undefined;
  /** The JSON text of a mapping, which turns other topics into events. */
  readonly mapping?: string | undefined;
}

/** What one node has received for a webhook key since it started. */
export interface Deliveries {
  /** The time of the last delivery with a valid signature, or 0. */
  readonly lastAtMs: number;
  /** By result, such as `stored` or `rejected`. A result that has not occurred is absent. */
  readonly counts: Readonly<Record<string, number>>;
}

/** The kind of identifier that marks a customer whom a vendor has asked to delete. */
export const DELETION_REQUEST = 'deletion-request';

/** A vendor has asked to delete a customer who still exists. */
export interface DeletionRequest {
  readonly atMs: number;
  readonly keyName: string;
  readonly personId: string;
  /** `KIND=VALUE`. Releasing this identifier dismisses the request. */
  readonly identifier: string;
  /** What the vendor has deleted. Absent if an earlier release has listed the request, and far down a long list. */
  readonly deleted?: readonly DeletedRecord[] | undefined;
  /** Absent unless all deleted records are known. */
  readonly remaining?: RemainingRecords | undefined;
}

export interface WriteKey {
  readonly name: string;
  /** A browser's key is public, so it can only add activity and make unconfirmed links. */
  readonly isBrowser: boolean;
  /** The text of a browser's key. Empty for a server's key, because only its digest is stored. */
  readonly key: string;
  /** Messages per second that each node accepts. */
  readonly rate: number;
  readonly createdAtMs: number;
  /** True if messages whose user agent names a crawler are dropped. */
  readonly dropsCrawlers?: boolean | undefined;
  /** True if its events are marked as imported. */
  readonly isHistory?: boolean | undefined;
  /** Present if the key takes webhooks. Such a key has no text, and takes no tracked messages. */
  readonly webhook?: WebhookSettings | undefined;
  /** The addresses whose webhooks it takes. Absent until the first one is known. */
  readonly sites?: readonly string[] | undefined;
  /** Present for a webhook key in a list. */
  readonly deliveries?: Deliveries | undefined;
}

export interface NewWriteKey {
  readonly name: string;
  readonly isBrowser: boolean;
  /**
   * The key's text. The caller makes it with `newWriteKey`, so that a retry creates the same key. Empty for a webhook
   * key.
   */
  readonly key: string;
  /** 0 means the default. */
  readonly rate: number;
  /** Not with `isBrowser`. */
  readonly isHistory?: boolean | undefined;
  /** Needs `isBrowser`. */
  readonly dropsCrawlers?: boolean | undefined;
  readonly webhook?: WebhookSettings | undefined;
}

export const TRACKING_REJECTION_REASONS = [
  // A necessary field is missing or unreadable, an order has too many messages, or a webhook is about another business
  // on Stripe Connect.
  'invalid-message',
  // The message is over the limit even without its context.
  'too-large',
  'bad-time',
  // All of its ids are missing, placeholders or blocked.
  'no-identity',
  // It needs an order or a payment that is not stored, and cannot wait for it any longer.
  'unknown-order',
  // A schema, stage, rule or limit refuses it, or the model lacks its event. A webhook also gets
  // this if retention has truncated the customer's orders.
  'refused-by-model',
  // An alias would exceed a limit or undo an unlink, or names a blocked or removed customer.
  'link-refused',
  // The whole request was refused, for example for its size, rate or signature.
  'refused-request',
] as const;

/** All reasons for a rejection. The last three apply only to webhooks. */
export const REJECTION_REASONS = [
  ...TRACKING_REJECTION_REASONS,
  'api-version',
  'test-mode',
  'other-site',
] as const;

export type RejectionReason = (typeof REJECTION_REASONS)[number];

/** What a node keeps about a tracked message for its operator. */
export interface MessageNotice<Reason extends string> {
  readonly atMs: number;
  readonly reason: Reason;
  /** What was wrong, as a sentence. */
  readonly detail: string;
  /** The beginning of the message's JSON. */
  readonly excerpt: string;
}

/** A tracked message that was not stored. */
export type RejectedMessage = MessageNotice<RejectionReason>;

/** A tracked message that was accepted, but may not have the effect that its sender expects. */
export type MessageWarning = MessageNotice<string>;

/** All methods fail with RingfoldError. None checks rights, and each can be repeated. */
export interface WriteKeyAdmin {
  createWriteKey(request: NewWriteKey, context: CallContext): Promise<WriteKey>;
  /** Sorted by name. */
  listWriteKeys(request: object, context: CallContext): Promise<readonly WriteKey[]>;
  revokeWriteKey(request: { name: string }, context: CallContext): Promise<{ isChanged: boolean }>;
  acceptWebhookSites(request: SiteAcceptance, context: CallContext): Promise<WriteKey>;
  /** The key's latest rejections on this node, newest first. */
  listRejectedMessages(request: { name: string }, context: CallContext): Promise<readonly RejectedMessage[]>;
  /** The key's latest warnings on this node, newest first. */
  listMessageWarnings(request: { name: string }, context: CallContext): Promise<readonly MessageWarning[]>;
}
