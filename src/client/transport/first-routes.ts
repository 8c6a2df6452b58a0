import { CUSTOMER_STORE_SERVICE } from '../../api/customer-store-service.js';
import { RingfoldError } from '../../core/errors.js';
import type { RouteUpdate } from '../../core/routes.js';
import type { CallBounds } from './call-bounds.js';
import type { Connection } from './connection.js';

/** Asks a node once for its routes. @throws RingfoldError */
export async function firstRoutes(connection: Connection, bounds: CallBounds): Promise<RouteUpdate> {
  const { watchRoutes } = CUSTOMER_STORE_SERVICE;
  const request = watchRoutes.requestSerialize({ sendsClusterId: true });
  for await (const update of connection.serverStream(watchRoutes, request, bounds))
    if (update.isComplete) return update;
  throw new RingfoldError('UNAVAILABLE', `${connection.address} belongs to no cluster yet`);
}
