import type { RestoreResult } from '../core/customer-store.js';

export type RevisionInput = bigint | number;

export interface CallOptions {
  /** Cancels the call: it fails with CANCELLED. */
  signal?: AbortSignal | undefined;
  /** How long the call may take in all, retries included. Default: the client's `deadlineMs`. From 2^31 ms (24 days) on: for ever. */
  deadlineMs?: number | undefined;
}

/** How a connection is encrypted. Certificates and keys are PEM, not names of files. */
export interface TlsOptions {
  /** Who may have signed the node's certificate. Default: the authorities that Node.js knows. */
  certificateAuthorities?: string | Uint8Array | undefined;
  /** For nodes that ask who calls: a certificate and its private key. */
  certificate?: string | Uint8Array | undefined;
  privateKey?: string | Uint8Array | undefined;
}

export interface ConnectOptions {
  /** `host:port` of a node's port: the data port for `connect`, the control port for `connectAdmin`. */
  address?: string | undefined;
  /** Several, of nodes of one cluster; the client finds the others by itself. Instead of `address`. */
  addresses?: readonly string[] | undefined;
  /**
   * Whether to find the cluster's other nodes and to ask owners themselves. Default true. With false only the nodes
   * named here are asked, which pass requests on: for clients that reach no others, behind a load balancer for instance.
   */
  discover?: boolean | undefined;
  /**
   * For calls that name no deadline of their own. Default 10,000. Streams have none unless they name it; but a read,
   * or a subscription that has never begun, gives up when it has got nowhere for so long.
   */
  deadlineMs?: number | undefined;
  /**
   * Keeps states that were looked up in this process, and answers with them as long as they are fresh enough. What that
   * means, and costs, is in docs/reference/client.md. Default: nothing is kept.
   */
  nearCache?: NearCacheOptions | undefined;
  /** Default: no encryption. `{}` is enough for a node whose certificate a well-known authority has signed. */
  tls?: TlsOptions | undefined;
  /** Of an account (docs/reference/access.md); empty for none. Default: the environment variable `RINGFOLD_TOKEN`. */
  token?: string | undefined;
}

/** `{}` for the defaults. */
export interface NearCacheOptions {
  /**
   * A state that is kept is answered with only if it reflects every append that was acknowledged, to anybody, so long ago.
   * The longer, the less often nodes are asked whether it still does. 10 to 3,600,000; default 1,000.
   */
  maxStalenessMs?: number | undefined;
  /** About what all states that are kept may take in memory, estimated by their JSON; default 64 MiB. */
  sizeBytesMax?: number | undefined;
}

/** Counted since the client was made. */
export interface NearCacheStatistics {
  /** Lookups that were answered here. */
  readonly hits: number;
  /** Lookups that could have been, had there been a state that is fresh enough. */
  readonly misses: number;
  /** States that a node said had changed, or that it had no room to watch. */
  readonly ended: number;
  /** States that are kept now. */
  readonly states: number;
  readonly sizeBytes: number;
}

export interface NewEvent {
  type: string;
  data: unknown;
  /** Schema version; default: the newest the node knows. */
  version?: number | undefined;
  metadata?: Record<string, unknown> | undefined;
  /** When it happened; default: when it is recorded. A text like `2026-01-31T10:15:00+02:00`: a time of day has a zone. */
  occurredAt?: Date | string | undefined;
}

export type Expected = 'any' | 'no_stream' | 'stream_exists' | RevisionInput;

export interface AppendOptions extends CallOptions {
  /** Default `customer`. */
  aggregate?: string | undefined;
  /** UUID text; default: a new one. A repeat with the same id gets the first answer again. */
  appendId?: string | undefined;
  /** What the stream must look like. Default `any`. */
  expected?: Expected | undefined;
}

export interface AppendResult {
  firstRevision: bigint;
  lastRevision: bigint;
  /** Give it to a read to be at least as fresh as this append. */
  sessionToken: string;
  /** The `appendId` that you passed was already stored, by an earlier call or by this call's own retry. */
  repeated: boolean;
  /** The stream had no events before: it is new, or was removed. */
  beganStream: boolean;
  /** Events that a `filter` of the model dropped; absent for none. If that is all, `firstRevision` > `lastRevision`. */
  filteredEvents?: number;
}

/** One of many appends in `appendMany`. */
export interface AppendItem {
  customerId: string;
  events: NewEvent | readonly NewEvent[];
  aggregate?: string | undefined;
  appendId?: string | undefined;
  expected?: Expected | undefined;
  /** Marks the events as imported, so that consumers can leave them out. Has no effect below feature level 7. */
  imported?: boolean | undefined;
}

export type AppendOutcome =
  | ({ ok: true } & AppendResult)
  | { ok: false; error: import('../core/errors.js').RingfoldError };

