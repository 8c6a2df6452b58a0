/**
 * Routing takes a call to a node that can answer it. The `effect` in the table of calls decides after which local
 * failures the call may still be forwarded: a write that is not idempotent goes on only if it has provably done nothing
 * here. The receiver of a forwarded call does not route it again, so there are no loops. While the nodes' models
 * differ, model-fallback.ts decides whose model answers a read.
 *
 * Calls that start in one turn of the event loop share a packet. The lookups among them also share one call for each
 * owner and principal (lookup-runs.ts). Writes stay separate calls, in their order.
 */
import type { AnyCall, CustomerKey, Effect, Handler, OwnerRoute, Submit } from '../../api/call.js';
import { DATA_CALLS } from '../../api/data-calls.js';
import type { CallContext, FoldedRequest, GetRequest } from '../../core/customer-store.js';
import { type ErrorCode, RingfoldError } from '../../core/errors.js';
import { customerHash } from '../../core/hash.js';
import { WriteAttempts } from '../../core/write-outcome.js';
import { promised, type Reply, relay } from '../../lib/async/reply.js';
import { ChurningMap } from '../../lib/collections/churning-map.js';
import type { LocalPartitions } from '../../partition/local-partitions.js';
import { isBeingRestored } from '../../partition/restore/restore-status.js';
import { hasMovedOn } from '../../partition/split/moved-customer-error.js';
import type { Engine, NodeCallOptions } from '../../ports/engine.js';
import { damagedCopyError } from '../damaged-copy.js';
import { type ForwardedCall, forwardCall, forwardStream } from './forwarding.js';
import { hasRuns, type LookupRuns } from './lookup-runs.js';
import type { OwnerWatch } from './owner-watch.js';
import { Routes } from './routes.js';
import { type CustomerRequest, isWellFormed } from './well-formed.js';

/** The local failures after which a call goes to the owner. */
const FORWARDED_AFTER: Record<Effect, ReadonlySet<ErrorCode>> = {
  // Only this refusal proves that nothing was done here.
  not_idempotent: new Set(['NOT_OWNER']),
  // Damage or a full disk can be found while an entry is written, so the write may have taken effect.
  idempotent: new Set(['NOT_OWNER', 'STORAGE_DAMAGED', 'STORAGE_FULL']),
  // A copy that lags, is damaged, knows no owner or has an older model says nothing about the owner's copy.
  none: new Set([
    'NOT_OWNER',
    'STORAGE_DAMAGED',
    'STORAGE_FAILED',
    'STORAGE_FULL',
    'UNAVAILABLE',
    'MODEL_OUTDATED',
  ]),
};

/** Stands for the refusal of a copy that was not asked. It is made once, because an error costs more than a lookup. */
const NOT_TRIED = new RingfoldError('NOT_OWNER', "another node owns the customer's partition");

/** A folded call that this node has not answered from its own copy. */
export interface FailedCall {
  readonly call: AnyCall;
  readonly request: FoldedRequest;
  readonly context: CallContext;
  readonly failure: unknown;
  /** @throws `failure` if there is no owner to ask */
  askOwner(): Promise<unknown>;
}

/** Decides which node's model answers a `FailedCall`. */
export interface Fallback {
  recover(failed: FailedCall): Promise<unknown>;
  /** Whether `recover` may replace an answer that the owner has given. */
  checksAnswerTo(request: FoldedRequest): boolean;
}

type RouterEngine = Pick<Engine, 'nodeId' | 'ownership' | 'peers' | 'catalog' | 'callGate'>;

/**
 * Sends a call straight to another node if only that owner can serve it. Other calls are tried on this node, and go to
 * the owner if that fails.
 */
export class Router {
  forwardedCount = 0;
  private readonly engine: RouterEngine;
  private readonly routes: Routes;
  private readonly partitions: Pick<LocalPartitions, 'ofCustomer'>;
  private readonly ownerWatch: OwnerWatch;
  readonly #runs: LookupRuns;
  /** Counts each customer's writes that are being tried here. They may yet be forwarded, and no later write may overtake them. */
  readonly #triedWrites = new ChurningMap<CustomerKey, number>();

  constructor(
    engine: RouterEngine,
    partitions: Pick<LocalPartitions, 'ofCustomer'>,
    ownerWatch: OwnerWatch,
    runs: LookupRuns,
  ) {
    this.engine = engine;
    this.routes = new Routes(engine);
    this.partitions = partitions;
    this.ownerWatch = ownerWatch;
    this.#runs = runs;
  }

