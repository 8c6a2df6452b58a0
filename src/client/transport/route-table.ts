import { customerHash } from '../../core/hash.js';
import { findKeyRange } from '../../core/key-range.js';
import type { RoutePartition, RouteUpdate } from '../../core/routes.js';

/** The owners of partitions and their addresses, as a node has reported them. */
export class RouteTable {
  private readonly addresses = new Map<string, string>();
  /** In the order of their ranges. */
  private partitions: RoutePartition[] = [];

  apply({ isComplete, nodes, partitions }: RouteUpdate): void {
    if (isComplete) {
      this.addresses.clear();
      this.partitions = [];
    }
    for (const { nodeId, address } of nodes) {
      if (address === '') this.addresses.delete(nodeId);
      else this.addresses.set(nodeId, address);
    }
    if (partitions.length === 0) return;
    const byStart = new Map([...this.partitions, ...partitions].map((row) => [row.start, row]));
    this.partitions = [...byStart.values()].sort((one, other) => one.start - other.start);
  }

  /** The addresses of the cluster's members. */
  get nodeAddresses(): string[] {
    return [...this.addresses.values()];
  }

  get nodeIds(): string[] {
    return [...this.addresses.keys()];
  }

  /** Returns a node's address, or undefined if the node is not known to be in the cluster. */
  addressOf(nodeId: string): string | undefined {
    return this.addresses.get(nodeId);
  }

  /** Undefined if the owner is not known. */
  ownerAddress(customerId: string): string | undefined {
    const partition = this.partitionOf(customerId);
    return partition && this.addresses.get(partition.leaderNodeId);
  }

  /** The owner comes first. */
  replicaAddresses(customerId: string): string[] {
    const partition = this.partitionOf(customerId);
    if (partition === undefined) return [];
    const nodeIds = new Set([partition.leaderNodeId, ...partition.replicaNodeIds]);
    return [...nodeIds].flatMap((nodeId) => this.addresses.get(nodeId) ?? []);
  }

  /** Undefined while no routes are known. */
  partitionOf(customerId: string): RoutePartition | undefined {
    if (this.partitions.length === 0) return undefined;
    return this.partitions[findKeyRange(this.partitions, customerHash('', customerId))];
  }
}
