import type { Gate } from '../core/access/authentication-gate.js';
import type { RingfoldError } from '../core/errors.js';
import type { Clock } from '../ports/clock.js';
import type { Logger } from '../ports/logger.js';
import type { Monitoring } from './call-monitor.js';

export interface CallEnvironment {
  clock: Clock;
  logger: Logger;
  openCalls: OpenCalls;
  gate: Gate;
  /** Default: the port neither counts nor logs its calls. */
  monitoring?: Monitoring;
}

type End = (reason: RingfoldError) => void;

/**
 * The calls in progress. A closing server waits for them, and ends the streams that would never end by themselves. The
 * limit on concurrent streams per connection bounds their number.
 */
export class OpenCalls {
  private readonly calls = new Set<{ end: End }>();
  /** Calls that end by themselves are only counted, which is cheaper. */
  private countedCalls = 0;
  #endedBy: RingfoldError | undefined;

  get count(): number {
    return this.calls.size + this.countedCalls;
  }

  /**
   * Registers a call, and returns the function that unregisters it. Call that only once.
   * @param end ends a call that may never end by itself
   */
  add(end?: End): () => void {
    if (end === undefined) {
      this.countedCalls++;
      return () => this.countedCalls--;
    }
    const call = { end };
    this.calls.add(call);
    // The call was still waiting for its start when the others were ended.
    if (this.#endedBy !== undefined) queueMicrotask(() => this.calls.has(call) && end(this.#endedBy!));
    return () => this.calls.delete(call);
  }

  endAll(reason: RingfoldError): void {
    this.#endedBy = reason;
    for (const { end } of this.calls) end(reason);
  }
}
