import { watchCaller } from '../../core/call-end.js';
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { LogEntry } from '../../core/stream/log-entry.js';
import { KeyedQueue } from '../../lib/async/keyed-queue.js';
import { andThen, type Reply, relay } from '../../lib/async/reply.js';
import { ChurningMap } from '../../lib/collections/churning-map.js';
import type { PartitionCopy } from '../partition-copy.js';
import type { EventKeyWriter } from './event-keys.js';
import type { Outcome } from './outcome.js';
import type { UnansweredEntries } from './unanswered-entries.js';

/** A request for one customer of this partition, and the receiver of its answer. */
export interface WriteCall<Request, Result> extends Reply<Result> {
  readonly request: Request;
  readonly hash: number;
  readonly context: CallContext;
}

/** Builds the answer from the outcome of an entry that was not refused. If it throws, only that call fails. */
export type Answerer<Request, Result> = (
  call: WriteCall<Request, Result>,
  outcome: Outcome,
) => Result | Promise<Result>;

/** Returns a promise, which never rejects, if the answers to these applied writes must wait. */
export type Pace = (
  entries: readonly LogEntry[],
  writes: readonly CallContext[],
) => Promise<unknown> | undefined;

interface Proposal<Request = unknown, Result = unknown> {
  readonly entry: LogEntry;
  readonly call: WriteCall<Request, Result>;
  readonly answer: Answerer<Request, Result>;
}

/** A resolved promise, used to schedule microtasks. `queueMicrotask` would make an async resource for each. */
const AFTER_RUNNING_CODE = Promise.resolve();

/**
 * Gathers entries into runs. All entries that are added before the running code yields, such as the writes of one
 * frame, reach the log together and in their order. One promise serves the run, and one loop answers it. Each entry
 * still has its own index and is decided by itself, so a failover may commit only the beginning of a run.
 */
export class EntryRuns {
  private readonly copy: PartitionCopy;
  private waiting: Proposal[] | undefined;
  readonly #turns = new KeyedQueue();
  readonly #unanswered: UnansweredEntries | undefined;
  readonly #pace: Pace;
  readonly #eventKeys: EventKeyWriter;
  /** The outcomes of the runs with appends that the log is working on. */
  readonly #appending = new ChurningMap<readonly Proposal[], Promise<unknown>>();

  /** @param unanswered needed only for `whenAnswered` */
  constructor(
    copy: PartitionCopy,
    unanswered: UnansweredEntries | undefined,
    pace: Pace,
    eventKeys: EventKeyWriter,
  ) {
    this.#eventKeys = eventKeys;
    this.#pace = pace;
    this.#unanswered = unanswered;
    this.copy = copy;
  }

  /** @param check refuses the entry by rejecting. The customer's later entries wait for it, and so keep their order. */
  add<Request, Result>(
    entry: LogEntry,
    call: WriteCall<Request, Result>,
    answer: Answerer<Request, Result>,
    check?: () => Promise<void>,
  ): void {
    const proposal = { entry, call, answer } as Proposal;
    if (check === undefined && !this.#turns.isBusy(entry.customerId)) this.gather(proposal);
    else this.takeTurn(entry.customerId, call, () => this.#gatherChecked(proposal, check));
  }

  /**
   * Runs `work` in the customer's turn. The customer's later entries wait for it.
   * @throws CANCELLED or DEADLINE_EXCEEDED if the caller goes before the turn; or as `work`
   */
  alone<Result>(customerId: string, context: CallContext, work: () => Promise<Result>): Promise<Result> {
    return this.#turns.run(customerId, work, watchCaller(context, this.copy.clock));
  }

  /** As `alone`, for work that answers the call itself, and never rejects. */
  takeTurn(customerId: string, call: WriteCall<unknown, never>, work: () => Promise<void>): void {
    this.alone(customerId, call.context, work).catch((reason) => call.reject(reason));
  }

  /** In the customer's turn: resolves when its earlier entries are answered. Undefined if they are. */
  whenAnswered(customerId: string): Promise<void> | undefined {
    return this.#unanswered!.whenNone(customerId);
  }

  /** Resolves when the appends that were added so far, and are not delayed, have been applied or refused. */
  async whenAppendsApplied(): Promise<void> {
    // The run that is being gathered reaches the log first.
    await AFTER_RUNNING_CODE;
    await Promise.all(this.#appending.values());
  }

  /** In the customer's turn: adds an entry, and returns its answer instead of giving it to the call. */
  addInTurn<Request, Result>(
    entry: LogEntry,
    { request, hash, context }: WriteCall<Request, Result>,
    answer: Answerer<Request, Result>,
  ): Promise<Result> {
    return new Promise((resolve, reject) => {
      this.gather({ entry, call: { request, hash, context, resolve, reject }, answer } as Proposal);
    });
  }

  async #gatherChecked(proposal: Proposal, check: (() => Promise<void>) | undefined): Promise<void> {
    const { entry, call } = proposal;
    try {
      await check?.();
    } catch (thrown) {
      return call.reject(thrown);
    }
    // Events get their time when they are proposed. Otherwise a timer that is due later could fire before them.
    if (entry.kind === 'append') entry.stampedAtMs = this.copy.clock.nowMs();
    this.gather(proposal);
  }

  private gather(proposal: Proposal): void {
    if (proposal.entry.kind === 'append') this.#eventKeys.addTo(proposal.entry);
    this.#unanswered?.add(proposal.entry.customerId);
    if (this.waiting !== undefined) {
      this.waiting.push(proposal);
      return;
    }
    this.waiting = [proposal];
    void AFTER_RUNNING_CODE.then(this.propose);
  }

  private readonly propose = (): void => {
    const run = this.waiting!;
    this.waiting = undefined;
    // Offer the entries that the log has no room for separately, so that their refusal does not wait for the others.
    const excess = run.length > this.copy.log.roomCount ? run.splice(this.copy.log.roomCount) : undefined;
    this.offer(run);
    if (excess !== undefined) this.offer(excess);
  };

  private offer(run: readonly Proposal[]): void {
    const { clock } = this.copy;
    const proposedAtMs = clock.monotonicMs();
    this.copy.countWrites(run.length);
    for (const { call } of run) call.context.trace?.beginWrite(this.copy.number, proposedAtMs);
    const [entries, contexts] = [run.map(entryOf), run.map(contextOf)];
    const proposed = this.copy.log.proposeAll(entries, contexts);
    if (entries.some(isAppend)) this.#appending.set(run, proposed);
    void proposed.then((outcomes) => {
      this.#appending.delete(run);
      const appliedAtMs = clock.monotonicMs();
      for (const { call } of run) call.context.trace?.end('replicating', appliedAtMs);
      return andThen(this.#pace(entries, contexts), () => {
        for (let at = 0; at < run.length; at++) this.settle(run[at]!, outcomes[at]!);
      });
    });
  }

  private settle({ entry, call, answer }: Proposal, outcome: Outcome | RingfoldError): void {
    this.#unanswered?.remove(entry.customerId);
    let result: unknown;
    try {
      if (outcome instanceof RingfoldError) throw outcome;
      if (outcome.kind === 'refused') throw outcome.error;
      this.copy.operations++;
      result = answer(call, outcome);
    } catch (thrown) {
      call.reject(thrown);
      return;
    }
    if (result instanceof Promise) relay(result, call);
    else call.resolve(result);
  }
}

const isAppend = ({ kind }: LogEntry) => kind === 'append';
const entryOf = ({ entry }: Proposal) => entry;
const contextOf = ({ call }: Proposal) => call.context;
