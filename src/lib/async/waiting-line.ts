/**
 * Watches the caller of a wait, and calls `leave` when it has gone, possibly at once. Returns a function that ends the
 * watch, after a last check.
 */
export type CallerWatch = (leave: (reason: Error) => void) => () => void;

/**
 * Waiters in their order of arrival. One whose caller has gone leaves at once.
 *
 * So a line of calls needs no limit of its own. It holds only open calls, which the ports limit before they have done
 * anything. A refusal here could come in the middle of a call, and could not promise that.
 */
export class WaitingLine {
  /** Each waiter's start, and the end of its watch. */
  #waiters: Map<() => void, (() => void) | undefined> | undefined;

  /** Resolves at the waiter's turn. @throws the reason why the caller has gone */
  wait(watch?: CallerWatch): Promise<void> {
    return new Promise((start, reject) => {
      this.#waiters ??= new Map();
      const waiters = this.#waiters.set(start, undefined);
      const unwatch = watch?.((reason) => {
        const end = waiters.get(start);
        if (!waiters.delete(start)) return;
        reject(reason);
        end?.();
      });
      if (waiters.has(start)) waiters.set(start, unwatch);
      else unwatch?.();
    });
  }

  /** Takes the first waiter whose caller is still there. The returned function gives it its turn. */
  takeFirst(): (() => void) | undefined {
    if (this.#waiters === undefined) return undefined;
    for (const [start, unwatch] of this.#waiters) {
      unwatch?.();
      if (this.#waiters.delete(start)) return start;
    }
    return undefined;
  }

  startAll(): void {
    for (const [start, unwatch] of this.#waiters ?? []) {
      unwatch?.();
      if (this.#waiters!.delete(start)) start();
    }
  }
}

const LINES = new WeakMap<Promise<unknown>, WaitingLine>();

/**
 * Waits for work that many calls share, and that goes on without them. A race would not do, because a promise keeps
 * every reaction in memory until it settles.
 * @throws the reason why the caller has gone; or as `work`
 */
export async function waitForShared<Result>(work: Promise<Result>, watch: CallerWatch): Promise<Result> {
  await LINES.getOrInsertComputed(work, lineBehind).wait(watch);
  return await work;
}

function lineBehind(work: Promise<unknown>): WaitingLine {
  const line = new WaitingLine();
  const open = () => {
    LINES.delete(work);
    line.startAll();
  };
  work.then(open, open);
  return line;
}
