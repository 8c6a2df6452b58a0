import type http from 'node:http';
import { invalidArgument, RingfoldError } from '../../core/errors.js';
import { type Environment, WebRoute } from '../../lib/network/web-route.js';
import { parseExtraHeaders } from './extra-headers.js';
import type { Message } from './messages.js';
import { parseSigningKeys, signatureHeaders } from './signature.js';

/** Time that `ringfold forward` waits for a receiver's status. Past this limit, the attempt fails. */
const STATUS_MS_MAX = 15_000;
/**
 * Time that `ringfold forward` reads the body of an answer. Past this limit, it closes the connection; the status
 * counts.
 */
const BODY_MS_MAX = 1_000;
/**
 * Size of an answer's body that `ringfold forward` reads. Past this limit, it closes the connection; the status
 * counts.
 */
const BODY_BYTES_MAX = 64 * 1024;
/** @limit consumer Pause that a receiver can ask for with `Retry-After`. One request is sent after this time. */
const RETRY_AFTER_MS_MAX = 24 * 3_600_000;

/** These statuses mean that the message itself is at fault. Any other failure may be an outage. */
const REFUSALS = [400, 409, 413, 422];

export interface Answer {
  /** `wrong-url`: no message can succeed until the operator changes the URL. */
  readonly kind: 'accepted' | 'refused' | 'failed' | 'throttled' | 'wrong-url';
  /** A sentence for the operator. It omits the URL's path and the answer's body, which may be secret. */
  readonly text: string;
  readonly retryAfterMs?: number | undefined;
}

/** Posts signed messages to one URL. */
export class Receiver {
  readonly url: URL;
  /** Names the receiver and its proxy, without a path or a password. */
  readonly name: string;
  readonly #keys: readonly Buffer[];
  readonly #extraHeaders: Readonly<Record<string, string>>;
  readonly #route: WebRoute;

  /** @param environment has the secret, further headers and the proxy @throws INVALID_ARGUMENT */
  constructor(url: string, environment: Environment) {
    this.#keys = parseSigningKeys(environment.RINGFOLD_WEBHOOK_SECRET);
    this.#extraHeaders = parseExtraHeaders(environment.RINGFOLD_WEBHOOK_HEADERS);
    if (!/^https?:\/\//i.test(url) || !URL.canParse(url))
      throw new RingfoldError('INVALID_ARGUMENT', '--url must be a URL that begins with https:// or http://');
    this.url = new URL(url);
    try {
      this.#route = new WebRoute(this.url, environment, STATUS_MS_MAX);
    } catch (thrown) {
      throw invalidArgument((thrown as Error).message);
    }
    this.name = `${this.url.origin}${this.#route.proxyNote}`;
  }

  post(message: Message): Promise<Answer> {
    const body = JSON.stringify(message);
    const headers = {
      'content-type': 'application/json',
      'user-agent': 'ringfold',
      ...this.#extraHeaders,
      ...signatureHeaders(this.#keys, message.id, body, Date.now()),
    };
    return new Promise((resolve) => {
      let answer: Answer | undefined;
      let problem = 'the connection was closed';
      const fail = () => resolve({ kind: 'failed', text: `${this.name} did not answer: ${problem}` });
      const request = this.#route.request({ method: 'POST', headers });
      let timer = setTimeout(() => {
        problem = `timed out after ${STATUS_MS_MAX / 1000} s`;
        // Report the failure at once, because a request that still waits for a proxy emits no `close`.
        fail();
        request.destroy();
      }, STATUS_MS_MAX);
      request.on('response', (response) => {
        answer = answerOf(this.name, response);
        // Report a failure at once, so that the back-off starts. Report a success only when the request has closed,
        // which bounds the number of connections.
        if (answer.kind !== 'accepted') resolve(answer);
        clearTimeout(timer);
        timer = setTimeout(() => request.destroy(), BODY_MS_MAX);
        let sizeBytes = 0;
        response.on('data', (chunk: Buffer) => {
          sizeBytes += chunk.length;
          if (sizeBytes > BODY_BYTES_MAX) request.destroy();
        });
      });
      request.on('error', (error: NodeJS.ErrnoException) => {
        problem = error.message || String(error.code);
      });
      request.on('close', () => {
        clearTimeout(timer);
        if (answer === undefined) fail();
        else resolve(answer);
      });
      request.end(body);
    });
  }

  close(): void {
    this.#route.close();
  }
}

function answerOf(name: string, { statusCode: status = 0, headers }: http.IncomingMessage): Answer {
  const text = `${name} answered ${status}`;
  if (status >= 200 && status < 300) return { kind: 'accepted', text };
  if (status === 410) return { kind: 'wrong-url', text: `${text}: it wants no more messages` };
  // Do not retry after a redirect. The receiver may have acted before it, so each retry could repeat the action.
  if (status >= 300 && status < 400)
    return { kind: 'wrong-url', text: `${text}, a redirect: --url must be an address that answers with 2xx` };
  const retryAfterMs = parseRetryAfter(headers, Date.now());
  if (REFUSALS.includes(status)) return { kind: 'refused', text, retryAfterMs };
  const isThrottled = status === 429 || (status === 503 && retryAfterMs !== undefined);
  return { kind: isThrottled ? 'throttled' : 'failed', text, retryAfterMs };
}

/**
 * Returns the delay that `Retry-After` asks for. The header has seconds, or a date by the receiver's clock (RFC 9110,
 * 10.2.3).
 */
export function parseRetryAfter(headers: http.IncomingHttpHeaders, nowMs: number): number | undefined {
  const { 'retry-after': text = '', date = '' } = headers;
  const delayMs = /^\d+(\.\d+)?$/.test(text)
    ? Number(text) * 1000
    : Date.parse(text) - (Date.parse(date) || nowMs);
  return delayMs > 0 ? Math.min(Math.ceil(delayMs), RETRY_AFTER_MS_MAX) : undefined;
}
