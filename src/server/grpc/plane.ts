import type { Socket } from 'node:net';
import {
  Server,
  ServerCredentials,
  type ServerOptions,
  type ServiceDefinition,
  type UntypedServiceImplementation,
} from '@grpc/grpc-js';
import { type Gate, OPEN_GATE } from '../../core/access/authentication-gate.js';
import { RingfoldError } from '../../core/errors.js';
import { onHttp2Server } from '../../lib/network/grpc-http2-server.js';
import { formatHostPort } from '../../lib/network/host-port.js';
import type { TlsSource } from '../../lib/network/tls-watcher.js';
import { renewedFrom } from '../../lib/network/tls-watcher.js';
import type { Cancel, Clock } from '../../ports/clock.js';
import type { Logger } from '../../ports/logger.js';
import type { CallEnvironment } from '../call-environment.js';
import { OpenCalls } from '../call-environment.js';
import type { ConnectionBudget } from '../connection-budget.js';
import { addressToBind } from '../listen.js';
import { MemoryBudget } from '../memory-budget.js';
import { OpenPort } from '../open-port.js';
import { checkLargeSender } from './call-context.js';
import { GRPC_MESSAGE_BYTES_MAX, meterCalls } from './call-meter.js';
import { tolerateCancelledCalls } from './cancelled-calls.js';
import { answerDirectly } from './direct-calls.js';
import { withEncodedRequests } from './encoded-request.js';
import { HealthService } from './health-service.js';
import { addReflection } from './reflection.js';
import { SocketPace } from './socket-pace.js';

/**
 * A closing server that has answered all calls closes each connection that is silent for this long. This exceeds a
 * round trip, because a large answer waits for one after each chunk. Health and reflection streams do not count as
 * calls, since a client could keep them open for ever.
 */
const SILENT_MS = 400;
const POLL_INTERVAL_MS = 50;

/** The options that both planes share. */
export interface ListenOptions extends Pick<CallEnvironment, 'monitoring'> {
  /** `host:port`; port 0 lets the system choose. */
  listen: string;
  logger: Logger;
  clock: Clock;
  /** Default: no encryption. */
  tls?: TlsSource;
  /** Default: no access control. */
  gate?: Gate;
  /** Shared by all ports of a node. Default: one for this port alone. */
  budget?: MemoryBudget;
  /** Shared by all ports of a node. Default: only the port's own bound applies. */
  connectionBudget?: ConnectionBudget;
  /** Whether the node should get callers. The health of the plane's service follows it. Default: always. */
  isReady?: () => boolean;
}

/** The data plane or the control plane. They never share a listener. */
export interface Plane {
  /** Names the plane's users in the log. */
  purpose: string;
  serviceName: string;
  service: ServiceDefinition;
  handlers(environment: CallEnvironment): UntypedServiceImplementation;
}

export interface GrpcServer {
  /** `host:port` as bound. */
  readonly address: string;
  readonly port: number;
  /** What the health service answers: NOT_SERVING until this is called, and once the server is closing. */
  setServing(isServing: boolean): void;
  /**
   * Refuses new calls, ends streams with UNAVAILABLE, and gives calls in progress `graceMs` to finish. The node stays
   * open. Idempotent: later calls wait for the first.
   */
  close(graceMs: number): Promise<void>;
}

/**
 * Serves a plane on a listener of its own, with health and reflection.
 *
 * @throws ADDRESS_IN_USE, INVALID_CONFIGURATION
 */
