import type { RestoreResult } from '../core/customer-store.js';
import type { RingfoldError } from '../core/errors.js';
import type { ReportWarning } from '../core/shop/reports.js';
import type { TemporalDate, TemporalInstant } from '../lib/time/temporal.js';

/**
 * A `Date`, a `Temporal.Instant`, a `Temporal.ZonedDateTime`, or a text like `2026-01-31T10:15:00+02:00`. A
 * `Temporal.PlainDate` means the same as the text `2026-01-31`.
 */
export type TimeInput = Date | string | TemporalInstant | TemporalDate;

export type RevisionInput = bigint | number;

export interface CallOptions {
  /** Cancels the call, which then fails with CANCELLED. */
  signal?: AbortSignal | undefined;
  /**
   * The time limit for the call, including retries. Default: the client's `deadlineMs`. More than 24 days means no
   * limit.
   */
  deadlineMs?: number | undefined;
}

/** How a connection is encrypted. Certificates and keys are PEM contents, not file names. */
export interface TlsOptions {
  /** The authorities that may sign the node's certificate. Default: the authorities that Node.js trusts. */
  certificateAuthorities?: string | Uint8Array | undefined;
  /** A client certificate and its private key, for nodes that ask for one. */
  certificate?: string | Uint8Array | undefined;
  privateKey?: string | Uint8Array | undefined;
  /**
   * For certificates that are renewed while the client runs. It is called at the start and for each new connection, and
   * its fields replace those above. If it later throws or returns unusable ones, the client keeps the earlier ones.
   */
  reload?: (() => Omit<TlsOptions, 'reload'>) | undefined;
}

export interface ConnectOptions {
  /** A node's `host:port`: the data port for `connect`, the control port for `connectAdmin`. */
  address?: string | undefined;
  /** Addresses of several nodes of one cluster, instead of `address`. The client discovers the other nodes. */
  addresses?: readonly string[] | undefined;
  /**
   * Whether to discover the other nodes and send each call straight to its owner. Default true. With false, the client
   * calls only the nodes named here, which forward requests. Use that when it cannot reach the others, for example
   * behind a load balancer.
   */
  discover?: boolean | undefined;
  /**
   * The deadline of calls that set none. Default 10,000. Streams have no deadline by default, but a read, or a
   * subscription that has not started yet, gives up after this long without progress.
   */
  deadlineMs?: number | undefined;
  /**
   * Caches states in this process, and answers lookups from the cache while they are fresh enough. See
   * docs/reference/client.md for guarantees and costs. Default: no cache.
   */
  nearCache?: NearCacheOptions | undefined;
  /** Default: no encryption. `{}` is enough if a well-known authority signed the node's certificate. */
  tls?: TlsOptions | undefined;
  /**
   * An account's token (docs/reference/access.md), or empty for none. Default: the environment variable
   * `RINGFOLD_TOKEN`.
   */
  token?: string | undefined;
}

/**
 * The limits of the near cache. Pass `{}` for the defaults.
 *
 * While the cache is in use, the client polls each node for changes three times per `maxStalenessMs`, at intervals of 5
 * to 500 ms. After a second or two without calls, it empties the cache. It holds at most 65,536 states. A `get` with
 * `consistency`, `atRevision`, `atTime`, `occurredBy`, `sessionToken` or `notModifiedSince` bypasses it.
 */
export interface NearCacheOptions {
  /**
   * A cached state is returned only if it reflects every append that was acknowledged, to any client, this long ago. A
   * higher value means fewer checks with the nodes. 10 to 3,600,000; default 1,000.
   */
  maxStalenessMs?: number | undefined;
  /** The approximate memory for all cached states, estimated from their JSON. Default 64 MiB. */
  sizeBytesMax?: number | undefined;
}

/** Counted since the client was created. */
export interface NearCacheStatistics {
  /** Lookups that the cache answered. */
  readonly hits: number;
  /** Cacheable lookups that found no state that was fresh enough. */
  readonly misses: number;
  /** States dropped because a node reported a change, or had no room to watch them. */
  readonly ended: number;
  /** States in the cache now. */
  readonly states: number;
  readonly sizeBytes: number;
}

export interface NewEvent {
  type: string;
  data: unknown;
  /** Schema version; default: the event's `defaultVersion` in the node's model, or else the newest. */
  version?: number | undefined;
  metadata?: Record<string, unknown> | undefined;
  /**
   * When the event happened. Default: when it is recorded. A text with a time of day needs a zone, like
   * `2026-01-31T10:15:00+02:00`.
   */
  occurredAt?: TimeInput | undefined;
}

/** `no_stream`: the stream has no events. `stream_exists`: it has some. A number: this is its last revision. */
export type Expected = 'any' | 'no_stream' | 'stream_exists' | RevisionInput;

