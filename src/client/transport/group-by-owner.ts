import type { RoutePartition } from '../../core/routes.js';
import type { ClusterConnections } from './cluster-connections.js';
import type { Connection } from './connection.js';

/**
 * Groups the indexes of a list of customers by the node to ask, keeping their order. Customers of one partition are in
 * one group, so the order within a customer is preserved.
 */
export function groupByOwner(nodes: ClusterConnections, customerIds: Iterable<string>): number[][] {
  const byOwner = new Map<Connection, number[]>();
  const byPartition = new Map<RoutePartition | undefined, number[]>();
  let at = 0;
  for (const customerId of customerIds) {
    const partition = nodes.partitionOf(customerId);
    let places = byPartition.get(partition);
    if (places === undefined) {
      const { connection } = nodes.routeTo(customerId);
      places = byOwner.get(connection) ?? [];
      byOwner.set(connection, places);
      byPartition.set(partition, places);
    }
    places.push(at++);
  }
  return [...byOwner.values()];
}
