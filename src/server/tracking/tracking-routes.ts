/** Segment's HTTP API. docs/reference/tracking.md describes the routes. */
import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import { TLSSocket } from 'node:tls';
import { type ErrorCode, RingfoldError } from '../../core/errors.js';
import { MESSAGE_TYPES, type MessageType } from '../../features/tracking/message.js';
import type { Rejection } from '../../features/tracking/rejections.js';
import type { Tracker } from '../../features/tracking/tracker.js';
import type { WriteKeys } from '../../features/tracking/write-keys.js';
import type { StoredKey } from '../../features/tracking/write-keys-aggregate.js';
import { withoutTokens } from '../../lib/token-text.js';
import type { Logger } from '../../ports/logger.js';
import { HttpRefusal, PROBLEM_TYPE, problemOf } from '../http/problem.js';
import { readFields } from './request-body.js';

/** The browser's library abbreviates each route to its first letter. */
const ROUTES = new Map<string, MessageType | 'batch'>(
  [...MESSAGE_TYPES, 'batch' as const].flatMap((name) => [
    [`/v1/${name}`, name],
    [`/v1/${name[0]}`, name],
  ]),
);
const SETTINGS = /^\/v1\/projects\/([^/]*)\/settings$/;

/** Any page may call: a key is the only credential, and no cookie counts. */
export const TRACKING_HEADERS = {
  'access-control-allow-origin': '*',
  'access-control-expose-headers': 'retry-after',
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
  readonly keys: WriteKeys;
  readonly logger: Logger;
  readonly clock: { monotonicMs(): number };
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
    const { status, body, headers } = await this.#answer(request).catch((thrown) => this.#failure(thrown));
    this.#services.tracker.meters.countRequest(status);
    const type = body && { 'content-type': status < 400 ? 'application/json' : PROBLEM_TYPE };
    response.writeHead(status, { ...TRACKING_HEADERS, ...type, ...headers });
    response.end(body && `${withoutTokens(JSON.stringify(body))}\n`);
  }

  async #answer(request: IncomingMessage): Promise<Answer> {
    const { method, url = '' } = request;
    if (method === 'OPTIONS') return { status: 204, headers: PREFLIGHT_HEADERS };
    const path = url.split('?', 1)[0]!;
    const route = ROUTES.get(path);
    if (route !== undefined && method === 'POST') return await this.#track(request, route);
    const settingsKey = SETTINGS.exec(path)?.[1];
    if (settingsKey !== undefined && method === 'GET')
      return { status: 200, body: settingsOf(await this.#keyOf(settingsKey, true), request) };
    if (route === undefined && settingsKey === undefined)
      throw new HttpRefusal(404, `this port takes POST /v1/{${MESSAGE_TYPES},batch}`);
    const allow = route === undefined ? 'GET' : 'POST';
    return { ...this.#failure(new HttpRefusal(405, `this resource takes ${allow}`)), headers: { allow } };
  }

  async #track(request: IncomingMessage, route: MessageType | 'batch'): Promise<Answer> {
    const { tracker } = this.#services;
    const isFromPage = request.headers.origin !== undefined;
    const inHeader = basicUserOf(request);
    if (inHeader !== undefined) tracker.checkRate(await this.#keyOf(inHeader, isFromPage));
    const body = await readFields(request);
    // The key may have been revoked while the body arrived.
    const key = await this.#keyOf(inHeader ?? body.writeKey, isFromPage);
    const rejections = await tracker.track(key, route === 'batch' ? undefined : route, body);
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
    throw new RingfoldError(code, detail, { details: { reason } });
  }

  /** @throws UNAUTHENTICATED, PERMISSION_DENIED */
  async #keyOf(text: unknown, isFromPage: boolean): Promise<StoredKey> {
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
    if (isFromPage && !key.isBrowser)
      throw new RingfoldError(
        'PERMISSION_DENIED',
        "a server's key must not be in a web page; revoke it, and create one with --browser",
      );
    return key;
  }

  /** Libraries retry after 429 and 5xx, and drop the messages after any other status. */
  #failure(thrown: unknown): Answer {
    const { logger, clock } = this.#services;
    const problem = problemOf(thrown, logger);
    const { code, detail, details, retryAfterMs = 1 } = problem;
    if (thrown instanceof HttpRefusal || SENDER_FAULTS.includes(code) || code === 'CANCELLED')
      return { status: problem.status, body: problem };
    const headers = { 'retry-after': Math.ceil(retryAfterMs / 1000) };
    if (details?.rate !== undefined) return { status: problem.status, body: problem, headers };
    if (clock.monotonicMs() - this.#loggedAtMs >= FAILURE_LOG_INTERVAL_MS) {
      this.#loggedAtMs = clock.monotonicMs();
      logger.warn({ code }, `tracked messages could not be stored, and their senders will retry: ${detail}`);
    }
    const unavailable = new RingfoldError(
      'UNAVAILABLE',
      'the messages cannot be stored now; send them again',
    );
    return { status: 503, body: problemOf(unavailable, logger), headers };
  }
}

function basicUserOf({ headers }: IncomingMessage): string | undefined {
  const encoded = /^Basic +(\S+)$/i.exec(headers.authorization ?? '')?.[1];
  return encoded && Buffer.from(encoded, 'base64').toString().split(':', 1)[0];
}

/** Tells the browser's library to send its messages to the address that it has asked, and nothing to Segment. */
function settingsOf({ key }: StoredKey, { headers, socket }: IncomingMessage): object {
  const forwarded = (name: string) => headers[`x-forwarded-${name}`]?.toString().split(',', 1)[0]?.trim();
  const apiHost = `${forwarded('host') ?? headers.host}/v1`;
  const protocol = socket instanceof TLSSocket || forwarded('proto') === 'https' ? 'https' : 'http';
  return {
    integrations: { 'Segment.io': { apiKey: key, apiHost, protocol } },
    metrics: { sampleRate: 0, host: apiHost },
  };
}
