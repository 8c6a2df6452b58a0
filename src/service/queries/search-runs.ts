import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { RunMatches } from '../../core/key-pages.js';
import { ChurningMap } from '../../lib/collections/churning-map.js';
import type { KeySearch } from '../../partition/views/views-job.js';
import { type Clock, within } from '../../ports/clock.js';

/** Searches for single keys that a node sends to an owner in one call. Further searches go into another call. */
const RUN_SEARCHES_MAX = 256;
/**
 * Time that searches for single keys wait for the answer to earlier ones, in order to share a call. Past this limit,
 * they are sent.
 */
const HOLD_MS_MAX = 50;
/** No caller can cancel a run, so it needs a deadline even if its callers have none. */
const RUN_MS_MAX = 5000;

/** Some partitions of one node. */
export interface Target {
  readonly nodeId: string;
  readonly partitions: readonly number[];
  /** The end of each partition's range, as the asking node sees it. */
  readonly rangeEnds: readonly number[];
}

export interface RunSearch extends KeySearch {
  readonly context: CallContext;
  /** Gets the customers with the key. Without them, the search must be made as a call of its own. */
  settle(customers: readonly Uint8Array[] | undefined): void;
  /** Gets a failure of the node or of one of the partitions. */
  reject(failure: unknown): void;
}

/** The unsent searches of one target and principal. */
interface Queue {
  readonly target: Target;
  readonly principal: string;
  readonly searches: RunSearch[];
}

type SendRun = (
  target: Target,
  searches: readonly KeySearch[],
  context: CallContext,
) => RunMatches | Promise<RunMatches>;

/**
 * Sends the searches for single keys that have one target and principal as one call, a run. While a run is under way,
 * the next one fills, so load makes runs longer and not more frequent.
 *
 * A search never joins a run that was sent, so it sees every write acknowledged before it began. All searches of a run
 * need all of its partitions, so one that is down delays no search that could do without it.
 *
 * Each partition indexes its own customers, so a search asks every node. A new order searches for three keys, twice,
 * which would take 66 calls on 12 nodes. A directory of sales by key needs about as many calls as runs do under load,
 * and adds rows and a job. Replicated Bloom filters would lag, and so miss the race that an order's second search is
 * for.
 *
 * A run opens no scan. The owner leaves out a search whose index is unknown, lags or is being built, or whose key has
 * several customers in a partition. That search is repeated alone, so it cannot fail the others.
 */
export class SearchRuns {
  readonly #ownNodeId: string;
  readonly #clock: Clock;
  readonly #sendRun: SendRun;
  /** By node. A queue exists for as long as it is being drained. */
  readonly #queues = new ChurningMap<string, Queue[]>();

  constructor(ownNodeId: string, clock: Clock, sendRun: SendRun) {
    this.#ownNodeId = ownNodeId;
    this.#clock = clock;
    this.#sendRun = sendRun;
  }

  add(target: Target, search: RunSearch): void {
    const { principal } = search.context;
    const queues = this.#queues.get(target.nodeId) ?? [];
    const open = queues.find((queue) => queue.principal === principal && hasSameRanges(queue.target, target));
    if (open === undefined) void this.#drain({ target, principal, searches: [search] });
    else open.searches.push(search);
  }

  async #drain(queue: Queue): Promise<void> {
    const { target, searches } = queue;
    this.#queues.set(target.nodeId, [...(this.#queues.get(target.nodeId) ?? []), queue]);
    while (searches.length > 0) {
      // A packet is worth waiting for the end of the turn. A local read is not.
      await (target.nodeId === this.#ownNodeId
        ? undefined
        : new Promise<void>((resolve) => this.#clock.defer(resolve)));
      while (searches.length > RUN_SEARCHES_MAX)
        void this.#send(target, searches.splice(0, RUN_SEARCHES_MAX));
      const answered = this.#send(target, searches.splice(0));
      if (answered !== undefined) await within(this.#clock, HOLD_MS_MAX, answered);
    }
    const others = this.#queues.get(target.nodeId)!.filter((other) => other !== queue);
    if (others.length === 0) this.#queues.delete(target.nodeId);
    else this.#queues.set(target.nodeId, others);
  }

  /** Returns undefined if there is no answer to wait for. It never fails. */
  #send(target: Target, run: readonly RunSearch[]): Promise<void> | undefined {
    const deadlineMs = Math.min(
      this.#clock.monotonicMs() + RUN_MS_MAX,
      ...run.map(({ context }) => context.deadlineMs),
    );
    const context = { principal: run[0]!.context.principal, deadlineMs };
    try {
      const matches = run.length === 1 ? [] : this.#sendRun(target, run, context);
      if (matches instanceof Promise)
        return matches.then(
          (late) => deliver(run, late),
          (thrown) => fail(run, thrown),
        );
      deliver(run, matches);
    } catch (thrown) {
      fail(run, thrown);
    }
    return undefined;
  }
}

function hasSameRanges({ partitions, rangeEnds }: Target, other: Target): boolean {
  return (
    partitions.length === other.partitions.length &&
    partitions.every((number, at) => number === other.partitions[at] && rangeEnds[at] === other.rangeEnds[at])
  );
}

function deliver(run: readonly RunSearch[], matches: RunMatches): void {
  for (let at = 0; at < run.length; at++) run[at]!.settle(matches[at]);
}

function fail(run: readonly RunSearch[], thrown: unknown): void {
  const { retryable, code } = RingfoldError.from(thrown);
  // A passed deadline or a damaged row may concern only one search, so each gets its own outcome.
  if (!retryable || code === 'DEADLINE_EXCEEDED') deliver(run, []);
  else for (const search of run) search.reject(thrown);
}
