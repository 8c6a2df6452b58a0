import type { MemberView, PartitionView, TopologyUpdate } from '../../core/cluster-admin.js';
import type { PartitionMap } from '../../core/partition-map.js';
import type { RouteNode, RoutePartition, RouteUpdate } from '../../core/routes.js';
import type { Clock } from '../../ports/clock.js';

/** A client that hears nothing for several of these takes the node for one that hangs. */
const BEAT_INTERVAL_MS = 1000;
const BEAT = Symbol('beat');

/**
 * What clients need of what operators see: who owns what, and where; not how everybody is doing. When there is nothing
 * to tell, that is told.
 */
export async function* routeUpdates(
  updates: AsyncIterable<TopologyUpdate>,
  clock: Clock,
  map: () => PartitionMap,
  featureLevel?: () => number,
): AsyncIterable<RouteUpdate> {
  const changes = changesOf(updates, map);
  let clusterId = '';
  let version = 0;
  try {
    for (let next = changes.next(); ; ) {
      const news = await orBeat(next, clock);
      if (news === BEAT) {
        yield { clusterId, version, isComplete: false, nodes: [], partitions: [] };
        continue;
      }
      if (news.done) return;
      ({ clusterId, version } = news.value);
      yield news.value.isComplete && featureLevel
        ? { ...news.value, featureLevel: featureLevel() }
        : news.value;
      next = changes.next();
    }
  } finally {
    await changes.return(undefined);
  }
}

async function orBeat<Result>(next: Promise<Result>, clock: Clock): Promise<Result | typeof BEAT> {
  let cancel = () => {};
  const beat = new Promise<typeof BEAT>((resolve) => {
    cancel = clock.schedule(BEAT_INTERVAL_MS, () => resolve(BEAT));
  });
  try {
    return await Promise.race([next, beat]);
  } finally {
    cancel();
  }
}

async function* changesOf(
  updates: AsyncIterable<TopologyUpdate>,
  map: () => PartitionMap,
): AsyncGenerator<RouteUpdate> {
  const known = new Map<string, string>();
  /** By the number of the founded partition, then by where they start. */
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
      const number = map().foundedNumberOf(view.start);
      const siblings = parts.get(number) ?? new Map<number, RoutePartition>();
      parts.set(number, siblings.set(view.start, partitionOf(view, number)));
      changed.add(number);
    }
    // The first release keeps the last row of each number and looks at where it starts: that must be the first part.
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