export interface GetOptions extends CallOptions {
  aggregate?: string | undefined;
  /** The state after the event of this revision. */
  atRevision?: RevisionInput | undefined;
  /** The state after the last event recorded at or before this time. */
  atTime?: Date | string | undefined;
  /**
   * The caller has this state: answer `not_modified` when it is still right. Pass the earlier answer, or what is named here
   * of it. Only its session token protects against a store that was restored from an older copy meanwhile.
   */
  notModifiedSince?: { revision: RevisionInput; stateVersion: number; sessionToken?: string } | undefined;
  /** Default: `session` when a session token is given, else `linearizable`. */
  consistency?: 'linearizable' | 'session' | 'eventual' | undefined;
  sessionToken?: string | undefined;
  /**
   * Asks another replica as well when the first has not answered by then, and takes the answer that comes first. With
   * consistency `session` or `eventual` only. Default: never.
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

export type LookupOutcome<State> =
  | Lookup<State>
  | { status: 'failed'; error: import('../core/errors.js').RingfoldError };

export interface RecordedEvent<Data = unknown> {
  customerId: string;
  aggregate: string;
  revision: bigint;
  type: string;
  version: number;
  data: Data;
  metadata: Record<string, unknown>;
  occurredAt: Date;
  /** `occurredAt` came with the append; otherwise it is when a node took the event. */
  isTimeGiven: boolean;
  recordedAt: Date;
  appendId: string;
  /** The account that appended it, or `consumer:NAME`. Absent if access control was off. */
  actor?: string;
  /** True if an import appended it; otherwise absent. */
  imported?: boolean;
}

export interface ReadOptions extends CallOptions {
  aggregate?: string | undefined;
  direction?: 'forwards' | 'backwards' | undefined;
  fromRevision?: RevisionInput | undefined;
  /** The last one to read, in the direction of reading. */
  toRevision?: RevisionInput | undefined;
  limit?: number | undefined;
  /** Events as they were appended. Default: in the newest shape that the model knows. */
  asStored?: boolean | undefined;
  /** Default: `session` when a session token is given, else `linearizable`. */
  consistency?: 'linearizable' | 'session' | 'eventual' | undefined;
  sessionToken?: string | undefined;
}

/** The events of a stream. Iterate it once. */
export interface EventReading<Event = RecordedEvent> extends AsyncIterable<Event> {
  /** Of the stream when the reading began. Undefined until something has come, and for a stream without events. */
  readonly lastRevision: bigint | undefined;
}

export interface HistoriesOptions extends CallOptions {
  /** Default: all customers. */
  customerId?: string | undefined;
}

export type RestoreOutcome = RestoreResult | import('../core/errors.js').RingfoldError;

export interface ExplainOptions extends CallOptions {
  /** Default `customer`. */
  aggregate?: string | undefined;
  /** The state after the event of this revision; default: now. */
  atRevision?: RevisionInput | undefined;
}

/** The events behind a value: folding only these gives the same one, and each of them is needed for it. */
export interface Explanation<Value = unknown> {
  /** Undefined when the state has nothing there. */
  value: Value | undefined;
  /** Oldest first; none when the value is what it was before the first event. */
  events: RecordedEvent[];
  /** The last one of the stream that was folded in. */
  revision: bigint;
}

export interface SubscribeOptions extends CallOptions {
  /** Default `now`. */
  from?: 'beginning' | 'now' | { checkpoint: string } | undefined;
  partitions?: readonly number[] | undefined;
  aggregates?: readonly string[] | undefined;
  eventTypes?: readonly string[] | undefined;
  /** Events as they were appended. Default: in the newest shape that the model knows. */
  asStored?: boolean | undefined;
}

/** What a subscription yields: events, and once the sign that everything older has been sent. */
export type SubscriptionItem =
  | { kind: 'event'; event: RecordedEvent /** Resumes after this event. */; readonly checkpoint: string }
  | { kind: 'caughtUp'; readonly checkpoint: string };

export interface SubscribeWithRemovalsOptions extends SubscribeOptions {
  /** Tell of removed streams as well, whatever `eventTypes` says. */
  removals: boolean;
}

/** A stream that was removed: all its events up to a revision are gone. */
export interface StreamRemoval {
  /** Absent when the removal was told late: nobody knows it any more. */
  customerId?: string;
  /** As `customerDigest(customerId)` gives it. */
  customerDigest: string;
  aggregate: string;
  /** The last one that is gone. Events that were appended since have higher ones, and come after this. */
  lastRevision: bigint;
  /** When the event of that revision was recorded. */
  lastRecordedAt: Date;
  /** Which account removed it, and when. Absent if access control was off. */
  audit?: { actor: string; at: Date };
}

/** What a subscription yields besides when it was asked for removals. */
export type RemovalItem = {
  kind: 'removed';
  removal: StreamRemoval /** Resumes after this removal. */;
  readonly checkpoint: string;
};

export interface Subscription<Item = SubscriptionItem> extends AsyncIterable<Item> {
  /**
   * Resumes after the last item that was taken, and after whatever no item was made of since: it moves on while only
   * events come in that are not asked for. Until something is received: the one it was started from, or empty.
   */
  readonly checkpoint: string;
  /** Ends it; the iteration finishes without an error. */
  close(): void;
}

export interface RemoveOptions extends CallOptions {
  /** One stream; default: the whole customer, every aggregate of it. */
  aggregate?: string | undefined;
  expectedRevision?: RevisionInput | undefined;
}

export interface RemoveResult {
  removedStreams: number;
  /** Of a whole customer. */
  removedValues: number;
  sessionToken: string;
}

export interface UpdateOptions extends CallOptions {
  /** Default `customer`. */
  aggregate?: string | undefined;
  /** How often to decide anew after somebody else was faster. Default 10; then it fails with REVISION_CONFLICT. */
  retries?: number | undefined;
}

/**
 * What should happen to a customer, given its state (undefined when it has none); nothing: undefined, or no events. Called
 * again with the newer state when somebody else was faster, so it should do nothing else than decide.
 */
export type Decide<State> = (state: State | undefined, found: Lookup<State>) => Decided | Promise<Decided>;

export type Decided = NewEvent | readonly NewEvent[] | undefined;
