import type { CallBounds } from '../transport/call-bounds.js';
import type { Pauses } from '../transport/calls-under-way.js';

interface Waiter {
  readonly granted: Promise<void>;
  readonly begin: () => void;
  hasBegun: boolean;
  isGone: boolean;
}

/** A lock per key, granted in the order of requests. */
export class KeyedLock {
  private readonly pauses: Pauses;
  /** For each held key, the callers that wait for it. */
  private readonly waiters = new Map<string, Waiter[]>();

  constructor(pauses: Pauses) {
    this.pauses = pauses;
  }

  isTaken(key: string): boolean {
    return this.waiters.has(key);
  }

  /**
   * Resolves when the caller holds the lock.
   * @returns a function that releases it
   * @throws CLOSED, CANCELLED, DEADLINE_EXCEEDED while waiting
   */
  async take(key: string, bounds: CallBounds): Promise<() => void> {
    const before = this.waiters.get(key);
    if (before === undefined) this.waiters.set(key, []);
    else await this.wait(key, before, bounds);
    return () => this.pass(key);
  }

  private async wait(key: string, queue: Waiter[], bounds: CallBounds): Promise<void> {
    const waiter = newWaiter();
    queue.push(waiter);
    try {
      while (!waiter.hasBegun) await this.pauses.pause(Number.POSITIVE_INFINITY, bounds, waiter.granted);
    } catch (error) {
      waiter.isGone = true;
      if (waiter.hasBegun) this.pass(key);
      throw error;
    }
  }

  private pass(key: string): void {
    const queue = this.waiters.get(key)!;
    for (;;) {
      const next = queue.shift();
      if (next === undefined) {
        this.waiters.delete(key);
        return;
      }
      if (next.isGone) continue;
      next.hasBegun = true;
      next.begin();
      return;
    }
  }
}

function newWaiter(): Waiter {
  const { promise: granted, resolve: begin } = Promise.withResolvers<void>();
  return { granted, begin, hasBegun: false, isGone: false };
}
