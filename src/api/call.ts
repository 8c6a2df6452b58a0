/** What the table of calls says about a call. data-calls.ts and control-calls.ts are the two halves of the table. */
import { type MessageCoding, type Method, method } from '../codec/method.js';
import type { GateState } from '../core/access/authentication-gate.js';
import type { Caller } from '../core/access/caller.js';
import type { CallContext } from '../core/customer-store.js';
import type { Model } from '../core/model/model.js';
import { assert } from '../lib/assert.js';
import type { Reply } from '../lib/async/reply.js';

/** How a call answers. Ports budget their memory by it. */
export type CallKind = UnaryKind | StreamKind;

export type UnaryKind =
  /** The answer is always sent, because the call may have changed something. */
  | 'command'
  /** A read that may answer synchronously. This kind and the next three are refused when memory is short. */
  | 'lookup'
  /**
   * A read of one page, whose request is a `KeysRequest`. The page is built over several turns of the event loop, so
   * the call waits for memory first.
   */
  | 'page'
  /** Any other read that is built over several turns. */
  | 'report'
  /** A call that waits for new data, so the caller's credentials must still be valid when it answers. */
  | 'long_poll';

export type StreamKind =
  /** A stream whose first response is sent without waiting for memory. */
  | 'stream'
  /** A stream of stored data, so even its first response waits for memory. */
  | 'scan'
  /** A scan whose caller may make other calls before it reads on. */
  | 'subscription';

const STREAM_KINDS: readonly CallKind[] = ['stream', 'scan', 'subscription'] satisfies StreamKind[];

export type Answer<Kind extends CallKind, Response> = Kind extends StreamKind
  ? AsyncIterable<Response>
  : Kind extends 'lookup'
    ? Response | Promise<Response>
    : Promise<Response>;

/** Runs a call. It fails with RingfoldError, and may throw before it has returned a promise or a stream. */
export type Handler<Request = unknown, Result = unknown> = (request: Request, context: CallContext) => Result;

/** Starts a call that has a single answer, and needs no promise for it. The answer or the failure goes to `reply`. */
export type Submit<Request = unknown, Response = unknown> = (
  request: Request,
  context: CallContext,
  reply: Reply<Response>,
) => void;

/** The handler of a call that is too frequent for promises. Its `submit` may throw instead of using the reply. */
export interface Submitter<Request = unknown, Response = unknown> {
  readonly submit: Submit<Request, Response>;
}

/** A customer's id, or its hash where the id is not known. */
export type CustomerKey = string | number;

/** The call goes to the customer's owner if this node cannot serve it. */
export interface OwnerRoute<Request> {
  customer(request: Request): CustomerKey;
  /** Whether the request may go to another owner without being tried on this node. Default: no. */
  skipsCopies?(request: Request): boolean;
  /** Decides after which local failures the call may still be forwarded. */
  effect(request: Request): Effect;
  /** If a split has just moved the customer, the call is tried on this node again. */
  readonly followsSplit?: boolean;
}

/** What running a request twice would do: nothing, the same as running it once, or more. */
export type Effect = 'none' | 'idempotent' | 'not_idempotent';

export interface CallMetric<Response> {
  /** The metric's name, which several calls may share. service/call-meters.ts defines the series for each name. */
  readonly name: 'lookups' | 'valueLookups' | 'removes' | 'reads' | 'subscriptions';
  /** The `result` label of a single answer. Default: the metric's first label. */
  result?(response: Response): string;
  /** The events in one response of a stream. */
  eventCount?(response: Response): number;
}

/** The name of a read in the read log, and what was read. */
export type LoggedRead = readonly [name: string, subject: object];

/** What masks and filters may use. */
export interface Access {
  readonly model: Model;
  /** Returns the caller with its rights, or undefined if access control is off. @throws as `Gate.callerOf` */
  callerOf(principal: string): Caller | undefined;
  /** @throws UNAVAILABLE if the read log cannot keep up; the read must then be refused */
  logRead(principal: string, read: LoggedRead): void;
}

/**
 * Wraps the handler `next` with a step that runs after the caller's right is checked. The filter itself is called once,
 * when the dispatcher is built.
 */
export type Filter<Request, Result> = (
  next: Handler<Request, Result>,
  access: Access,
) => Handler<Request, Result>;

/** Throws PERMISSION_DENIED unless the caller may make the request. */
export type Right<Request> = (caller: Caller, request: Request, model: Model) => void;

/** A feature level that a call needs. */
export interface Need<Request> {
  readonly level: number;
  /** Completes the refusal "this cluster cannot … yet". */
  readonly to: string;
  /** Selects the requests that need the level. By default, all of them do. */
  readonly when?: (request: Request) => boolean;
}

