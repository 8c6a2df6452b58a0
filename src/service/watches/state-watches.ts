import type { GetRequest } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import type { Confirmation, ConfirmRequest, StateWatch, StateWatches } from '../../core/state-watch.js';
import { assert } from '../../lib/assert.js';
import { AgeOrder } from '../../lib/collections/arrival-queue.js';
import type { LocalPartitions } from '../../partition/local-partitions.js';
import type { Partition } from '../../partition/partition.js';
import type { StateWatcher } from '../../partition/read/state-watchers.js';
import { type Clock, within } from '../../ports/clock.js';

export interface NodeStateWatchesOptions {
  clock: Clock;
  partitions: Pick<LocalPartitions, 'ofCustomer'>;
  watchesMax?: number;
  watchesPerStreamMax?: number;
}

/**
 * States in near caches that a node watches. Past this limit, the oldest are evicted, and their clients are notified.
 */
export const WATCHES_MAX = 262_144;
/**
 * States in near caches that a node watches for one `Exchange` stream. Past this limit, the oldest are evicted, and
 * the client is notified.
 */
export const WATCHES_PER_STREAM_MAX = 65_536;
/**
 * Epochs in one `confirm`. Past this limit, the call is refused.
 * A stream has one epoch per partition, plus lost epochs that it has not heard about yet.
 */
export const CONFIRM_EPOCHS_MAX = 4 * LIMITS.partitionCountMax;
/**
 * `confirm` calls in progress on one `Exchange` stream. Past this limit, the error is `RESOURCE_EXHAUSTED`. A client
 * needs only one.
 */
export const CONFIRMS_AT_ONCE_MAX = 4;
const RETRY_CONFIRM_MS = 50;

/**
 * Watches the states in the near caches of clients (docs/internals/decisions/0011). A state is watched in one copy of its
 * partition, from before it is read. A watch ends once, and the client is notified: when the state changes, the copy is
 * replaced, or there is no room.
 */
export class NodeStateWatches implements StateWatches {
  readonly options: NodeStateWatchesOptions;
  private readonly byAge = new AgeOrder<Watch>();
  /** Active watches. */
  count = 0;
  /** Notifications sent since the node started. */
  ended = 0;

  constructor(options: NodeStateWatchesOptions) {
    this.options = options;
  }

  open(onEnded: () => void): StateWatch {
    return new StreamStateWatch(this, onEnded);
  }

  add(watch: Watch): void {
    if (this.count >= (this.options.watchesMax ?? WATCHES_MAX)) this.byAge.oldest?.over();
    this.byAge.add(watch);
    this.count++;
  }

  markEnded(): void {
    this.byAge.markEnded();
    this.count--;
  }
}

/** One stream's interest in one copy of a partition. */
interface Epoch {
  readonly number: number;
  readonly partition: Partition;
  readonly watches: Set<Watch>;
}

/** A state that a client has cached, or is about to cache. */
class Watch implements StateWatcher {
  readonly number: number;
  readonly customerId: string;
  readonly aggregateType: string;
  /** Undefined once the watch has ended. It may stay in `byAge` for a while, and must not keep its stream or copy alive. */
  epoch: Epoch | undefined;
  private onOver: ((watch: Watch) => void) | undefined;

  constructor(
    number: number,
    { customerId, aggregateType }: GetRequest,
    epoch: Epoch,
    onOver: (watch: Watch) => void,
  ) {
    this.number = number;
    this.customerId = customerId;
    this.aggregateType = aggregateType;
    this.epoch = epoch;
    this.onOver = onOver;
  }

  get isOver(): boolean {
    return this.epoch === undefined;
  }

  over(): void {
    this.onOver?.(this);
  }

  release(): void {
    this.epoch = undefined;
    this.onOver = undefined;
  }
}

class StreamStateWatch implements StateWatch {
  private readonly all: NodeStateWatches;
  private readonly onEnded: () => void;
  private readonly watches = new Map<number, Watch>();
  private readonly byAge = new AgeOrder<Watch>();
  private readonly epochs = new Map<number, Epoch>();
  /** A client drops states without notice. A new watch on a state replaces the old one, so that none is watched twice. */
  private readonly byState = new Map<string, Watch>();
  /** The newest epoch of each partition. */
  private readonly byPartition = new Map<number, Epoch>();
  private ended: number[] = [];
  private lastEpoch = 0;
  private confirmCount = 0;
  private isClosed = false;

  constructor(all: NodeStateWatches, onEnded: () => void) {
    this.all = all;
    this.onEnded = onEnded;
  }

