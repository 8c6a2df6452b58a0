/**
 * Segment's HTTP API and vendors' webhooks. docs/reference/tracking.md and docs/reference/webhooks.md describe the
 * routes. This port faces the internet. It knows write keys and signatures, but no accounts or cookies, and it hides
 * the cluster's own errors. A browser's key gets no details that could quote stored data. Tracking libraries retry only
 * after 429 and 5xx, so the status decides whether a message is sent again.
 */

import { withoutTokens } from '../../core/access/token-text.js';
import { type ErrorCode, RingfoldError } from '../../core/errors.js';
import { WEBHOOKS_PATH } from '../../core/shop/write-keys.js';
import { MESSAGE_TYPES } from '../../features/tracking/message.js';
import type { Tracker } from '../../features/tracking/tracker.js';
import type { Delivery } from '../../features/webhooks/vendors/delivery.js';
import type { WebhookReceiver } from '../../features/webhooks/webhook-receiver.js';
import type { DeliveryResult } from '../../features/write-keys/delivery-counts.js';
import type { Rejection } from '../../features/write-keys/rejections.js';
import type { FoundKey, WriteKeys } from '../../features/write-keys/write-keys.js';
import type { StoredKey } from '../../features/write-keys/write-keys-aggregate.js';
import { andThen } from '../../lib/async/reply.js';
import { RequestTrace } from '../../lib/async/request-trace.js';
import type { Clock } from '../../ports/clock.js';
import type { Logger } from '../../ports/logger.js';
import { type CallMonitor, type Monitoring, monitorOf } from '../call-monitor.js';
import type { HeaderList, HttpRequest, Routes } from '../http/http-request.js';
import { HttpRefusal, PROBLEM_TYPE, problemOf } from '../http/problem.js';
import type { Problem } from '../http/schemas.js';
import { readFields, readSignedBody } from './request-body.js';
import { type MessageRoute, type RequestTarget, targetOf } from './request-target.js';

/** Any web page may call this port, because a write key is the only credential and cookies are ignored. */
export const TRACKING_HEADERS: HeaderList = Object.entries({
  'access-control-allow-origin': '*',
  'access-control-expose-headers': 'retry-after, x-request-id',
  'cache-control': 'no-store',
  'x-content-type-options': 'nosniff',
}).flat();
const PREFLIGHT_HEADERS = Object.entries({
  'access-control-allow-methods': 'GET, POST',
  // The wildcard does not cover `authorization`.
  'access-control-allow-headers': 'authorization, content-type, *',
  'access-control-max-age': '7200',
}).flat();
const JSON_HEADERS = [...TRACKING_HEADERS, 'content-type', 'application/json'];
const PREFLIGHT: Answer = { status: 204, headers: [...TRACKING_HEADERS, ...PREFLIGHT_HEADERS] };
const ALL_STORED = success({ success: true });
/** Load balancers check this port without a key. Those of Google and AWS ask for `/` by default. */
const HEALTH_PATHS = ['/', '/healthz'];
const ALIVE = success({ status: 'ok' });

/**
 * Errors that the sender has caused, and may see. The cluster's own errors are hidden, because they name nodes and
 * files.
 */
const SENDER_FAULTS: readonly string[] = [
  'INVALID_ARGUMENT',
  'REQUEST_TOO_LARGE',
  'UNAUTHENTICATED',
  'PERMISSION_DENIED',
] satisfies ErrorCode[];
/** The rejections whose details a browser's key may see. Other details may quote stored data or the model. */
const PUBLIC_REASONS: readonly Rejection['reason'][] = ['invalid-message', 'too-large', 'bad-time'];
const FAILURE_LOG_INTERVAL_MS = 10_000;

export interface TrackingServices {
  readonly tracker: Tracker;
  readonly webhooks: WebhookReceiver;
  readonly keys: WriteKeys;
  readonly logger: Logger;
  readonly monitoring?: Monitoring;
  readonly clock: Clock;
}

interface Call extends RequestTarget {
  readonly request: HttpRequest;
  /** The request's write key, once it has been found. */
  key: StoredKey | undefined;
  /** Undefined unless the request carries messages or a webhook. */
  monitor?: CallMonitor;
  trace?: RequestTrace;
  failure?: unknown;
}

interface Answer {
  readonly status: number;
  readonly headers: HeaderList;
  readonly text?: string;
}

export function trackingRoutes(services: TrackingServices): Routes {
  const routes = new TrackingRoutes(services);
  return (request) => void routes.serve(request);
}

