import { evaluationCodec } from '../../../codec/shop/segments.js';
import type { CallContext } from '../../../core/customer-store.js';
import { RingfoldError } from '../../../core/errors.js';
import { customerHash } from '../../../core/hash.js';
import type { Trigger } from '../../../core/shop/segment-trigger.js';
import { lastPersonIdOf, wasEvaluatedAfter } from '../../../features/segments/evaluation-cache.js';
import {
  type Home,
  type Reconciled,
  type ReconcileParts,
  reconcile,
} from '../../../features/segments/reconcile-memberships.js';
import { KeyedQueue } from '../../../lib/async/keyed-queue.js';
import { Semaphore } from '../../../lib/async/semaphore.js';
import type { Engine } from '../../../ports/engine.js';
import { TimeSlice } from '../../../ports/time-slice.js';

const METHOD = 'EvaluatePerson';
/** Evaluations wait for the disk and for other nodes, so a node runs many at once. */
const AT_ONCE_MAX = 64;
/** Evaluations that a node has sent to one other node. Further ones wait. */
const SENT_MAX = 64;

/** An evaluation at the moment when it gets its turn. */
export interface Begun {
  readonly trigger: Trigger;
  /** Everything that has triggered it was committed before this tick of the node's readings. */
  readonly tick: number;
  readonly context: CallContext;
}

type EngineParts = Pick<Engine, 'nodeId' | 'ownership' | 'peers'>;

/**
 * Runs each evaluation on the owner of the person's home partition. Otherwise two nodes with different models would undo
 * each other's changes without end.
 */
export class HomeRouter {
  /** The evaluations that have begun on this node. */
  evaluationCount = 0;
  readonly #engine: EngineParts;
  readonly #parts: ReconcileParts;
  readonly #homes: ReadonlyMap<number, Home>;
  readonly #permits = new Semaphore(AT_ONCE_MAX);
  readonly #slice: TimeSlice;
  readonly #running = new KeyedQueue();
  /** Limits the evaluations in flight to each node separately, so that a silent node does not hold up the others. */
  readonly #sent = new Map<string, Semaphore>();

  /** @param homes by partition: the runs of the job on this node */
  constructor(engine: EngineParts, parts: ReconcileParts, homes: ReadonlyMap<number, Home>) {
    this.#engine = engine;
    this.#parts = parts;
    this.#homes = homes;
    this.#slice = TimeSlice.inBackground(parts.services.clock, 'segments');
    engine.peers.handle(METHOD, async (bytes, principal, { deadlineMs, signal }) => {
      const { customerId, trigger } = evaluationCodec.request.decode(bytes);
      const begun = {
        trigger,
        tick: parts.services.readings.tick(),
        context: { principal, deadlineMs, signal },
      };
      const evaluate = (id: string) => this.#inTurn(id, () => this.#evaluateHere(id, begun));
      const first = await evaluate(customerId);
      const { readEvents, homeId, accountId } =
        first.accountId === undefined ? first : await evaluate(first.accountId);
      if ((homeId ?? accountId) !== undefined) throw noHome();
      return evaluationCodec.response.encode(readEvents);
    });
  }

  /** @param begin is called when the evaluation gets its turn */
  async evaluate(customerId: string, begin: () => Begun): Promise<Omit<Reconciled, 'homeId'>> {
    let begun!: Begun;
    const done = await this.#inTurn(customerId, () => {
      begun = begin();
      return this.#evaluateHere(customerId, begun);
    });
    const { homeId } = done;
    if (homeId === undefined) return done;
    const { trigger, context } = begun;
    const { nodeId, ownership, peers } = this.#engine;
    const ownerId = ownership.ownerOf(this.#partitionOf(homeId));
    if (ownerId === undefined || ownerId === nodeId) throw noHome();
    const request = evaluationCodec.request.encode({ customerId, trigger });
    const sent = this.#sent.get(ownerId) ?? new Semaphore(SENT_MAX);
    this.#sent.set(ownerId, sent);
    const answer = await sent.run(() => peers.call(ownerId, METHOD, request, context));
    return { readEvents: evaluationCodec.response.decode(answer) };
  }

  /**
   * Runs one evaluation per person at a time. Several partitions may ask for the same person, and concurrent
   * evaluations would make each other's appends fail.
   */
  #inTurn<Result>(customerId: string, evaluation: () => Promise<Result>): Promise<Result> {
    const personId = lastPersonIdOf(this.#parts.services.readings, customerId);
    return this.#running.run(personId, () => this.#permits.run(() => this.#slice.next().then(evaluation)));
  }

  async #evaluateHere(customerId: string, { trigger, tick, context }: Begun): Promise<Reconciled> {
    const { services, histories, definitions } = this.#parts;
    if (wasEvaluatedAfter(services.readings, customerId, tick)) return { readEvents: 0 };
    const homeOf = (homeId: string) => this.#homes.get(this.#partitionOf(homeId));
    const onEvaluation = () => this.evaluationCount++;
    return await reconcile(
      { services, histories, definitions, homeOf, onEvaluation },
      customerId,
      trigger,
      context,
    );
  }

  #partitionOf(customerId: string): number {
    return this.#engine.ownership.map.numberOf(customerHash('', customerId));
  }
}

function noHome(): RingfoldError {
  return new RingfoldError(
    'UNAVAILABLE',
    "the partition that evaluates a person's segments has no owner yet; try again",
  );
}
