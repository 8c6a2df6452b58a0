import { RingfoldError } from '../../core/errors.js';
import { customerHash } from '../../core/hash.js';
import { checkCustomerId } from '../../core/names.js';
import type { Partition } from '../../partition/partition.js';
import { hasMovedOn } from '../../partition/split/moved-on.js';
import type { CustomerWrites } from '../../partition/write/customer-writes.js';
import type { PartitionDirectory } from '../partition-directory.js';

/** Where a customer is on this node. A split can change it. */
export interface Place {
  readonly customerId: string;
  readonly hash: number;
  readonly partition: Partition;
}

export type Write<Result> = (writes: CustomerWrites, hash: number) => Promise<Result>;

/** Finds a customer's partition on this node, and follows the customer through splits. */
export class CustomerPartitions {
  private readonly directory: PartitionDirectory;
  private isClosed = false;

  constructor(directory: PartitionDirectory) {
    this.directory = directory;
  }

  /** @throws INVALID_ARGUMENT, NOT_OWNER, UNAVAILABLE */
  placeOf(customerId: string): Place {
    this.checkOpen();
    checkCustomerId(customerId);
    const hash = customerHash('', customerId);
    const { directory } = this;
    return { customerId, hash, partition: directory.partition(directory.map.numberOf(hash)) };
  }

  /** A write that a split has overtaken has done nothing, so it is repeated in the customer's new partition. */
  write<Result>(place: Place, write: Write<Result>): Promise<Result> {
    return write(place.partition.writes, place.hash).catch((error) =>
      this.writeAfterSplit(error, place, write),
    );
  }

  /** @throws UNAVAILABLE while the node is joining or stopping */
  checkOpen(): void {
    if (this.isClosed) throw new RingfoldError('UNAVAILABLE', 'the node is stopping');
    if (!this.directory.map.isEmpty) return;
    throw new RingfoldError('UNAVAILABLE', 'the node does not belong to a cluster yet; it is joining');
  }

  close(): void {
    this.isClosed = true;
  }

  private async writeAfterSplit<Result>(error: unknown, old: Place, write: Write<Result>): Promise<Result> {
    if (!hasMovedOn(error)) throw error;
    await old.partition.splitting.opened;
    const place = this.placeOf(old.customerId);
    if (place.partition === old.partition) throw error;
    return await this.write(place, write);
  }
}