  /** Adds the call's route to its local handler. */
  route(call: AnyCall, local: Submit, fallback?: Fallback): Submit {
    const { route } = call;
    if (route === 'any_node' && !call.isFolded) return call.readsPartitions ? this.gated(local) : local;
    const routed: Submit = (request, context, reply) => {
      const recovering = new RoutedReply(recover, request, context, reply);
      if (route === 'any_node' || context.isForOwner) local(request, context, recovering);
      else if (this.#directOwner(route, request) !== undefined) recovering.reject(NOT_TRIED);
      else if (route.effect(request) === 'none') local(request, context, recovering);
      else local(request, context, this.#counted(route.customer(request), recovering));
    };
    const askOwner: Recover = async (failure, request, context) => {
      if (route === 'any_node') throw failure;
      const customer = route.customer(request);
      if (route.followsSplit && hasMovedOn(failure) && (await this.#isPlacedAfterSplit(customer)))
        return await promised((reply) => routed(request, context, reply));
      try {
        const owner = this.ownerAfter(failure, customer, route.effect(request), context);
        return await this.ownerWatch.answer(owner, customer, context, (watched) =>
          forwardCall(this.engine.peers, owner, call, request, watched),
        );
      } catch (error) {
        const last = await this.engine.catalog.confirmRefusal(this.reported(error, customer));
        if (route.effect(request) === 'none' || error === failure) throw last;
        const attempts = new WriteAttempts();
        attempts.failed(failure);
        throw attempts.finalError(last);
      }
    };
    const recover: Recover =
      fallback === undefined || !call.isFolded
        ? askOwner
        : (failure, request, context) =>
            fallback.recover({
              call,
              request: request as FoldedRequest,
              context,
              failure,
              askOwner: () => askOwner(failure, request, context),
            });
    if (route === 'any_node' || call.methodName === DATA_CALLS.restore.methodName) return routed;
    if (!hasRuns(call)) return this.gated(routed);
    const inRun = this.#inRun(call, routed, fallback);
    return this.gated((request, context, reply) => {
      const owner = context.isForOwner ? undefined : this.#directOwner(route, request);
      if (owner === undefined) local(request, context, new RoutedReply(recover, request, context, reply));
      else inRun(owner, request as GetRequest, context, reply);
    });
  }

  /** Makes a call pass the engine's gate. A restore does not, because it is meant for a new cluster. */
  gated(next: Submit): Submit {
    const { callGate } = this.engine;
    if (callGate === undefined) return next;
    return (request, context, reply) => {
      if (callGate.isOpen) return next(request, context, reply);
      relay(
        callGate.pass().then(() => promised((passed) => next(request, context, passed))),
        reply,
      );
    };
  }

  /** Forwards a lookup together with others. @param alone routes it as a call of its own */
  #inRun(call: AnyCall, alone: Submit, fallback: Fallback | undefined) {
    return (owner: string, request: GetRequest, context: CallContext, reply: Reply<unknown>) => {
      const settle = (result: unknown) => {
        if (result === undefined) return alone(request, context, reply);
        this.forwardedCount++;
        if (!fallback?.checksAnswerTo(request)) return reply.resolve(result);
        relay(
          fallback.recover({ call, request, context, failure: NOT_TRIED, askOwner: async () => result }),
          reply,
        );
      };
      // Send a lookup of a past state alone. A batch repeats slow lookups, and past states are not cached, so it would
      // be folded twice.
      if (request.asOf !== undefined) alone(request, context, reply);
      else this.#runs.add(owner, { call, request, context, settle });
    };
  }

  /** As `route`, for a call that answers with a stream. */
  routeStream(call: AnyCall, local: Handler): Handler {
    const { route } = call;
    if (route === 'any_node') return call.readsPartitions ? this.#gatedStream(local) : local;
    return this.#gatedStream((request, context) =>
      this.stream(
        call,
        {
          [Symbol.asyncIterator]: () => {
            if (!context.isForOwner && this.#directOwner(route, request) !== undefined) throw NOT_TRIED;
            return (local(request, context) as AsyncIterable<unknown>)[Symbol.asyncIterator]();
          },
        },
        route.customer(request),
        request,
        context,
      ),
    );
  }

  #gatedStream(next: Handler): Handler {
    const { callGate } = this.engine;
    if (callGate === undefined) return next;
    const afterGate: Handler = async function* (request, context) {
      await callGate.pass();
      yield* next(request, context) as AsyncIterable<unknown>;
    };
    return (request, context) => (callGate.isOpen ? next : afterGate)(request, context);
  }

  /** Yields the local responses, or else the owner's. After the first response, no other node can continue the stream. */
  async *stream<Request, Response>(
    call: ForwardedCall<Request, Response>,
    local: AsyncIterable<Response>,
    customer: CustomerKey,
    request: Request,
    context: CallContext,
  ): AsyncIterable<Response> {
    let hasBegun = false;
    try {
      for await (const response of local) {
        hasBegun = true;
        yield response;
      }
    } catch (error) {
      if (hasBegun) throw this.reported(error, customer);
      const owner = this.ownerAfter(error, customer, 'none', context);
      const open = (watched: NodeCallOptions) =>
        forwardStream(this.engine.peers, owner, call, request, watched);
      try {
        yield* this.ownerWatch.items(owner, customer, context, open);
      } catch (later) {
        throw this.reported(later, customer);
      }
    }
  }

  /** Returns the node to ask without trying this one first, if any. */
  #directOwner(route: OwnerRoute<unknown>, request: unknown): string | undefined {
    const customer = route.customer(request);
    if (!route.skipsCopies?.(request) || typeof customer !== 'string') return undefined;
    const { ownership, nodeId } = this.engine;
    const partition = this.routes.partitionOf(customer);
    const owner = ownership.ownerOf(partition);
    if (owner === nodeId || ownership.owns(partition) || !isWellFormed(request as CustomerRequest))
      return undefined;
    return route.effect(request) === 'none' || !this.#triedWrites.has(customer) ? owner : undefined;
  }

  #counted(customer: CustomerKey, reply: Reply<unknown>): Reply<unknown> {
    this.#countTried(customer, 1);
    return {
      resolve: (response) => {
        this.#countTried(customer, -1);
        reply.resolve(response);
      },
      reject: (failure) => {
        this.#countTried(customer, -1);
        reply.reject(failure);
      },
    };
  }

