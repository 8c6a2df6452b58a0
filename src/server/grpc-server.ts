import {
  type Metadata,
  type ServiceError,
  type sendUnaryData,
  status,
  type UntypedHandleCall,
} from '@grpc/grpc-js';
import { CLUSTER_HEADER, CUSTOMER_STORE_SERVICE, OTHER_CLUSTER } from '../api/customer-store-service.js';
import { CUSTOMER_STORE_SERVICE_NAME } from '../api/data-calls.js';
import type { EventConsumers } from '../core/consumers.js';
import type { CustomerQueries } from '../core/customer-queries.js';
import type { CallContext, CustomerStore } from '../core/customer-store.js';
import type { RouteUpdate } from '../core/routes.js';
import { customerStoreHandlers } from './customer-store-service.js';
import { type GrpcServer, type ListenOptions, type Plane, startPlane } from './plane.js';
import { NO_CONSUMERS, NO_QUERIES, type ServiceEnvironment } from './service-environment.js';

export type { GrpcServer } from './plane.js';

export interface GrpcServerOptions extends ListenOptions {
  store: CustomerStore;
  /** Default: questions that concern all customers are refused. */
  queries?: CustomerQueries;
  /** Default: they are refused. */
  consumers?: EventConsumers;
  restores?: ServiceEnvironment['restores'];
  /** Who owns what, for clients that ask owners themselves. Default: everything is here. */
  routes?: ServiceEnvironment['routes'];
  watches?: ServiceEnvironment['watches'];
  /** Calls that are meant for another one are refused. Default: none is known. */
  clusterId?: () => string;
}

/**
 * Serves the data plane: the customer store, health and reflection.
 *
 * @throws ADDRESS_IN_USE, INVALID_CONFIGURATION
 */
export function startGrpcServer({
  store,
  queries = NO_QUERIES,
  consumers = NO_CONSUMERS,
  restores,
  routes = nothingElsewhere,
  watches,
  clusterId = () => '',
  ...options
}: GrpcServerOptions): Promise<GrpcServer> {
  const plane = {
    purpose: 'clients',
    serviceName: CUSTOMER_STORE_SERVICE_NAME,
    service: CUSTOMER_STORE_SERVICE,
    handlers: (environment) =>
      guardCluster(
        customerStoreHandlers({ store, queries, consumers, restores, routes, watches, ...environment }),
        clusterId,
      ),
  } satisfies Plane;
  return startPlane(plane, options);
}

async function* nothingElsewhere({ signal }: CallContext): AsyncIterable<RouteUpdate> {
  yield { clusterId: '', version: 0, isComplete: true, nodes: [], partitions: [] };
  await new Promise<void>((resolve) => signal?.addEventListener('abort', () => resolve()));
}

interface AnyCall {
  readonly metadata: Metadata;
  emit(event: 'error', error: Partial<ServiceError>): unknown;
}
type Handler = (call: AnyCall, respond?: sendUnaryData<unknown>) => void;

/**
 * Refuses calls that were meant for another cluster. Addresses that nodes tell of each other, such as `localhost:7400`, may
 * lead somewhere else from where a client is.
 */
function guardCluster<Handlers extends object>(handlers: Handlers, clusterId: () => string): Handlers {
  const guarded = Object.entries(handlers).map(([name, handler]: [string, Handler]) => {
    const guard: Handler = (call, respond) => {
      const [meant] = call.metadata.get(CLUSTER_HEADER);
      if (meant === undefined || meant === clusterId()) return handler(call, respond);
      const refusal = { code: status.UNAVAILABLE, details: OTHER_CLUSTER };
      if (respond === undefined) call.emit('error', refusal);
      else respond(refusal);
    };
    return [name, guard as UntypedHandleCall];
  });
  return Object.fromEntries(guarded) as Handlers;
}