export interface AppendOptions extends CallOptions {
  /** Default `customer`. */
  aggregate?: string | undefined;
  /**
   * A UUID, or another unique text, which is hashed into one like HTTP's `Idempotency-Key`. Default: a new UUID.
   * Repeating an append with the same id returns the first result.
   */
  appendId?: string | undefined;
  /** The condition that the stream must meet. Default `any`. */
  expected?: Expected | undefined;
}

export interface AppendResult {
  firstRevision: bigint;
  lastRevision: bigint;
  /** Pass it to a read to see at least this append. */
  sessionToken: string;
  /** The `appendId` that you passed was already stored, by an earlier call or by this call's own retry. */
  repeated: boolean;
  /** The stream had no events before: it is new, or was removed. */
  beganStream: boolean;
  /**
   * The number of events that a `filter` of the model dropped, absent for none. If it dropped all, `firstRevision` >
   * `lastRevision`.
   */
  filteredEvents?: number;
  /** The events are stored, but a limit of the built-in customer's state has changed their effect. Absent for none. */
  warnings?: ReportWarning[];
}

/** One of many appends in `appendMany`. */
export interface AppendItem {
  customerId: string;
  events: NewEvent | readonly NewEvent[];
  aggregate?: string | undefined;
  appendId?: string | undefined;
  expected?: Expected | undefined;
  /** Marks the events as imported, so that consumers can leave them out. */
  imported?: boolean | undefined;
  /** For history: no rule and no unique index may refuse the events. It needs the right to operate. */
  skipRules?: boolean | undefined;
  /**
   * Fails the append with CUSTOMER_REMOVED if the customer was removed after this position. Begin with 0; the error's
   * `details.removalPosition` is the value for the next attempt. See docs/reference/people.md.
   */
  notRemovedAfter?: number | undefined;
}

export type AppendOutcome = ({ ok: true } & AppendResult) | { ok: false; error: RingfoldError };

export interface GetOptions extends CallOptions {
  aggregate?: string | undefined;
  /** The state after the event of this revision. */
  atRevision?: RevisionInput | undefined;
  /** The state after the last event recorded at or before this time. */
  atTime?: TimeInput | undefined;
  /**
   * The state from the events that occurred at or before this time, whenever they were recorded. A date alone, such as
   * `2026-03-31`, includes that whole day in UTC. Add `atTime` for the state as it was known then. A truncated stream is
   * refused.
   */
  occurredBy?: TimeInput | undefined;
  /**
   * Returns `not_modified` if this state is still current. Pass the earlier result, or these fields of it. Without the
   * session token, a store that was since restored from an older copy goes unnoticed. Without the token, the state is
   * also sent if your own folds make it, if the stream has a redacted event, or if it has changed since the backup that
   * the cluster was restored from.
   */
  notModifiedSince?: { revision: RevisionInput; stateVersion: number; sessionToken?: string } | undefined;
  /**
   * Default: `session` when a session token is given, else `linearizable`. An `eventual` read can lag by a further 50
   * ms under load, because followers apply appends in bulk. A `session` read makes its replica catch up at once.
   */
  consistency?: 'linearizable' | 'session' | 'eventual' | undefined;
  sessionToken?: string | undefined;
  /**
   * Also asks a second replica if the first has not answered by then, and takes the faster answer. Only for consistency
   * `session` or `eventual`. Default: never.
   */
  hedgeAfterMs?: number | undefined;
}

export type Lookup<State> =
  | {
      status: 'found';
      state: State;
      revision: bigint;
      stateVersion: number;
      recordedAt: Date;
      sessionToken: string;
    }
  | { status: 'not_found'; sessionToken: string }
  | { status: 'removed'; revision: bigint; sessionToken: string }
  | {
      status: 'not_modified';
      revision: bigint;
      stateVersion: number;
      recordedAt: Date;
      sessionToken: string;
    };

export type LookupOutcome<State> = Lookup<State> | { status: 'failed'; error: RingfoldError };

/**
 * The event whose handler has returned this one. The node sets it for a consumer's events. It does not check the
 * metadata of other writers, so only `actor` proves that a consumer wrote an event.
 */
export interface EventCause {
  appendId: string;
  aggregate: string;
  revision: number;
  /** The timer whose handler has returned this event. The cause set that timer, or the first of its series. */
  timer?: string;
  /** True if the cause belongs to another customer, whose id is not stored. Otherwise absent. */
  otherCustomer?: boolean;
}

