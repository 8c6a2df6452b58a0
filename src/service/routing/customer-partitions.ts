import { checkCustomerId } from '../../core/check-names.js';
import type {
  AppendRequest,
  AppendResult,
  CallContext,
  RemoveRequest,
  RemoveResult,
  WriteRequest,
  WriteResult,
} from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { customerHash } from '../../core/hash.js';
import type { Reply } from '../../lib/async/reply.js';
import type { Partition } from '../../partition/partition.js';
import { hasMovedOn } from '../../partition/split/moved-customer-error.js';
import type { CustomerWrites } from '../../partition/write/customer-writes.js';
import type { WriteCall } from '../../partition/write/entry-runs.js';
import { nodeIsJoining } from '../../ports/call-checks.js';
import type { PartitionDirectory } from '../partition-directory.js';

/** Where a customer is on this node. A split can change it. */
export interface Place {
  readonly customerId: string;
  readonly hash: number;
  readonly partition: Partition;
}

/** Hands a call to a partition. */
export type Write<Request, Result> = (writes: CustomerWrites, call: WriteCall<Request, Result>) => void;

export const APPEND: Write<AppendRequest, AppendResult> = (writes, call) => writes.append(call);
export const WRITE: Write<WriteRequest, WriteResult> = (writes, call) => writes.write(call);
export const REMOVE: Write<RemoveRequest, RemoveResult> = (writes, call) => writes.remove(call);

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

  /** Runs a write in the customer's partition. Every failure goes to `reply`. */
  write<Request, Result>(
    place: Place,
    write: Write<Request, Result>,
    request: Request,
    context: CallContext,
    reply: Reply<Result>,
  ): void {
    new PlacedWrite(this, place, write, request, context, reply).start();
  }

  /** @throws UNAVAILABLE while the node is joining or stopping */
  checkOpen(): void {
    if (this.isClosed) throw new RingfoldError('UNAVAILABLE', 'the node is stopping');
    if (!this.directory.map.isEmpty) return;
    throw nodeIsJoining();
  }

  close(): void {
    this.isClosed = true;
  }
}

/** A write that a split has overtaken has done nothing, so it is repeated in the customer's new partition. */
class PlacedWrite<Request, Result> implements WriteCall<Request, Result> {
  readonly request: Request;
  readonly context: CallContext;
  private readonly partitions: CustomerPartitions;
  private readonly write: Write<Request, Result>;
  private readonly reply: Reply<Result>;
  private place: Place;

  constructor(
    partitions: CustomerPartitions,
    place: Place,
    write: Write<Request, Result>,
    request: Request,
    context: CallContext,
    reply: Reply<Result>,
  ) {
    this.partitions = partitions;
    this.place = place;
    this.write = write;
    this.request = request;
    this.context = context;
    this.reply = reply;
  }

  get hash(): number {
    return this.place.hash;
  }

  start(): void {
    try {
      this.write(this.place.partition.writes, this);
    } catch (thrown) {
      this.reject(thrown);
    }
  }

  resolve(result: Result): void {
    this.reply.resolve(result);
  }

  reject(error: unknown): void {
    if (hasMovedOn(error)) this.followSplit(error).catch((later) => this.reply.reject(later));
    else this.reply.reject(error);
  }

  private async followSplit(error: unknown): Promise<void> {
    const { partition, customerId } = this.place;
    await partition.splitting.opened;
    this.place = this.partitions.placeOf(customerId);
    if (this.place.partition === partition) throw error;
    this.start();
  }
}
