import { RingfoldError } from '../core/errors.js';
import type { ProposeOptions } from '../ports/partition-log.js';
import { whyReaderLeft } from './log-errors.js';

interface Waiter {
  index: number;
  caller: ProposeOptions | undefined;
  resolve: () => void;
  reject: (error: RingfoldError) => void;
}

/** One caller's wait for an index. */
export interface Waited {
  readonly promise: Promise<void>;
  /** Ends the wait with the error, unless it has already resolved. */
  giveUp(error: RingfoldError): void;
}

/** The most callers that may wait at once. It is limited because every advance of the index checks all of them. */
export const WAITERS_MAX = 10_000;

/** A replica's applied index, and the callers that wait for it to advance. */
export class AppliedWaiters {
  private readonly waiters = new Set<Waiter>();
  private failure: RingfoldError | undefined;
  private highestAwaited = 0;
  index: number;

  constructor(index: number) {
    this.index = index;
  }

  get isAwaited(): boolean {
    return this.waiters.size > 0;
  }

  /** Whether a caller may wait for a later index than this one. */
  isAwaitedAfter(index: number): boolean {
    return this.isAwaited && this.highestAwaited > index;
  }

  /** Starts a wait for an index. Returns undefined if the index is already applied. */
  when(index: number, caller?: ProposeOptions): Waited | undefined {
    if (index <= this.index) return undefined;
    const refusal = this.failure ?? (this.waiters.size < WAITERS_MAX ? undefined : tooMany());
    if (refusal !== undefined) return { promise: Promise.reject(refusal), giveUp: () => undefined };
    this.highestAwaited = this.isAwaited ? Math.max(this.highestAwaited, index) : index;
    let giveUp: Waited['giveUp'] = () => undefined;
    const promise = new Promise<void>((resolve, reject) => {
      const waiter = { index, caller, resolve, reject };
      this.waiters.add(waiter);
      giveUp = (error) => {
        if (this.waiters.delete(waiter)) reject(error);
      };
    });
    return { promise, giveUp };
  }

  advance(index: number): void {
    this.index = index;
    for (const waiter of this.waiters) {
      if (waiter.index > index) continue;
      this.waiters.delete(waiter);
      waiter.resolve();
    }
  }

  /** Fails the waiters whose callers have gone. Many lookups wait for a moment, and a watch would slow each one down. */
  dropUnwanted(nowMs: number): void {
    for (const waiter of this.waiters) {
      const error = whyReaderLeft(waiter.caller, nowMs);
      if (error === undefined) continue;
      this.waiters.delete(waiter);
      waiter.reject(error);
    }
  }

  /** Fails all current and future waiters. */
  rejectAll(error: RingfoldError): void {
    this.failure = error;
    this.rejectWaiting(error);
  }

  rejectWaiting(error: RingfoldError): void {
    const waiting = [...this.waiters];
    this.waiters.clear();
    for (const { reject } of waiting) reject(error);
  }
}

function tooMany(): RingfoldError {
  return new RingfoldError(
    'RESOURCE_EXHAUSTED',
    `${WAITERS_MAX} reads wait for the partition already; try again`,
    {
      retryAfterMs: 100,
    },
  );
}
