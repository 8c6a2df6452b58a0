import {
  type Access,
  type AnyCall,
  type Call,
  type Handler,
  rowsOf,
  type Submit,
  type SubmitsOf,
  type Submitter,
} from '../api/call.js';
import { CALLS, type CallName, type Calls, type Composite } from '../api/calls.js';
import type { Gate } from '../core/access/authentication-gate.js';
import type { Model } from '../core/model/model.js';
import { failedStepError } from '../core/write-outcome.js';
import { ReturnedReply, relay } from '../lib/async/reply.js';
import type { ClusterTime } from '../ports/cluster-time.js';
import type { CallGate, Catalog } from '../ports/engine.js';
import type { ReadLog } from '../ports/read-log.js';
import type { AppendMeters } from './append-meters.js';
import type { CallMeters } from './call-meters.js';
import type { Fallback, Router } from './routing/router.js';

/** What runs each call on this node. A call that answers with a promise may have a `Submitter` or a `Composite`. */
export type Handlers = {
  readonly [Name in CallName]:
    | Calls[Name]
    | (Calls[Name] extends Handler<infer Request, Promise<infer Response>>
        ? Submitter<Request, Response> | Composite<Request, Response>
        : never);
};

export interface AccessControl {
  readonly gate: Gate;
  readonly model: Model;
  /** Undefined if reads are not logged. */
  readonly readLog: ReadLog | undefined;
}

type Levels = Pick<Catalog, 'featureLevel' | 'requireLevel'>;

/** The steps before a handler, in their order. An undefined step is skipped. */
export interface Steps {
  readonly access: AccessControl | undefined;
  readonly meters: CallMeters | undefined;
  readonly appendMeters?: AppendMeters;
  /** Knows the cluster's feature level, for the `needs` of calls. */
  readonly catalog: Levels | undefined;
  /** Holds calls back while a starting node compares its clock with those of the others. */
  readonly clock?: ClusterTime;
  /** Holds calls back until the cluster has admitted the node's model. */
  readonly admission?: CallGate;
  readonly router: Pick<Router, 'route' | 'routeStream'> | undefined;
  readonly fallback?: Fallback;
}

/**
 * Authorizes, meters, routes and runs calls as the table says. It builds one chain of functions for each call at the
 * start, so a call looks nothing up. The steps pass a single answer on through replies, so they add no promise, and an
 * answer that its handler gives synchronously stays synchronous.
 */
export class Dispatcher {
  /** One function for each call. It may throw synchronously, before it returns a promise or a stream. */
  readonly calls: Calls;
  /** The calls with a single answer, which they pass to a `Reply`. For ports that take many calls at once. */
  readonly submit: SubmitsOf<typeof CALLS>;

  constructor(handlers: Handlers, steps: Steps) {
    const { access, meters, appendMeters, catalog, clock, admission, router, fallback } = steps;
    const submits = forEachCall(SINGLE_ANSWERS, (name, call) => {
      const local = this.#localSubmitOf(handlers[name] as Handler | Submitter | Composite);
      const routed = inSteps(call, router?.route(call, local, fallback) ?? local);
      const supported = withNeeds(call, catalog, afterStart(call, clock, admission, routed));
      const counted =
        ((name === 'append' || name === 'write') && appendMeters?.meter(supported)) || supported;
      return meters?.meter(call, counted) ?? counted;
    });
    const unchecked = forEachCall(ROWS, (name, call) => {
      if (!call.responseStream) return handlerOf(submits[name]);
      const local = handlers[name] as Handler;
      const routed = router?.routeStream(call, local) ?? local;
      const admitted = streamAfterAdmission(admission, routed);
      return meters?.meterStream(call, admitted) ?? admitted;
    });
    if (access === undefined) {
      this.calls = unchecked as Calls;
      this.submit = submits;
      return;
    }
    const paths = forEachCall(ROWS, (name, call) => pathsOf(call, unchecked[name], access));
    this.calls = forEachCall(ROWS, (name, call) => authorized(call, access, paths[name])) as Calls;
    this.submit = forEachCall(SINGLE_ANSWERS, (name, call) => {
      const { plain, filtered, masked } = paths[name];
      // Only a filter or a mask needs the answer as a value or a promise.
      const direct = (path: Handler) => (path === plain ? submits[name] : submitOf(path));
      return catching(
        authorized(call, access, {
          plain: direct(plain),
          filtered: direct(filtered),
          masked: direct(masked),
        }),
      );
    });
  }

  #localSubmitOf(handler: Handler | Submitter | Composite): Submit {
    if (typeof handler === 'function') return submitOf(handler);
    if ('submit' in handler) return catching(handler.submit);
    return submitOf((request, context) => handler.compose(this.calls, request, context));
  }
}

const ROWS = rowsOf(CALLS);
const SINGLE_ANSWERS = ROWS.filter(([, call]) => !call.responseStream);

function forEachCall<Value>(
  rows: typeof ROWS,
  make: (name: CallName, call: AnyCall) => Value,
): Record<CallName, Value> {
  return Object.fromEntries(rows.map(([name, call]) => [name, make(name, call)])) as Record<CallName, Value>;
}

