import type {
  DeletionRequest,
  MessageWarning,
  RejectedMessage,
  WebhookSettings,
  WriteKey,
} from '../core/shop/write-keys.js';
import type { CallOptions } from './types.js';

export type {
  DeletionRequest,
  Deliveries,
  MessageWarning,
  RejectedMessage,
  RejectionReason,
  WebhookSettings,
  WriteKey,
} from '../core/shop/write-keys.js';

export interface CreateWriteKeyOptions extends CallOptions {
  /** Creates a public key for web pages and apps, which can only add activity. Default: false. */
  isBrowser?: boolean | undefined;
  /** Messages per second that each node accepts. Default: 1,000 for a browser, and 50,000 for a server. */
  rate?: number | undefined;
  /** Drops messages whose user agent names a crawler. Needs `isBrowser`. Default: false. */
  dropsCrawlers?: boolean | undefined;
  /** The key loads old data. Its events count as imported, so they cause only backfills. Default: false. */
  isHistory?: boolean | undefined;
  /** Creates a key for a vendor's webhooks, which has no text (docs/reference/webhooks.md). */
  webhook?: WebhookSettings | undefined;
}

/** The keys of the tracking port (docs/reference/tracking.md). With access control, every method needs `operate`. */
export interface WriteKeyControl {
  /** Creates a key. Pass the result's `key` to the tracking library. A server's key cannot be shown again. */
  create(name: string, options?: CreateWriteKeyOptions): Promise<WriteKey>;
  /** Returns the keys, sorted by name. */
  list(options?: CallOptions): Promise<readonly WriteKey[]>;
  /** All nodes refuse the key within a second. Returns false if there was no such key. */
  revoke(name: string, options?: CallOptions): Promise<boolean>;
  /**
   * Replaces the addresses whose webhooks the key takes. Set `hasMoved` if they belong to the same shop as before, so
   * that its customer numbers stay valid.
   */
  accept(
    name: string,
    sites: readonly string[],
    options?: CallOptions & { hasMoved?: boolean | undefined },
  ): Promise<WriteKey>;
  /** Returns the key's latest messages that the connected node has rejected, newest first. */
  rejected(name: string, options?: CallOptions): Promise<readonly RejectedMessage[]>;
  /** Returns the latest warnings about the key's messages that the connected node has accepted, newest first. */
  warnings(name: string, options?: CallOptions): Promise<readonly MessageWarning[]>;
  /** Returns the persons that vendors have asked to delete and that still exist, oldest request first. */
  deletions(options?: CallOptions): Promise<readonly DeletionRequest[]>;
  /**
   * Ends a finding about lost webhooks. `describeNode` has the ids in `webhookLosses`. A loss gets a new id when it
   * grows, and an unknown id changes nothing.
   */
  dismiss(id: string, options?: CallOptions): Promise<void>;
}