export interface RecordedEvent<Data = unknown> {
  customerId: string;
  aggregate: string;
  revision: bigint;
  type: string;
  version: number;
  data: Data;
  metadata: { causedBy?: EventCause; [field: string]: unknown };
  occurredAt: Date;
  /** True if the append gave `occurredAt`. Otherwise that is the time when a node accepted the event. */
  isTimeGiven: boolean;
  recordedAt: Date;
  appendId: string;
  /** The account that appended it, `consumer:NAME` or `write-key:NAME`. Absent if access control was off. */
  actor?: string;
  /** True if an import appended it; otherwise absent. */
  imported?: boolean;
}

export interface ReadOptions extends CallOptions {
  aggregate?: string | undefined;
  direction?: 'forwards' | 'backwards' | undefined;
  fromRevision?: RevisionInput | undefined;
  /** The last revision to read, in the direction of reading. */
  toRevision?: RevisionInput | undefined;
  limit?: number | undefined;
  /** Events as they were appended, even if the model lacks their aggregate. Default: in their newest shape. */
  asStored?: boolean | undefined;
  /** Default: `session` when a session token is given, else `linearizable`. */
  consistency?: 'linearizable' | 'session' | 'eventual' | undefined;
  sessionToken?: string | undefined;
}

/** The events of a stream. Iterate it once. */
export interface EventReading<Event = RecordedEvent> extends AsyncIterable<Event> {
  /** The stream's last revision when the read began. Undefined until the first answer, and for an empty stream. */
  readonly lastRevision: bigint | undefined;
}

export interface HistoriesOptions extends CallOptions {
  /** Default: all customers. */
  customerId?: string | undefined;
}

export type RestoreOutcome = RestoreResult | RingfoldError;

export interface ExplainOptions extends CallOptions {
  /** Default `customer`. */
  aggregate?: string | undefined;
  /** The state after the event of this revision; default: now. */
  atRevision?: RevisionInput | undefined;
}

/** The events behind a value: folding only these gives the same value, and each of them is needed. */
export interface Explanation<Value = unknown> {
  /** Undefined if the state has no value at the path. */
  value: Value | undefined;
  /** Oldest first. Empty if the value equals the initial one. */
  events: RecordedEvent[];
  /** The last revision that was folded. */
  revision: bigint;
}

export interface SubscribeOptions extends CallOptions {
  /**
   * Default `now`. A subscription from now gets every event that this client writes after the call, because its writes
   * wait until the subscription has begun. Other clients must wait for the item `caughtUp`.
   */
  from?: 'beginning' | 'now' | { checkpoint: string } | undefined;
  /** The partitions to follow. Default: all. After a split, the subscription still covers the same customers. */
  partitions?: readonly number[] | undefined;
  aggregates?: readonly string[] | undefined;
  eventTypes?: readonly string[] | undefined;
  /** Events as they were appended. Default: in the newest shape that the model knows. */
  asStored?: boolean | undefined;
}

/** A subscription yields events, and `caughtUp` once when all older events have been sent. */
export type SubscriptionItem =
  | { kind: 'event'; event: RecordedEvent /** Resumes after this event. */; readonly checkpoint: string }
  | { kind: 'caughtUp'; readonly checkpoint: string };

export interface SubscribeWithRemovalsOptions extends SubscribeOptions {
  /** Also reports removed streams, regardless of `eventTypes`. */
  removals: boolean;
}

export interface SubscribeWithRedactionsOptions extends SubscribeWithRemovalsOptions {
  /** With `removals`: also reports redacted events. */
  redactions: boolean;
}

/**
 * The additional item that a subscription yields with `redactions`. Read the event again to replace your copy. It can
 * arrive before its event, which is then already redacted when it arrives.
 */
export type RedactionItem = {
  kind: 'redacted';
  redaction: {
    customerId: string;
    aggregate: string;
    revision: bigint;
    redactedAt: Date;
    /** The account that did it. Absent if access control was off. */
    actor?: string;
  };
  readonly checkpoint: string;
};

/** A stream that was removed: all its events up to a revision are gone. */
export interface StreamRemoval {
  /** Absent if the removal is reported late, when the id is no longer stored. */
  customerId?: string;
  /** Equals `customerDigest(customerId)`. */
  customerDigest: string;
  aggregate: string;
  /** The last removed revision. Later events have higher revisions, and are delivered after this removal. */
  lastRevision: bigint;
  /** When the event of that revision was recorded. */
  lastRecordedAt: Date;
  /** Which account removed it, and when. Absent if access control was off. */
  audit?: { actor: string; at: Date };
}

/** The additional item that a subscription yields with `removals`. */
export type RemovalItem = {
  kind: 'removed';
  removal: StreamRemoval;
  /** The next item is another stream that the same call has removed from this customer. */
  readonly continues?: true;
  /** Resumes after this removal. */
  readonly checkpoint: string;
};

