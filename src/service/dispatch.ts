import { type Access, type AnyCall, type Handler, rowsOf } from '../api/call.js';
import { CALLS, type CallName, type Calls } from '../api/calls.js';
import type { Gate } from '../core/access/gate.js';
import type { CallContext } from '../core/customer-store.js';
import type { Model } from '../core/model/model.js';
import type { ReadLog } from '../ports/read-log.js';
import type { CallMeters } from './call-meters.js';
import type { Router } from './routing/router.js';

/** What runs each call on this node. A call that answers with a promise may have a `ListHandler`. */
export type Handlers = {
  readonly [Name in CallName]:
    | Calls[Name]
    | (Calls[Name] extends Handler<infer Request, Promise<infer Response>>
        ? ListHandler<Request, Response>
        : never);
};

/** Gets consecutive calls of one frame together, after each has been authorized. A call outside a frame comes alone. */
export interface ListHandler<Request = unknown, Response = unknown> {
  /** Must settle every call. If it throws, the calls that it has not settled yet fail with that error. */
  runAll(calls: readonly ListedCall<Request, Response>[]): void;
}

export interface ListedCall<Request = unknown, Response = unknown> {
  readonly request: Request;
  readonly context: CallContext;
  resolve(response: Response): void;
  reject(error: unknown): void;
}

export interface AccessControl {
  readonly gate: Gate;
  readonly model: Model;
  /** Undefined: reads leave no trace. */
  readonly readLog: ReadLog | undefined;
}

/** The steps before a handler, in their order. An undefined step is skipped. */
export interface Steps {
  readonly access: AccessControl | undefined;
  readonly meters: CallMeters | undefined;
  readonly router: Router | undefined;
}

/**
 * Authorizes, meters, routes and runs calls as the table says. It builds one chain of functions for each call at the
 * start, so a call looks nothing up, and an answer that its handler gives synchronously stays synchronous.
 */
export class Dispatcher {
  /** Each of them may throw before it has returned a promise or a stream. */
  readonly calls: Calls;
  private isInFrame = false;
  private list:
    | { readonly name: CallName; readonly handler: ListHandler; readonly calls: ListedCall[] }
    | undefined;

  constructor(handlers: Handlers, { access, meters, router }: Steps) {
    const unchecked = forEachCall((name, call) => {
      const handler = handlers[name] as Handler | ListHandler;
      const run = typeof handler === 'function' ? handler : this.listing(name, handler);
      const routed = router?.route(call, run) ?? run;
      return meters?.meter(call, routed) ?? routed;
    });
    this.calls =
      access === undefined
        ? unchecked
        : forEachCall((name, call) => authorized(call, unchecked[name] as Handler, access, unchecked));
  }

  /**
   * Starts the calls of a frame in their order. Consecutive calls of one kind reach a list handler together, and
   * before the next call starts.
   * @param start makes one call through `calls`, and takes its answer
   */
  dispatchAll<Call extends { readonly kind: string }>(
    frame: readonly Call[],
    start: (call: Call) => void,
  ): void {
    this.isInFrame = true;
    try {
      for (const call of frame) {
        if (this.list !== undefined && this.list.name !== call.kind) this.runList();
        start(call);
      }
    } finally {
      this.isInFrame = false;
      this.runList();
    }
  }

  private listing(name: CallName, handler: ListHandler): Handler {
    return (request, context) =>
      new Promise((resolve, reject) => {
        if (this.list?.name !== name) this.runList();
        this.list ??= { name, handler, calls: [] };
        this.list.calls.push({ request, context, resolve, reject });
        if (!this.isInFrame) this.runList();
      });
  }

  private runList(): void {
    const { list } = this;
    if (list === undefined) return;
    this.list = undefined;
    try {
      list.handler.runAll(list.calls);
    } catch (thrown) {
      for (const { reject } of list.calls) reject(thrown);
    }
  }
}

function forEachCall(handlerOf: (name: CallName, call: AnyCall) => Handler): Calls {
  return Object.fromEntries(rowsOf(CALLS).map(([name, call]) => [name, handlerOf(name, call)])) as Calls;
}

function authorized(
  call: AnyCall,
  next: Handler,
  { gate, model, readLog }: AccessControl,
  unchecked: Calls,
): Handler {
  const { right, isExempt, narrow, logAs } = call;
  if (right === 'any_caller') return next;
  const access: Access = {
    model,
    get: unchecked.get,
    callerOf: (principal) => gate.callerOf(principal),
    logRead: (principal, read) => readLog?.add(principal, ...read),
  };
  const filtered = (call.filter?.(next as never, access) ?? next) as Handler;
  const masked = (call.mask?.(filtered as never, access) ?? filtered) as Handler;
  return (asked, context) => {
    if (isExempt?.(asked, gate)) return next(asked, context);
    const caller = gate.callerOf(context.principal);
    let request = asked;
    if (caller !== undefined) {
      right(caller, asked, model);
      if (narrow !== undefined) request = narrow(caller, asked);
    }
    if (readLog !== undefined && logAs !== undefined)
      readLog.add(context.principal, ...logAs(request, context));
    return caller?.rights.masked ? masked(request, context) : filtered(request, context);
  };
}
