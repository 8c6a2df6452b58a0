import type { Cancel, Clock } from './clock.js';

interface Wait {
  readonly atMs: number;
  readonly reject: (reason: Error) => void;
  readonly late: () => Error;
  /** Its index in the list of waits; -1 once it has ended. */
  place: number;
}

/**
 * The deadlines of many requests, on one timer. Nearly all requests end in time, so the timer is left running when they
 * do, and is moved only for an earlier deadline. Each wait belongs to an open request, which bounds their number.
 */
export class Deadlines {
  readonly #clock: Clock;
  readonly #waits: Wait[] = [];
  #timerAtMs = Number.POSITIVE_INFINITY;
  #cancelTimer: Cancel | undefined;
  #isClosed = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Settles as `work` does, or rejects with the error of `late` at the deadline. The work goes on.
   * @param atMs on the monotonic clock
   */
  race<Result>(atMs: number, work: Promise<Result>, late: () => Error): Promise<Result> {
    return new Promise((resolve, reject) => {
      const wait = { atMs, reject, late, place: this.#waits.length };
      this.#waits.push(wait);
      if (atMs < this.#timerAtMs) this.#setTimer(atMs);
      work.then(
        (result) => {
          this.#end(wait);
          resolve(result);
        },
        (thrown) => {
          this.#end(wait);
          reject(thrown);
        },
      );
    });
  }

  /** From now on the timer runs only while a request waits, so that it keeps no process alive. */
  close(): void {
    this.#isClosed = true;
    if (this.#waits.length === 0) this.#setTimer(Number.POSITIVE_INFINITY);
  }

  #end(wait: Wait): void {
    if (wait.place === -1) return;
    const last = this.#waits.pop()!;
    if (last !== wait) {
      this.#waits[wait.place] = last;
      last.place = wait.place;
    }
    wait.place = -1;
    if (this.#isClosed) this.close();
  }

  #setTimer(atMs: number): void {
    this.#cancelTimer?.();
    this.#timerAtMs = atMs;
    this.#cancelTimer = Number.isFinite(atMs)
      ? this.#clock.schedule(Math.ceil(atMs - this.#clock.monotonicMs()), () => this.#expire())
      : undefined;
  }

  #expire(): void {
    // A timer of Node.js may run a little early.
    const nowMs = Math.max(this.#clock.monotonicMs(), this.#timerAtMs);
    for (const wait of this.#waits.filter(({ atMs }) => atMs <= nowMs)) {
      this.#end(wait);
      wait.reject(wait.late());
    }
    this.#setTimer(this.#waits.reduce((first, { atMs }) => Math.min(first, atMs), Number.POSITIVE_INFINITY));
  }
}
