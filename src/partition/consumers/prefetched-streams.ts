import { encodeKey } from '../../core/model/ordered-key.js';
import type { CheckpointRecord } from '../../core/stream/checkpoints.js';
import type { RowHold } from '../../ports/remote-rows.js';
import type { PartitionScope } from '../partition-scope.js';
import type { SavedPosition } from './saved-position.js';
import { addressOf, type StreamName } from './stream-reads.js';

/** The rows of a stream that a consumer decides from: its own, the customer's and the tombstone. */
export type HeldStream = Pick<RowHold, 'loaded' | 'release'>;

/**
 * A consumer decides synchronously, at many points. With a remote store, it keeps the rows of the streams that it is
 * working on in memory. A local store needs none of this.
 */
export class PrefetchedStreams {
  private readonly scope: PartitionScope;
  private readonly saved: SavedPosition;
  private readonly holds = new Map<RowHold, StreamName>();
  private loadedRecords: readonly CheckpointRecord[] = [];
  private isClosed = false;

  constructor(scope: PartitionScope, saved: SavedPosition) {
    this.scope = scope;
    this.saved = saved;
  }

  /** The checkpoints whose rows can be read. A newer checkpoint has no stored rows yet. */
  get records(): readonly CheckpointRecord[] {
    return this.scope.remote === undefined ? this.saved.records : this.loadedRecords;
  }

  /** Keeps a stream's rows in memory until they are released. Returns undefined for a local store. */
  hold({ customerId, aggregateType }: StreamName): HeldStream | undefined {
    const hold = this.isClosed ? undefined : this.scope.remote?.hold();
    if (hold === undefined) return undefined;
    const name = { customerId, aggregateType };
    this.holds.set(hold, name);
    this.scope.holdCustomer(addressOf(name), hold);
    this.holdOwnRow(name, hold);
    const release = () => {
      this.holds.delete(hold);
      hold.release();
    };
    return { loaded: () => hold.loaded(), release };
  }

  /** Holds the stream until `work` has ended. Starts the work synchronously if nothing has to be fetched. */
  async during<Result>(name: StreamName, work: () => Result | Promise<Result>): Promise<Result> {
    const held = this.hold(name);
    try {
      const loading = held?.loaded();
      if (loading !== undefined) await this.scope.wait(loading);
      return await work();
    } finally {
      held?.release();
    }
  }

  /** Call it after the position was loaded or saved, which may have added the checkpoint of an aggregate. */
  async followRecords(): Promise<void> {
    const { records } = this.saved;
    if (records.length !== this.loadedRecords.length) {
      for (const [hold, name] of this.holds) this.holdOwnRow(name, hold);
      await Promise.all([...this.holds.keys()].map((hold) => hold.loaded()));
    }
    this.loadedRecords = records;
  }

  close(): void {
    this.isClosed = true;
    for (const hold of this.holds.keys()) hold.release();
    this.holds.clear();
  }

  private holdOwnRow({ customerId, aggregateType }: StreamName, hold: RowHold): void {
    const record = this.saved.records.find((one) => one.aggregateType === aggregateType);
    if (record !== undefined)
      hold.add(this.scope.keys.ofCheckpoint('total', record.number, encodeKey(customerId)));
  }
}
