/**
 * A reading gives a call a consistent view of several customers, without locks. The first use of a customer pins the
 * heads of its streams, and later reads stop at those heads. At the end, `observed-heads.ts` checks that the used heads
 * were all current at one moment. If not, the work runs again, so it must not write. `glance` skips that check.
 *
 * If several customers keep changing, the attempts run out, and the result may not be of one moment. A cached result
 * records the heads that it came from, and is checked against them before each use.
 *
 * - One call, `ReadCustomer`, returns all heads of a customer behind one read barrier, with the wanted states and
 *   latest events. All parts of a call share one reading, but keep their own rights and masks.
 * - Each head has a token: the partition's range and term mark, the stream's first revision and its last redaction.
 *   While the token stays the same, the stream has only grown. A changed token starts the reading again, so an election
 *   or a split makes a partition's cached results be computed again.
 * - One customer may keep changing, because it can be read between two answers about the others. The segments' job
 *   stores a result that is not of one moment only if a second reading agrees.
 * - One cache keeps links, states, orders and verdicts. A state or ledger continues from the new events.
 * - Values and consumers' states have no heads, so they are read at other moments. The scans for builds and for the
 *   list of persons show one moment only for each customer.
 *
 * A snapshot across partitions would need a common clock and old versions of all rows. Locks would make writers wait
 * for readers. Evaluating twice and comparing the verdicts costs twice as much, and proves nothing.
 */

import type { CustomerReading, ReadCustomer, WantedCustomer } from '../../../core/customer-reading.js';
import type { CallContext } from '../../../core/customer-store.js';
import { type ErrorCode, RingfoldError } from '../../../core/errors.js';
import type { Model } from '../../../core/model/model.js';
import { newestShape } from '../../../core/model/upcast.js';
import type { Clock } from '../../../ports/clock.js';
import { type FeatureCalls, featureCalls, InnerContext } from '../reserved-streams.js';
import { ObservedHeads } from './observed-heads.js';
import { type PinnedParts, PinnedStreams } from './pinned-streams.js';
import { Reading } from './reading.js';
import { type CachedResult, ResultCache } from './result-cache.js';

/**
 * @limit people Times that an answer about a person is computed while several of its customers keep changing. The answer
 * then has every acknowledged write, but its customers may be of different moments.
 */
const MOMENT_ATTEMPTS_MAX = 3;
/**
 * Times that a read of a person starts again after a removal, redaction, truncation, split or election. Past this
 * limit, the call fails with `UNAVAILABLE`, which clients retry.
 */
const ATTEMPTS_MAX = 8;

/** An ordinary call fails in these ways if the events that it asks for have just gone. */
const GONE_CODES: readonly ErrorCode[] = ['CUSTOMER_REMOVED', 'INVALID_ARGUMENT', 'REVISION_NOT_REACHED'];

export interface ReadingsEnvironment {
  readonly calls: FeatureCalls;
  /** Reads a customer's streams in one call to its owner. */
  readonly readCustomer: ReadCustomer;
  readonly model: Model;
  readonly clock: Clock;
}

export interface Outcome<Result> {
  readonly result: Result;
  /** False if several customers kept changing, or if no proof was needed. */
  readonly isOfOneMoment: boolean;
}

/** Runs work that reads several streams, so that all it has read held together at one moment of the call. */
export class Readings {
  /** The features' calls. A read whose context is a reading is answered from that reading. */
  readonly calls: FeatureCalls;
  readonly #parts: PinnedParts;
  readonly cache: ResultCache;
  readonly #readCustomer: ReadCustomer;
  #tick = 0;
  readonly #ticks = { next: () => ++this.#tick };

  constructor({ calls, readCustomer, model, clock }: ReadingsEnvironment) {
    this.cache = new ResultCache(clock);
    this.#parts = { calls, model, newest: newestShape(model) };
    this.#readCustomer = readCustomer;
    this.calls = {
      ...featureCalls(() => calls),
      get: (request, context) => (context instanceof Reading ? context : calls).get(request, context),
      read: (request, context) => (context instanceof Reading ? context : calls).read(request, context),
      explain: (request, context) => (context instanceof Reading ? context : calls).explain(request, context),
    };
  }

  /** Orders what happens on this node. Each call returns a larger number. */
  tick(): number {
    return this.#ticks.next();
  }

  /** Asks a customer's owner once, without the cost of a reading. Undefined inside a reading. */
  peek(wanted: WantedCustomer, context: CallContext): CustomerReading | Promise<CustomerReading> | undefined {
    return context instanceof Reading ? undefined : this.#readCustomer(wanted, context);
  }

  /**
   * Runs `work` in a new reading, or in the caller's if `context` already is one.
   * @param work may run several times, so it must not write
   */
  async run<Result>(context: CallContext, work: (reading: Reading) => Promise<Result>): Promise<Result> {
    if (context instanceof Reading) return await work(context);
    return (await this.attempt(context, work, () => true)).result;
  }

  /** As `run`, for streams that need not be of one moment. */
  async glance<Result>(context: CallContext, work: (reading: Reading) => Promise<Result>): Promise<Result> {
    if (context instanceof Reading) return await work(context);
    return (await this.attempt(context, work, () => false)).result;
  }

  /** As `run`. The heads are compared again only for a result that needs one moment. */
  async attempt<Result>(
    caller: CallContext,
    work: (reading: Reading) => Promise<Result>,
    needsMoment: (result: Result) => boolean,
  ): Promise<Outcome<Result>> {
    const context = new InnerContext(caller);
    const carried = new Map<string, CachedResult>();
    const neededStates = new Set<string>();
    const newHeads = () => new ObservedHeads(this.#readCustomer, this.#ticks, context);
    let heads = newHeads();
    let momentAttempts = 0;
    for (let count = 0; count < ATTEMPTS_MAX; count++) {
      const streams = new PinnedStreams(this.#parts, heads, context, neededStates);
      const attempt = { streams, carried, model: this.#parts.model, cache: this.cache, derived: new Map() };
      const done = await finished(streams, () => work(new Reading(context, attempt)));
      if (done !== undefined && !needsMoment(done.result)) return { ...done, isOfOneMoment: false };
      const proof = done && (await heads.prove());
      if (proof === 'proven') return { ...done!, isOfOneMoment: true };
      if (proof === 'changed' && (++momentAttempts >= MOMENT_ATTEMPTS_MAX || !(await heads.settle())))
        return { ...done!, isOfOneMoment: false };
      if (proof === 'changed' || streams.interruption === 'grown') heads.keepUnchanged();
      else heads = newHeads();
    }
    throw new RingfoldError('UNAVAILABLE', 'other calls keep changing the person; try again');
  }
}

/** Runs one attempt. Returns undefined if it must start again. */
async function finished<Result>(streams: PinnedStreams, work: () => Promise<Result>) {
  try {
    const result = await work();
    return streams.interruption === undefined ? { result } : undefined;
  } catch (thrown) {
    if (streams.interruption !== undefined) return undefined;
    const { heads } = streams;
    const mayBeGone = GONE_CODES.includes(RingfoldError.from(thrown).code) && heads.isPaged;
    if (mayBeGone && (await heads.prove()) === 'overtaken') return undefined;
    throw thrown;
  } finally {
    streams.end();
  }
}