  #countTried(customer: CustomerKey, change: number): void {
    const count = (this.#triedWrites.get(customer) ?? 0) + change;
    if (count === 0) this.#triedWrites.delete(customer);
    else this.#triedWrites.set(customer, count);
  }

  /**
   * Waits for the new partition of a split, which may have ended long before a slow call fails. Returns false if the
   * map still leads to the partition that the customer has left.
   */
  async #isPlacedAfterSplit(customer: CustomerKey): Promise<boolean> {
    if (typeof customer !== 'string') return false;
    await this.partitions.ofCustomer(customer)?.splitting.opened;
    return this.partitions.ofCustomer(customer)?.keys.has(customerHash('', customer)) ?? true;
  }

  /** Returns the node to ask after a local failure. @throws that failure if no other node can help */
  private ownerAfter(thrown: unknown, customer: CustomerKey, effect: Effect, context: CallContext): string {
    const error = RingfoldError.from(thrown);
    // A client that knows the owners can act on NOT_OWNER itself. It cannot work around a faulty copy here.
    const isForClient = context.isForOwner === true && error.code === 'NOT_OWNER';
    // The copy here may only lag behind the end of a restore.
    const mayHelp = FORWARDED_AFTER[effect].has(error.code) || isBeingRestored(error);
    const owner = mayHelp && !isForClient ? this.routes.ownerOf(customer) : undefined;
    if (owner === undefined) throw this.reported(error, customer);
    this.forwardedCount++;
    return owner;
  }

  private reported(thrown: unknown, customer: CustomerKey): RingfoldError {
    return damagedCopyError(thrown, () =>
      this.engine.ownership.hasOtherCopies(this.routes.partitionOf(customer)),
    );
  }
}

/** Gets the answer in another way after a local failure. */
type Recover = (failure: unknown, request: unknown, context: CallContext) => Promise<unknown>;

class RoutedReply implements Reply<unknown> {
  private readonly recover: Recover;
  private readonly request: unknown;
  private readonly context: CallContext;
  private readonly reply: Reply<unknown>;

  constructor(recover: Recover, request: unknown, context: CallContext, reply: Reply<unknown>) {
    this.recover = recover;
    this.request = request;
    this.context = context;
    this.reply = reply;
  }

  resolve(response: unknown): void {
    this.reply.resolve(response);
  }

  reject(failure: unknown): void {
    relay(this.recover(failure, this.request, this.context), this.reply);
  }
}
