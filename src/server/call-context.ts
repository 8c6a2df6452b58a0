import { setMaxListeners } from 'node:events';
import type { ServerUnaryCall } from '@grpc/grpc-js';
import type { Credentials } from '../core/access/gate.js';
import type { CallContext } from '../core/customer-store.js';
import type { RingfoldError } from '../core/errors.js';
import type { Clock } from '../ports/clock.js';
import type { CallEnvironment } from './call-environment.js';

/** The part of grpc-js' server calls that every kind has. */
export interface ServerCall extends Pick<ServerUnaryCall<unknown, unknown>, 'metadata' | 'getAuthContext'> {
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
    context: { principal, deadlineMs: deadlineOf(call, clock), signal: controller.signal },
    answered: () => {
      isAnswered = true;
    },
  };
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
  private readonly call: ServerCall;

  constructor(call: ServerCall) {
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
