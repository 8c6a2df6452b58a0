/**
 * A subscription from now begins when the leaders of its partitions answer, so a write that is sent right after it can
 * arrive first and be missed. A client's writes therefore wait until each such subscription has its first answer, has
 * failed or is closed. All writes pass through `Connection`, which asks here. Reads do not wait.
 */
import { rowsOf } from '../../api/call.js';
import { CUSTOMER_STORE_SERVICE } from '../../api/customer-store-service.js';
import { DATA_CALLS } from '../../api/data-calls.js';
import { RingfoldError } from '../../core/errors.js';
import type { CallBounds } from './call-bounds.js';
import { type Called, callName } from './call-origin.js';
import type { Pauses } from './calls-under-way.js';

const COMMANDS = rowsOf(DATA_CALLS).flatMap(([, call]) => (call.kind === 'command' ? [call] : []));
const WRITES: ReadonlySet<string> = new Set([...COMMANDS, CUSTOMER_STORE_SERVICE.appendBatch].map(callName));

interface Start {
  readonly calledAtMs: number;
  /** Resolves when the subscription has begun or ended. */
  readonly settled: Promise<void>;
}

/** The subscriptions from now of one client that have not begun yet. */
export class StartingSubscriptions {
  readonly #starts = new Set<Start>();
  #lastFailure: RingfoldError | undefined;

  add(settled: Promise<void>): void {
    const start = { calledAtMs: performance.now(), settled };
    this.#starts.add(start);
    const forget = () => {
      this.#starts.delete(start);
      if (this.#starts.size === 0) this.#lastFailure = undefined;
    };
    // The waiting writes leave first, so that a new one cannot overtake them.
    void settled.then(() => setImmediate(forget));
  }

  /** Records why an attempt to begin has failed, for the error of a write that cannot wait any longer. */
  recordFailure(error: RingfoldError): void {
    this.#lastFailure = error;
  }

  /**
   * Makes a write wait for the subscriptions that were called before it. Returns undefined if it can be sent at once.
   * The promise is rejected if the call ends first, with an error that says that this attempt was never sent.
   */
  hold(called: Called, bounds: CallBounds, pauses: Pauses): Promise<void> | undefined {
    if (this.#starts.size === 0 || !WRITES.has(callName(called))) return undefined;
    const { calledAtMs = Number.POSITIVE_INFINITY } = bounds;
    const earlier = [...this.#starts].filter((start) => start.calledAtMs <= calledAtMs);
    return earlier.length === 0 ? undefined : this.#wait(earlier, bounds, pauses);
  }

  async #wait(starts: readonly Start[], bounds: CallBounds, pauses: Pauses): Promise<void> {
    let isSettled = false;
    const settled = Promise.all(starts.map((start) => start.settled)).then(() => {
      isSettled = true;
    });
    try {
      while (!isSettled) await pauses.pause(Number.POSITIVE_INFINITY, bounds, settled);
    } catch (thrown) {
      const end = RingfoldError.from(thrown);
      const { code, message, details, cause } = end.code === 'DEADLINE_EXCEEDED' ? this.#notBegun() : end;
      throw new RingfoldError(code, message, { details: { ...details, neverSent: true }, cause });
    }
  }

  #notBegun(): RingfoldError {
    const cause = this.#lastFailure;
    const waited = "the write has waited until its deadline for this client's subscription from now to begin";
    if (cause !== undefined)
      return new RingfoldError('UNAVAILABLE', `${waited}: ${cause.message}`, { cause });
    return new RingfoldError('DEADLINE_EXCEEDED', `${waited}; try again, or close the subscription`);
  }
}