  begin(number: number, request: GetRequest): number {
    const { customerId, asOf, consistency } = request;
    // A read that may be stale could already have missed a change, so it cannot be watched.
    if (this.isClosed || consistency !== 'linearizable' || asOf !== undefined) return 0;
    if (this.watches.has(number)) return 0;
    const partition = this.all.options.partitions.ofCustomer(customerId);
    if (partition === undefined) return 0;
    const { watchesPerStreamMax = WATCHES_PER_STREAM_MAX } = this.all.options;
    if (this.watches.size >= watchesPerStreamMax) this.byAge.oldest?.over();
    const epoch = this.epochOf(partition);
    this.byState.get(stateKey(request))?.over();
    const watch = new Watch(number, request, epoch, (one) => this.end(one));
    this.all.add(watch);
    this.watches.set(number, watch);
    this.byState.set(stateKey(watch), watch);
    this.byAge.add(watch);
    epoch.watches.add(watch);
    partition.watchers.add(watch);
    return epoch.number;
  }

  cancel(number: number): void {
    const watch = this.watches.get(number);
    if (watch !== undefined) this.forget(watch);
  }

  async confirm(request: ConfirmRequest): Promise<Confirmation> {
    if (request.epochs.length > CONFIRM_EPOCHS_MAX) throw tooManyEpochs(request.epochs.length);
    if (this.confirmCount >= CONFIRMS_AT_ONCE_MAX) throw tooManyConfirms();
    this.confirmCount++;
    try {
      return await this.confirmation(request);
    } finally {
      this.confirmCount--;
    }
  }

  private async confirmation({ epochs, waitMs }: ConfirmRequest): Promise<Confirmation> {
    const confirmed: number[] = [];
    const lost: number[] = [];
    // An epoch that is named many times is checked once.
    const answers = Array.from(new Set(epochs), async (number) => {
      ((await this.isConfirmed(number)) ? confirmed : lost).push(number);
    });
    await within(this.all.options.clock, waitMs, Promise.all(answers));
    // Copies, because late answers still change the lists.
    return { confirmed: [...confirmed], lost: [...lost] };
  }

  takeEnded(): number[] {
    const { ended } = this;
    this.ended = [];
    return ended;
  }

  close(): void {
    this.isClosed = true;
    for (const watch of [...this.watches.values()]) this.forget(watch);
    this.ended = [];
  }

  /** True if every write acknowledged before the call is applied here, and has ended the watches that it affects. */
  private async isConfirmed(number: number): Promise<boolean> {
    const epoch = this.epochs.get(number);
    if (epoch === undefined) return false;
    try {
      await epoch.partition.readIndex();
      // A snapshot may have replaced this copy meanwhile, and its changes ended no watches.
      epoch.partition.checkServing();
      return this.epochs.get(number) === epoch;
    } catch {
      // This node is not known to own the partition, so states read here must not stay cached.
      this.lose(epoch);
      return false;
    }
  }

  private epochOf(partition: Partition): Epoch {
    const known = this.byPartition.get(partition.number);
    if (known !== undefined && known.partition === partition) return known;
    if (known !== undefined) this.lose(known);
    this.lastEpoch++;
    const epoch: Epoch = { number: this.lastEpoch, partition, watches: new Set() };
    this.epochs.set(epoch.number, epoch);
    this.byPartition.set(partition.number, epoch);
    return epoch;
  }

  /** Drops an epoch and its watches. The client finds out at its next `confirm`. */
  private lose(epoch: Epoch): void {
    this.epochs.delete(epoch.number);
    if (this.byPartition.get(epoch.partition.number) === epoch)
      this.byPartition.delete(epoch.partition.number);
    for (const watch of [...epoch.watches]) this.forget(watch);
  }

  private end(watch: Watch): void {
    if (watch.isOver) return;
    this.forget(watch);
    this.ended.push(watch.number);
    this.all.ended++;
    this.onEnded();
  }

  private forget(watch: Watch): void {
    const { epoch } = watch;
    assert(epoch !== undefined, 'a watch ends once');
    this.watches.delete(watch.number);
    this.byState.delete(stateKey(watch));
    epoch.watches.delete(watch);
    epoch.partition.watchers.delete(watch);
    watch.release();
    this.byAge.markEnded();
    this.all.markEnded();
  }
}

function stateKey({ customerId, aggregateType }: Pick<GetRequest, 'customerId' | 'aggregateType'>): string {
  return `${aggregateType}\0${customerId}`;
}

function tooManyEpochs(count: number): RingfoldError {
  return new RingfoldError(
    'INVALID_ARGUMENT',
    `a confirmation may name ${CONFIRM_EPOCHS_MAX} epochs, this one names ${count}: leave out those of which nothing is kept`,
  );
}

function tooManyConfirms(): RingfoldError {
  return new RingfoldError(
    'RESOURCE_EXHAUSTED',
    `${CONFIRMS_AT_ONCE_MAX} confirmations are under way on this stream; try again in ${RETRY_CONFIRM_MS} ms`,
    { retryAfterMs: RETRY_CONFIRM_MS },
  );
}
