import { CALLS, type Calls } from '../../api/calls.js';
import { method } from '../../codec/method.js';
import { decodeSessionToken, encodeSessionToken } from '../../codec/session-token.js';
import { storedStreamCodec } from '../../codec/stored-stream.js';
import { occurredByOf } from '../../core/as-of.js';
import { watchCaller } from '../../core/call-end.js';
import type {
  CallContext,
  ExplainRequest,
  Explanation,
  GetRequest,
  GetResult,
} from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { countedAtMs } from '../../core/event-time.js';
import { customerHash } from '../../core/hash.js';
import type { Aggregate } from '../../core/model/aggregate.js';
import { encodeState } from '../../core/model/encode-state.js';
import { foldedEvent } from '../../core/model/folded-event.js';
import type { Model } from '../../core/model/model.js';
import { modelCodeFingerprint } from '../../core/model/state-code.js';
import { newestState } from '../../core/model/upgrade-state.js';
import { assert } from '../../lib/assert.js';
import { Semaphore } from '../../lib/async/semaphore.js';
import { parseJsonBytes } from '../../lib/binary/bytes.js';
import { type ExplainedStore, explainValue } from '../../partition/read/explain-value.js';
import type { Clock } from '../../ports/clock.js';
import type { Peers } from '../../ports/engine.js';
import { TimeSlice } from '../../ports/time-slice.js';
import type { NodeCustomerStore } from '../node-customer-store.js';
import { serveStream } from './forwarding.js';
import type { Router } from './router.js';

/**
 * Streams that a node fetches and folds at the same time, because their owner has another model. Further lookups wait.
 */
const REFOLDS_AT_ONCE_MAX = 32;

const STORED_STREAM = { ...method('StoredStream', storedStreamCodec, true), methodName: 'StoredStream' };

interface RefoldParts {
  readonly peers: Peers;
  readonly router: Router;
  readonly local: Pick<NodeCustomerStore, 'storedStream' | 'read'>;
  readonly model: Model;
  readonly clock: Clock;
}

/**
 * Folds a stream with this node's model, whichever node serves it. The serving node needs no model, and applies the
 * request's consistency. Nothing is cached, because this node would not learn of a removal or redaction.
 */
export class Refolds implements Pick<Calls, 'get' | 'explain'> {
  readonly codeFingerprint: number;
  readonly #parts: RefoldParts;
  readonly #permits = new Semaphore(REFOLDS_AT_ONCE_MAX);

  constructor(parts: RefoldParts) {
    this.#parts = parts;
    this.codeFingerprint = modelCodeFingerprint(parts.model.aggregates);
    serveStream(parts.peers, STORED_STREAM, (request, context) => parts.local.storedStream(request, context));
  }

  async get(request: GetRequest, context: CallContext): Promise<GetResult> {
    const aggregate = this.#parts.model.aggregate(request.aggregateType);
    try {
      return await this.#permits.run(
        () => this.#fold(request, aggregate, context),
        watchCaller(context, this.#parts.clock),
      );
    } catch (thrown) {
      const { code, message } = RingfoldError.from(thrown);
      throw code === 'CUSTOMER_REMOVED' ? new RingfoldError('UNAVAILABLE', `${message}; try again`) : thrown;
    }
  }

  async explain(request: ExplainRequest, context: CallContext): Promise<Explanation> {
    const { model, clock, router, local } = this.#parts;
    const { customerId, aggregateType } = request;
    // A copy on this node may lag behind the revision that is explained.
    const consistency = 'linearizable';
    const store: ExplainedStore = {
      get: (lookup) => this.get({ ...lookup, consistency }, context),
      read(asked) {
        const read = { ...asked, consistency } as const;
        return router.stream(CALLS.read, local.read(read, context), customerId, read, context);
      },
    };
    const aggregate = model.aggregate(aggregateType);
    return await explainValue(store, { aggregate, clock }, request, customerHash('', customerId), context);
  }

  async #fold(request: GetRequest, aggregate: Aggregate, context: CallContext): Promise<GetResult> {
    const { router, local, clock } = this.#parts;
    const { customerId } = request;
    const slices = new TimeSlice(clock, 'fold', context);
    let start: GetResult | undefined;
    let last: { revision: number; recordedAtMs: number } | undefined;
    let state = aggregate.initial;
    const occurredByMs = occurredByOf(request.asOf) ?? Number.POSITIVE_INFINITY;
    const here = local.storedStream(request, context);
    for await (const part of router.stream(STORED_STREAM, here, customerId, request, context)) {
      if ('status' in part) {
        start = part;
        if (part.status !== 'found') continue;
        state = newestState(aggregate, parseJsonBytes(part.state), part.stateVersion);
        last = part;
        continue;
      }
      for (const event of part.events) {
        if (countedAtMs(event) > occurredByMs) continue;
        state = aggregate.fold(state, foldedEvent(event));
        last = event;
        if (slices.isOver) await slices.next();
      }
    }
    assert(start !== undefined, 'a stored stream begins with its start');
    if (last === undefined) return start;
    return {
      status: 'found',
      state: encodeState(state, aggregate.type, customerId),
      stateVersion: aggregate.stateVersion,
      revision: last.revision,
      recordedAtMs: last.recordedAtMs,
      sessionToken: encodeSessionToken({
        ...decodeSessionToken(start.sessionToken),
        codeFingerprint: this.codeFingerprint,
      }),
    };
  }
}
