import { setMaxListeners } from 'node:events';
import type { ServerUnaryCall } from '@grpc/grpc-js';
import { Caller } from '../core/access/caller.js';
import type { Credentials, Gate } from '../core/access/gate.js';
import type { AnswerRoom, CallContext } from '../core/customer-store.js';
import type { RingfoldError } from '../core/errors.js';
import type { Clock } from '../ports/clock.js';
import type { CallEnvironment } from './call-environment.js';
import { meterOf } from './call-meter.js';
import type { EncodedRequest } from './encoded-request.js';
import { NO_ROOM } from './memory-budget.js';

type CallHead = Pick<ServerUnaryCall<unknown, unknown>, 'metadata' | 'getAuthContext'>;

/** The part of grpc-js' server calls that every kind has. */
export interface ServerCall extends CallHead {
  cancelled: boolean;
  getDeadline(): number | Date;
  on(event: 'cancelled', listener: () => void): unknown;
}

export interface WatchedCall {
  context: CallContext & { signal: AbortSignal };
  /** The call was answered: what happens to it now is no cancellation. */
  answered(): void;
}

/** @throws UNAUTHENTICATED */
export function watchCall(
  call: ServerCall,
  { gate, clock }: Pick<CallEnvironment, 'gate' | 'clock'>,
  room?: AnswerRoom,
): WatchedCall {
  const principal = gate.admit(new CallCredentials(call));
  const controller = new AbortController();
  // Each item of a batch that is passed on to its owner listens: no leak to be warned of.
  setMaxListeners(0, controller.signal);
  let isAnswered = false;
  const cancel = () => {
    // grpc-js reports the end of every call as `cancelled`, the answered ones too.
    if (!isAnswered) controller.abort();
  };
  call.on('cancelled', cancel);
  if (call.cancelled) cancel();
  return {
    context: { principal, deadlineMs: deadlineOf(call, clock), signal: controller.signal, room },
    answered: () => {
      isAnswered = true;
    },
  };
}

/** The right without which no request to a method can succeed, for the methods that take large ones. */
const RIGHTS_BY_METHOD: Readonly<Record<string, (caller: Caller) => void>> = {
  Append: (caller) => caller.needAny('append'),
  AppendBatch: (caller) => caller.needAny('append'),
  Write: (caller) => caller.needAny('append'),
  BatchGet: (caller) => caller.needAny('read'),
  FinishEvents: (caller) => caller.needAny('consumers'),
  Restore: (caller) => caller.needOperate(),
  RestoreBackup: (caller) => caller.needOperate(),
};

/** Before a large message is received. @throws UNAUTHENTICATED, PERMISSION_DENIED */
export function checkLargeSender(path: string, call: CallHead, gate: Gate): void {
  // Health and reflection are open to all.
  if (!path.startsWith('/ringfold.')) return;
  const principal = gate.admit(new CallCredentials(call));
  const check = RIGHTS_BY_METHOD[path.slice(path.lastIndexOf('/') + 1)];
  const rights = check && gate.rightsOf(principal);
  if (rights !== undefined) check?.(new Caller(principal, rights));
}

/**
 * Decodes the only request of a call. Returns it with about the bytes that it takes, which the handler must record.
 * @throws INVALID_ARGUMENT, REQUEST_TOO_LARGE, RESOURCE_EXHAUSTED
 */
export function takeRequest<Request>(call: { request: EncodedRequest<Request> }): [Request, number] {
  const meter = meterOf(call);
  meter.releaseMessage();
  const sizeBytes = call.request.measure();
  if (!meter.memory.connection.hasRoom(sizeBytes)) throw NO_ROOM;
  return [call.request.decode(), sizeBytes];
}

/** For a call that has waited. @throws UNAUTHENTICATED if its token has expired or was replaced meanwhile */
export function admitAgain(call: ServerCall, { gate }: CallEnvironment): void {
  gate.admit(new CallCredentials(call));
}

/** Has a stream ended when the server closes or the caller's access changes. Returns what to call once it is over. */
export function holdStream(
  call: ServerCall,
  { gate, calls }: CallEnvironment,
  end: (reason: RingfoldError) => void,
): () => void {
  const unwatch = gate.watch(new CallCredentials(call), end);
  const forget = calls.add(end);
  return () => {
    unwatch();
    forget();
  };
}

/** Read only when they are needed: parsing a certificate costs more than most calls. */
class CallCredentials implements Credentials {
  private readonly call: CallHead;

  constructor(call: CallHead) {
    this.call = call;
  }

  get authorization(): string | undefined {
    return this.call.metadata.get('authorization')[0]?.toString();
  }

  get commonName(): string | undefined {
    const name: unknown = this.call.getAuthContext().sslPeerCertificate?.subject?.CN;
    return typeof name === 'string' ? name : undefined;
  }
}

/** On the scale of `clock.monotonicMs()`. grpc-js counts on the system's wall clock, whatever our clock is. */
function deadlineOf(call: ServerCall, clock: Clock): number {
  const remainingMs = Number(call.getDeadline()) - Date.now();
  return clock.monotonicMs() + remainingMs;
}
