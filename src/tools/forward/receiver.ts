import http from 'node:http';
import https from 'node:https';
import { RingfoldError } from '../../core/errors.js';
import type { Message } from './messages.js';
import { signatureHeaders } from './signature.js';

/** @limit consumer Time that `ringfold forward` waits for a receiver's status. The attempt fails. */
const STATUS_MS_MAX = 15_000;
/** @limit consumer Time that `ringfold forward` reads the body of an answer. It closes the connection; the status counts. */
const BODY_MS_MAX = 1_000;
/** @limit consumer Size of an answer's body that `ringfold forward` reads. It closes the connection; the status counts. */
const BODY_BYTES_MAX = 64 * 1024;
/** @limit consumer Pause that a receiver can ask for with `Retry-After`. One request is sent after this time. */
const RETRY_AFTER_MS_MAX = 24 * 3_600_000;
/** Many servers close an idle connection after 5 s, which would race with the next request. */
const IDLE_MS = 4_000;

/** These statuses blame the message. Any other failure may be an outage. */
const REFUSALS = [400, 409, 413, 422];

export interface Answer {
  readonly kind: 'accepted' | 'refused' | 'failed' | 'throttled' | 'gone';
  /** A sentence for the operator. It omits the URL's path and the answer's body, which may be secret. */
  readonly text: string;
  readonly retryAfterMs?: number | undefined;
}

/** Posts signed messages to one URL. */
export class Receiver {
  readonly url: URL;
  readonly #keys: readonly Buffer[];
  readonly #transport: typeof http | typeof https;
  readonly #agent: http.Agent;

  /** @throws INVALID_ARGUMENT */
  constructor(url: string, keys: readonly Buffer[]) {
    if (!/^https?:\/\//i.test(url) || !URL.canParse(url))
      throw new RingfoldError('INVALID_ARGUMENT', '--url must be a URL that begins with https:// or http://');
    this.url = new URL(url);
    this.#keys = keys;
    this.#transport = this.url.protocol === 'https:' ? https : http;
    this.#agent = new this.#transport.Agent({ keepAlive: true, timeout: IDLE_MS });
  }

  post(message: Message): Promise<Answer> {
    const { origin } = this.url;
    const body = JSON.stringify(message);
    const headers = {
      'content-type': 'application/json',
      'user-agent': 'ringfold',
      ...signatureHeaders(this.#keys, message.id, body, Date.now()),
    };
    return new Promise((resolve) => {
      let answer: Answer | undefined;
      let problem = 'the connection was closed';
      const request = this.#transport.request(this.url, { method: 'POST', headers, agent: this.#agent });
      let timer = setTimeout(
        () => request.destroy(new Error(`timed out after ${STATUS_MS_MAX / 1000} s`)),
        STATUS_MS_MAX,
      );
      request.on('response', (response) => {
        answer = answerOf(origin, response);
        // A failure must start the back-off at once. A success waits for its connection, which bounds their number.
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
        resolve(answer ?? { kind: 'failed', text: `${origin} did not answer: ${problem}` });
      });
      request.end(body);
    });
  }

  close(): void {
    this.#agent.destroy();
  }
}

function answerOf(origin: string, { statusCode: status = 0, headers }: http.IncomingMessage): Answer {
  const text = `${origin} answered ${status}`;
  if (status >= 200 && status < 300) return { kind: 'accepted', text };
  if (status === 410) return { kind: 'gone', text };
  const retryAfterMs = parseRetryAfter(headers, Date.now());
  if (REFUSALS.includes(status)) return { kind: 'refused', text, retryAfterMs };
  if (status < 400)
    return { kind: 'failed', text: `${text}, a redirect: give --url the final address`, retryAfterMs };
  const isThrottled = status === 429 || (status === 503 && retryAfterMs !== undefined);
  return { kind: isThrottled ? 'throttled' : 'failed', text, retryAfterMs };
}

/** The header has seconds, or a date by the receiver's clock (RFC 9110, 10.2.3). */
export function parseRetryAfter(headers: http.IncomingHttpHeaders, nowMs: number): number | undefined {
  const { 'retry-after': text = '', date = '' } = headers;
  const delayMs = /^\d+(\.\d+)?$/.test(text)
    ? Number(text) * 1000
    : Date.parse(text) - (Date.parse(date) || nowMs);
  return delayMs > 0 ? Math.min(Math.ceil(delayMs), RETRY_AFTER_MS_MAX) : undefined;
}
