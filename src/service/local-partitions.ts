import { decodeQuarantine, encodeQuarantine } from '../codec/rows.js';
import type { ClusterRecord, PartitionSplit } from '../core/cluster/record.js';
import { RingfoldError } from '../core/errors.js';
import { customerHash } from '../core/hash.js';
import { PartitionMap } from '../core/partition-map.js';
import { PartitionMachine } from '../engines/raft/replica/partition-machine.js';
import { Partition, type PartitionEnvironment } from '../partition/partition.js';
import type { Clock } from '../ports/clock.js';
import type { Logger } from '../ports/logger.js';
import { CLUSTER_GROUP, type PartitionDirectory, partitionOf } from './partition-directory.js';

export interface LocalPartitionsOptions {
  clusterId: () => string;
  environment: Omit<PartitionEnvironment, 'onDamage'>;
  mailboxRequestsMax: number;
  clock: Clock;
  logger: Logger;
  notOwner: (partition: number) => RingfoldError;
  /** A partition's replica is damaged and takes no part in its group any more. */
  onDamage: (partition: Partition, error: RingfoldError) => void;
}

/** The partitions that have a replica on this node. */
export class LocalPartitions implements PartitionDirectory {
  private readonly options: LocalPartitionsOptions;
  private readonly partitions = new Map<number, Partition>();
  map = new PartitionMap([]);
  backupTakenAtMs: number | undefined;
  /** Those that the record does not say to be done. */
  private readonly splits = new Set<PartitionSplit>();

  constructor(options: LocalPartitionsOptions) {
    this.options = options;
  }

  get clusterId(): string {
    return this.options.clusterId();
  }

  /** The record may be behind what has become of the partitions here. */
  learn({ partitions, foundedPartitionCount, origins }: ClusterRecord): void {
    this.backupTakenAtMs = origins?.[0]?.takenAtMs;
    this.map = new PartitionMap(partitions, foundedPartitionCount);
    for (const split of [...this.splits]) this.recordSplit(split);
  }

  /** The partition was split here. */
  recordSplit(split: PartitionSplit): void {
    const { child, atHash } = split;
    const { start, end } = this.map.ranges[child] ?? { start: atHash, end: atHash };
    this.splits.delete(split);
    if (start !== end) return;
    this.splits.add(split);
    this.map = this.map.split(split);
  }

  partition(number: number): Partition {
    const partition = this.partitions.get(number);
    if (partition === undefined) throw this.options.notOwner(number);
    return partition;
  }

  /** The customer's; undefined when it has no replica here. */
  ofCustomer(customerId: string): Partition | undefined {
    if (this.map.isEmpty) return undefined;
    return this.partitions.get(this.map.numberOf(customerHash('', customerId)));
  }

  /** In order of their numbers. */
  all(): Partition[] {
    return [...this.partitions.values()].sort((a, b) => a.number - b.number);
  }

  /** What a replica of the group drives in this slot; undefined while the ranges are not known. */
  machineOf(group: number, slot: number): PartitionMachine | undefined {
    const number = partitionOf(group);
    if (group === CLUSTER_GROUP || this.map.isEmpty) return undefined;
    const foundedRange = this.map.foundedRange(number);
    // Its rows may say otherwise; one without any has still to get them.
    const range = foundedRange ?? this.map.ranges[number] ?? { start: 0, end: 0 };
    const { environment, mailboxRequestsMax } = this.options;
    const partition: Partition = new Partition(number, { range, foundedRange }, slot, {
      ...environment,
      onDamage: (_, error) => this.rememberDamage(partition, error),
    });
    this.quarantineIfMarked(partition);
    this.load(partition);
    return new PartitionMachine(partition, mailboxRequestsMax);
  }

  /** This is the partition's replica from now on; undefined: there is none. */
  set(number: number, partition: Partition | undefined): void {
    if (partition === undefined) this.partitions.delete(number);
    else this.partitions.set(number, partition);
  }

  private load(partition: Partition): void {
    try {
      partition.splitting.load();
      partition.restoration.load();
    } catch (error) {
      if (partition.reportDamage(error).code !== 'STORAGE_DAMAGED') throw error;
    }
  }

  private quarantineIfMarked(partition: Partition): void {
    let row: Uint8Array | undefined;
    try {
      row = this.options.environment.storage.getSync(partition.keys.quarantine());
    } catch (error) {
      if (partition.reportDamage(error).code !== 'STORAGE_DAMAGED') throw error;
    }
    if (row === undefined) return;
    const { reason } = decodeQuarantine(row);
    partition.quarantineFor(reason);
    this.options.logger.error({ partition: partition.number }, `partition not served: ${reason}`);
  }

  /** Written down, so that the partition does not serve after a restart either. */
  private rememberDamage(partition: Partition, error: RingfoldError): void {
    const { logger, clock, environment, onDamage } = this.options;
    const { number, keys } = partition;
    // A late reader of a copy that was replaced: its slot is being cleared, and nobody is harmed.
    if (this.partitions.get(number) !== partition) return;
    logger.error({ partition: number, ...error.details }, `partition no longer served: ${error.message}`);
    const row = encodeQuarantine({ reason: error.message, sinceMs: clock.nowMs() });
    environment.writes
      .write((batch) => batch.put(keys.quarantine(), row))
      .catch((failure: unknown) => {
        const reason = RingfoldError.from(failure).message;
        logger.warn({ reason }, 'the quarantine could not be written down');
      });
    onDamage(partition, error);
    partition.machine.wakeFeeds();
  }
}
