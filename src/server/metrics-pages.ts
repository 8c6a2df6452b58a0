import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import type { Gate } from '../core/access/authentication-gate.js';
import { RingfoldError } from '../core/errors.js';
import type { Logger } from '../ports/logger.js';

/** What the pages show. */
export interface MetricsPages {
  metrics: { readonly contentType: string; text(): Promise<string> };
  /** Whether the node can do its work; asked for each request to /readyz. */
  readiness: () => Readiness;
  /** Any account may read /metrics. Default: anybody may. */
  gate?: Gate;
}

export interface Readiness {
  readonly isReady: boolean;
  /** The node should get callers even if it is not ready, because only some partitions are down. */
  readonly isPartlyReady?: boolean;
  /** Why the node is not ready, in sentences for people. Empty when it is ready. */
  readonly reasons: readonly string[];
}

/** Whether `/readyz?partial` passes. */
export function deservesCallers({ isReady, isPartlyReady }: Readiness): boolean {
  return isReady || isPartlyReady === true;
}

interface Page {
  status: number;
  contentType: string;
  text: string;
}

const JSON_TYPE = 'application/json; charset=utf-8';

/** Answers /metrics, /healthz and /readyz to GET and HEAD, and refuses everything else. */
export function metricsRequestHandler(pages: MetricsPages, logger: Logger): RequestListener {
  const shared: MetricsPages = { ...pages, metrics: oneAtATime(pages.metrics) };
  return (request, response) => {
    // Monitors add query parameters of their own.
    const path = (request.url ?? '').split('?', 1)[0]!;
    pageOf(path, request, shared)
      .catch((error: unknown) => {
        logger.error({ error, path }, 'a page for monitoring could not be made');
        return json(500, { error: 'the page could not be made; the log says why' });
      })
      .then((page) => answer(request, response, page));
  };
}

async function pageOf(path: string, request: IncomingMessage, pages: MetricsPages): Promise<Page> {
  const isKnown = path === '/metrics' || path === '/healthz' || path === '/readyz';
  if (!isKnown) return json(404, { error: 'there are /metrics, /healthz and /readyz' });
  if (request.method !== 'GET' && request.method !== 'HEAD') {
    return json(405, { error: `${path} is for GET and HEAD` });
  }
  // /healthz reports only that the process answers.
  if (path === '/healthz') return json(200, { status: 'alive' });
  if (path === '/readyz')
    return readinessPage(pages.readiness(), new URLSearchParams(request.url?.slice(path.length)));
  try {
    // Metrics hold no customer's data, so without accounts any machine may read them.
    pages.gate?.admit({ authorization: request.headers.authorization, isLocal: true });
  } catch (thrown) {
    return json(401, { error: RingfoldError.from(thrown).message });
  }
  return { status: 200, contentType: pages.metrics.contentType, text: await pages.metrics.text() };
}

function readinessPage({ isReady, isPartlyReady, reasons }: Readiness, query: URLSearchParams): Page {
  if (isReady) return json(200, { status: 'ready' });
  if (isPartlyReady && query.has('partial')) return json(200, { status: 'partly ready', reasons });
  return json(503, { status: 'not ready', reasons });
}

function answer(request: IncomingMessage, response: ServerResponse, page: Page): void {
  const bytes = Buffer.from(page.text);
  const headers: Record<string, string | number> = {
    'content-type': page.contentType,
    'content-length': bytes.length,
    'cache-control': 'no-store',
  };
  if (page.status === 401) headers['www-authenticate'] = 'Bearer';
  if (page.status === 405) headers.allow = 'GET, HEAD';
  // A body is never read, so the connection ends with the answer.
  if (hasBody(request)) headers.connection = 'close';
  response.writeHead(page.status, headers);
  // Node.js omits the body for HEAD.
  response.end(bytes);
}

function hasBody({ headers }: IncomingMessage): boolean {
  return headers['transfer-encoding'] !== undefined || ![undefined, '0'].includes(headers['content-length']);
}

/** Scrapes that arrive while a page is being built share that page. */
function oneAtATime(metrics: MetricsPages['metrics']): MetricsPages['metrics'] {
  let underWay: Promise<string> | undefined;
  return {
    contentType: metrics.contentType,
    text: () => {
      underWay ??= metrics.text().finally(() => {
        underWay = undefined;
      });
      return underWay;
    },
  };
}

function json(status: number, value: object): Page {
  return { status, contentType: JSON_TYPE, text: `${JSON.stringify(value)}\n` };
}
