import type { Coverage } from '../../core/customer-queries.js';
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { KeyPage } from '../../core/key-pages.js';
import type { KeyRange } from '../../core/key-range.js';
import { selectKeys } from '../../core/model/ordered-key.js';
import { onAbort } from '../../lib/async/on-abort.js';
import type { ViewQuery } from '../../partition/views/views-job.js';
import type { Cancel, Clock } from '../../ports/clock.js';
import type { Engine } from '../../ports/engine.js';
import { damagedCopyError } from '../damaged-copy.js';
import { whyCutOff } from '../routing/cut-off.js';
import type { DownPartitions } from './down-partitions.js';
import type { ViewOwners } from './view-owners.js';

/** The pause before a partition is asked again doubles between these bounds. */
const RETRY_MS_MIN = 20;
const RETRY_MS_MAX = 320;
const RETRY_FOR_MS = 5000;
/**
 * Time that the search for a sale's other holders waits for a partition. Past this limit, it goes on without the
 * partition, and so do later searches until the partition answers.
 */
const ELECTION_WAIT_MS_MAX = 1000;
/** After this time, the partitions of a silent owner are asked one by one, because only one of them may be down. */
const ASK_APART_AFTER_MS = 400;

export interface GatheringParts {
  readonly clock: Clock;
  readonly engine: Pick<Engine, 'ownership' | 'peers' | 'health'>;
  readonly owners: ViewOwners;
  readonly down: DownPartitions;
}

export interface Gathered {
  readonly pages: readonly KeyPage[];
  /** The failure of a partition that was left out. */
  readonly missing: RingfoldError | undefined;
}

/** A request to one owner that has brought no page yet. */
interface OpenRequest {
  /** A retry goes by hashes, because a partition may have been split meanwhile. */
  readonly ranges: readonly KeyRange[];
  readonly previous: OpenRequest | undefined;
  readonly pauseMs: number;
  failure: RingfoldError | undefined;
}

/**
 * Collects the pages of one query from the partitions' owners, and asks again where an owner has just changed.
 *
 * `find` never omits a partition. `findReachable` does, and returns the failure with its page, so that one partition
 * without a leader does not stop all orders. A node that is overloaded for more than a second counts as down too. An
 * index that is being built still fails the search, and so does a restore.
 */
export class Gathering {
  readonly #parts: GatheringParts;
  readonly #query: ViewQuery;
  readonly #context: CallContext;
  readonly #coverage: Coverage;
  readonly #startMs: number;
  readonly #pages: KeyPage[] = [];
  readonly #open = new Set<OpenRequest>();
  readonly #cleanups: Cancel[] = [];
  #missing: RingfoldError | undefined;
  #resolve!: (gathered: Gathered) => void;
  #reject!: (error: RingfoldError) => void;

  constructor(parts: GatheringParts, query: ViewQuery, coverage: Coverage, context: CallContext) {
    this.#parts = parts;
    this.#query = query;
    this.#coverage = coverage;
    this.#context = context;
    this.#startMs = parts.clock.monotonicMs();
  }

  /** Call this once. @throws the failure of a partition that is needed, or if none has answered */
  run(hashes: KeyRange): Promise<Gathered> {
    return new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
      this.#ask(this.#parts.engine.ownership.map.numbersIn(hashes), undefined);
      if (this.#open.size > 0 && this.#coverage === 'reachable') this.#limitWait();
      if (this.#open.size > 0) this.#followCaller();
      this.#endIfDone();
    });
  }

  #ask(partitions: readonly number[], previous: OpenRequest | undefined): void {
    const { engine, owners } = this.#parts;
    const { ownership } = engine;
    const { map } = ownership;
    for (const [nodeId, own] of Map.groupBy(this.#withoutDown(partitions), (one) => ownership.ownerOf(one))) {
      if (
        nodeId !== undefined &&
        this.#coverage === 'reachable' &&
        engine.peers.seemsFailed(nodeId) &&
        this.#maySkip(own)
      ) {
        this.#skip(own, undefined);
        continue;
      }
      // Sales search the reachable partitions, and each has several keys.
      const answer = owners.ask(nodeId, own, this.#query, this.#context, this.#coverage === 'reachable');
      if (!(answer instanceof Promise)) {
        this.#pages.push(answer);
        continue;
      }
      const request: OpenRequest = {
        ranges: own.map((number) => map.ranges[number]!),
        previous,
        pauseMs: previous === undefined ? RETRY_MS_MIN : Math.min(2 * previous.pauseMs, RETRY_MS_MAX),
        failure: previous?.failure,
      };
      this.#open.add(request);
      answer.then(
        (page) => this.#take(request, page),
        (thrown) => this.#handleFailure(request, thrown),
      );
    }
  }

  #withoutDown(partitions: readonly number[]): readonly number[] {
    const { failures } = this.#parts.down;
    if (this.#coverage === 'complete' || failures.size === 0) return partitions;
    for (const number of partitions) this.#missing ??= failures.get(number);
    return partitions.filter((number) => !failures.has(number));
  }

  /** Whether the search need not wait for these partitions, because the time for a routine failover has passed. */
  #maySkip(partitions: readonly number[]): boolean {
    const { ownership } = this.#parts.engine;
    return this.#coverage === 'reachable' && !partitions.some((number) => ownership.hasContact(number));
  }

