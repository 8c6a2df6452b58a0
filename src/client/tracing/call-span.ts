import type { Attributes, Context, Span, SpanKind, SpanStatusCode, Tracer } from '@opentelemetry/api';
import { type CallOrigin, type ErrorCode, originOf, RingfoldError } from '../../core/errors.js';
import { parseHostPort } from '../../lib/network/host-port.js';
import { trySdk } from './open-telemetry.js';

const CLIENT: SpanKind.CLIENT = 2;
const ERROR: SpanStatusCode.ERROR = 2;
/** Requests that one span lists as events. `ringfold.request.count` counts all of them. */
const SPAN_EVENTS_MAX = 32;

interface EndedRequest {
  readonly origin: CallOrigin;
  readonly code: ErrorCode | undefined;
  readonly endedAtMs: number;
}

/**
 * The span of one call, by OpenTelemetry's conventions for databases. It records neither arguments nor error messages,
 * because both may name a customer.
 *
 * - `db.system.name` is `ringfold`. `db.operation.name` and the span's name are the gRPC method: `Get` for `get`,
 *   `BatchGet` for `getMany`, `GetPerson` for `person` (`GetPersonOverview` with `include`).
 * - `db.operation.batch.size` and `ringfold.request.count` count the items and requests, if there are several.
 * - `server.address`, `server.port` and `ringfold.request.id` name the request that made the call fail, or else the
 *   last one that succeeded.
 * - `error.type` and `db.response.status_code` are the error's code. In a batch, the first sent item that failed
 *   counts.
 *
 * Retries, hedges and the parts of a batch share one span, which lists them as `ringfold.request` events. `update` has
 * a span for each lookup and append, and a call that fetches pages or waits in rounds has one for each. The span of a
 * stream lasts as long as the caller iterates. The client uses the application's `@opentelemetry/api` 1.x, whether its
 * SDK is registered before or after `connect`.
 */
export class CallSpan {
  readonly #span: Span | undefined;
  readonly #requests: EndedRequest[] = [];
  #requestCount = 0;
  /** The last request that succeeded, or else the first one. */
  #decisive: CallOrigin | undefined;
  #failure: RingfoldError | undefined;

  constructor(tracer: Tracer, parent: Context | undefined, call: string, itemCount = 1) {
    const attributes = {
      'db.system.name': 'ringfold',
      'db.operation.name': call,
      ...(itemCount > 1 && { 'db.operation.batch.size': itemCount }),
    };
    this.#span = trySdk(() => tracer.startSpan(call, { kind: CLIENT, attributes }, parent));
  }

  /** Records the end of a request. Retries, hedges and the parts of a batch are requests of one call. */
  recordRequest(origin: CallOrigin, code?: ErrorCode): void {
    if (code === undefined || this.#decisive === undefined) this.#decisive = origin;
    if (++this.#requestCount <= SPAN_EVENTS_MAX) this.#requests.push({ origin, code, endedAtMs: Date.now() });
  }

  /** Marks the call as failed. In a batch, the first failure counts. */
  fail(thrown: unknown): void {
    this.#failure ??= RingfoldError.from(thrown);
  }

  end(): void {
    trySdk(() => this.#span && this.#finish(this.#span));
  }

  #finish(span: Span): void {
    const failure = this.#failure;
    span.setAttributes(attributesOf(originOf(failure) ?? this.#decisive, failure?.code));
    if (failure !== undefined) span.setStatus({ code: ERROR });
    if (this.#requestCount > 1) {
      span.setAttribute('ringfold.request.count', this.#requestCount);
      for (const { origin, code, endedAtMs } of this.#requests)
        span.addEvent('ringfold.request', attributesOf(origin, code), endedAtMs);
    }
    span.end();
  }
}

function attributesOf(origin: CallOrigin | undefined, code: ErrorCode | undefined): Attributes {
  const server = origin && parseHostPort(origin.node);
  return {
    ...(server && { 'server.address': server.host, 'server.port': server.port }),
    ...(origin?.requestId && { 'ringfold.request.id': origin.requestId }),
    ...(code && { 'error.type': code, 'db.response.status_code': code }),
  };
}