/** Routes a call that is not in the table. */
export function routedHandler<Request, Response>(
  call: Call<'lookup', Request, Response>,
  local: Handler<Request, Response | Promise<Response>>,
  router: Router,
): Handler<Request, Response | Promise<Response>> {
  return handlerOf(router.route(call as AnyCall, submitOf(local as Handler))) as Handler<Request, Response>;
}

/**
 * Makes a call wait for the admission of the node's model, and one that may date something also for the check of its
 * clock. `ringfold status` waits for neither.
 */
function afterStart(
  { route, isDiagnostic }: AnyCall,
  clock: ClusterTime | undefined,
  admission: CallGate | undefined,
  next: Submit,
): Submit {
  if (clock === undefined || isDiagnostic) return next;
  const later = catching(next);
  const checked: Submit = (request, context, reply) => {
    if (admission?.isOpen === false)
      admission.pass().then(
        () => catching(checked)(request, context, reply),
        (error) => reply.reject(error),
      );
    else if (!clock.isStarting || (route !== 'any_node' && route.effect(request) === 'none'))
      next(request, context, reply);
    else clock.afterStart(() => later(request, context, reply));
  };
  return checked;
}

function inSteps({ hasSteps }: AnyCall, next: Submit): Submit {
  if (!hasSteps) return next;
  return (request, context, reply) =>
    next(request, context, {
      resolve: (response) => reply.resolve(response),
      reject: (failure) => reply.reject(failedStepError(failure)),
    });
}

function streamAfterAdmission(admission: CallGate | undefined, next: Handler): Handler {
  if (admission === undefined) return next;
  const later: Handler = async function* (request, context) {
    await admission.pass();
    yield* next(request, context) as AsyncIterable<unknown>;
  };
  return (request, context) => (admission.isOpen ? next : later)(request, context);
}

/** Refuses a call whose feature level the cluster lacks. On an upgraded cluster, it adds no promise. */
function withNeeds({ needs }: AnyCall, catalog: Levels | undefined, next: Submit): Submit {
  if (needs === undefined || catalog === undefined) return next;
  const run = handlerOf(next);
  const confirmAndRun = submitOf(async (request, context) => {
    // This node may only have missed the upgrade, so the catalog asks the cluster before it refuses.
    for (const { level, to, when } of needs)
      if (when?.(request) ?? true) await catalog.requireLevel(level, to);
    return await run(request, context);
  });
  const levelMax = Math.max(...needs.map(({ level }) => level));
  const hasNeed = (request: unknown) => needs.some(({ when }) => when?.(request) ?? true);
  return (request, context, reply) =>
    (catalog.featureLevel >= levelMax || !hasNeed(request) ? next : confirmAndRun)(request, context, reply);
}

function handlerOf(submit: Submit): Handler {
  return (request, context) => {
    context.place?.recordStep();
    const reply = new ReturnedReply();
    submit(request, context, reply);
    return reply.take();
  };
}

function submitOf(handler: Handler): Submit {
  return (request, context, reply) => {
    let answer: unknown;
    try {
      answer = handler(request, context);
    } catch (thrown) {
      reply.reject(thrown);
      return;
    }
    relay(answer, reply);
  };
}

function catching(submit: Submit): Submit {
  return (request, context, reply) => {
    try {
      submit(request, context, reply);
    } catch (thrown) {
      reply.reject(thrown);
    }
  };
}

/** Where a call goes after the check of its right: that depends on the caller. */
interface Paths<Next> {
  readonly plain: Next;
  readonly filtered: Next;
  readonly masked: Next;
}

function pathsOf(
  { filter, mask }: AnyCall,
  plain: Handler,
  { gate, model, readLog }: AccessControl,
): Paths<Handler> {
  const access: Access = {
    model,
    callerOf: (principal) => gate.callerOf(principal),
    logRead: (principal, read) => readLog?.add(principal, ...read),
  };
  const filtered = (filter?.(plain as never, access) ?? plain) as Handler;
  return { plain, filtered, masked: (mask?.(filtered as never, access) ?? filtered) as Handler };
}

/** Wraps a call in its access check. The returned function throws if the caller lacks the right. */
function authorized<Next extends Submit>(
  { right, isExempt, isDiagnostic, narrow, logAs }: AnyCall,
  { gate, model, readLog }: AccessControl,
  { plain, filtered, masked }: Paths<Next>,
): Next {
  if (right === 'any_caller') return plain;
  const checked: Submit = (asked, context, reply) => {
    if (!isDiagnostic) gate.checkCurrent?.();
    if (isExempt?.(asked, gate)) return plain(asked, context, reply);
    const caller = gate.callerOf(context.principal);
    let request = asked;
    if (caller !== undefined) {
      right(caller, asked, model);
      if (narrow !== undefined) request = narrow(caller, asked);
    }
    if (readLog !== undefined && logAs !== undefined)
      readLog.add(context.principal, ...logAs(request, context));
    return (caller?.rights.masked ? masked : filtered)(request, context, reply);
  };
  return checked as Next;
}