class TrackingRoutes {
  readonly #services: TrackingServices;
  readonly #monitors = new Map<string, CallMonitor | undefined>();
  #loggedAtMs = Number.NEGATIVE_INFINITY;

  constructor(services: TrackingServices) {
    this.#services = services;
    for (const logName of [...MESSAGE_TYPES, 'batch', 'webhook']) {
      const methodName = logName === 'webhook' ? 'Webhook' : 'Track';
      this.#monitors.set(logName, monitorOf(services.monitoring, 'tracking', { methodName, logName }));
    }
  }

  async serve(request: HttpRequest): Promise<void> {
    const { path, route, keyText } = targetOf(request.incoming);
    const { method } = request.incoming;
    if ((method === 'GET' || method === 'HEAD') && HEALTH_PATHS.includes(path)) {
      request.send(ALIVE.status, ALIVE.headers, ALIVE.text);
      return;
    }
    const call: Call = { request, path, route, keyText, key: undefined };
    let answer: Answer;
    try {
      answer = await this.#answer(call);
    } catch (thrown) {
      answer = this.#failure(call, thrown);
    }
    if (call.trace === undefined) call.monitor?.endUntimed(call.failure);
    else call.monitor?.end(call.trace.startedAtMs, call, call.failure);
    this.#services.tracker.meters.countRequest(answer.status);
    request.send(answer.status, answer.headers, answer.text);
  }

  #answer(call: Call): Answer | Promise<Answer> {
    const { route } = call;
    const { incoming } = call.request;
    if (incoming.method === 'OPTIONS') return PREFLIGHT;
    if (call.path.startsWith(WEBHOOKS_PATH)) return this.#receiveWebhook(call);
    if (route === undefined || route.method !== incoming.method) return this.#refuseRoute(call);
    if (route.method === 'POST') return this.#track(call, route.name);
    return andThen(this.#authenticate(call, call.keyText), (key) => success(route.settingsOf(key, incoming)));
  }

  async #refuseRoute(call: Call): Promise<Answer> {
    const { request, route, keyText } = call;
    try {
      await this.#authenticate(
        call,
        keyText ?? (await readFields(request, undefined, this.#services.clock)).writeKey,
      );
    } catch {
      // The request is refused anyway. The key was needed only to list the refusal under it.
    }
    if (route === undefined)
      throw new HttpRefusal(
        404,
        `this port takes POST /v1/{${MESSAGE_TYPES},batch} and ${WEBHOOKS_PATH}NAME`,
      );
    return this.#refuseMethod(call, route.method);
  }

