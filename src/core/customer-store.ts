/**
 * What a node does for its callers, in the words of the domain. The gRPC services and the embedded node both
 * speak to this interface; revisions are plain numbers, data is JSON in UTF-8 bytes.
 */

/** An event as proposed: `data` and `metadata` are bytes of JSON, checked by the node. */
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
  /** `occurredAtMs` came with the append; otherwise it is when the node took the event. */
  isTimeGiven?: boolean;
}

export interface RecordedEvent extends StoredEvent {
  customerId: string;
  aggregateType: string;
  revision: number;
  recordedAtMs: number;
  appendId: Uint8Array;
  /** In exports, of the first event of a stream whose earlier ones were not retained: the state that they led to. */
  stateBefore?: StateBefore;
  /** The account that appended it, or `consumer:NAME`. Absent: access control was off. */
  actor?: string;
  /** An import appended it. */
  isImported?: boolean;
}

export interface StateBefore {
  /** As JSON in UTF-8. */
  state: Uint8Array;
  stateVersion: number;
  /** Of the last event before. */
  recordedAtMs: number;
}

export type ExpectedRevision =
  | { kind: 'any' }
  | { kind: 'no_stream' }
  | { kind: 'stream_exists' }
  | { kind: 'exact'; revision: number };

/** Who calls, until when, and whether the caller has gone. */
export interface CallContext {
  principal: string;
  /** On the node's clock; Infinity for none. */
  deadlineMs: number;
  signal?: AbortSignal;
  /** As `signal.aborted`, for who only looks: a signal costs more to make than many a call. */
  isCancelled?: boolean;
  /** The caller knows the owners itself: what another node owns is refused with NOT_OWNER and not passed on. */
  isForOwner?: boolean;
  /** Absent: the caller has room for any answer. */
  room?: AnswerRoom;
}

/**
 * The memory that a caller has for states and values. Lookups that wait for one read barrier are all answered in one turn
 * of the event loop, before a port sees the first answer, so the store itself has to ask. Both methods throw
 * RESOURCE_EXHAUSTED.
 */
export interface AnswerRoom {
  /** Call it before an answer is made: the work is wasted if the caller was just refused another one. */
  check(): void;
  claim(sizeBytes: number): void;
}

/** What is appended to one stream. */
export interface StreamEvents {
  aggregateType: string;
  expected: ExpectedRevision;
  events: readonly ProposedEvent[];
}

export interface AppendRequest extends StreamEvents {
  customerId: string;
  /** 16 bytes; empty: the node makes one. */
  appendId: Uint8Array;
  /** Marks the events as imported, from feature level 7 on. The mark is not part of the request's digest. */
  isImported?: boolean;
}

export interface AppendResult {
  firstRevision: number;
  lastRevision: number;
  sessionToken: string;
  repeated: boolean;
  /** The stream had no events before. An older node does not tell. */
  beganStream?: boolean;
  /** Events that a stage dropped; undefined for none. If that is all, `firstRevision` is `lastRevision` + 1. */
  filteredEvents?: number;
}

/** One atomic change of a customer: events for its streams, values, or both. */
export interface WriteRequest {
  customerId: string;
  /** As in AppendRequest. */
  appendId: Uint8Array;
  /** Each stream at most once. */
  streams: readonly StreamEvents[];
  /** Each name at most once. */
  values: readonly ValueChange[];
  /** Set only when the write stands for an AppendRequest, which has one stream and no values. */
  isImported?: boolean;
}

/** Puts a value in place of whatever was there, or deletes it. */
export interface ValueChange {
  name: string;
  /** Undefined: delete. */
  value?: Uint8Array;
  /** 0: there must be none. Undefined: whatever is there. */
  expectedVersion?: number;
  /** The value is gone after so long; 0: it stays. */
  ttlMs: number;
}

export interface WriteResult {
  /** One for each stream of the request, in their order. */
  streams: readonly {
    firstRevision: number;
    lastRevision: number;
    beganStream: boolean;
    filteredEvents?: number;
  }[];
  /** Of every value that was put. */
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
  /** When it ends; 0: it stays. */
  expiresAtMs: number;
}

export interface GetValuesResult {
  /** Those that are there, by name. */
  values: readonly CustomerValue[];
  sessionToken: string;
}

export type Consistency = 'linearizable' | 'session' | 'eventual';

export interface GetRequest {
  customerId: string;
  aggregateType: string;
  asOf?: { kind: 'revision'; revision: number } | { kind: 'time'; timeMs: number };
  /** `sessionToken`: of the answer that held the state; empty when it is not known any more. */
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
  /** The last one to be sent, in the direction of reading. */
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
  /** Of the stream when the reading began; undefined when it has no events, or an older node does not tell. */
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
  /** Tell of removed streams as well, whatever `eventTypes` says. */
  removals?: boolean;
}

export interface SubscribedEvent {
  event: RecordedEvent;
  partition: number;
  /** Opaque: this event's place in its partition. */
  cursor: Uint8Array;
}

/** A stream that was removed. */
export interface StreamRemoval {
  /** Empty when only the digest is known any more. */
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
}

