import type { MemberView, PartitionView, TopologyUpdate } from '../../core/cluster-admin.js';
import type { RouteNode, RoutePartition, RouteUpdate } from '../../core/routes.js';
import { type Clock, within } from '../../ports/clock.js';
import type { Catalog, Ownership } from '../../ports/engine.js';

/** A client that misses several heartbeats assumes that the node hangs. */
const BEAT_INTERVAL_MS = 1000;

/**
 * Reduces the topology that operators see to what clients need: which node owns which partition, and its address. While
 * nothing changes, it sends empty updates as heartbeats.
 */
export async function* routeUpdates(
  updates: AsyncIterable<TopologyUpdate>,
  clock: Clock,
  { ownership, catalog }: { ownership: Pick<Ownership, 'map'>; catalog: Pick<Catalog, 'record'> },
): AsyncIterable<RouteUpdate> {
  const changes = changesOf(updates, ownership);
  let clusterId = '';
  let version = 0;
  try {
    for (let next = changes.next(); ; ) {
      const change = await within(clock, BEAT_INTERVAL_MS, next);
      if (change === undefined) {
        yield { clusterId, version, isComplete: false, nodes: [], partitions: [] };
        continue;
      }
      if (change.done) return;
      ({ clusterId, version } = change.value);
      const featureLevel = catalog.record?.featureLevel ?? 0;
      yield change.value.isComplete ? { ...change.value, featureLevel } : change.value;
      next = changes.next();
    }
  } finally {
    await changes.return(undefined);
  }
}

async function* changesOf(
  updates: AsyncIterable<TopologyUpdate>,
  ownership: Pick<Ownership, 'map'>,
): AsyncGenerator<RouteUpdate> {
  const known = new Map<string, string>();
  /** The current partitions, by the number of the founding partition that they descend from, then by first hash. */
  const parts = new Map<number, Map<number, RoutePartition>>();
  const isNew = (key: string, value: object) => {
    const text = JSON.stringify(value);
    if (known.get(key) === text) return false;
    known.set(key, text);
    return true;
  };
  for await (const { clusterId, version, isComplete, members, partitions } of updates) {
    if (isComplete) {
      known.clear();
      parts.clear();
    }
    const nodes = members.map(nodeOf).filter((node) => isNew(`n ${node.nodeId}`, node));
    const changed = new Set<number>();
    for (const view of partitions) {
      const number = ownership.map.foundedNumberOf(view.start);
      const siblings = parts.get(number) ?? new Map<number, RoutePartition>();
      parts.set(number, siblings.set(view.start, partitionOf(view, number)));
      changed.add(number);
    }
    // The first release keeps the last row of each number and reads its start, so that row must be the first part.
    const rows = [...changed].flatMap((number) => {
      const siblings = [...parts.get(number)!.values()].sort((one, other) => other.start - one.start);
      return isNew(`p ${number}`, siblings) ? siblings : [];
    });
    if (isComplete || nodes.length > 0 || rows.length > 0)
      yield { clusterId, version, isComplete, nodes, partitions: rows };
  }
}

function nodeOf({ nodeId, status, addresses, zone }: MemberView): RouteNode {
  return { nodeId, address: status === 'removed' ? '' : addresses.client, zone };
}

function partitionOf(
  { start, end, leaderNodeId, replicas }: PartitionView,
  partition: number,
): RoutePartition {
  const replicaNodeIds = replicas.map(({ nodeId }) => nodeId);
  return { partition, start, end, leaderNodeId: leaderNodeId ?? '', replicaNodeIds };
}
