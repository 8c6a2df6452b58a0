/** The owners of the partitions, as sent to smart clients. */
export interface RouteUpdate {
  readonly clusterId: string;
  /** The version of the sending node's table. It grows with every change. */
  readonly version: number;
  /** The update replaces everything known before. Otherwise it holds only the changes. */
  readonly isComplete: boolean;
  /** Set in complete updates. */
  readonly featureLevel?: number;
  /** The clusters that this one was restored or recovered from. Absent if there are none. */
  readonly originClusterIds?: readonly string[];
  /** The partitions whose owner the sending node does not hear. */
  readonly ownerlessCount?: number;
  readonly nodes: readonly RouteNode[];
  readonly partitions: readonly RoutePartition[];
}

export interface RouteNode {
  readonly nodeId: string;
  /** `host:port` of the node's data plane. Empty if the node has left the cluster. */
  readonly address: string;
  readonly zone: string;
}

export interface RoutePartition {
  /**
   * The number at the cluster's founding. A partition that was split off has the number of the one that had its hashes.
   */
  readonly partition: number;
  /** The half-open range of customer hashes. A partition's start is unique and never changes. */
  readonly start: number;
  readonly end: number;
  /** Empty: none is known at the moment. */
  readonly leaderNodeId: string;
  /** The nodes that have a replica, including the leader. */
  readonly replicaNodeIds: readonly string[];
}