export interface Subscription<Item = SubscriptionItem> extends AsyncIterable<Item> {
  /**
   * Resumes after the last item that was taken. It also advances past events that the filter skips. Until something
   * arrives, it is the starting checkpoint, or empty.
   */
  readonly checkpoint: string;
  /** Ends the subscription. The iteration finishes without an error. */
  close(): void;
}

export interface RemoveOptions extends CallOptions {
  /** Removes only this stream. Default: the whole customer, with all aggregates. */
  aggregate?: string | undefined;
  expectedRevision?: RevisionInput | undefined;
}

export interface RemoveResult {
  removedStreams: number;
  /** Values are removed only with a whole customer. */
  removedValues: number;
  sessionToken: string;
}

export interface RedactOptions extends CallOptions {
  /** Default `customer`. */
  aggregate?: string | undefined;
  /** The new value. Default: the text `[redacted]`. */
  with?: unknown;
}

export interface RedactResult {
  /** The value's place in the event, such as `data.note`. */
  path: string;
  /** An earlier redaction has put the same value there. */
  repeated: boolean;
  sessionToken: string;
  /** Linked customers that had the value as an identifier. Pass them to `awaitErasure` too. */
  otherIds?: readonly string[];
  /** The places that a redaction cannot reach, as phrases for people. */
  notCovered: string[];
}

export interface AwaitErasureOptions extends Pick<CallOptions, 'signal'> {
  /** How long to wait for the erasure. After that, an incomplete receipt is returned. Default: two minutes. */
  waitMs?: number | undefined;
}

/** Where removed data is gone, and where it may remain. */
export interface ErasureReceipt {
  /** Every node has confirmed that its files are clear. */
  complete: boolean;
  clusterId: string;
  /** When the nodes were last asked. */
  checkedAt: Date;
  /** The result for each node. On PostgreSQL, only the owners of the customers are listed. */
  nodes: {
    nodeId: string;
    address: string;
    cleared: boolean;
    /** The number of this node's replicas of the customers' partitions that are clear. */
    copies: number;
    /** Why it is not cleared. */
    reason?: string;
  }[];
  /** No node has confirmed a replica of these partitions. */
  unconfirmedPartitions: number[];
  /** The PostgreSQL database whose rows are deleted. Absent on the embedded engine. */
  database?: string;
  /** The places that Ringfold cannot reach, as phrases for people. */
  notCovered: string[];
}

export interface UpdateOptions extends CallOptions {
  /** Default `customer`. */
  aggregate?: string | undefined;
  /**
   * How often to decide again after a concurrent append. Default 10. Then it fails with REVISION_CONFLICT. With
   * `Infinity`, it tries until its deadline. The pauses between attempts double, up to a second.
   */
  retries?: number | undefined;
}

/**
 * Returns the events to append, given the customer's state (undefined if it has none). Return undefined or no events to
 * do nothing. It is called again after a concurrent append, so it should have no side effects.
 */
export type Decide<State> = (state: State | undefined, found: Lookup<State>) => Decided | Promise<Decided>;

export type Decided = NewEvent | readonly NewEvent[] | undefined;

/** Where a stream ends. */
export interface StreamHead {
  readonly status: 'found' | 'not_found' | 'removed';
  /** The last revision, even if the stream was removed. Undefined if it never had one. */
  readonly revision: bigint | undefined;
}

/** What an append would do, apart from its expected revision. */
export type AppendCheck =
  /** The append is invalid or not permitted. */
  | { readonly status: 'refused'; readonly error: RingfoldError }
  /** The append is valid, and its id is unused. `rules` is undefined if no rule or unique index has judged it. */
  | { readonly status: 'new'; readonly head: StreamHead; readonly rules: RuleCheck | undefined }
  /**
   * The id is used, so the outcome would be a repeat or APPEND_ID_REUSED. `removed`: its customer or stream was removed
   * since. Events that retention has dropped are `stored`, because the state includes them.
   */
  | { readonly status: 'stored' | 'removed'; readonly outcome: AppendOutcome };

/** How the model's rules and unique indexes have judged an append. */
export interface RuleCheck {
  /** Why they refuse the append. Undefined if they allow it. */
  readonly error: RingfoldError | undefined;
  /**
   * False if some earlier items of the stream went into another request, as happens with many or large ones. Also false
   * after an item for one of the customer's aggregates in `reads`.
   */
  readonly sawEarlierItems: boolean;
  /** The other aggregates whose stored states the rules have read. Absent if there are none. */
  readonly reads?: readonly string[];
  /**
   * The free keys that the append would take, as JSON, in the unique indexes that the account may search. Absent if there
   * are none. A check reserves nothing, so the items of two customers can have the same key.
   */
  readonly newKeys?: readonly { readonly index: string; readonly key: string }[];
}
