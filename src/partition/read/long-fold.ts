/**
 * A fold that outlasts its first turn, and the lookups that wait for it. Current lookups of one stream share it, so a
 * retry costs no second fold. It stops at each waiting lookup's own head, which was read after that lookup's barrier.
 */
import type { CallContext } from '../../core/customer-store.js';
import type { Aggregate } from '../../core/model/aggregate.js';
import { redactedAtIndex, type StreamHead } from '../../core/stream/records.js';
import type { RequestTrace } from '../../lib/async/request-trace.js';
import { checkStillWanted } from '../../ports/call-checks.js';
import type { PartitionCopy } from '../partition-copy.js';
import type { CustomerAddress } from '../rows/keys.js';
import type { FoldProgress, StreamFold } from './stream-fold.js';

/** The call that a lookup serves. A lookup without one waits until its fold ends. */
export type Caller = Pick<CallContext, 'deadlineMs' | 'signal' | 'isCancelled' | 'cancellation' | 'trace'>;

interface Waiter<Answer> {
  readonly lastRevision: number;
  readonly caller: Caller | undefined;
  readonly trace: RequestTrace | undefined;
  resolve(answer: Answer): void;
  reject(thrown: unknown): void;
}

export class LongFold<Answer> {
  readonly fold: StreamFold;
  readonly address: CustomerAddress;
  readonly aggregate: Aggregate;
  /** The stream's head when the fold began. */
  readonly head: StreamHead;
  readonly #copy: PartitionCopy;
  readonly #beganAtIndex: number;
  /** In the order of their revisions, because a stream's head only moves forward. */
  #waiters: Waiter<Answer>[] = [];

  constructor(copy: PartitionCopy, fold: StreamFold, head: StreamHead) {
    this.#copy = copy;
    this.fold = fold;
    this.address = fold.address;
    this.aggregate = fold.aggregate;
    this.head = head;
    this.#beganAtIndex = copy.log.appliedIndex;
  }

  get isAwaited(): boolean {
    return this.#waiters.length > 0;
  }

  /** Waits for the answer at a revision. Call it in the `reading` phase of the caller's trace, which it suspends. */
  wait(lastRevision: number, caller: Caller | undefined): Promise<Answer> {
    const trace = caller?.trace;
    trace?.end('reading');
    return new Promise((resolve, reject) => {
      this.#waiters.push({ lastRevision, caller, trace, resolve, reject });
    });
  }

  /** Whether a removal or a truncation has taken all events that were folded so far. @param head the current one */
  isRemoved(head: StreamHead | undefined): boolean {
    if (head === undefined) return true;
    return head.firstRevision !== this.head.firstRevision && head.firstRevision >= this.fold.nextRevision;
  }

  /** Whether the state may hold a value that was redacted since the fold began. */
  get isRedacted(): boolean {
    const { lastRedactionIndex, customers } = this.#copy;
    return (
      lastRedactionIndex > this.#beganAtIndex &&
      redactedAtIndex(customers.tombstone(this.address), this.aggregate.type) > this.#beganAtIndex
    );
  }

  /**
   * Rejects the lookups whose callers have gone, and folds for the first that is left. If none is left, a fold
   * whose state is kept finishes the current commit, because a later fold cannot start inside one.
   */
  advance(isStateKept: boolean): FoldProgress {
    const { fold } = this;
    this.#waiters = this.#waiters.filter((waiter) => this.#keepIfWanted(waiter));
    const [first] = this.#waiters;
    if (first === undefined && !isStateKept) return 'done';
    fold.continueTo(first?.lastRevision ?? fold.commitEndRevision, first?.trace);
    first?.trace?.begin('reading');
    try {
      return fold.advance();
    } finally {
      first?.trace?.end('reading');
    }
  }

  fetch(): Promise<FoldProgress> {
    const fetched = this.fold.fetch();
    this.#waiters[0]?.trace?.until('reading', fetched);
    return fetched;
  }

  /** Answers the first lookup, and the others that wait for the same revision. */
  answerFirst(answer: Answer): void {
    const lastRevision = this.#waiters[0]?.lastRevision;
    const count = this.#waiters.findLastIndex((waiter) => waiter.lastRevision === lastRevision) + 1;
    for (const waiter of this.#waiters.splice(0, count)) resumed(waiter).resolve(answer);
  }

  answerAll(answer: Answer): void {
    for (const waiter of this.#waiters.splice(0)) resumed(waiter).resolve(answer);
  }

  fail(thrown: unknown): void {
    for (const waiter of this.#waiters.splice(0)) resumed(waiter).reject(thrown);
  }

  #keepIfWanted(waiter: Waiter<Answer>): boolean {
    try {
      if (waiter.caller !== undefined) checkStillWanted(waiter.caller, this.#copy.clock);
      return true;
    } catch (thrown) {
      resumed(waiter).reject(thrown);
      return false;
    }
  }
}

/** Resumes the `reading` phase that `wait` has suspended. */
function resumed<Answer>(waiter: Waiter<Answer>): Waiter<Answer> {
  waiter.trace?.begin('reading');
  return waiter;
}
