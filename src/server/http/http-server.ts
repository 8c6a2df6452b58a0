import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { setTimeout as pause } from 'node:timers/promises';
import { RingfoldError } from '../../core/errors.js';
import { formatHostPort } from '../../lib/network/host-port.js';
import { secureContextOptions } from '../../lib/network/tls-watcher.js';
import { Deadlines } from '../../ports/deadlines.js';
import { OpenCalls } from '../call-environment.js';
import type { ConnectionBudget } from '../connection-budget.js';
import { addressToBind } from '../listen.js';
import { MemoryBudget } from '../memory-budget.js';
import { OpenPort } from '../open-port.js';
import type { HttpEnvironment } from './environment.js';
import { HttpConnections } from './http-connection.js';
import { type HeaderList, HttpRequest, type Routes } from './http-request.js';
import { HTTP_LIMITS, type HttpLimits } from './limits.js';
import { HttpRefusal, PROBLEM_TYPE, problemOf } from './problem.js';

/** How often within `arrivalMsMax` Node.js checks for late requests. */
const ARRIVAL_CHECKS = 6;
const LOADING_PAUSE_MS = 10;

export type HttpServerOptions = PortOptions & Omit<HttpEnvironment, 'openCalls' | 'limits' | 'deadlines'>;

export interface PortOptions extends Pick<HttpEnvironment, 'logger' | 'clock' | 'tls'> {
  /** `host:port`; port 0 lets the system choose. */
  listen: string;
  /** Default: `HTTP_LIMITS`. */
  limits?: Partial<HttpLimits>;
  /** Shared by all ports of a node. Default: one for this port alone. */
  budget?: MemoryBudget;
  /** Shared by all ports of a node. Default: only the port's own bound applies. */
  connectionBudget?: ConnectionBudget;
  /** Enforces the deadlines of requests, and is closed with the port. Default: a new instance. */
  deadlines?: Deadlines;
  /** Added to a refusal that comes before the routes, such as one for lack of memory. */
  refusalHeaders?: HeaderList;
}

type PortEnvironment = Pick<HttpEnvironment, 'logger' | 'tls' | 'limits' | 'openCalls' | 'deadlines'>;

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
  return await serveHttp(options, (environment) => loadApp({ ...options, ...environment, hosts }));
}

/**
 * Opens a port that enforces `HTTP_LIMITS` and the memory budget.
 * @param loadRoutes is called for the first request
 * @throws ADDRESS_IN_USE, INVALID_CONFIGURATION
 */
export async function serveHttp(
  options: PortOptions,
  loadRoutes: (environment: PortEnvironment) => Promise<Routes>,
): Promise<HttpServer> {
  const {
    logger,
    clock,
    tls,
    budget = new MemoryBudget(clock, logger),
    deadlines = new Deadlines(clock),
  } = options;
  const wanted = addressToBind(options.listen);
  const limits = { ...HTTP_LIMITS, ...options.limits };
  const environment = { logger, tls, limits, openCalls: new OpenCalls(), deadlines };
  const server = createProtocolServer(environment);
  const connections = new HttpConnections(clock.scheduler);
  let loading: Promise<Routes> | undefined;
  let routes: Routes | undefined;
  let closing: Promise<void> | undefined;
  const route = (request: HttpRequest) => {
    if (closing !== undefined) throw shuttingDown();
    routes!(request);
  };
  const routeInTurn = async (request: HttpRequest) => {
    loading ??= loadRoutes(environment);
    routes = await loading;
    // Many requests may have waited for the routes.
    if (!clock.scheduler.admitCall()) await new Promise<void>((start) => clock.scheduler.addCallStart(start));
    // A pipelined request waits until the answers before it have left, so a connection holds one answer at a time.
    if (request.response.socket === null) await once(request.response, 'socket');
    route(request);
  };
  server.on('request', (incoming, response) => {
    const connection = connections.add(response, port);
    if (connection.answers.length > limits.pipelinedRequestsMax) return void incoming.socket.destroy();
    const request = new HttpRequest(incoming, response, connection);
    // Listen to 'close', because Node.js already listens to 'finish', and a second listener is slow (see
    // `HttpRequest`).
    response.on('close', () => {
      connections.finish(connection);
      request.release();
    });
    try {
      request.admit();
      if (routes !== undefined && response.socket !== null) route(request);
      else routeInTurn(request).catch((thrown) => refuse(request, thrown, options));
    } catch (thrown) {
      refuse(request, thrown, options);
    }
  });
  server.on('clientError', (error, socket) => {
    if (socket.writable && !connections.hasBegunAnswer(socket)) socket.write(refusalOf(error, environment));
    socket.destroy();
  });
  const port: OpenPort = await OpenPort.open(wanted, (socket) => server.emit('connection', socket), {
    logger,
    budget,
    connectionBudget: options.connectionBudget,
    connectionsMax: limits.connectionsMax,
  });
  // Node.js enforces its timeouts for requests only from this event on.
  server.emit('listening');
  const close = async (graceMs: number) => {
    port.close();
    environment.openCalls.endAll(shuttingDown());
    const cancel = clock.schedule(graceMs, () => port.closeAll());
    connections.whenAnswered(() => port.closeAll());
    await port.closed;
    cancel();
    deadlines.close();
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

/**
 * Loads the API in steps, with pauses between them: loading blocks the event loop, and a leader that is silent for too
 * long loses its partitions.
 */
async function loadApp(environment: HttpEnvironment): Promise<Routes> {
  const { scheduler } = environment.clock;
  const load = async <Loaded>(step: () => Promise<Loaded>) => {
    const mark = scheduler.mark();
    const loaded = await step();
    scheduler.recordSince('loadingHttp', mark);
    await pause(LOADING_PAUSE_MS);
    return loaded;
  };
  await load(() => import('fastify'));
  const { createApp } = await load(() => import('./app.js'));
  return await load(() => createApp(environment));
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

/** Answers a request that reaches no route, and closes its connection. */
function refuse(request: HttpRequest, thrown: unknown, { logger, refusalHeaders = [] }: PortOptions): void {
  const problem = problemOf(thrown, logger);
  const headers = [...refusalHeaders, 'content-type', PROBLEM_TYPE, 'connection', 'close'];
  if (problem.retryable) headers.push('retry-after', '1');
  if (request.response.headersSent) request.response.destroy();
  else request.send(problem.status, headers, JSON.stringify(problem));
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
