import { type ClientReadableStream, type StatusObject, status } from '@grpc/grpc-js';
import type { RingfoldError } from '../../core/errors.js';
import { WakeUp } from '../../lib/async/wake-up.js';
import { withCallerStack } from './call-origin.js';

/**
 * The answers of one streaming call, read on demand. Unread answers stay in the transport, which holds at most 16 and
 * then makes the node wait. Iterate once; leaving the iteration cancels the call.
 */
export class ResponseStream<Response> implements AsyncIterable<Response> {
  private readonly call: ClientReadableStream<Response>;
  private readonly failureOf: (failure: StatusObject) => RingfoldError;
  private readonly wakeUp = new WakeUp();
  private outcome: StatusObject | undefined;
  readonly #onEnd: (failure: RingfoldError | undefined) => void;

  /** @param onEnd is called when the iteration ends */
  constructor(
    call: ClientReadableStream<Response>,
    failureOf: (failure: StatusObject) => RingfoldError,
    release: (code: status) => void,
    onEnd: (failure: RingfoldError | undefined) => void,
  ) {
    this.#onEnd = onEnd;
    this.call = call;
    this.failureOf = failureOf;
    // The status reports the same error, but without a listener Node.js would throw it.
    call.on('error', () => {});
    call.on('readable', () => this.wakeUp.ring());
    call.on('status', (outcome) => {
      this.outcome = outcome;
      release(outcome.code);
      this.wakeUp.ring();
    });
  }

  /** A pending read fails, because the call is cancelled. */
  cancel(): void {
    this.call.cancel();
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Response, void, undefined> {
    let failure: RingfoldError | undefined;
    try {
      while (failure === undefined) {
        this.wakeUp.reset();
        const response: Response | null = this.call.read();
        if (response !== null) yield response;
        else if (this.outcome === undefined) await this.wakeUp.rung();
        else if (this.outcome.code === status.OK) return;
        else failure = this.failureOf(this.outcome);
      }
      throw withCallerStack(failure);
    } finally {
      this.call.cancel();
      this.#onEnd(failure);
    }
  }
}
