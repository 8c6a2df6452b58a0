import { setMaxListeners } from 'node:events';
import type { PeerCertificate } from 'node:tls';
import type { Metadata } from '@grpc/grpc-js';
import { CONTROL_CALLS } from '../../api/control-calls.js';
import { CUSTOMER_STORE_SERVICE, REQUEST_ID_HEADER } from '../../api/customer-store-service.js';
import type { Credentials, Gate } from '../../core/access/authentication-gate.js';
import type { AnswerRoom, CallContext } from '../../core/customer-store.js';
import type { RingfoldError } from '../../core/errors.js';
import { Cancellation, type CancelSignal } from '../../lib/async/cancellation.js';
import { type ConnectionEnds, isLocalConnection } from '../../lib/network/local-connection.js';
import type { Clock } from '../../ports/clock.js';
import type { CallEnvironment } from '../call-environment.js';
import { NO_ROOM } from '../memory-budget.js';
import { givenRequestId } from '../request-id.js';
import { meterOf } from './call-meter.js';
import type { EncodedRequest } from './encoded-request.js';

export type CallMetadata = Pick<Metadata, 'get'>;

export interface AuthContext {
  readonly sslPeerCertificate?: PeerCertificate;
}

interface CallHead {
  readonly metadata: CallMetadata;
  getAuthContext(): AuthContext;
}

/** A direct call, or the call that grpc-js gives to interceptors. Its calls for handlers hold that one in `call`. */
export interface ConnectedCall {
  getConnectionInfo(): ConnectionEnds;
}

/** What all kinds of server calls have in common. */
export interface ServerCall extends CallHead {
  cancelled: boolean;
  getDeadline(): number | Date;
  on(event: 'cancelled', listener: () => void): unknown;
}

export interface WatchedCall {
  context: CallContext & { signal: AbortSignal; cancellation: CancelSignal };
  /** Marks the call as answered, so that its end does not count as a cancellation. */
  answered(): void;
}

/** Returns the caller's principal. @throws UNAUTHENTICATED */
export function admit(call: CallHead, gate: Gate): string {
  return gate.admit(new CallCredentials(call));
}

export function requestIdOf({ metadata }: CallHead): string | undefined {
  return givenRequestId(metadata.get(REQUEST_ID_HEADER)[0], metadata.get('traceparent')[0]);
}

export function watchCall(call: ServerCall, principal: string, clock: Clock, room?: AnswerRoom): WatchedCall {
  const cancellation = new Cancellation();
  let isAnswered = false;
  const cancel = () => {
    // grpc-js reports the end of every call as `cancelled`, the answered ones too.
    if (isAnswered) return;
    // A connection takes all its calls with it at once. Their ends are paced like starts.
    if (meterOf(call).memory.connection.isClosed) clock.scheduler.addCallStart(() => cancellation.cancel());
    else cancellation.cancel();
  };
  call.on('cancelled', cancel);
  if (call.cancelled) cancel();
  return {
    context: new GrpcCallContext(principal, deadlineOf(call, clock), room, cancellation),
    answered: () => {
      isAnswered = true;
    },
  };
}

/** Creates its signal on demand, because a signal costs more than a cached lookup. */
class GrpcCallContext implements CallContext {
  /** Each context has this getter as its own property, so that a copy such as `{ ...context }` gets the signal. */
  static readonly #SIGNAL: PropertyDescriptor = {
    enumerable: true,
    get(this: GrpcCallContext) {
      if (this.#signal === undefined) {
        this.#signal = this.#cancellation.signal;
        // Each forwarded item of a batch adds a listener, which is not a leak.
        setMaxListeners(0, this.#signal);
      }
      return this.#signal;
    },
  };

  declare readonly signal: AbortSignal;
  readonly principal: string;
  readonly deadlineMs: number;
  readonly room: AnswerRoom | undefined;
  trace: CallContext['trace'];
  readonly #cancellation: Cancellation;
  #signal: AbortSignal | undefined;

  constructor(
    principal: string,
    deadlineMs: number,
    room: AnswerRoom | undefined,
    cancellation: Cancellation,
  ) {
    this.principal = principal;
    this.deadlineMs = deadlineMs;
    this.room = room;
    this.#cancellation = cancellation;
    Object.defineProperty(this, 'signal', GrpcCallContext.#SIGNAL);
  }

  get isCancelled(): boolean {
    return this.#cancellation.isCancelled;
  }

  get cancellation(): CancelSignal {
    return this.#cancellation;
  }
}

const RIGHTS_TO_SEND = new Map(
  [...Object.values(CUSTOMER_STORE_SERVICE), ...Object.values(CONTROL_CALLS)].map((method) => [
    method.path,
    'rightToSend' in method ? method.rightToSend : undefined,
  ]),
);

/**
 * Checks the caller's credentials and rights before a large message is received.
 * @throws UNAUTHENTICATED, PERMISSION_DENIED
 */
export function checkLargeSender(path: string, call: CallHead, gate: Gate): void {
  // Health and reflection are open to all.
  if (!path.startsWith('/ringfold.')) return;
  const principal = admit(call, gate);
  const check = RIGHTS_TO_SEND.get(path);
  const caller = check && gate.callerOf(principal);
  if (caller !== undefined) check?.(caller);
}

/**
 * Decodes the only request of a call. Returns it with its estimated size in memory, which the handler must record.
 * @throws INVALID_ARGUMENT, REQUEST_TOO_LARGE, RESOURCE_EXHAUSTED
 */
export function takeRequest<Request>(call: { request: EncodedRequest<Request> }): [Request, number] {
  const meter = meterOf(call);
  meter.releaseMessage();
  const sizeBytes = call.request.measure();
  if (!meter.memory.connection.hasRoom(sizeBytes)) throw NO_ROOM;
  return [call.request.decode(), sizeBytes];
}

/** Calls `end` when the server closes or the caller's access changes. Call the result once the stream is over. */
export function holdStream(
  call: ServerCall,
  { gate, openCalls }: CallEnvironment,
  end: (reason: RingfoldError) => void,
): () => void {
  const unwatch = gate.watch(new CallCredentials(call), end);
  const forget = openCalls.add(end);
  return () => {
    unwatch();
    forget();
  };
}

/** Reads credentials only on demand, because parsing a certificate costs more than most calls. */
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

  get isLocal(): boolean {
    const head = this.call as CallHead & ConnectedCall & { call?: ConnectedCall };
    return isLocalConnection((head.call ?? head).getConnectionInfo());
  }
}

/** Converts the call's deadline to the scale of `clock.monotonicMs()`. grpc-js always uses the system's wall clock. */
function deadlineOf(call: ServerCall, clock: Clock): number {
  const remainingMs = Number(call.getDeadline()) - Date.now();
  return clock.monotonicMs() + remainingMs;
}
