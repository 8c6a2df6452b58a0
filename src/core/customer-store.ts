/**
 * The contract of the data plane. A customer has streams of events, and named values. A write changes one customer
 * atomically. Revisions have no gaps and are never reused, and an append id takes effect at most once.
 *
 * Everything in `core` is pure: it has no I/O, clock or unseeded random numbers, so nodes, clients and the simulator
 * share it.
 */

import type { CancelSignal } from '../lib/async/cancellation.js';
import type { RequestTrace } from '../lib/async/request-trace.js';
import type { Semaphore } from '../lib/async/semaphore.js';
import type { Redaction } from './redaction.js';
import type { Budgeted } from './retry-budget.js';
import type { ProjectionBuild } from './stream/counted-revisions.js';
import type { RemovalGuarded } from './stream/removal-guard.js';
/**
 * The data plane in domain types, shared by the gRPC services and the embedded node. Revisions are plain numbers, and
 * data is JSON in UTF-8 bytes.
 */

/**
 * An event as proposed: `data` and `metadata` are bytes of JSON, checked by the node. A node in the caller's process
 * may keep them without a copy, so never change them afterwards.
 */
export interface ProposedEvent {
  type: string;
  /** Schema version; undefined: the newest the model knows. */
  version?: number;
  data: Uint8Array;
  /** A JSON object; empty for none. */
  metadata: Uint8Array;
  /** Milliseconds since 1970; undefined: when it is recorded. */
  occurredAtMs?: number;
}

/** An event as stored. */
export interface StoredEvent {
  type: string;
  version: number;
  data: Uint8Array;
  metadata: Uint8Array;
  occurredAtMs: number;
  /** True if the append gave `occurredAtMs`. Otherwise that is the time when the node accepted the event. */
  isTimeGiven?: boolean;
}

export interface RecordedEvent extends StoredEvent {
  customerId: string;
  aggregateType: string;
  revision: number;
  recordedAtMs: number;
  appendId: Uint8Array;
  /** In exports, on the first event of a truncated stream: the state that the dropped events led to. */
  stateBefore?: StateBefore;
  /** The account that appended it, `consumer:NAME` or `write-key:NAME`. Absent: access control was off. */
  actor?: string;
  /** An import appended it. */
  isImported?: boolean;
  /** For an event that has returned after a removal: what it was when it was first stored. It is not sent to callers. */
  origin?: { appendId: Uint8Array; revision: number; countedBy: readonly ProjectionBuild[] };
}

export interface StateBefore {
  /** As JSON in UTF-8. */
  state: Uint8Array;
  stateVersion: number;
  /** The time of the last dropped event. */
  recordedAtMs: number;
}

export type ExpectedRevision =
  { kind: 'any' } | { kind: 'no_stream' } | { kind: 'stream_exists' } | { kind: 'exact'; revision: number };

/** The caller's identity, deadline and cancellation. */
export interface CallContext extends Budgeted {
  principal: string;
  /** On the node's clock; Infinity for none. */
  deadlineMs: number;
  signal?: AbortSignal;
  /** Like `signal.aborted`, for code that only polls: creating a signal costs more than many calls do. */
  isCancelled?: boolean;
  /** Like `signal`, for code that only listens. It is present if `signal` is created on demand. */
  cancellation?: CancelSignal;
  /**
   * The caller does its own routing, so a request for another owner fails with NOT_OWNER instead of being forwarded.
   */
  isForOwner?: boolean;
  /** Limits the memory that answers may take. If it is absent, there is no limit. */
  room?: AnswerRoom;
  /** Collects times for the log of slow requests. It may be created on demand, so a cached lookup does not read it. */
  trace?: RequestTrace;
  /** Present in the steps of a report, webhook or tracking request, on the node that has admitted it. */
  place?: AdmissionPlace;
  /** Whether the sender has declared its data as history (`history.ts`). Undefined if it has not said. */
  isHistory?: boolean | undefined;
  /** Present if the call is part of a read at one moment. Call it if another node has answered at a moment of its own. */
  requireUnchanged?(): void;
}

