import type { ServerWritableStream } from '@grpc/grpc-js';
import type { AnyCall } from '../../api/call.js';
import type { CallContext } from '../../core/customer-store.js';
import { RequestTrace } from '../../lib/async/request-trace.js';
import { failureOf } from '../../ports/call-failure.js';
import type { CallEnvironment } from '../call-environment.js';
import { errorToStatus } from '../error-mapping.js';
import { StreamPace } from '../stream-pace.js';
import { admit, holdStream, requestIdOf, takeRequest, type WatchedCall, watchCall } from './call-context.js';
import { meterOf } from './call-meter.js';
import type { EncodedRequest } from './encoded-request.js';

type Call<Request, Response> = ServerWritableStream<EncodedRequest<Request>, Response>;
type Method = Pick<AnyCall, 'methodName' | 'kind'>;

/** A grpc-js handler that sends what `open` yields, no faster than the caller takes it. */
export function serverStream<Request, Response>(
  environment: CallEnvironment,
  method: Method,
  open: (request: Request, context: CallContext) => AsyncIterable<Response>,
): (call: Call<Request, Response>) => void {
  return (call) => void new StreamAnswer(call, environment, open).run(method);
}

/** The answer to one streaming call. However the call ends, the handler's iterator is closed. */
class StreamAnswer<Request, Response> {
  private readonly call: Call<Request, Response>;
  private readonly environment: CallEnvironment;
  private readonly open: (request: Request, context: CallContext) => AsyncIterable<Response>;
  private iterator: AsyncIterator<Response> | undefined;
  private isOver = false;
  private stopWaiting: (() => void) | undefined;
  private forget: () => void = () => undefined;
  #endTiming: ((failure?: unknown) => void) | undefined;

  constructor(
    call: Call<Request, Response>,
    environment: CallEnvironment,
    open: (request: Request, context: CallContext) => AsyncIterable<Response>,
  ) {
    this.call = call;
    this.environment = environment;
    this.open = open;
  }

  /** Never rejects. */
  async run({ methodName, kind }: Method): Promise<void> {
    let watched: WatchedCall | undefined;
    try {
      watched = watchCall(this.call, admit(this.call, this.environment.gate), this.environment.clock);
      const { context } = watched;
      if (kind === 'scan') this.#startTiming(methodName, context);
      this.forget = holdStream(this.call, this.environment, (reason) => this.fail(reason));
      context.signal.addEventListener('abort', () => this.finish());
      const { memory } = meterOf(this.call);
      memory.isSubscription = kind === 'subscription';
      const [request, requestBytes] = takeRequest(this.call);
      // A stream keeps its request until the caller ends it.
      memory.addPending(requestBytes);
      this.iterator = this.open(request, context)[Symbol.asyncIterator]();
      await this.sendAll(this.iterator, new StreamPace(memory, this.environment.clock, kind !== 'stream'));
      if (!this.isOver) this.call.end();
    } catch (thrown) {
      this.fail(thrown);
    } finally {
      watched?.answered();
      this.finish();
    }
  }

  /** Times the call until its first response. After that, the caller sets the pace. */
  #startTiming(methodName: string, context: CallContext): void {
    const { slowRequests, clock } = this.environment;
    if (slowRequests === undefined) return;
    const trace = new RequestTrace(clock, requestIdOf(this.call));
    context.trace = trace;
    this.#endTiming = (failure) => {
      this.#endTiming = undefined;
      slowRequests.ended('grpc', methodName, trace, failure);
    };
  }

  private async sendAll(iterator: AsyncIterator<Response>, pace: StreamPace): Promise<void> {
    while (!this.isOver) {
      const { done, value } = await pace.next(iterator);
      this.#endTiming?.();
      if (done || this.isOver) return;
      await pace.hold(value);
      if (this.isOver) return;
      await this.send(value);
      // If the call has ended, the transport may still hold the unread response, so its memory stays charged.
      if (!this.isOver) pace.release();
    }
  }

  /**
   * Resolves when the transport has taken the response, or the call is over. The stream's own buffer counts responses,
   * not bytes, and would hold 16 for a caller that does not read. Waiting here makes it one.
   */
  private send(response: Response): Promise<void> {
    return new Promise((resolve) => {
      this.stopWaiting = resolve;
      this.call.write(response, () => resolve());
    });
  }

  private fail(thrown: unknown): void {
    this.#endTiming?.(thrown);
    if (this.isOver) return;
    this.call.emit('error', errorToStatus(failureOf(thrown, this.environment.logger)));
    this.finish();
  }

  private finish(): void {
    if (this.isOver) return;
    this.isOver = true;
    this.forget();
    this.stopWaiting?.();
    this.iterator?.return?.().catch((error: unknown) => {
      this.environment.logger.warn({ error }, 'a stream could not be ended cleanly');
    });
  }
}
