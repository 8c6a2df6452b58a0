import { type Access, type AnyCall, type Handler, rowsOf } from '../../api/call.js';
import { CALLS, type Calls } from '../../api/calls.js';
import type { CallContext, FoldedAnswer, FoldedRequest } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { Model } from '../../core/model/model.js';
import type { Clock } from '../../ports/clock.js';
import type { Peers } from '../../ports/engine.js';
import { ForwardedRoom, forwardCall, serveCall } from './forwarding.js';
import { lacksModel } from './model-failures.js';

/**
 * Other nodes that are asked for one lookup that a node's model cannot answer. Past this limit, the call fails with
 * `MODEL_OUTDATED`, and the next lookup asks other nodes.
 */
const STAND_INS_MAX = 4;
/** Time that each of those nodes has for its answer. Past this limit, the next one is asked. */
const STAND_IN_MS_MAX = 3000;

const FOLDED_CALLS = rowsOf(CALLS).filter(([, call]) => call.isFolded);

/** Asks other nodes to answer a call with their models. Such a stand-in never asks a further one, so there are no loops. */
export class StandIns {
  readonly #peers: Peers;
  readonly #clock: Clock;
  /** The position of the node to ask first. It stays at a node that has answered. */
  #first = 0;

  constructor(peers: Peers, clock: Clock) {
    this.#peers = peers;
    this.#clock = clock;
  }

  /** Stands in for other nodes. They have checked the caller's rights, and logged the read. */
  serve(routed: Calls, model: Model): void {
    const room = new ForwardedRoom(this.#clock);
    const withOwnModel =
      (handler: Handler): Handler =>
      (request, context) =>
        handler({ ...(request as FoldedRequest), needsOwnModel: true }, context);
    const access: Access = { model, callerOf: () => undefined, logRead: () => undefined };
    for (const [name, call] of FOLDED_CALLS) {
      const plain = withOwnModel(routed[name] as Handler);
      serveCall(this.#peers, standInCall(call, false), plain, room, this.#clock);
      serveCall(this.#peers, standInCall(call, true), call.mask!(plain as never, access), room, this.#clock);
    }
  }

  /** Undefined if none of their models can answer. @throws a retryable error if a node that did not answer might have helped */
  async ask(
    call: AnyCall,
    { isMasked = false, ...request }: FoldedRequest,
    context: CallContext,
  ): Promise<FoldedAnswer | undefined> {
    const peers = this.#peers;
    const nodeIds = peers.otherNodeIds().filter((nodeId) => !peers.seemsFailed(nodeId));
    const { principal, signal } = context;
    const first = this.#first;
    let transient: RingfoldError | undefined;
    for (let count = 0; count < Math.min(nodeIds.length, STAND_INS_MAX); count++) {
      const at = (first + count) % nodeIds.length;
      const deadlineMs = Math.min(context.deadlineMs, this.#clock.monotonicMs() + STAND_IN_MS_MAX);
      try {
        const answer = await forwardCall(peers, nodeIds[at]!, standInCall(call, isMasked), request, {
          principal,
          signal,
          deadlineMs,
        });
        this.#first = at;
        return { ...(answer as object), ...(isMasked && { isMasked }) };
      } catch (thrown) {
        const error = RingfoldError.from(thrown);
        if (error.retryable || error.code === 'DEADLINE_EXCEEDED') transient = error;
        else if (!lacksModel(error)) throw error;
        this.#first = at + 1;
        if (this.#clock.monotonicMs() >= context.deadlineMs) break;
      }
    }
    if (transient === undefined) return undefined;
    const message = `this node's model cannot read the customer, and another node did not answer in its place: ${transient.message}`;
    throw new RingfoldError('UNAVAILABLE', message, { retryAfterMs: transient.retryAfterMs });
  }
}

function standInCall(call: AnyCall, isMasked: boolean): AnyCall {
  return { ...call, methodName: `StandIn${isMasked ? 'Masked' : ''}${call.methodName}` };
}