interface Rules<Request, Response, Result> {
  /** With `any_node`, the handler runs where the call arrives, and asks other nodes itself if it needs them. */
  readonly route: OwnerRoute<Request> | 'any_node';
  /**
   * Says that a `command` or a `long_poll` may run twice, so that the published gRPC service configuration retries it.
   * Leave it out if a late repeat could undo another caller's decision, such as a redaction or an unlink.
   * The other kinds only read, and are always retried. With `with_append_id`, the node refuses a retry without an id.
   */
  readonly retry?: 'safe' | 'with_append_id' | undefined;
  /** The `command` may write several times, so the refusal of one write does not prove that nothing was done. */
  readonly hasSteps?: boolean;
  /**
   * The first need that the cluster does not meet refuses the call, after the check of its right and before it is routed.
   * A stream cannot have needs. Code that is also reached without a dispatcher, as `RunningNode.admin` is, checks for itself.
   */
  readonly needs?: readonly Need<Request>[];
  /**
   * Whether the answer is folded by the model. Such a call has a `mask`, and its request is a `FoldedRequest`. A node
   * whose model cannot answer passes the call to another node.
   */
  readonly isFolded?: boolean;
  /** The call reads whole partitions. Like a call with an owner, it must pass the engine's `callGate`. */
  readonly readsPartitions?: boolean;
  /** `ringfold status` needs the call, so a node answers it even if its accounts are outdated. */
  readonly isDiagnostic?: boolean;
  /**
   * The right that the caller needs. It is checked while the cluster has accounts. With `any_caller`, valid credentials
   * are enough, and no rule of access applies.
   */
  readonly right: Right<Request> | 'any_caller';
  /** Refuses a large request before it is received, if no request of this caller could succeed. */
  readonly rightToSend?: (caller: Caller) => void;
  /** Selects the requests that need neither a right nor credentials. */
  readonly isExempt?: (request: Request, state: GateState) => boolean;
  /** Turns a request for everything into a request for what the caller may read. */
  readonly narrow?: (caller: Caller, request: Request) => Request;
  /** The line that the read log gets before the call runs. */
  readonly logAs?: (request: Request, context: CallContext) => LoggedRead;
  /**
   * Hides personal fields from masked accounts. A call that returns events or states needs a mask, a right that refuses
   * them, or a `Composite` handler.
   */
  readonly mask?: Filter<Request, Result>;
  /**
   * A step that runs for all callers. It checks rights that depend on the answer, or on single items of the request.
   */
  readonly filter?: Filter<Request, Result>;
  /** The stream stays open until its caller leaves, so it counts as answered at its first response. */
  readonly isEndless?: boolean;
  /** A metric of the store's work, which also counts the inner steps of other calls. Ports count every call without it. */
  readonly metric?: CallMetric<Response>;
  /** The number of the call's field in `ExchangeCall`, if the multiplexed stream carries it. There, a scan has one response. */
  readonly exchangeField?: number;
  /**
   * Estimates the data in a read's answer on the multiplexed stream. Default: a walk through the answer, which is
   * slower.
   */
  readonly answerBytes?: (response: Response) => number;
}

export interface CallDefinition<Kind extends CallKind, Request, Response>
  extends Rules<Request, Response, Answer<Kind, Response>> {
  readonly kind: Kind;
  readonly codec: CallCodec<Request, Response>;
}

interface CallCodec<Request, Response> {
  readonly request: MessageCoding<Request>;
  readonly response: MessageCoding<Response>;
  readonly requestBytesMax?: number;
}

/** A row of the table. It is also a method for grpc-js. */
export interface Call<Kind extends CallKind, Request, Response>
  extends CallDefinition<Kind, Request, Response>,
    Method<Request, Request, Response> {
  /** The method's name in the .proto. Calls between nodes use the same name. */
  readonly methodName: string;
}

/** A call with unknown request and response types, for code that loops over the whole table. */
export type AnyCall = Call<CallKind, unknown, unknown>;

/** Infers a call's types from its kind and its codec, and checks its rules against them. */
export function call<Kind extends CallKind, Request, Response>(
  definition: { kind: Kind; codec: CallCodec<Request, Response> } & NoInfer<
    Rules<Request, Response, Answer<Kind, Response>>
  >,
): CallDefinition<Kind, Request, Response> {
  return definition;
}

/** The route and the right of a call of the control plane. */
export const FOR_OPERATORS = { route: 'any_node', right: (caller: Caller) => caller.needOperate() } as const;

type Table<Definitions> = {
  readonly [Name in keyof Definitions]: Definitions[Name] extends CallDefinition<
    infer Kind,
    infer Request,
    infer Response
  >
    ? Call<Kind, Request, Response>
    : never;
};

/** The calls of one gRPC service. Each key is a method's name in the .proto, with a small first letter. */
export function table<Definitions extends Record<string, { kind: CallKind; right: unknown }>>(
  serviceName: string,
  definitions: Definitions,
): Table<Definitions> {
  const rows = rowsOf(definitions).map(([name, definition]) => {
    const methodName = methodNameOf(name);
    const isStream = STREAM_KINDS.includes(definition.kind);
    assert(!isStream || definition.needs === undefined, 'only calls with a single answer have needs');
    const path = `/${serviceName}/${methodName}`;
    return [name, { ...definition, ...method(path, definition.codec, isStream), methodName }];
  });
  return Object.fromEntries(rows);
}

export function methodNameOf(callName: string): string {
  return callName[0]!.toUpperCase() + callName.slice(1);
}

/** Lists a table for a loop, which treats all requests and answers alike. */
export function rowsOf<Name extends string>(calls: Record<Name, { kind: CallKind }>): [Name, AnyCall][] {
  return Object.entries(calls) as [Name, AnyCall][];
}

/** One function for each call of a table. */
export type HandlersOf<Calls> = {
  readonly [Name in keyof Calls]: Calls[Name] extends Call<infer Kind, infer Request, infer Response>
    ? Handler<Request, Answer<Kind, Response>>
    : never;
};

/** One function for each call of a table that has a single answer. None of them throws. */
export type SubmitsOf<Calls> = {
  readonly [Name in keyof Calls as Calls[Name] extends { kind: UnaryKind }
    ? Name
    : never]: Calls[Name] extends Call<infer _Kind, infer Request, infer Response>
    ? Submit<Request, Response>
    : never;
};
