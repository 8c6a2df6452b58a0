import type { ConsumerStart } from '../../core/consumers.js';
import type { WriteRequest, WriteResult } from '../../core/customer-store.js';
import type { RingfoldError } from '../../core/errors.js';
import type { Model } from '../../core/model/model.js';
import type { RefusalCause } from '../../core/stream/consumer-stream-state.js';
import type { Digest } from '../../ports/digest.js';
import type { PartitionScope } from '../partition-scope.js';
import type { CustomerWrites } from '../write/customer-writes.js';
import type { IdleWatch } from './idle-watch.js';
import type { Pacer } from './loop-pacer.js';
import type { OutboxHolds } from './outbox-holds.js';
import type { Demand } from './process-filters.js';
import type { ReadAhead } from './read-ahead.js';

/** One consumer as a node knows it, across all partitions that the node leads. */
export interface Consumer {
  readonly name: string;
  /** The events that the consumer's running processes ask for. */
  readonly demand: Demand;
  /** Where the consumer begins in a partition that does not know it yet. */
  readonly start: ConsumerStart;
  /** Carries out a write that a handler has returned, for a customer of any partition. */
  write(write: WriteRequest): Promise<WriteResult>;
  readonly reasons: RefusalReasons;
  /** Called when a partition may have a task for a waiting process. */
  notifyReady(): void;
  /** Sends the error to the consumer's processes. Called when the consumer's options are wrong. */
  refuse(error: RingfoldError): void;
}

/** Keeps a rule's reason out of the consumer's rows. The methods throw only temporary errors. */
export interface RefusalReasons {
  /** Returns what may be stored about a refusal that has just happened. */
  causeOf(write: WriteRequest, error: RingfoldError): Promise<RefusalCause>;
  /** Returns the refusal's error. It has the rule's reason, unless the state that gave it is gone. */
  errorOf(write: WriteRequest, cause: RefusalCause): Promise<RingfoldError>;
}

/** What the consumers of all partitions on a node share. */
export interface ConsumerEnvironment {
  model: Model;
  digest: Digest;
  readAhead: ReadAhead;
}

/** What the consumers of one partition share. */
export interface ConsumedPartition {
  environment: ConsumerEnvironment;
  holds: OutboxHolds;
  idle: IdleWatch;
  writes: Pick<CustomerWrites, 'deferred'>;
}

/** One run of a consumer's job. */
export interface ConsumerContext extends ConsumedPartition {
  scope: PartitionScope;
  consumer: Consumer;
  pacer: Pacer;
}