/** Reports to a call's admission queue whether the call makes progress. Neither method waits. */
export interface AdmissionPlace {
  recordStep(): void;
  /** Gives up the place until the next step, because the call is behind another one for the same customer. */
  waitForCustomer(): void;
}

/**
 * A caller's memory budget for states and values. The store itself must check it, because all lookups behind one read
 * barrier are answered in one turn, before a port sees the first answer. Both methods throw RESOURCE_EXHAUSTED.
 */
export interface AnswerRoom {
  /** Call this before building an answer, so that no work is wasted on a caller who was just refused another one. */
  check(): void;
  claim(sizeBytes: number): void;
  /** Bounds the caller's folds that have yielded. Each holds a state whose size is not known yet. */
  readonly folds?: Semaphore;
}

/** The events to append to one stream. */
export interface StreamEvents {
  aggregateType: string;
  expected: ExpectedRevision;
  events: readonly ProposedEvent[];
}

export interface AppendRequest extends StreamEvents, RemovalGuarded {
  customerId: string;
  /** 16 bytes; empty: the node makes one. */
  appendId: Uint8Array;
  /** Marks the events as imported. The mark is not part of the request's digest. */
  isImported?: boolean;
  /** No rule and no unique index judges the events. Only an operator may ask for that. */
  skipsRules?: boolean;
  /**
   * Expected revisions of the customer's other streams. If one does not hold, the append fails like one with a wrong
   * revision. Only Ringfold's own appends use this.
   */
  guards?: readonly StreamGuard[];
}

/** Another stream of the customer, which must be as expected. */
export type StreamGuard = Pick<StreamEvents, 'aggregateType' | 'expected'>;

/** A warning in the answer to a report or an append. */
export interface ReportWarning {
  readonly code: string;
  /** What has happened, and what to do. */
  readonly message: string;
}

export interface AppendResult {
  firstRevision: number;
  lastRevision: number;
  sessionToken: string;
  repeated: boolean;
  /** The stream had no events before. */
  beganStream?: boolean;
  /**
   * The number of events that a stage dropped, or undefined. If it dropped all, `firstRevision` is `lastRevision` + 1.
   */
  filteredEvents?: number;
  /** The events are stored, but a limit of the built-in customer's state has changed their effect. Absent for none. */
  warnings?: ReportWarning[];
}

/** One atomic change of a customer: events for its streams, values, or both. */
export interface WriteRequest extends RemovalGuarded {
  customerId: string;
  /** As in AppendRequest. */
  appendId: Uint8Array;
  /** Each stream at most once. */
  streams: readonly StreamEvents[];
  /** Each name at most once. */
  values: readonly ValueChange[];
  /** Marks the events as imported. */
  isImported?: boolean;
  /** As in AppendRequest. */
  skipsRules?: boolean;
}

/** Sets or deletes a value. */
export interface ValueChange {
  name: string;
  /** Undefined: delete. */
  value?: Uint8Array;
  /** 0 means that the value must not exist. Undefined means no condition. */
  expectedVersion?: number;
  /** The value expires after this time. 0 means never. */
  ttlMs: number;
}

export interface WriteResult {
  /** One for each stream of the request, in their order. */
  streams: readonly {
    firstRevision: number;
    lastRevision: number;
    beganStream: boolean;
    filteredEvents?: number;
    warnings?: ReportWarning[];
  }[];
  /** The version of every value that was put. */
  valueVersion: number;
  sessionToken: string;
  repeated: boolean;
}

export interface GetValuesRequest {
  customerId: string;
  /** Empty: all. */
  names: readonly string[];
  /** Leave out the bytes of the values. */
  namesOnly: boolean;
  consistency: Consistency;
  sessionToken: string;
}

export interface CustomerValue {
  name: string;
  /** Empty when only names were asked for. */
  value: Uint8Array;
  version: number;
  /** 0 means never. */
  expiresAtMs: number;
}

export interface GetValuesResult {
  /** The values that exist, sorted by name. */
  values: readonly CustomerValue[];
  sessionToken: string;
}

export type Consistency = 'linearizable' | 'session' | 'eventual';