/** One step of a subscription: what was new, where that leads to, and whether the past is done with. */
export interface SubscriptionStep {
  /** For those who ask for them; they come before the events. */
  removals?: readonly SubscribedRemoval[];
  /** Removals were asked for, and whoever serves knows of them: an older node does not. */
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
  /** Of a whole customer. */
  removedValues: number;
  sessionToken: string;
}

export interface ExplainRequest {
  customerId: string;
  aggregateType: string;
  /** Members and indexes from the outside in; empty: the whole state. */
  path: readonly string[];
  /** Undefined: now. */
  atRevision?: number;
}

/** The events behind a value: folding only these gives the same one, and each of them is needed for it. */
export interface Explanation {
  /** JSON in UTF-8; empty when the state has nothing there. */
  value: Uint8Array;
  events: readonly RecordedEvent[];
  /** The last one that was folded in. */
  revision: number;
}

export interface ExportRequest {
  /** Only this one. */
  partition?: number;
  /** Only this one, every aggregate of it. */
  customerId?: string;
  /** The cursor of the last piece that came; empty: from the beginning. */
  after: Uint8Array;
  /** Up to which hash the partition is thought to go. Whoever asks has to look again when it was split since. */
  lastHash?: number;
}

/** A part of an export, of bounded size. */
export interface ExportChunk {
  customers: readonly CustomerHistory[];
  /** Opaque. */
  cursor: Uint8Array;
}

/** What is stored of a customer, or a part of that. */
export interface CustomerHistory {
  /** Empty when all of the customer was removed: then hash and digest name it. */
  customerId: string;
  customerHash: number;
  customerDigest: Uint8Array;
  removals: readonly StreamRemoval[];
  removedAppends: readonly RemovedAppend[];
  /** Stream by stream, as they are stored. */
  events: readonly RecordedEvent[];
  /** The append before the events, without which they are refused. Absent or empty: none. */
  afterAppendId?: Uint8Array;
  /** Absent: none. */
  values?: readonly CustomerValue[];
  /** In snapshots: the customer was removed, with the values up to this version. Absent: it was not, as a whole. */
  removedValueVersion?: number;
  /** Of streams whose oldest events were not retained. Absent: none. */
  earlierStates?: readonly EarlierState[];
  /** They follow the customer's events. Absent: none. */
  knownAppends?: readonly KnownAppend[];
  /** Also store values that were deleted or removed here. From feature level 7 on. */
  revivesValues?: boolean;
}

/** What answers a retry of a write, where its events cannot: the write changed values, or passed stages. */
export interface KnownAppend {
  appendId: Uint8Array;
  requestDigest: Uint8Array;
  /** The version that it gave to its values, if it had any. */
  valueVersion: number;
  /** It had only values, or filters dropped all its events. */
  hasNoEvents: boolean;
}

/** What the events of a stream led to that were not retained. */
export interface EarlierState {
  aggregateType: string;
  /** Of the last one of them, like the time. */
  revision: number;
  recordedAtMs: number;
  stateVersion: number;
  /** JSON in UTF-8. */
  state: Uint8Array;
}

/** An append to a stream that was removed: remembered, so that a late repeat brings nothing back. */
export interface RemovedAppend {
  appendId: Uint8Array;
  firstRevision: number;
  lastRevision: number;
  requestDigest: Uint8Array;
}

/** What became of a history that was restored, in events. */
export interface RestoreResult {
  /** Written now. */
  events: number;
  /** There before. */
  repeatedEvents: number;
  /** Of those written: others were in their place, so that they have later revisions. */
  movedEvents: number;
  /** Left out, because the customer was removed here. */
  removedEvents: number;
  removals: number;
  values: number;
  /** There was one of the name, or had been. */
  repeatedValues: number;
  /** Left out, because the customer was removed here. */
  removedValues: number;
  sessionToken: string;
}

/** All methods fail with RingfoldError and nothing else. */
export interface CustomerStore {
  append(request: AppendRequest, context: CallContext): Promise<AppendResult>;
  /** @throws REVISION_CONFLICT when a stream or a value is not as expected: then nothing is done */
  write(request: WriteRequest, context: CallContext): Promise<WriteResult>;
  /** As they were at one moment. Answers at once or later, as `get`. */
  getValues(request: GetValuesRequest, context: CallContext): GetValuesResult | Promise<GetValuesResult>;
  /** Answers at once when the state is cached, else later: `await` serves both. */
  get(request: GetRequest, context: CallContext): GetResult | Promise<GetResult>;
  /** Batches of events, each of bounded size. */
  read(request: ReadRequest, context: CallContext): AsyncIterable<ReadBatch>;
  subscribe(request: SubscribeRequest, context: CallContext): AsyncIterable<SubscriptionStep>;
  remove(request: RemoveRequest, context: CallContext): Promise<RemoveResult>;
  /** @throws FOLD_FAILED, MODEL_OUTDATED, REVISION_NOT_REACHED, REQUEST_TOO_LARGE when there are too many events */
  explain(request: ExplainRequest, context: CallContext): Promise<Explanation>;
  /** In an order that depends on the customers alone. */
  export(request: ExportRequest, context: CallContext): AsyncIterable<ExportChunk>;
  /** One customer's history, kept as it is. May be repeated. */
  restore(history: CustomerHistory, context: CallContext): Promise<RestoreResult>;
}
