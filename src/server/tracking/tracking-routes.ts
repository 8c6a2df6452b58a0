/** Segment's HTTP API and vendors' webhooks. docs/reference/tracking.md and docs/reference/webhooks.md describe the routes. */
import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import { type ErrorCode, RingfoldError } from '../../core/errors.js';
import { WEBHOOKS_PATH } from '../../core/write-keys.js';
import { MESSAGE_TYPES } from '../../features/tracking/message.js';
import type { Rejection } from '../../features/tracking/rejections.js';
import type { Tracker } from '../../features/tracking/tracker.js';
import type { WriteKeys } from '../../features/tracking/write-keys.js';
import type { StoredKey } from '../../features/tracking/write-keys-aggregate.js';
import type { DeliveryResult } from '../../features/webhooks/delivery-counts.js';
import type { WebhookReceiver } from '../../features/webhooks/webhook-receiver.js';
import { RequestTrace } from '../../lib/request-trace.js';
import { withoutTokens } from '../../lib/token-text.js';
import type { Logger } from '../../ports/logger.js';
import type { SlowRequests } from '../../service/slow-requests.js';
import { HttpRefusal, PROBLEM_TYPE, problemOf } from '../http/problem.js';
import type { Problem } from '../http/schemas.js';
import { answeredRequestId } from '../request-id.js';
import { readFields, readSignedBody } from './request-body.js';
import { type MessageRoute, type RequestTarget, targetOf } from './request-target.js';

/** Any page may call: a key is the only credential, and no cookie counts. */
export const TRACKING_HEADERS = {
  'access-control-allow-origin': '*',
  'access-control-expose-headers': 'retry-after, x-request-id',
  'cache-control': 'no-store',
  'x-content-type-options': 'nosniff',
};
const PREFLIGHT_HEADERS = {
  'access-control-allow-methods': 'GET, POST',
  // The wildcard does not cover `authorization`.
  'access-control-allow-headers': 'authorization, content-type, *',
  'access-control-max-age': '7200',
};

/** Other failures are the cluster's. Their messages name nodes and files, which the internet must not learn. */
const SENDER_FAULTS: readonly string[] = [
  'INVALID_ARGUMENT',
  'REQUEST_TOO_LARGE',
  'UNAUTHENTICATED',
  'PERMISSION_DENIED',
] satisfies ErrorCode[];
/** The details of the other rejections may quote stored data, or the model. */
const PUBLIC_REASONS: readonly Rejection['reason'][] = ['invalid-message', 'too-large', 'bad-time'];
const FAILURE_LOG_INTERVAL_MS = 10_000;

export interface TrackingServices {
  readonly tracker: Tracker;
  readonly webhooks: WebhookReceiver;
  readonly keys: WriteKeys;
  readonly logger: Logger;
  readonly slowRequests?: SlowRequests;
  readonly clock: { monotonicMs(): number };
}

interface Call extends RequestTarget {
  readonly request: IncomingMessage;
  readonly requestId: string | undefined;
  /** Set as soon as it is known. */
  key?: StoredKey;
}

interface Answer {
  readonly status: number;
  readonly body?: object;
  readonly headers?: Readonly<Record<string, string | number>>;
}

export function trackingRoutes(services: TrackingServices): RequestListener {
  const routes = new TrackingRoutes(services);
  return (request, response) => void routes.serve(request, response);
}

class TrackingRoutes {
  readonly #services: TrackingServices;
  #loggedAtMs = Number.NEGATIVE_INFINITY;

  constructor(services: TrackingServices) {
    this.#services = services;
  }

