import { type Handler, rowsOf, type Submit } from '../api/call.js';
import { CALLS, type Calls } from '../api/calls.js';
import { RingfoldError } from '../core/errors.js';
import { ReturnedReply } from '../lib/async/reply.js';
import { RequestTrace } from '../lib/async/request-trace.js';
import type { Clock } from '../ports/clock.js';
import type { Logger } from '../ports/logger.js';
import type { Dispatcher } from './dispatch.js';

/** @limit node Slow requests that are logged in ten seconds. The next line counts the others as `skipped`. */
const SLOW_LINES_MAX = 10;
const WINDOW_MS = 10_000;

type Port = 'grpc' | 'http' | 'tracking' | 'peer';

/** Logs the requests that take longer than `--slow-ms`. docs/guides/troubleshooting.md explains the fields. */
export class SlowRequests {
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #slowMs: number;
  #windowEndMs = Number.NEGATIVE_INFINITY;
  #lineCount = 0;
  #skippedCount = 0;

  constructor(clock: Clock, logger: Logger, slowMs: number) {
    this.#clock = clock;
    this.#logger = logger;
    this.#slowMs = slowMs;
  }

  /**
   * Call it once, when the request has its answer.
   * @param call must hold no text that the caller chose
   * @param failure only its code is logged, because a message may name a customer
   */
  ended(port: Port, call: string, trace: RequestTrace, failure?: unknown): void {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - trace.startedAtMs <= this.#slowMs) return;
    if (nowMs >= this.#windowEndMs) {
      this.#windowEndMs = nowMs + WINDOW_MS;
      this.#lineCount = 0;
    }
    if (++this.#lineCount > SLOW_LINES_MAX) {
      this.#skippedCount++;
      return;
    }
    const fields = {
      port,
      call,
      ...(trace.id !== undefined && { requestId: trace.id }),
      ...trace.times(),
      ...(failure !== undefined && { code: RingfoldError.from(failure).code }),
      ...(this.#skippedCount > 0 && { skipped: this.#skippedCount }),
    };
    this.#skippedCount = 0;
    this.#logger.info(fields, 'slow request');
  }

  /** Returns the calls for other nodes to use. Each call needs a context of its own, which gets the trace. */
  forPeers({ calls, submit }: Dispatcher): Calls {
    const timed = rowsOf(CALLS)
      .filter(([, call]) => !call.responseStream && call.kind !== 'long_poll')
      .map(([name, call]) => [
        name,
        this.#timed(call.methodName, submit[name as keyof typeof submit] as Submit),
      ]);
    return { ...calls, ...Object.fromEntries(timed) };
  }

  #timed(call: string, submit: Submit): Handler {
    return (request, context) => {
      const trace = new RequestTrace(this.#clock, undefined);
      const reply = new ReturnedReply();
      context.trace = trace;
      submit(request, context, {
        resolve: (response) => {
          this.ended('peer', call, trace);
          reply.resolve(response);
        },
        reject: (failure) => {
          this.ended('peer', call, trace, failure);
          reply.reject(failure);
        },
      });
      return reply.take();
    };
  }
}
