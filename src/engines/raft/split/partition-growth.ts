import type { WantedReplicas } from '../../../core/cluster/placement.js';
import type { ClusterRecord, Member } from '../../../core/cluster/record.js';
import { RingfoldError } from '../../../core/errors.js';
import { FEATURE_LEVELS } from '../../../core/feature-levels.js';
import { customerHash } from '../../../core/hash.js';
import type { KeyRange } from '../../../core/key-range.js';
import { LIMITS } from '../../../core/limits.js';
import type { Partition } from '../../../partition/partition.js';
import { kindsWhere } from '../../../partition/rows/row-kinds.js';
import type { Logger } from '../../../ports/logger.js';
import type { Membership } from '../../../ports/membership.js';
import type { Storage } from '../../../ports/storage.js';
import { groupOf } from '../groups.js';
import type { PartitionTable } from '../replica/partition-table.js';

export interface PartitionGrowthOptions {
  storage: Storage;
  logger: Logger;
  record: () => ClusterRecord | undefined;
  /** Those that have a replica here. */
  partitions: () => Iterable<Partition>;
  leads: (partition: number) => boolean;
  ownNodeId: string;
  membership: Pick<Membership, 'members'>;
  table: Pick<PartitionTable, 'get'>;
  /** Where the replicas of a partition should be. */
  wantedOf: (partition: number) => WantedReplicas | undefined;
  /** A partition that is larger is split; 0: none is. */
  splitSizeBytes: number;
  /** In the middle. */
  split: (partition: number) => Promise<unknown>;
}

const MEASURED_KINDS = kindsWhere('size', 'measured');
/**
 * Of the size, what each half must have at least. A split does not help against a single large customer, and would be
 * followed by others until that one has a partition of its own.
 */
const PART_MIN = 1 / 8;

/** A cluster that has grown gets more partitions, so that all its nodes have work. */
const PARTITIONS_PER_NODE_MIN = 2;

const POLL_INTERVAL_MS = 25_000;
const POLL_INTERVAL_SPREAD_MS = 10_000;

/** Nodes look at paces of their own: two that look at the same moment may each begin a split. */
export function pollIntervalMs(nodeId: string): number {
  return POLL_INTERVAL_MS + (customerHash('', nodeId) % POLL_INTERVAL_SPREAD_MS);
}

/**
 * Measures the partitions of this node, and splits those that have outgrown their size and are led here: one at a time in a
 * cluster.
 */
export class PartitionGrowth {
  private readonly options: PartitionGrowthOptions;
  private isPolling = false;

  constructor(options: PartitionGrowthOptions) {
    this.options = options;
  }

  /** Called now and then. Resolves when it is done. */
  async poll(): Promise<void> {
    if (this.isPolling) return;
    this.isPolling = true;
    try {
      for (const partition of this.options.partitions()) {
        partition.sizeBytes = await this.sizeOf(partition, partition.range);
        if (await this.isToBeSplit(partition)) await this.options.split(partition.number);
      }
    } catch (thrown) {
      const { code, message } = RingfoldError.from(thrown);
      this.options.logger.debug({ code }, `partitions were not looked at, or not split: ${message}`);
    } finally {
      this.isPolling = false;
    }
  }

  private async isToBeSplit(partition: Partition): Promise<boolean> {
    const { splitSizeBytes, leads } = this.options;
    const { sizeBytes, number, range } = partition;
    const record = this.options.record();
    if (splitSizeBytes === 0 || record === undefined || !leads(number)) return false;
    const isNeeded = isWidestOfTooFew(record, number);
    if (sizeBytes <= splitSizeBytes && !isNeeded) return false;
    if (record.featureLevel < FEATURE_LEVELS.partitionSplits) return false;
    if (record.partitions.length >= LIMITS.partitionCountMax || record.splits.length > 0) return false;
    if (!this.isSettled(record)) return false;
    if (isNeeded) return true;
    const middle = Math.floor((range.start + range.end) / 2);
    const lower = await this.sizeOf(partition, { start: range.start, end: middle });
    return Math.min(lower, sizeBytes - lower) >= PART_MIN * sizeBytes;
  }

  /** No node is missing or about to leave, and every replica is where it should be. */
  private isSettled({ members, partitions }: ClusterRecord): boolean {
    const { ownNodeId, membership, table, wantedOf } = this.options;
    const alive = membership.members().filter(({ health }) => health === 'alive');
    const here = new Set([ownNodeId, ...alive.map(({ nodeId }) => nodeId)]);
    const isPresent = ({ nodeId, status }: Member) => status === 'active' && here.has(nodeId);
    if (!members.every((member) => member.status === 'removed' || isPresent(member))) return false;
    return partitions.every(({ start, end }, partition) => {
      if (start === end) return true;
      const replicas = table.get(groupOf(partition))?.configuration.replicas ?? [];
      const wanted = wantedOf(partition);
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

/** The first of the widest ranges, where there are fewer partitions than the nodes need. */
function isWidestOfTooFew({ partitions, members }: ClusterRecord, partition: number): boolean {
  const nodeCount = members.filter(({ status }) => status === 'active').length;
  const widths = partitions.map(({ start, end }) => end - start);
  const count = widths.filter((width) => width > 0).length;
  return count < nodeCount * PARTITIONS_PER_NODE_MIN && widths.indexOf(Math.max(...widths)) === partition;
}
