import type { RouteNode, RoutePartition, RouteUpdate } from '../../core/routes.js';
import { ringfold } from '../generated/messages.js';
import { coding } from '../method.js';
import { EMPTY } from './admin-requests.js';

function routeUpdateToWire(update: RouteUpdate): ringfold.v1.IWatchRoutesResponse {
  const { clusterId, version, isComplete, featureLevel, nodes, partitions } = update;
  const rows = partitions.map(partitionToWire);
  return { clusterId, version, isComplete, featureLevel, nodes: nodes as RouteNode[], partitions: rows };
}

function routeUpdateFromWire(message: ringfold.v1.WatchRoutesResponse): RouteUpdate {
  const { clusterId, version, isComplete } = message;
  return {
    clusterId,
    version,
    isComplete,
    ...(message.featureLevel > 0 && { featureLevel: message.featureLevel }),
    nodes: message.nodes.map(({ nodeId, address, zone }) => ({ nodeId, address, zone })),
    partitions: message.partitions.map(partitionFromWire),
  };
}

function partitionToWire(row: RoutePartition): ringfold.v1.IRoutePartition {
  return { ...row, replicaNodeIds: [...row.replicaNodeIds] };
}

function partitionFromWire(message: ringfold.v1.RoutePartition): RoutePartition {
  const { partition, start, end, leaderNodeId, replicaNodeIds } = message;
  return { partition, start, end, leaderNodeId, replicaNodeIds };
}

export const watchRoutesCodec = {
  request: EMPTY,
  response: coding(ringfold.v1.WatchRoutesResponse, routeUpdateToWire, routeUpdateFromWire),
};
