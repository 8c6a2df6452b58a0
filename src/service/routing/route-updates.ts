import { originClusterIds } from '../../core/cluster/cluster-record.js';
import type { MemberView, PartitionView, TopologyUpdate } from '../../core/cluster-admin.js';
import type { RouteNode, RoutePartition, RouteUpdate } from '../../core/routes.js';
import { WakeUp } from '../../lib/async/wake-up.js';
import type { Clock } from '../../ports/clock.js';
import type { Catalog, Ownership } from '../../ports/engine.js';
import type { NodeHealth } from '../../ports/node-health.js';
import { hasSteppedAside } from './cut-off.js';

/** A client that misses several heartbeats assumes that the node hangs. */
const BEAT_INTERVAL_MS = 1000;
/** How often the partitions without an owner are counted. No event reports that an owner has fallen silent. */
const COUNT_INTERVAL_MS = 250;

interface RouteSources {
  readonly ownership: Pick<Ownership, 'map' | 'owns' | 'hasContact' | 'hearsOwner'>;
  readonly catalog: Pick<Catalog, 'featureLevel' | 'record'>;
  readonly health: Pick<NodeHealth, 'isSick'>;
}

/**
 * Reduces the topology that operators see to what clients need: which node owns which partition, and its address. While
 * nothing changes, it sends empty updates as heartbeats.
 */
export async function* routeUpdates(
  updates: AsyncIterable<TopologyUpdate>,
  clock: Clock,
  { ownership, catalog, health }: RouteSources,
): AsyncIterable<RouteUpdate> {
  const changes = changesOf(updates, ownership);
  const wakeUp = new WakeUp();
  let hasChange = false;
  const nextChange = () => {
    const onChange = () => {
      hasChange = true;
      wakeUp.ring();
    };
    hasChange = false;
    const next = changes.next();
    next.then(onChange, onChange);
    return next;
  };
  let beat: RouteUpdate = { clusterId: '', version: 0, isComplete: false, nodes: [], partitions: [] };
  let quietMs = 0;
  try {
    for (let next = nextChange(); ;) {
      wakeUp.reset();
      const cancel = clock.schedule(COUNT_INTERVAL_MS, () => wakeUp.ring());
      if (!hasChange) await wakeUp.rung();
      cancel();
      // Clients should leave a sick node even if it hears the owners: without a disk, it learns of no split.
      const isAside = hasSteppedAside({ health, ownership });
      const ownerlessCount = ownership.map.inOrder.filter(
        (one) => isAside || !ownership.hearsOwner(one),
      ).length;
      // Heartbeats carry the origins too, because a restore can end while a client watches.
      const ids = originClusterIds(catalog.record);
      const origins = ids.length > 0 && { originClusterIds: ids };
      if (hasChange) {
        const { done, value: change } = await next;
        if (done) return;
        beat = { ...beat, clusterId: change.clusterId, version: change.version, ownerlessCount };
        const level = change.isComplete && { featureLevel: catalog.featureLevel };
        yield { ...change, ownerlessCount, ...origins, ...level };
        next = nextChange();
      } else {
        quietMs += COUNT_INTERVAL_MS;
        if (quietMs < BEAT_INTERVAL_MS && ownerlessCount === beat.ownerlessCount) continue;
        beat = { ...beat, ownerlessCount };
        yield { ...beat, ...origins };
      }
      quietMs = 0;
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
  const isNew = (key: string, value: object) => {
    const text = JSON.stringify(value);
    if (known.get(key) === text) return false;
    known.set(key, text);
    return true;
  };
  for await (const { clusterId, version, isComplete, members, partitions } of updates) {
    if (isComplete) known.clear();
    const nodes = members.map(nodeOf).filter((node) => isNew(`n ${node.nodeId}`, node));
    const rows = partitions
      .map((view) => partitionOf(view, ownership.map.foundedNumberOf(view.start)))
      .filter((row) => isNew(`p ${row.start}`, row));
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
