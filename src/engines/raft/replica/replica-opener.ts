import { RingfoldError } from '../../../core/errors.js';
import type { Cancel, Clock } from '../../../ports/clock.js';
import { CLUSTER_GROUP } from '../group-ids.js';
import { READ_AGAIN_MS, READ_TRIES_MAX } from './reopen-after-failed-read.js';
import type { OldReplicas, Replicas } from './replicas.js';

export interface ReplicaOpenerOptions {
  replicas: Replicas;
  oldReplicas: OldReplicas;
  clock: Clock;
  /** Called when the node cannot continue. */
  onFatal: (error: RingfoldError) => void;
}

/** Opens a node's replicas at the right moments, and decides whether a failure is fatal. */
export class ReplicaOpener {
  private readonly options: ReplicaOpenerOptions;
  /** Counts the times that the store was reopened after a failure. */
  private storeOpenings = 0;
  private again: Cancel | undefined;
  private isClosed = false;

  constructor(options: ReplicaOpenerOptions) {
    this.options = options;
  }

  /** Opens all replicas at the start. @throws STORAGE_DAMAGED, STORAGE_FULL, STORAGE_FAILED */
  async begin(): Promise<void> {
    const { replicas } = this.options;
    // The cluster group comes first, because its record lists the partitions.
    await replicas.open((group) => group === CLUSTER_GROUP);
    await replicas.open();
    for (const { group, replicaId, log } of replicas.all()) {
      if (this.options.oldReplicas.isOld(group, replicaId)) continue;
      if (log?.isOnlyVoter) await log.caughtUp(log.raft.lastIndex).catch(refuseToStart);
    }
  }

  /** Opens the replicas of partitions that the node has just learned of. */
  openNew(): void {
    this.finish(() => this.options.replicas.openReadable());
  }

  /** Opens all replicas again after the store was reopened. */
  reopenAll(): void {
    this.storeOpenings++;
    this.finish(() => this.options.replicas.reopen());
  }

  close(): void {
    this.isClosed = true;
    this.again?.();
  }

  /**
   * Retries a failed read. Any other failure is fatal, unless the store was closed meanwhile, either for good or to be
   * reopened with all its replicas.
   */
  private finish(open: () => Promise<void>, triesLeft = READ_TRIES_MAX): void {
    const { replicas, clock, onFatal } = this.options;
    const { storeOpenings } = this;
    const isOver = () => this.isClosed || this.storeOpenings !== storeOpenings || replicas.isStoreStopped;
    open().catch((thrown: unknown) => {
      if (isOver()) return;
      const error = RingfoldError.from(thrown);
      if (error.code !== 'STORAGE_FAILED' || triesLeft === 0) return onFatal(error);
      this.again = clock.schedule(READ_AGAIN_MS, () => {
        if (!isOver()) this.finish(() => replicas.openReadable(), triesLeft - 1);
      });
    });
  }
}

/** A node that cannot read its data does not start, so that the operator sees the error instead of the clients. */
function refuseToStart(thrown: unknown): never {
  const error = RingfoldError.from(thrown);
  throw error.cause instanceof RingfoldError ? error.cause : error;
}
