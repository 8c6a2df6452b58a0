import type { ServerWritableStream } from '@grpc/grpc-js';
import type { AnyCall } from '../../api/call.js';
import { CANCELLED } from '../../core/call-end.js';
import type { CallContext } from '../../core/customer-store.js';
import { RequestTrace } from '../../lib/async/request-trace.js';
import { failureOf } from '../../ports/call-failure.js';
import type { CallEnvironment } from '../call-environment.js';
import { type CallMonitor, MonitoredStream } from '../call-monitor.js';
import { errorToStatus } from '../error-mapping.js';
import { StreamPace } from '../stream-pace.js';
import { admit, holdStream, requestIdOf, takeRequest, type WatchedCall, watchCall } from './call-context.js';
import { meterOf } from './call-meter.js';
import type { EncodedRequest } from './encoded-request.js';

type Call<Request, Response> = ServerWritableStream<EncodedRequest<Request>, Response>;
type Method = Pick<AnyCall, 'kind' | 'isEndless'> & { canResume: boolean };

/** A grpc-js handler that sends what `open` yields, no faster than the caller takes it. */
export function serverStream<Request, Response>(
  environment: CallEnvironment,
  method: Method,
  monitor: CallMonitor | undefined,
  open: (request: Request, context: CallContext) => AsyncIterable<Response>,
): (call: Call<Request, Response>) => void {
  return (call) => void new StreamAnswer(call, environment, open).run(method, monitor);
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
  #monitored: MonitoredStream | undefined;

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
  async run({ kind, isEndless, canResume }: Method, monitor: CallMonitor | undefined): Promise<void> {
    const trace = new RequestTrace(this.environment.clock, requestIdOf(this.call));
    let watched: WatchedCall | undefined;
    try {
      watched = watchCall(this.call, admit(this.call, this.environment.gate), this.environment.clock);
      const { context } = watched;
      context.trace = trace;
      this.#monitored = new MonitoredStream(monitor, trace.startedAtMs, context, isEndless);
      this.forget = holdStream(this.call, this.environment, (reason) => this.fail(reason));
      context.cancellation.addEventListener('abort', () => {
        this.#monitored?.end(CANCELLED);
        this.finish();
      });
      const { memory } = meterOf(this.call);
      const toStart = memory.connection.starts.wait(context.cancellation);
      if (toStart !== undefined) await toStart;
      if (this.isOver) return;
      memory.isSubscription = kind === 'subscription';
      const [request, requestBytes] = takeRequest(this.call);
      trace.request = request;
      // A stream keeps its request until the caller ends it.
      memory.addPending(requestBytes);
      this.iterator = this.open(request, context)[Symbol.asyncIterator]();
      const pace = new StreamPace(memory, this.environment.clock, kind !== 'stream', canResume);
      await this.sendAll(this.iterator, pace);
      if (!this.isOver) this.call.end();
      this.#monitored.end();
    } catch (thrown) {
      if (this.#monitored === undefined) monitor?.endUntimed(thrown);
      this.fail(thrown);
    } finally {
      watched?.answered();
      this.finish();
    }
  }

  private async sendAll(iterator: AsyncIterator<Response>, pace: StreamPace): Promise<void> {
    while (!this.isOver) {
      const { done, value } = await pace.next(iterator);
      if (done || this.isOver) return;
      this.#monitored?.respond();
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
    this.#monitored?.end(thrown);
    if (this.isOver) return;
    const failure = failureOf(thrown, this.environment.logger);
    // A connection takes all its streams with it at once, and encoding a status costs more than the rest of their end.
    if (!meterOf(this.call).memory.connection.isClosed) this.call.emit('error', errorToStatus(failure));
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