  async serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const call: Call = { request, requestId: answeredRequestId(response), ...targetOf(request) };
    const { status, body, headers } = await this.#answer(call).catch((thrown) => this.#failure(call, thrown));
    this.#services.tracker.meters.countRequest(status);
    const type = body && { 'content-type': status < 400 ? 'application/json' : PROBLEM_TYPE };
    response.writeHead(status, { ...TRACKING_HEADERS, ...type, ...headers });
    response.end(body && `${withoutTokens(JSON.stringify(body))}\n`);
  }

  async #answer(call: Call): Promise<Answer> {
    const { request, route } = call;
    if (request.method === 'OPTIONS') return { status: 204, headers: PREFLIGHT_HEADERS };
    if (call.path.startsWith(WEBHOOKS_PATH)) return await this.#receiveWebhook(call);
    if (route === undefined || route.method !== request.method) return await this.#refuseRoute(call);
    if (route.method === 'POST') return await this.#track(call, route.name);
    return { status: 200, body: route.settingsOf(await this.#authenticate(call, call.keyText), request) };
  }

  async #refuseRoute(call: Call): Promise<Answer> {
    const { request, route, keyText } = call;
    try {
      await this.#authenticate(call, keyText ?? (await readFields(request, undefined)).writeKey);
    } catch {
      // The key only decides where the refusal is listed.
    }
    if (route === undefined)
      throw new HttpRefusal(
        404,
        `this port takes POST /v1/{${MESSAGE_TYPES},batch} and ${WEBHOOKS_PATH}NAME`,
      );
    return this.#refuseMethod(call, route.method);
  }

  #refuseMethod(call: Call, allow: string): Answer {
    return {
      ...this.#failure(call, new HttpRefusal(405, `this resource takes ${allow}`)),
      headers: { allow },
    };
  }

  async #receiveWebhook(call: Call): Promise<Answer> {
    if (call.request.method !== 'POST') return this.#refuseMethod(call, 'POST');
    const { deliveries } = this.#services.keys;
    const key = await this.#webhookKeyOf(call);
    try {
      const result = await this.#storeWebhook(call);
      deliveries.count(key, result);
      return { status: 200, body: { result } };
    } catch (thrown) {
      const answer = this.#failure(call, thrown);
      deliveries.count(key, answer.headers?.['retry-after'] === undefined ? 'refused' : 'postponed');
      return answer;
    }
  }

  async #storeWebhook(call: Call): Promise<DeliveryResult> {
    const { webhooks } = this.#services;
    const delivery = { headers: call.request.headers, body: await readSignedBody(call.request) };
    // The key may have been revoked while the body arrived.
    const key = await this.#webhookKeyOf(call);
    if (!(await webhooks.admit(key, delivery))) return 'ignored';
    return await this.#traced(call, 'webhook', (trace) =>
      webhooks.store(key, delivery, call.request.socket, trace),
    );
  }

  async #webhookKeyOf(call: Call): Promise<StoredKey> {
    call.key = await this.#services.keys.findWebhook(call.path.slice(WEBHOOKS_PATH.length));
    if (call.key !== undefined) return call.key;
    throw new HttpRefusal(404, 'no webhook key has this name; see `ringfold write-key list`');
  }

  /** A trace begins after the upload, or slow senders could fill the log. */
  async #traced<Result>(
    call: Call,
    name: string,
    work: (trace: RequestTrace) => Promise<Result>,
  ): Promise<Result> {
    const { clock, slowRequests } = this.#services;
    const trace = new RequestTrace(clock, call.requestId);
    try {
      const result = await work(trace);
      slowRequests?.ended('tracking', name, trace);
      return result;
    } catch (thrown) {
      slowRequests?.ended('tracking', name, trace, thrown);
      throw thrown;
    }
  }

  async #track(call: Call, route: MessageRoute): Promise<Answer> {
    const { tracker, logger } = this.#services;
    const { request, keyText } = call;
    if (keyText !== undefined) tracker.checkRate(await this.#authenticate(call, keyText));
    const body = await readFields(request, call.key);
    // The key may have been revoked while the body arrived.
    const key = await this.#authenticate(call, keyText ?? body.writeKey);
    const type = route === 'batch' ? undefined : route;
    const rejections = await this.#traced(call, route, (trace) => tracker.track(key, type, body, trace));
    const rejected = [...rejections].map(([index, { reason, detail }]) => ({
      index,
      reason,
      detail: key.isBrowser && !PUBLIC_REASONS.includes(reason) ? undefined : detail,
    }));
    const [first] = rejected;
    if (first === undefined) return { status: 200, body: { success: true } };
    if (route === 'batch') return { status: 200, body: { success: true, rejected } };
    const { reason, detail = 'the message was rejected; `ringfold write-key rejected` says why' } = first;
    const code = reason === 'too-large' ? 'REQUEST_TOO_LARGE' : 'INVALID_ARGUMENT';
    return answerOf(problemOf(new RingfoldError(code, detail, { details: { reason } }), logger));
  }

  /** @throws UNAUTHENTICATED, PERMISSION_DENIED */
  async #authenticate(call: Call, text: unknown): Promise<StoredKey> {
    if (typeof text !== 'string')
      throw new RingfoldError(
        'UNAUTHENTICATED',
        'send a write key as the user of Basic authentication, or as "writeKey" in the body',
      );
    const key = await this.#services.keys.find(text);
    if (key === undefined)
      throw new RingfoldError(
        'UNAUTHENTICATED',
        'the write key is wrong, was revoked, or belongs to another cluster',
      );
    call.key = key;
    if (call.request.headers.origin !== undefined && !key.isBrowser)
      throw new RingfoldError(
        'PERMISSION_DENIED',
        "a server's key must not be in a web page; revoke it, and create one with --browser",
      );
    return key;
  }

  /** Libraries retry after 429 and 5xx, and drop the messages after any other status. */
  #failure({ request, path, key }: Call, thrown: unknown): Answer {
    const { keys, logger, clock } = this.#services;
    const problem = problemOf(thrown, logger);
    const { status, code, detail, details, retryAfterMs = 1 } = problem;
    if (code === 'CANCELLED') return answerOf(problem);
    const headers = { 'retry-after': Math.ceil(retryAfterMs / 1000) };
    const isOverRate = details?.rate !== undefined;
    if (thrown instanceof HttpRefusal || SENDER_FAULTS.includes(code) || isOverRate) {
      // The body is not kept, because a removal could not tell whose data it holds.
      const excerpt = { method: request.method, path, status };
      if (key !== undefined)
        keys.rejected.addOnce(key.digest, { reason: 'refused-request', detail }, excerpt);
      return answerOf(problem, isOverRate ? headers : undefined);
    }
    if (clock.monotonicMs() - this.#loggedAtMs >= FAILURE_LOG_INTERVAL_MS) {
      this.#loggedAtMs = clock.monotonicMs();
      const what = key?.webhook
        ? `a webhook of '${key.name}' could not be stored now`
        : 'tracked messages could not be stored, and their senders will retry';
      logger.warn({ code }, `${what}: ${detail}`);
    }
    const unavailable = new RingfoldError(
      'UNAVAILABLE',
      'the messages cannot be stored now; send them again',
    );
    return answerOf(problemOf(unavailable, logger), headers);
  }
}

/** The Python libraries read `message`, and Segment's Ruby library reads `error`. */
function answerOf(problem: Problem, headers?: Answer['headers']): Answer {
  const { status, detail } = problem;
  return { status, headers, body: { ...problem, message: detail, error: detail } };
}
