/**
 * The two gRPC servers of a node. Each binds its half of the table of calls to the dispatcher, so a new call needs no
 * code here. The data plane and the control plane never share a listener. Requests and unread answers count against the
 * node's memory budget (../memory-budget.ts). A batch or the multiplexed stream only carries calls, and each of those
 * is authorized by itself.
 */

import type { ServiceError } from '@grpc/grpc-js';
import { type AnyCall, type Handler, rowsOf } from '../../api/call.js';
import type { Calls } from '../../api/calls.js';
import { CLUSTER_ADMIN_SERVICE_NAME, CONTROL_CALLS } from '../../api/control-calls.js';
import { CLUSTER_HEADER, CUSTOMER_STORE_SERVICE, OTHER_CLUSTER } from '../../api/customer-store-service.js';
import { CUSTOMER_STORE_SERVICE_NAME, DATA_CALLS } from '../../api/data-calls.js';
import { RingfoldError } from '../../core/errors.js';
import type { StateWatches } from '../../core/state-watch.js';
import type { Catalog } from '../../ports/engine.js';
import type { Dispatcher } from '../../service/dispatch.js';
import type { PortName } from '../../service/slow-requests.js';
import { Admission, type AdmissionLimits, CONTROL_LIMITS } from '../admission.js';
import type { CallEnvironment } from '../call-environment.js';
import { monitorOf } from '../call-monitor.js';
import { errorToStandardStatus } from '../error-mapping.js';
import { batchHandlers } from './batch-calls.js';
import type { CallMetadata } from './call-context.js';
import { exchange } from './exchange.js';
import { type GrpcServer, type ListenOptions, type Plane, startPlane } from './plane.js';
import { type DialledCall, PublishedRoutes } from './published-routes.js';
import { serverStream } from './server-stream.js';
import { type Respond, unary } from './unary.js';

export type { GrpcServer } from './plane.js';

export interface GrpcServerOptions extends ListenOptions {
  dispatcher: Dispatcher;
  /** Reports changes of states to clients that cache them. Default: nothing is watched. */
  watches?: StateWatches;
  /** Calls that are meant for another cluster are refused. Default: no cluster is known. */
  catalog?: Pick<Catalog, 'clusterId'>;
  /** The pairs of `--published-address`. Default: none. */
  publishedAddresses?: readonly string[];
}

export interface ControlServerOptions extends ListenOptions {
  dispatcher: Dispatcher;
  /** Default: `CONTROL_LIMITS`. */
  limits?: Partial<AdmissionLimits>;
}

export interface ControlServer extends GrpcServer {
  /** Limits the control plane's calls. The control plane's HTTP port uses the same instance. */
  readonly admission: Admission;
}

/**
 * Serves the data plane: the customer store, health and reflection.
 * @throws ADDRESS_IN_USE, INVALID_CONFIGURATION
 */
export function startGrpcServer(options: GrpcServerOptions): Promise<GrpcServer> {
  const { dispatcher, watches, catalog = { clusterId: '' } } = options;
  const subscribe: Calls['subscribe'] = (request, context) =>
    dispatcher.calls.subscribe({ ...request, heartbeats: true }, context);
  const plane: Plane = {
    purpose: 'clients',
    serviceName: CUSTOMER_STORE_SERVICE_NAME,
    service: CUSTOMER_STORE_SERVICE,
    handlers(environment) {
      const handlers = {
        ...Object.fromEntries(
          rowsOf(DATA_CALLS).map(([name, call]) => [
            name,
            bind(call, dispatcher.calls[name] as Handler, environment, 'grpc'),
          ]),
        ),
        subscribe: bind(DATA_CALLS.subscribe as AnyCall, subscribe as Handler, environment, 'grpc'),
        watchRoutes: bindRoutes(options, environment),
        ...batchHandlers(dispatcher, environment),
        exchange: exchange({ ...environment, dispatcher, watches }),
      };
      return Object.fromEntries(
        Object.entries(handlers).map(([name, handler]) => [
          name,
          forCluster(handler as GrpcHandler, catalog),
        ]),
      );
    },
  };
  return startPlane(plane, options);
}

/**
 * Serves the control plane: the cluster's administration, health and reflection.
 * @throws ADDRESS_IN_USE, INVALID_CONFIGURATION
 */
export async function startControlServer(options: ControlServerOptions): Promise<ControlServer> {
  const { dispatcher, limits, clock } = options;
  const admission = new Admission({ ...CONTROL_LIMITS, ...limits }, clock);
  const plane: Plane = {
    purpose: 'operators',
    serviceName: CLUSTER_ADMIN_SERVICE_NAME,
    service: CONTROL_CALLS,
    handlers: (environment) =>
      Object.fromEntries(
        rowsOf(CONTROL_CALLS).map(([name, call]) => [
          name,
          bind(call, admitted(call, dispatcher.calls[name] as Handler, admission), environment, 'control'),
        ]),
      ),
  };
  return { ...(await startPlane(plane, options)), admission };
}

function bind(call: AnyCall, handler: Handler, environment: CallEnvironment, port: PortName) {
  const monitor = monitorOf(environment.monitoring, port, call);
  const isControl = port === 'control';
  if (!call.responseStream) return unary(environment, { ...call, isControl }, monitor, handler);
  // A backup or a snapshot that breaks off has to begin again.
  const method = { ...call, canResume: !isControl };
  return serverStream(environment, method, monitor, handler as Handler<unknown, AsyncIterable<unknown>>);
}

/** Sends each client the nodes' addresses on its own side of the published ports. */
function bindRoutes(
  { dispatcher, publishedAddresses = [] }: GrpcServerOptions,
  environment: CallEnvironment,
): GrpcHandler {
  const published = new PublishedRoutes(publishedAddresses);
  const { watchRoutes } = dispatcher.calls;
  const bound = (handler: typeof watchRoutes) =>
    bind(DATA_CALLS.watchRoutes as AnyCall, handler as Handler, environment, 'grpc') as GrpcHandler;
  const inside = bound(watchRoutes);
  const outside = bound((request, context) => {
    const updates = watchRoutes(request, context);
    return request.sendsClusterId ? published.translate(updates) : updates;
  });
  return (call) => (published.isFor(call as typeof call & DialledCall) ? outside : inside)(call);
}

function admitted({ responseStream }: AnyCall, handler: Handler, admission: Admission): Handler {
  return responseStream
    ? (request, context) => admission.watch(() => handler(request, context) as AsyncIterable<unknown>)
    : (request, context) => admission.call(context, async (bounded) => handler(request, bounded));
}

type GrpcHandler = (
  call: { readonly metadata: CallMetadata; emit(event: 'error', error: Partial<ServiceError>): unknown },
  respond?: Respond,
) => void;

/**
 * Refuses a call that was meant for another cluster. An address that nodes announce, such as `localhost:7400`, may lead
 * to a different node from where the client is.
 */
function forCluster(handler: GrpcHandler, catalog: Pick<Catalog, 'clusterId'>): GrpcHandler {
  return (call, respond) => {
    const [meant] = call.metadata.get(CLUSTER_HEADER);
    if (meant === undefined || meant === catalog.clusterId) return handler(call, respond);
    // Clients treat this call as never sent only if it has no `ErrorDetail`.
    const refusal = errorToStandardStatus(new RingfoldError('UNAVAILABLE', OTHER_CLUSTER));
    if (respond === undefined) call.emit('error', refusal);
    else respond(refusal);
  };
}