  #refuseMethod(call: Call, allow: string): Answer {
    const refusal = this.#failure(call, new HttpRefusal(405, `this resource takes ${allow}`));
    return { ...refusal, headers: [...refusal.headers, 'allow', allow] };
  }

  async #receiveWebhook(call: Call): Promise<Answer> {
    if (call.request.incoming.method !== 'POST') return this.#refuseMethod(call, 'POST');
    call.monitor = this.#monitors.get('webhook');
    const { deliveries } = this.#services.keys;
    const key = await this.#webhookKeyOf(call).catch(async (thrown) => {
      // The keys are unreadable, so the signature can only be checked later.
      if (!(thrown instanceof HttpRefusal))
        this.#services.webhooks.recordUnverified(keyNameOf(call), await deliveryOf(call));
      throw thrown;
    });
    try {
      const result = await this.#storeWebhook(call);
      deliveries.count(key, result);
      return success({ result });
    } catch (thrown) {
      const answer = this.#failure(call, thrown);
      deliveries.count(key, answer.headers.includes('retry-after') ? 'postponed' : 'refused');
      return answer;
    }
  }

  async #storeWebhook(call: Call): Promise<DeliveryResult> {
    const { webhooks } = this.#services;
    const { socket } = call.request.incoming;
    const delivery = await deliveryOf(call);
    // The key may have been revoked while the body arrived.
    const key = await this.#webhookKeyOf(call);
    if (!(await webhooks.admit(key, delivery))) return 'ignored';
    return await webhooks.store(key, delivery, socket, this.#startTrace(call));
  }

  async #webhookKeyOf(call: Call): Promise<StoredKey> {
    call.key = await this.#services.keys.findWebhook(keyNameOf(call));
    if (call.key !== undefined) return call.key;
    throw new HttpRefusal(404, 'no webhook key has this name; see `ringfold write-key list`');
  }

  /** Starts the call's time. Call it after the upload, or slow senders could fill the log of slow requests. */
  #startTrace(call: Call): RequestTrace {
    call.trace = new RequestTrace(this.#services.clock, call.request.id);
    return call.trace;
  }

  async #track(call: Call, route: MessageRoute): Promise<Answer> {
    const { tracker, keys, logger } = this.#services;
    const { request, keyText } = call;
    call.monitor = this.#monitors.get(route);
    const early = keyText === undefined ? undefined : await this.#authenticate(call, keyText);
    if (early !== undefined) tracker.checkRate(early);
    const body = await readFields(request, early, this.#services.clock);
    // The key may have been revoked while the body arrived.
    const key = await (early === undefined
      ? this.#authenticate(call, body.writeKey)
      : this.#accept(call, keys.findAgain(early)));
    const type = route === 'batch' ? undefined : route;
    const upload = {
      sizeBytes: () => request.lastHeldBytes,
      isCancelled: () => request.incoming.socket.destroyed,
      userAgent: request.incoming.headers['user-agent'],
    };
    const rejections = await tracker.track(key, type, body, this.#startTrace(call), upload);
    if (rejections.size === 0) return ALL_STORED;
    const rejected = [...rejections].map(([index, { reason, detail }]) => ({
      index,
      reason,
      detail: key.isBrowser && !PUBLIC_REASONS.includes(reason) ? undefined : detail,
    }));
    if (route === 'batch') return success({ success: true, rejected });
    const { reason, detail = 'the message was rejected; `ringfold write-key rejected` says why' } =
      rejected[0]!;
    const code = reason === 'too-large' ? 'REQUEST_TOO_LARGE' : 'INVALID_ARGUMENT';
    call.failure = new RingfoldError(code, detail, { details: { reason } });
    return answerOf(problemOf(call.failure, logger));
  }

  /** @throws UNAUTHENTICATED, PERMISSION_DENIED */
  #authenticate(call: Call, text: unknown): StoredKey | Promise<StoredKey> {
    if (typeof text !== 'string')
      throw new RingfoldError(
        'UNAUTHENTICATED',
        'send a write key as the user of Basic authentication, or as "writeKey" in the body',
      );
    return this.#accept(call, this.#services.keys.find(text));
  }

  #accept(call: Call, key: FoundKey): StoredKey | Promise<StoredKey> {
    if (key instanceof Promise) return key.then((found) => this.#accept(call, found));
    if (key === undefined)
      throw new RingfoldError(
        'UNAUTHENTICATED',
        'the write key is wrong, was revoked, or belongs to another cluster',
      );
    call.key = key;
    if (call.request.incoming.headers.origin !== undefined && !key.isBrowser)
      throw new RingfoldError(
        'PERMISSION_DENIED',
        "a server's key must not be in a web page; revoke it, and create one with --browser",
      );
    return key;
  }

  /** Turns an error into an answer. Libraries retry after 429 and 5xx, and drop the messages after any other status. */
  #failure(call: Call, thrown: unknown): Answer {
    call.failure = thrown;
    const { request, path, key } = call;
    const { keys, logger, clock } = this.#services;
    const problem = problemOf(thrown, logger);
    const { status, code, detail, details, retryAfterMs = 1 } = problem;
    if (code === 'CANCELLED') return answerOf(problem);
    const headers = ['retry-after', String(Math.ceil(retryAfterMs / 1000))];
    const isOverRate = details?.rate !== undefined;
    if (thrown instanceof HttpRefusal || SENDER_FAULTS.includes(code) || isOverRate) {
      // The body is not kept, because a removal could not tell whose data it holds.
      const excerpt = { method: request.incoming.method, path, status };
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

function keyNameOf({ path }: Call): string {
  return path.slice(WEBHOOKS_PATH.length);
}

async function deliveryOf({ request }: Call): Promise<Delivery> {
  return { headers: request.incoming.headers, body: await readSignedBody(request) };
}

/**
 * Builds an error answer that repeats the detail in two fields. The Python libraries read `message`, and Segment's Ruby
 * library reads `error`.
 */
function answerOf(problem: Problem, headers: HeaderList = []): Answer {
  const { status, detail } = problem;
  return {
    status,
    headers: [...TRACKING_HEADERS, 'content-type', PROBLEM_TYPE, ...headers],
    text: textOf({ ...problem, message: detail, error: detail }),
  };
}

function success(body: object): Answer {
  return { status: 200, headers: JSON_HEADERS, text: textOf(body) };
}

function textOf(body: object): string {
  return `${withoutTokens(JSON.stringify(body))}\n`;
}
