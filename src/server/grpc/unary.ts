import type { Metadata, status } from '@grpc/grpc-js';
import type { AnyCall, Handler } from '../../api/call.js';
import { ANONYMOUS, type Gate } from '../../core/access/authentication-gate.js';
import type { CallContext } from '../../core/customer-store.js';
import { RequestTrace } from '../../lib/async/request-trace.js';
import { checkStillWanted } from '../../ports/call-checks.js';
import { failureOf } from '../../ports/call-failure.js';
import { answerSizeBytes, buildBytesOf } from '../answer-size.js';
import { beforeCoding } from '../before-coding.js';
import type { CallEnvironment } from '../call-environment.js';
import type { CallMonitor } from '../call-monitor.js';
import { errorToStatus } from '../error-mapping.js';
import { type CallMemory, NO_ROOM } from '../memory-budget.js';
import {
  admit,
  requestIdOf,
  type ServerCall,
  takeRequest,
  type WatchedCall,
  watchCall,
} from './call-context.js';
import { meterOf } from './call-meter.js';
import { CommandOrder } from './command-order.js';
import type { EncodedRequest } from './encoded-request.js';
import { refuseUnsafeRetries } from './retried-appends.js';

/** A call of grpc-js, or a `DirectCall`. */
export interface UnaryCall<Request> extends ServerCall {
  readonly request: EncodedRequest<Request>;
}

export interface Failure {
  code: status;
  details: string;
  metadata?: Metadata;
}

export type Respond = (failure: Failure | null, response?: unknown) => void;
export type UnaryHandler<Request> = (call: UnaryCall<Request>, respond: Respond) => void;

interface UnaryMethod extends Pick<AnyCall, 'kind' | 'retry' | 'isExempt'> {
  /** The control port has limits of its own, and must answer while the other ports refuse. */
  isControl?: boolean;
  /** For a method that carries a list of calls: returns the failure of each, or undefined for a success. */
  failuresIn?(response: unknown): unknown[];
}

/** A handler that answers with what `answer` returns, or with the status of what it throws. */
export function unary<Request>(
  environment: CallEnvironment,
  { kind, retry, isExempt, isControl, failuresIn }: UnaryMethod,
  monitor: CallMonitor | undefined,
  answer: Handler<Request>,
): UnaryHandler<Request> {
  const { gate, clock, openCalls, logger } = environment;

  /** A small call starts synchronously, unless an earlier command is still starting. */
  async function start(call: UnaryCall<Request>, context: CallContext, memory: CallMemory): Promise<unknown> {
    const order = kind === 'command' ? CommandOrder.of(context, clock) : undefined;
    const earlier = order?.acquire(context);
    if (earlier !== undefined) await earlier;
    try {
      const toDecode = beforeCoding(clock, call.request.sizeBytes);
      if (toDecode !== undefined) await toDecode;
      if (earlier !== undefined || toDecode !== undefined) checkStillWanted(context, clock);
      const [sent, requestBytes] = takeRequest(call);
      context.trace!.request = sent;
      const request = retry === 'with_append_id' ? refuseUnsafeRetries(sent, call.metadata) : sent;
      memory.addWorking(requestBytes);
      const buildBytes = buildBytesOf(kind, request);
      // Do not await the answer here, because the next command waits only for this one's start.
      return buildBytes === undefined
        ? answer(request, context)
        : memory.build(() => answer(request, context), buildBytes);
    } finally {
      order?.release();
    }
  }

  return async (call, respond) => {
    let watched: WatchedCall | undefined;
    const trace = new RequestTrace(clock, requestIdOf(call));
    const forget = openCalls.add();
    const { memory } = meterOf(call);
    memory.beginWork();
    try {
      const principal = isExempt === undefined ? admit(call, gate) : admitUnlessExempt(call, gate, isExempt);
      if (!isControl) memory.connection.budget.checkAbandonedCalls();
      watched = watchCall(call, principal, clock, memory.connection);
      const { context } = watched;
      context.trace = trace;
      const toStart = memory.connection.starts.wait(context.cancellation);
      if (toStart !== undefined) await toStart;
      const response = await start(call, context, memory);
      // The token may have expired or been replaced while the call waited.
      if (kind === 'long_poll') admit(call, gate);
      const sizeBytes = answerSizeBytes(response);
      if (kind !== 'command' && !memory.connection.hasRoom(sizeBytes)) throw NO_ROOM;
      memory.addWorking(sizeBytes);
      const turn = beforeCoding(clock, sizeBytes);
      if (turn !== undefined) await turn;
      watched.answered();
      respond(null, response);
      if (failuresIn === undefined) monitor?.end(trace.startedAtMs, context);
      else monitor?.endList(trace.startedAtMs, context, failuresIn(response));
    } catch (thrown) {
      watched?.answered();
      const failure = failureOf(thrown, logger);
      // A call that has ended takes no status, and encoding one costs more than the rest of its end.
      if (!call.cancelled) respond(errorToStatus(failure));
      monitor?.end(trace.startedAtMs, watched?.context ?? {}, thrown);
    } finally {
      memory.endWork();
      forget();
    }
  };
}

/**
 * Authenticates the caller, but lets an unknown caller make a request that `isExempt` allows. Decoding that request is
 * cheap, because a large one needs credentials before it is received.
 */
function admitUnlessExempt<Request>(
  call: UnaryCall<Request>,
  gate: Gate,
  isExempt: NonNullable<AnyCall['isExempt']>,
): string {
  try {
    return admit(call, gate);
  } catch (refusal) {
    try {
      if (isExempt(call.request.decode(), gate)) return ANONYMOUS;
    } catch {
      // Hide the error, so that an unknown caller learns only that it was not admitted.
    }
    throw refusal;
  }
}
