import type { Founding } from '../../../codec/rows.js';
import type { ClusterCommandOutcome } from '../../../core/cluster/apply-command.js';
import type { ClusterRecord, Member } from '../../../core/cluster/cluster-record.js';
import type { ClusterCommand } from '../../../core/cluster/commands.js';
import { RingfoldError } from '../../../core/errors.js';
import { PREVIOUS_LEVEL } from '../../../core/feature-levels.js';
import { shortId } from '../../../core/short-id.js';
import type { PartitionLog } from '../../../ports/partition-log.js';
import { PartitionTable } from '../replica/partition-table.js';

/** This node's replica of the cluster group. */
export interface ClusterReplica {
  readonly record: ClusterRecord | undefined;
  readonly log: PartitionLog<ClusterCommand, ClusterCommandOutcome> | undefined;
}

/**
 * What this node knows about its cluster: its own identity, the agreed record and the leader of each group. It holds state
 * and calls nothing, so the parts of the engine can share it without depending on each other.
 */
export class KnownCluster {
  readonly nodeId: string;
  readonly table = new PartitionTable();
  /** Changes when the node founds or joins a cluster. */
  identity: Founding;
  replica: ClusterReplica | undefined;
  /** The highest level that the cluster is known to have, or 0. The record can be missing for a while, or lag. */
  agreedLevel = 0;
  #outdatedIds: ReadonlySet<string> = new Set();

  constructor(identity: Founding) {
    this.identity = identity;
    this.nodeId = identity.nodeId;
  }

  /** Empty until the node belongs to a cluster. */
  get clusterId(): string {
    return this.identity.clusterId;
  }

  /** Undefined until the node has received the record. */
  get record(): ClusterRecord | undefined {
    return this.replica?.record;
  }

  /** The level at which this node behaves. */
  get featureLevel(): number {
    return Math.max(this.agreedLevel, PREVIOUS_LEVEL);
  }

  learnLevel(featureLevel: number): void {
    this.agreedLevel = Math.max(this.agreedLevel, featureLevel);
    const outdated = this.others().filter(({ featureLevelMax }) => featureLevelMax < this.agreedLevel);
    this.#outdatedIds = new Set(outdated.map(({ nodeId }) => nodeId));
  }

  /**
   * Whether this node may link to a node whose software is older than its own. Until the record has the previous level,
   * that node would behave as at a lower one. Afterwards it needs the link to learn that it must stop. If the cluster
   * key encrypts the links, it gets none after the upgrade, and the refusal says what to do.
   * @param nodeId empty for a question to whichever node is at an address
   */
  admitsPreviousRelease(nodeId: string): boolean {
    return nodeId === '' || this.clusterId === '' || this.agreedLevel >= PREVIOUS_LEVEL;
  }

  /** Whether the member has missed an upgrade, and not reported newer software since. It would misread a partition's log. */
  isOutdated(nodeId: string): boolean {
    return this.#outdatedIds.has(nodeId);
  }

  learn({ featureLevel, partitions }: ClusterRecord): void {
    this.learnLevel(featureLevel);
    if (this.clusterId !== '' && this.identity.partitionCount === 0)
      this.identity = { ...this.identity, partitionCount: partitions.length };
  }

  member(nodeId: string): Member | undefined {
    return this.record?.members.find((member) => member.nodeId === nodeId);
  }

  hasRemoved(nodeId: string): boolean {
    return this.member(nodeId)?.status === 'removed';
  }

  /** The members other than this node that have not been removed. */
  others(): Member[] {
    const members = this.record?.members ?? [];
    return members.filter(({ nodeId, status }) => nodeId !== this.nodeId && status !== 'removed');
  }

  otherNodeIds(): string[] {
    return this.others().map(({ nodeId }) => nodeId);
  }

  /** The node that leads the group, if it is known and is not this node. */
  otherLeader(group: number): string | undefined {
    const leader = this.table.leaderNodeId(group);
    return leader === this.nodeId ? undefined : leader;
  }

  /** The error for a caller that should ask the group's leader instead. */
  notOwner(group: number): RingfoldError {
    const ownerNodeId = this.table.leaderNodeId(group);
    const ownerAddress = ownerNodeId && this.member(ownerNodeId)?.addresses.client;
    const details = {
      topologyVersion: this.table.version,
      ...(ownerNodeId && { ownerNodeId }),
      ...(ownerAddress && { ownerAddress }),
    };
    const where =
      ownerNodeId === undefined ? 'who does is not known at the moment' : `node ${shortId(ownerNodeId)} does`;
    return new RingfoldError('NOT_OWNER', `this node does not own the customer's partition; ${where}`, {
      details,
    });
  }
}