  #take(request: OpenRequest, page: KeyPage): void {
    if (this.#open.size === 0) return;
    // An owner that was only slow also answers the requests that have replaced this one.
    if (!this.#open.delete(request))
      for (const other of this.#open) if (other.previous === request) this.#open.delete(other);
    this.#pages.push(page);
    this.#endIfDone();
  }

  #handleFailure(request: OpenRequest, thrown: unknown): void {
    if (!this.#open.has(request)) return;
    const { clock, engine } = this.#parts;
    const partitions = this.#partitionsOf(request);
    const error = failureOf(thrown, engine, partitions);
    request.failure = error;
    const leftMs = Math.min(this.#context.deadlineMs, this.#startMs + RETRY_FOR_MS) - clock.monotonicMs();
    const refusal = this.#coverage === 'complete' ? whyCutOff(engine, partitions) : undefined;
    if (!isOutage(error) || leftMs <= 0 || this.#context.signal?.aborted) this.#fail(error);
    else if (refusal !== undefined) this.#fail(refusal);
    else if (this.#maySkip(partitions)) this.#giveUp(request);
    else this.#after(Math.min(request.pauseMs, leftMs), () => this.#askAgain(request));
    this.#endIfDone();
  }

  #askAgain(request: OpenRequest): void {
    if (!this.#open.delete(request)) return;
    const partitions = this.#partitionsOf(request);
    if (this.#coverage === 'complete') this.#ask(partitions, request);
    else for (const number of partitions) this.#ask([number], request);
  }

  /** A run serves several callers and goes on, so a cancelled query must stop waiting for it. */
  #followCaller(): void {
    const signal = this.#context.cancellation ?? this.#context.signal;
    const cancel = () => this.#fail(new RingfoldError('CANCELLED', 'the caller has cancelled the query'));
    onAbort(signal, cancel);
    this.#cleanups.push(() => signal?.removeEventListener('abort', cancel));
  }

  #limitWait(): void {
    this.#after(ASK_APART_AFTER_MS, () => {
      for (const request of this.#overdue()) if (request.ranges.length > 1) this.#askAgain(request);
      // The second timer starts only now, so that a pause of this process does not count against the owners.
      this.#after(ELECTION_WAIT_MS_MAX - ASK_APART_AFTER_MS, () => {
        for (const request of this.#overdue()) this.#giveUp(request);
      });
    });
  }

  /** A single node has no elections, so a partition that has not failed is only busy. */
  #overdue(): OpenRequest[] {
    const isAlone = this.#parts.engine.peers.otherNodeIds().length === 0;
    return [...this.#open].filter(({ failure }) => !isAlone || failure !== undefined);
  }

  #giveUp(request: OpenRequest): void {
    this.#open.delete(request);
    this.#skip(this.#partitionsOf(request), request.failure);
  }

  #skip(partitions: readonly number[], cause: RingfoldError | undefined): void {
    for (const number of partitions) {
      const failure = new RingfoldError(
        'UNAVAILABLE',
        `partition ${number} does not answer searches; try again`,
        { cause },
      );
      this.#missing ??= failure;
      this.#parts.down.add(number, failure, probeOf(this.#parts, number, this.#query));
    }
  }

  #partitionsOf({ ranges }: OpenRequest): number[] {
    const { map } = this.#parts.engine.ownership;
    return [...new Set(ranges.flatMap((range) => map.numbersIn(range)))];
  }

  #after(delayMs: number, step: () => void): void {
    this.#cleanups.push(
      this.#parts.clock.schedule(delayMs, () => {
        step();
        this.#endIfDone();
      }),
    );
  }

  #endIfDone(): void {
    if (this.#open.size > 0) return;
    for (const cancel of this.#cleanups) cancel();
    if (this.#pages.length === 0 && this.#missing !== undefined) this.#reject(this.#missing);
    else this.#resolve({ pages: this.#pages, missing: this.#missing });
  }

  #fail(error: RingfoldError): void {
    this.#open.clear();
    for (const cancel of this.#cleanups) cancel();
    this.#reject(error);
  }
}

function failureOf(
  thrown: unknown,
  { ownership }: GatheringParts['engine'],
  partitions: readonly number[],
): RingfoldError {
  return damagedCopyError(thrown, () => partitions.every((number) => ownership.hasOtherCopies(number)));
}

/** Whether another owner or a short wait may end the failure. A build and a restore take long, and a replaced view stays so. */
function isOutage({ retryable, details }: RingfoldError): boolean {
  return retryable && (details.isBeingBuilt ?? details.isBeingRestored ?? details.isReplaced) === undefined;
}

/** Returns a check of whether the partition answers searches again. It keeps no key, because keys are personal data. */
function probeOf({ owners, engine, clock }: GatheringParts, partition: number, { definition }: ViewQuery) {
  const range = selectKeys({ equals: '' });
  const query: ViewQuery = {
    definition,
    range,
    equals: range.start,
    after: undefined,
    limit: 1,
    isDescending: false,
    patienceMs: 0,
  };
  return async (): Promise<boolean> => {
    const context = { principal: '', deadlineMs: clock.monotonicMs() + ELECTION_WAIT_MS_MAX };
    try {
      await owners.ask(engine.ownership.ownerOf(partition), [partition], query, context);
      return true;
    } catch (thrown) {
      return clock.monotonicMs() < context.deadlineMs && !isOutage(failureOf(thrown, engine, [partition]));
    }
  };
}
