import type { ClusterRecord, Member } from '../../../core/cluster/cluster-record.js';
import { RingfoldError } from '../../../core/errors.js';
import { customerHash } from '../../../core/hash.js';
import type { KeyRange } from '../../../core/key-range.js';
import { LIMITS } from '../../../core/limits.js';
import type { Partition } from '../../../partition/partition.js';
import { kindsWhere } from '../../../partition/rows/row-kinds.js';
import type { Logger } from '../../../ports/logger.js';
import type { Membership } from '../../../ports/membership.js';
import type { Storage } from '../../../ports/storage.js';
import type { CurrentPlacement } from '../cluster/current-placement.js';
import type { KnownCluster } from '../cluster/known-cluster.js';
import type { PartitionCommands } from '../cluster/partition-commands.js';
import { groupOf } from '../group-ids.js';
import type { GroupRuntime } from '../replica/group-runtime.js';

export interface AutomaticSplitsOptions {
  storage: Storage;
  logger: Logger;
  cluster: KnownCluster;
  groups: Pick<GroupRuntime, 'leads'>;
  membership: Pick<Membership, 'members'>;
  placement: Pick<CurrentPlacement, 'wantedOf'>;
  commands: Pick<PartitionCommands, 'split'>;
  /** A partition that grows beyond this size is split. 0 turns automatic splits off. */
  splitSizeBytes: number;
}

const MEASURED_KINDS = kindsWhere('size', 'measured');
/**
 * The smallest share of the size that each half must have. A split does not help with a single large customer, and
 * would repeat until that customer had its own partition.
 */
const PART_MIN = 1 / 8;

/** A cluster that has grown gets more partitions, so that all its nodes have work. */
const PARTITIONS_PER_NODE_MIN = 2;

const POLL_INTERVAL_MS = 25_000;
const POLL_INTERVAL_SPREAD_MS = 10_000;

/** Each node polls at its own interval, because two nodes that poll at once can each begin a split. */
export function pollIntervalMs(nodeId: string): number {
  return POLL_INTERVAL_MS + (customerHash('', nodeId) % POLL_INTERVAL_SPREAD_MS);
}

/**
 * Measures this node's partitions, and splits a partition that it leads once that is too large. It begins no split
 * while the cluster record lists another one.
 */
export class AutomaticSplits {
  private readonly options: AutomaticSplitsOptions;
  private isPolling = false;

  constructor(options: AutomaticSplitsOptions) {
    this.options = options;
  }

  /** Measures the partitions, and begins a split where one is due. Called periodically. */
  async poll(partitions: readonly Partition[], maySplit = true): Promise<void> {
    if (this.isPolling) return;
    this.isPolling = true;
    try {
      for (const partition of partitions) {
        partition.sizeBytes = await this.sizeOf(partition, partition.range);
        if (maySplit && (await this.isToBeSplit(partition)))
          await this.options.commands.split(partition.number, undefined);
      }
    } catch (thrown) {
      const { code, message } = RingfoldError.from(thrown);
      this.options.logger.debug({ code }, `partitions were not looked at, or not split: ${message}`);
    } finally {
      this.isPolling = false;
    }
  }

  private async isToBeSplit(partition: Partition): Promise<boolean> {
    const { splitSizeBytes, groups, cluster } = this.options;
    const { sizeBytes, number, range } = partition;
    const { record } = cluster;
    if (splitSizeBytes === 0 || record === undefined || !groups.leads(groupOf(number))) return false;
    const isNeeded = isWidestOfTooFew(record, number);
    if (sizeBytes <= splitSizeBytes && !isNeeded) return false;
    if (record.partitions.length >= LIMITS.partitionCountMax || record.splits.length > 0) return false;
    if (!this.isSettled(record)) return false;
    if (isNeeded) return true;
    const middle = Math.floor((range.start + range.end) / 2);
    const lower = await this.sizeOf(partition, { start: range.start, end: middle });
    return Math.min(lower, sizeBytes - lower) >= PART_MIN * sizeBytes;
  }

  /** No node is missing or about to leave, and every replica is where it should be. */
  private isSettled({ members, partitions }: ClusterRecord): boolean {
    const { cluster, membership, placement } = this.options;
    const alive = membership.members().filter(({ health }) => health === 'alive');
    const here = new Set([cluster.nodeId, ...alive.map(({ nodeId }) => nodeId)]);
    const isPresent = ({ nodeId, status }: Member) => status === 'active' && here.has(nodeId);
    if (!members.every((member) => member.status === 'removed' || isPresent(member))) return false;
    return partitions.every(({ start, end }, partition) => {
      if (start === end) return true;
      const replicas = cluster.table.get(groupOf(partition))?.configuration.replicas ?? [];
      const wanted = placement.wantedOf(groupOf(partition));
      const areAt = (role: string, nodeIds: readonly string[] = []) => {
        const there = replicas.filter((one) => one.role === role);
        return there.length === nodeIds.length && there.every(({ nodeId }) => nodeIds.includes(nodeId));
      };
      return areAt('voter', wanted?.voters) && areAt('learner', wanted?.learners);
    });
  }

  private async sizeOf({ keys }: Partition, hashes: KeyRange): Promise<number> {
    let sizeBytes = 0;
    for (const kind of MEASURED_KINDS)
      sizeBytes += await this.options.storage.sizeBytes(keys.ofHashes(kind, hashes));
    return sizeBytes;
  }
}

/** Whether the nodes need more partitions and this one is the first of the widest. */
function isWidestOfTooFew({ partitions, members }: ClusterRecord, partition: number): boolean {
  const nodeCount = members.filter(({ status }) => status === 'active').length;
  const widths = partitions.map(({ start, end }) => end - start);
  const count = widths.filter((width) => width > 0).length;
  return count < nodeCount * PARTITIONS_PER_NODE_MIN && widths.indexOf(Math.max(...widths)) === partition;
}