/** A request whose answer a model folds. The flags matter while nodes have different models, and no codec carries them. */
export interface FoldedRequest {
  aggregateType: string;
  /** The answer must have the state version of this node's model. */
  needsOwnModel?: boolean;
  /** This node will mask the answer. If it comes from another model, that model's node masks it instead. */
  isMasked?: boolean;
}

export interface FoldedAnswer {
  /** The node that has folded the answer has also masked it. */
  isMasked?: boolean;
}

/** A part of a stream that another node folds. The state before the first stored event comes first, then the events. */
export type StoredStreamPart = GetResult | ReadBatch;

export interface GetRequest extends FoldedRequest {
  customerId: string;
  asOf?:
    | { kind: 'revision'; revision: number }
    /** `timeMs` bounds the time of recording, and may be infinite. `occurredByMs` leaves out the events that occurred later. */
    | { kind: 'time'; timeMs: number; occurredByMs?: number };
  /** `sessionToken` comes from the answer that held the state. It is empty if the caller did not keep it. */
  notModifiedSince?: { revision: number; stateVersion: number; sessionToken?: string };
  consistency: Consistency;
  sessionToken: string;
}

export type GetResult =
  | { status: 'not_found'; sessionToken: string }
  | { status: 'removed'; revision: number; sessionToken: string }
  | {
      status: 'not_modified';
      revision: number;
      stateVersion: number;
      recordedAtMs: number;
      sessionToken: string;
    }
  | {
      status: 'found';
      /** JSON in UTF-8; encoded once and shared, so never write into it. */
      state: Uint8Array;
      revision: number;
      stateVersion: number;
      recordedAtMs: number;
      sessionToken: string;
    };

export interface ReadRequest {
  customerId: string;
  aggregateType: string;
  direction: 'forwards' | 'backwards';
  fromRevision?: number;
  /** The last revision to send, in the direction of reading. */
  toRevision?: number;
  /** Infinity for all. */
  limit: number;
  /** Events as they were appended, instead of in their newest shape. */
  asStored?: boolean;
  consistency: Consistency;
  sessionToken: string;
}

export interface ReadBatch {
  events: readonly RecordedEvent[];
  /** The stream's last revision when the read began. Undefined for an empty stream. */
  lastRevision: number | undefined;
}

export interface SubscribeRequest {
  start: { kind: 'beginning' } | { kind: 'now' } | { kind: 'checkpoint'; checkpoint: string };
  /** Empty: all. */
  partitions: readonly number[];
  aggregateTypes: readonly string[];
  eventTypes: readonly string[];
  /** As in ReadRequest. */
  asStored?: boolean;
  /** Also reports removed streams, regardless of `eventTypes`. */
  removals?: boolean;
  /** With `removals`: redacted events are reported among them. */
  redactions?: boolean;
  /** A quiet subscription sends empty steps. Only the gRPC port sets this, and it is not part of the message. */
  heartbeats?: boolean;
}

export interface SubscribedEvent {
  event: RecordedEvent;
  partition: number;
  /** Opaque: this event's place in its partition. */
  cursor: Uint8Array;
}

/** A stream that was removed. */
export interface StreamRemoval {
  /** Empty if only the digest is still known. */
  customerId: string;
  customerHash: number;
  /** 16 bytes. */
  customerDigest: Uint8Array;
  aggregateType: string;
  /** All revisions up to this one are gone. */
  lastRevision: number;
  lastRecordedAtMs: number;
  /** Absent: access control was off. */
  audit?: RemovalAudit;
  /**
   * Marks a redaction instead of a removal: the event `lastRevision` was redacted at `lastRecordedAtMs`. Only feeds
   * that ask for redactions get these.
   */
  isRedaction?: boolean;
}

/** Which account removed a stream, and when. */
export interface RemovalAudit {
  actor: string;
  atMs: number;
}

export interface SubscribedRemoval {
  removal: StreamRemoval;
  partition: number;
  /** As in SubscribedEvent. */
  cursor: Uint8Array;
  /** The step's next removal comes from the same log entry, which removed several streams. */
  continues?: true;
}

