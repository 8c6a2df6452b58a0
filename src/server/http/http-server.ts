import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type RequestListener, type Server, type ServerResponse } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { Duplex } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import { RingfoldError } from '../../core/errors.js';
import { formatHostPort } from '../../lib/host-port.js';
import { secureContextOptions } from '../../lib/tls-watcher.js';
import { OpenCalls } from '../call-environment.js';
import { addressToBind } from '../listen.js';
import { MemoryBudget } from '../memory-budget.js';
import { OpenPort } from '../open-port.js';
import { givenRequestId, REQUEST_ID_HEADER } from '../request-id.js';
import type { HttpEnvironment } from './environment.js';
import { HTTP_LIMITS, type HttpLimits } from './limits.js';
import { HttpRefusal, PROBLEM_TYPE, problemOf } from './problem.js';
import { meterRequest } from './request-memory.js';

/** How often within `arrivalMsMax` Node.js checks for late requests. */
const ARRIVAL_CHECKS = 6;
const LOADING_PAUSE_MS = 10;

export type HttpServerOptions = PortOptions & Omit<HttpEnvironment, 'openCalls' | 'limits'>;

export interface PortOptions extends Pick<HttpEnvironment, 'logger' | 'clock' | 'tls'> {
  /** `host:port`; port 0 lets the system choose. */
  listen: string;
  /** Default: `HTTP_LIMITS`. */
  limits?: Partial<HttpLimits>;
  /** Shared by all ports of a node. Default: one for this port alone. */
  budget?: MemoryBudget;
  /** Added to a refusal that comes before the routes, such as one for lack of memory. */
  refusalHeaders?: Readonly<Record<string, string>>;
}

type PortEnvironment = Pick<HttpEnvironment, 'logger' | 'tls' | 'limits' | 'openCalls'>;

export interface HttpServer {
  /** Such as `http://127.0.0.1:7405`, with the real port. */
  readonly url: string;
  readonly port: number;
  /** Ends feeds, and gives other requests `graceMs` to finish. Idempotent. */
  close(graceMs: number): Promise<void>;
}

/**
 * Serves the API and the console. The framework and the routes are loaded with the first request, so that a node that
 * gets none starts no later and takes no more memory.
 *
 * @throws ADDRESS_IN_USE, INVALID_CONFIGURATION
 */
export async function startHttpServer(options: HttpServerOptions): Promise<HttpServer> {
  const hosts = [addressToBind(options.listen).host, ...options.hosts].map((host) => host.toLowerCase());
  return await serveHttp(options, ({ limits, openCalls }) =>
    loadApp({ ...options, hosts, limits, openCalls }),
  );
}

/**
 * Opens a port that enforces `HTTP_LIMITS` and the memory budget.
 * @param loadRoutes is called for the first request
 * @throws ADDRESS_IN_USE, INVALID_CONFIGURATION
 */
export async function serveHttp(
  options: PortOptions,
  loadRoutes: (environment: PortEnvironment) => Promise<RequestListener>,
): Promise<HttpServer> {
  const { logger, clock, tls, budget = new MemoryBudget(clock, logger) } = options;
  const wanted = addressToBind(options.listen);
  const limits = { ...HTTP_LIMITS, ...options.limits };
  const environment = { logger, tls, limits, openCalls: new OpenCalls() };
  const server = createProtocolServer(environment);
  const answers = new OpenAnswers();
  let app: Promise<RequestListener> | undefined;
  let closing: Promise<void> | undefined;
  server.on('request', async (request, response) => {
    if (answers.add(response) > limits.pipelinedRequestsMax) return void request.socket.destroy();
    const { headers } = request;
    const requestId = givenRequestId(headers[REQUEST_ID_HEADER], headers.traceparent) ?? randomUUID();
    response.setHeader(REQUEST_ID_HEADER, requestId);
    try {
      meterRequest(request, response, port);
      app ??= loadRoutes(environment);
      const route = await app;
      // A pipelined request waits until the answers before it have left, so a connection holds one answer at a time.
      if (response.socket === null) await once(response, 'socket');
      if (closing !== undefined) throw shuttingDown();
      route(request, response);
    } catch (thrown) {
      const problem = problemOf(thrown, logger);
      if (!response.headersSent)
        response.writeHead(problem.status, {
          ...options.refusalHeaders,
          'content-type': PROBLEM_TYPE,
          connection: 'close',
          ...(problem.retryable && { 'retry-after': '1' }),
        });
      response.end(JSON.stringify(problem));
    }
  });
  server.on('clientError', (error, socket) => {
    if (socket.writable && !answers.hasBegun(socket)) socket.write(refusalOf(error, environment));
    socket.destroy();
  });
  const port: OpenPort = await OpenPort.open(wanted, (socket) => server.emit('connection', socket), {
    logger,
    budget,
    connectionsMax: limits.connectionsMax,
  });
  // Node.js enforces its timeouts for requests only from this event on.
  server.emit('listening');
  const close = async (graceMs: number) => {
    port.close();
    environment.openCalls.endAll(shuttingDown());
    const cancel = clock.schedule(graceMs, () => port.closeAll());
    answers.whenNone(() => port.closeAll());
    await port.closed;
    cancel();
    server.close();
  };
  return {
    url: `${tls === undefined ? 'http' : 'https'}://${formatHostPort({ ...wanted, port: port.number })}`,
    port: port.number,
    close: (graceMs) => {
      closing ??= close(graceMs);
      return closing;
    },
  };
}