export async function startPlane(plane: Plane, options: ListenOptions): Promise<GrpcServer> {
  const { logger, clock, gate = OPEN_GATE, budget = new MemoryBudget(clock, logger) } = options;
  const credentials = serverCredentials(options.tls);
  const wanted = addressToBind(options.listen);
  const memoryOf = (socket: Socket) => port.memoryOf(socket);
  const meter = meterCalls({
    memoryOf,
    checkCaller: (path, call) => checkLargeSender(path, call, gate),
  });
  const server = new Server({ ...GRPC_SERVER_OPTIONS, interceptors: [meter] });
  const openCalls = new OpenCalls();
  const service = withEncodedRequests(plane.service);
  const handlers = plane.handlers({ logger, clock, openCalls, gate, monitoring: options.monitoring });
  server.addService(service, handlers);
  answerDirectly(server, { service, handlers, memoryOf, clock, logger });
  tolerateCancelledCalls(server);
  onHttp2Server(server, (http2Server) => new SocketPace(http2Server, memoryOf, clock));
  const health = new HealthService(server, plane.serviceName, clock, options.isReady ?? (() => true));
  addReflection(server, plane.serviceName);
  const injector = server.createConnectionInjector(credentials);
  const port: OpenPort = await OpenPort.open(wanted, (socket) => injector.injectConnection(socket), {
    logger,
    budget,
    connectionBudget: options.connectionBudget,
  });
  const address = formatHostPort({ host: wanted.host, port: port.number });
  logger.info({ address }, `serving ${plane.purpose} on ${address}`);

  const close = async (graceMs: number): Promise<void> => {
    health.setServing(false);
    port.close();
    openCalls.endAll(
      new RingfoldError('UNAVAILABLE', 'the node is shutting down; connect again in a moment'),
    );
    // Sends GOAWAY to clients, and ends each connection after its last call.
    server.tryShutdown(() => undefined);
    await lastCalls(port, openCalls, clock, graceMs);
    logger.info({ address }, `no longer serving ${plane.purpose} on ${address}`);
  };
  let closing: Promise<void> | undefined;
  return {
    address,
    port: port.number,
    setServing: (isServing) => {
      if (closing === undefined) health.setServing(isServing);
    },
    close: (graceMs) => {
      closing ??= close(graceMs);
      return closing;
    },
  };
}

/** Resolves when the port has no connections any more. */
async function lastCalls(port: OpenPort, calls: OpenCalls, clock: Clock, graceMs: number): Promise<void> {
  const endsAtMs = clock.monotonicMs() + graceMs;
  let cancel: Cancel = () => undefined;
  const poll = () => {
    const nowMs = clock.monotonicMs();
    if (nowMs >= endsAtMs) return port.closeAll();
    if (calls.count === 0) port.closeSilent(nowMs, SILENT_MS);
    cancel = clock.schedule(Math.min(POLL_INTERVAL_MS, endsAtMs - nowMs), poll);
  };
  poll();
  await port.closed;
  cancel();
}

/**
 * @limit grpc Calls in progress on one connection. Further calls wait in the client. If calls are cancelled meanwhile,
 * waiting ones may fail with `RESOURCE_EXHAUSTED` before they begin.
 */
const STREAMS_PER_CONNECTION_MAX = 1_000;
const KEEPALIVE_TIME_MS = 30_000;
const KEEPALIVE_TIMEOUT_MS = 10_000;

const GRPC_SERVER_OPTIONS: ServerOptions = {
  'grpc.max_receive_message_length': GRPC_MESSAGE_BYTES_MAX,
  // Not bounded here: answers are bounded where they are made (a state, a batch of lookups, a step of a stream).
  'grpc.max_send_message_length': -1,
  'grpc.max_concurrent_streams': STREAMS_PER_CONNECTION_MAX,
  // A client that has vanished must not hold its subscriptions for ever.
  'grpc.keepalive_time_ms': KEEPALIVE_TIME_MS,
  'grpc.keepalive_timeout_ms': KEEPALIVE_TIMEOUT_MS,
  // Turn off the bookkeeping for channelz, a debug service that the node does not offer.
  'grpc.enable_channelz': 0,
};

/** Without `tls` there is no encryption. */
function serverCredentials(tls: TlsSource | undefined): ServerCredentials {
  if (tls === undefined) return ServerCredentials.createInsecure();
  const { certificate, privateKey, certificateAuthorities } = tls.current;
  const credentials = ServerCredentials.createSsl(
    certificateAuthorities ?? null,
    [{ cert_chain: certificate, private_key: privateKey }],
    certificateAuthorities !== undefined,
  );
  return renewedFrom(tls, credentials);
}