/** One step of a subscription: the new items, the checkpoint after them, and whether it has caught up. */
export interface SubscriptionStep {
  /** Present only on request. They come before the events. */
  removals?: readonly SubscribedRemoval[];
  /** Removals were requested. */
  tellsRemovals?: boolean;
  events: readonly SubscribedEvent[];
  checkpoint: string;
  caughtUp: boolean;
}

export interface RemoveRequest {
  customerId: string;
  /** Undefined: every stream of the customer. */
  aggregateType?: string;
  expectedRevision?: number;
}

export interface RemoveResult {
  removedStreams: number;
  /** Values are removed only with a whole customer. */
  removedValues: number;
  sessionToken: string;
}

export interface ExplainRequest extends FoldedRequest {
  customerId: string;
  /** Field names and indexes, the outermost first. Empty for the whole state. */
  path: readonly string[];
  /** Undefined: now. */
  atRevision?: number;
}

/** The events behind a value: folding only these gives the same value, and each of them is needed. */
export interface Explanation {
  /** JSON in UTF-8. Empty if the state has no value at the path. */
  value: Uint8Array;
  events: readonly RecordedEvent[];
  /** The last revision that was folded. */
  revision: number;
}

export interface ExportRequest {
  /** Exports only this partition. */
  partition?: number;
  /** Exports only this customer, with all aggregates. */
  customerId?: string;
  /** The cursor of the last chunk received. Empty starts at the beginning. */
  after: Uint8Array;
  /** The last hash of the partition in the caller's routing table. After a split, the caller must route again. */
  lastHash?: number;
}

/** A part of an export, of bounded size. */
export interface ExportChunk {
  customers: readonly CustomerHistory[];
  /** Opaque. */
  cursor: Uint8Array;
}

/** The stored data of a customer, or a part of it. */
export interface CustomerHistory extends RemovalGuarded {
  /** Empty if the whole customer was removed. The hash and digest then identify it. */
  customerId: string;
  customerHash: number;
  customerDigest: Uint8Array;
  removals: readonly StreamRemoval[];
  removedAppends: readonly RemovedAppend[];
  /** Stream by stream, as they are stored. */
  events: readonly RecordedEvent[];
  /** The append that must precede the events, or they are refused. Absent or empty: none. */
  afterAppendId?: Uint8Array;
  /** Absent: none. */
  values?: readonly CustomerValue[];
  /** In snapshots: the whole customer was removed, with its values up to this version. Otherwise absent. */
  removedValueVersion?: number;
  /** For streams whose oldest events were not retained. Absent: none. */
  earlierStates?: readonly EarlierState[];
  /** Appends whose retries must still be recognized. An export lists them after the customer's events. */
  knownAppends?: readonly KnownAppend[];
  /** Also store values that were deleted or removed here. */
  revivesValues?: boolean;
  /** For `restore`: afterwards, bring each of the customer's sales to one holder. A restored copy may have moved since. */
  settlesSales?: boolean;
  /** For `restore`: afterwards, lift the customer's suppressions by the removals of its person since this time. */
  undoesRemovalsSinceMs?: number;
  /** For `restore`: the appends among `events` that return after a removal. */
  returningAppends?: readonly ReturningAppend[];
  /** For `restore`: first fail with KEY_TAKEN if another customer has a key of these events. */
  keyCheck?: KeyCheck;
  /** Only lists of removals have this field, so that the redactions can be applied to earlier backups. */
  redactions?: readonly Redaction[];
}

/** Consecutive events of a stream, which are not stored. A last check without events covers the final state. */
export interface KeyCheck {
  aggregateType: string;
  events: readonly RecordedEvent[];
  /** From the result of the stream's previous check. Empty in the first. */
  continuation: string;
}

/** An append that keeps its time, its ids for consumers, and its place in totals. */
export interface ReturningAppend {
  appendId: Uint8Array;
  /** What the append had when it was first stored. */
  originAppendId: Uint8Array;
  originRevision: number;
  /** The ids under which this cluster has removed it. */
  earlierAppendIds: readonly Uint8Array[];
}

