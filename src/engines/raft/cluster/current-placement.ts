import { clusterGroupPlacement } from '../../../core/cluster/cluster-group-placement.js';
import type { ClusterRecord, ReplicaMove } from '../../../core/cluster/cluster-record.js';
import {
  type Placement,
  placementOf,
  votersOf,
  type WantedReplicas,
} from '../../../core/cluster/placement.js';
import { type Site, siteOf } from '../../../core/cluster/zones.js';
import type { MakeRing } from '../../../ports/ring.js';
import { CLUSTER_GROUP, partitionOf } from '../group-ids.js';
import type { KnownCluster } from './known-cluster.js';

interface Placed {
  readonly record: ClusterRecord;
  readonly placement: Placement;
  readonly clusterGroup: WantedReplicas;
  readonly sites: ReadonlyMap<string, Site>;
}

/** The placement that the current record implies, computed once per record. */
export class CurrentPlacement {
  private readonly cluster: KnownCluster;
  private readonly makeRing: MakeRing;
  private placed: Placed | undefined;

  constructor(cluster: KnownCluster, makeRing: MakeRing) {
    this.cluster = cluster;
    this.makeRing = makeRing;
  }

  /** The placement of the partitions. */
  get current(): Placement {
    const { record } = this.cluster;
    return record === undefined ? [] : this.placedBy(record).placement;
  }

  /** Where the members run, by node id. */
  get sites(): Placed['sites'] {
    return this.placedBy(this.cluster.record!).sites;
  }

  /** Returns the placement of the partitions at a higher feature level, or undefined if no replica would move. */
  movedAt(featureLevel: number): Placement | undefined {
    const { record } = this.cluster;
    const next = record === undefined ? [] : placementOf({ ...record, featureLevel }, this.makeRing);
    const isKept = next.every((nodeIds, at) => nodeIds.every((id) => this.current[at]!.includes(id)));
    return isKept ? undefined : next;
  }

  /** Returns the replicas that a group should have, or undefined while that is unknown. */
  wantedOf(group: number): WantedReplicas | undefined {
    const { record } = this.cluster;
    if (record === undefined) return undefined;
    const { placement, clusterGroup } = this.placedBy(record);
    if (group === CLUSTER_GROUP) return clusterGroup;
    const nodeIds = placement[partitionOf(group)];
    return nodeIds === undefined ? undefined : votersOf(nodeIds);
  }

  /** Whether a recorded move has no effect, as can happen when the members or the replication factor have changed. */
  isObsolete(move: ReplicaMove): boolean {
    const record = this.cluster.record!;
    const without = placementOf(
      { ...record, moves: record.moves.filter((other) => other !== move) },
      this.makeRing,
    );
    return this.current[move.partition]!.every((nodeId) => without[move.partition]!.includes(nodeId));
  }

  private placedBy(record: ClusterRecord): Placed {
    if (this.placed?.record !== record) {
      const placement = placementOf(record, this.makeRing);
      const sites = new Map(record.members.map((member) => [member.nodeId, siteOf(member)]));
      this.placed = { record, placement, sites, clusterGroup: clusterGroupPlacement(record) };
    }
    return this.placed;
  }
}
