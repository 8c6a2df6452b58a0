import type { AnyCall, CustomerKey, Effect, Handler, Submit } from '../../api/call.js';
import type { CallContext } from '../../core/customer-store.js';
import { type ErrorCode, RingfoldError } from '../../core/errors.js';
import { promised, type Reply, relay } from '../../lib/reply.js';
import type { LocalPartitions } from '../../partition/local-partitions.js';
import { isBeingRestored } from '../../partition/restore/restoration.js';
import { hasMovedOn } from '../../partition/split/moved-on.js';
import type { Engine } from '../../ports/engine.js';
import { damagedCopyError } from '../damaged-copy.js';
import { type ForwardedCall, forwardCall, forwardStream } from './forwarding.js';
import type { OwnerWatch } from './owner-watch.js';
import { Routes } from './routes.js';

/** The local failures after which a call goes to the owner. */
const FORWARDED_AFTER: Record<Effect, ReadonlySet<ErrorCode>> = {
  // Only this refusal proves that nothing was done here.
  not_idempotent: new Set(['NOT_OWNER']),
  // Damage or a full disk can be found while an entry is written, so the write may have taken effect.
  idempotent: new Set(['NOT_OWNER', 'STORAGE_DAMAGED', 'STORAGE_FULL']),
  // A copy that lags, is damaged or knows no owner says nothing about the owner's copy.
  none: new Set(['NOT_OWNER', 'STORAGE_DAMAGED', 'STORAGE_FAILED', 'STORAGE_FULL', 'UNAVAILABLE']),
};

type RouterEngine = Pick<Engine, 'nodeId' | 'ownership' | 'peers' | 'catalog'>;

/** Tries each call on this node first, and forwards it to the customer's owner if this node cannot serve it. */
export class Router {
  forwardedCount = 0;
  private readonly engine: RouterEngine;
  private readonly routes: Routes;
  private readonly partitions: Pick<LocalPartitions, 'ofCustomer'>;
  private readonly ownerWatch: OwnerWatch;

  constructor(engine: RouterEngine, partitions: Pick<LocalPartitions, 'ofCustomer'>, ownerWatch: OwnerWatch) {
    this.engine = engine;
    this.routes = new Routes(engine);
    this.partitions = partitions;
    this.ownerWatch = ownerWatch;
  }

  /** Adds the call's route to its local handler. */
  route(call: AnyCall, local: Submit): Submit {
    const { route } = call;
    if (route === 'any_node') return local;
    const routed: Submit = (request, context, reply) =>
      local(request, context, new RoutedReply(recover, request, context, reply));
    const recover: Recover = async (failure, request, context) => {
      const customer = route.customer(request);
      if (route.followsSplit && hasMovedOn(failure) && (await this.hasMoved(customer)))
        return await promised((reply) => routed(request, context, reply));
      try {
        const owner = this.ownerAfter(failure, customer, route.effect(request), context);
        return await this.ownerWatch.answer(owner, customer, context, (watched) =>
          forwardCall(this.engine.peers, owner, call, request, watched),
        );
      } catch (error) {
        throw await this.engine.catalog.confirmRefusal(this.reported(error, customer));
      }
    };
    return routed;
  }

  /** As `route`, for a call that answers with a stream. */
  routeStream(call: AnyCall, local: Handler): Handler {
    const { route } = call;
    if (route === 'any_node') return local;
    return (request, context) =>
      this.stream(
        call,
        local(request, context) as AsyncIterable<unknown>,
        route.customer(request),
        request,
        context,
      );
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
      const open = (watched: CallContext) => forwardStream(this.engine.peers, owner, call, request, watched);
      try {
        yield* this.ownerWatch.items(owner, customer, context, open);
      } catch (later) {
        throw this.reported(later, customer);
      }
    }
  }

  /** Waits for the new partition of a split. False: the customer is still in the same partition. */
  private async hasMoved(customer: CustomerKey): Promise<boolean> {
    if (typeof customer !== 'string') return false;
    const partition = this.partitions.ofCustomer(customer);
    await partition?.splitting.opened;
    return this.partitions.ofCustomer(customer) !== partition;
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