/** Recognizes the retry of a write whose events cannot identify it, because it changed values or passed stages. */
export interface KnownAppend {
  appendId: Uint8Array;
  requestDigest: Uint8Array;
  /** The version that the write gave to its values, if it had any. */
  valueVersion: number;
  /** The write had only values, or filters dropped all its events. */
  hasNoEvents: boolean;
}

/** The state that a stream's dropped events led to. */
export interface EarlierState {
  aggregateType: string;
  /** The revision and time of the last dropped event. */
  revision: number;
  recordedAtMs: number;
  stateVersion: number;
  /** JSON in UTF-8. */
  state: Uint8Array;
}

/** An append to a removed stream. It is remembered so that a late retry brings nothing back. */
export interface RemovedAppend {
  appendId: Uint8Array;
  firstRevision: number;
  lastRevision: number;
  requestDigest: Uint8Array;
}

/** What is left of a person's removal after the suppressions of one of its customers were lifted. */
export interface UndoneRemoval {
  /** Linked customers that are still removed. */
  removedIds: string[];
  /** The number of other known customers that are still removed. No restored link leads to them. */
  unnamedCustomers: number;
  /** Customers that have begun anew with one of the identifiers, and are not linked to this one. */
  returnedIds: string[];
  /** False if the removal has not recorded the names and withdrawals that the backup lacks. */
  isRecorded: boolean;
  /** A vendor has asked to delete the customer, and that request is open again. */
  hasDeletionRequest: boolean;
}

/** Counts what became of a restored history. */
export interface RestoreResult {
  /** With `keyCheck`. Absent if no unique index needs the stream. */
  continuation?: string;
  /** With `undoesRemovalsSinceMs`. Absent if there was no such removal, or the cluster cannot lift it. */
  undoneRemoval?: UndoneRemoval;
  /** With `settlesSales`: the sales that cannot move to their holder, or that a person's removal has suppressed. */
  doubtfulSales?: number;
  /** Projections that may count returning appends twice, because their removal has not recorded what was counted. */
  doubtfulProjections?: string[];
  /** Events written by this call. */
  events: number;
  /** Events that were already stored. */
  repeatedEvents: number;
  /** Written events that got later revisions, because other events had taken theirs. */
  movedEvents: number;
  /** Left out, because the customer was removed here. */
  removedEvents: number;
  removals: number;
  values: number;
  /** Values whose name exists here, or existed before. */
  repeatedValues: number;
  /** Left out, because the customer was removed here. */
  removedValues: number;
  sessionToken: string;
}

/** All methods fail with RingfoldError and nothing else. */
export interface CustomerStore {
  append(request: AppendRequest, context: CallContext): Promise<AppendResult>;
  /** @throws REVISION_CONFLICT when a stream or a value is not as expected; then nothing is written */
  write(request: WriteRequest, context: CallContext): Promise<WriteResult>;
  /** Reads values as of one moment. Like `get`, it may answer synchronously. */
  getValues(request: GetValuesRequest, context: CallContext): GetValuesResult | Promise<GetValuesResult>;
  /** Answers synchronously if the state is cached, and with a promise otherwise. */
  get(request: GetRequest, context: CallContext): GetResult | Promise<GetResult>;
  /** Batches of events, each of bounded size. */
  read(request: ReadRequest, context: CallContext): AsyncIterable<ReadBatch>;
  subscribe(request: SubscribeRequest, context: CallContext): AsyncIterable<SubscriptionStep>;
  remove(request: RemoveRequest, context: CallContext): Promise<RemoveResult>;
  /** @throws FOLD_FAILED, MODEL_OUTDATED, REVISION_NOT_REACHED, REQUEST_TOO_LARGE when there are too many events */
  explain(request: ExplainRequest, context: CallContext): Promise<Explanation>;
  /** Exports customers' histories in chunks, in an order that depends only on the customers. */
  export(request: ExportRequest, context: CallContext): AsyncIterable<ExportChunk>;
  /** Stores one customer's history unchanged. It is safe to repeat. */
  restore(history: CustomerHistory, context: CallContext): Promise<RestoreResult>;
}