/** In steps: loading blocks the event loop, and a leader that is silent for too long loses its partitions. */
async function loadApp(environment: HttpEnvironment): Promise<RequestListener> {
  await import('fastify');
  await pause(LOADING_PAUSE_MS);
  const { createApp } = await import('./app.js');
  await pause(LOADING_PAUSE_MS);
  return await createApp(environment);
}

function createProtocolServer({ tls, limits }: PortEnvironment): Server {
  const options = {
    maxHeaderSize: limits.headerBytesMax,
    headersTimeout: limits.arrivalMsMax,
    requestTimeout: limits.arrivalMsMax,
    connectionsCheckingInterval: Math.ceil(limits.arrivalMsMax / ARRIVAL_CHECKS),
    keepAliveTimeout: limits.idleMsMax,
  };
  if (tls === undefined) return createServer(options).setTimeout(limits.idleMsMax);
  const server = createSecureServer({
    ...options,
    requestCert: tls.current.certificateAuthorities !== undefined,
    rejectUnauthorized: true,
    handshakeTimeout: limits.arrivalMsMax,
  });
  tls.follow((pem) => server.setSecureContext(secureContextOptions(pem)));
  return server.setTimeout(limits.idleMsMax);
}

/** The answers that are not sent yet, by connection and in order. */
class OpenAnswers {
  private readonly bySocket = new Map<Duplex, ServerResponse[]>();
  private readonly watched = new WeakSet<Duplex>();
  private onNone: (() => void) | undefined;

  /** Returns the number of open answers on its connection. */
  add(response: ServerResponse): number {
    const { socket } = response.req;
    if (!this.watched.has(socket)) socket.on('close', () => this.remove(socket));
    this.watched.add(socket);
    const open = this.bySocket.get(socket) ?? [];
    this.bySocket.set(socket, open);
    response.on('finish', () => {
      open.shift();
      if (open.length === 0) this.remove(socket);
    });
    return open.push(response);
  }

  hasBegun(socket: Duplex): boolean {
    return this.bySocket.get(socket)?.[0]?.headersSent === true;
  }

  whenNone(listener: () => void): void {
    this.onNone = listener;
    if (this.bySocket.size === 0) listener();
  }

  private remove(socket: Duplex): void {
    this.bySocket.delete(socket);
    if (this.bySocket.size === 0) this.onNone?.();
  }
}

/** Returns a complete HTTP response for input that Node.js could not parse. */
function refusalOf({ code = '' }: NodeJS.ErrnoException, { limits, logger }: PortEnvironment): string {
  const reasons: Record<string, [number, string]> = {
    ERR_HTTP_REQUEST_TIMEOUT: [408, `the request did not arrive within ${limits.arrivalMsMax} ms`],
    HPE_HEADER_OVERFLOW: [431, `the URL and the headers have at most ${limits.headerBytesMax} bytes`],
  };
  const [status, message] = reasons[code] ?? [
    400,
    'the request is not valid HTTP/1.1; percent-encode spaces and other characters in the URL',
  ];
  const problem = problemOf(new HttpRefusal(status, message), logger);
  const body = `${JSON.stringify(problem)}\n`;
  const headers = `content-type: ${PROBLEM_TYPE}\r\ncontent-length: ${body.length}\r\nconnection: close`;
  return `HTTP/1.1 ${status} ${problem.title}\r\n${headers}\r\n\r\n${body}`;
}

function shuttingDown(): RingfoldError {
  return new RingfoldError('UNAVAILABLE', 'the node is shutting down; connect again in a moment');
}
