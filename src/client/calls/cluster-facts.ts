import { CUSTOMER_STORE_SERVICE } from '../../api/customer-store-service.js';
import { RingfoldError } from '../../core/errors.js';
import type { ReadableModel, ReadableModelRequest } from '../../core/readable-model.js';
import type { RouteUpdate } from '../../core/routes.js';
import { traced } from '../tracing/call-trace.js';
import type { CallBounds } from '../transport/call-bounds.js';
import type { ClusterConnections } from '../transport/cluster-connections.js';
import { callNode } from '../transport/owner-calls.js';
import { withRetries } from '../transport/retry.js';

export function askClusterId(nodes: ClusterConnections, bounds: CallBounds): Promise<string> {
  return askRoutes(nodes, bounds, ({ clusterId }) => clusterId || undefined);
}

/** Returns the cluster's feature level, or 0 if the node is too old to report it. */
export function askFeatureLevel(nodes: ClusterConnections, bounds: CallBounds): Promise<number> {
  return askRoutes(nodes, bounds, ({ isComplete, featureLevel = 0 }) =>
    isComplete ? featureLevel : undefined,
  );
}

export function askReadableModel(
  nodes: ClusterConnections,
  bounds: CallBounds,
  wanted: ReadableModelRequest,
): Promise<ReadableModel> {
  const { getReadableModel } = CUSTOMER_STORE_SERVICE;
  const request = getReadableModel.requestSerialize(wanted);
  return callNode(nodes, getReadableModel, { request, bounds });
}

/** Reads a fact about the cluster from its route updates, which every account may watch. */
function askRoutes<Fact>(
  nodes: ClusterConnections,
  bounds: CallBounds,
  factOf: (update: RouteUpdate) => Fact | undefined,
): Promise<Fact> {
  const { watchRoutes } = CUSTOMER_STORE_SERVICE;
  const request = watchRoutes.requestSerialize({});
  const attempt = async () => {
    const connection = nodes.any();
    try {
      for await (const update of connection.serverStream(watchRoutes, request, bounds)) {
        const fact = factOf(update);
        if (fact !== undefined) return fact;
      }
      throw new RingfoldError('UNAVAILABLE', `${connection.address} belongs to no cluster yet`);
    } catch (thrown) {
      nodes.recordFailure(connection, RingfoldError.from(thrown));
      throw thrown;
    }
  };
  return traced(watchRoutes, bounds, () => withRetries(nodes, bounds, attempt));
}
