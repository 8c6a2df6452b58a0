import { encodeFoldedState } from '../../codec/rows.js';
import { type FoldedState, headOf } from '../../core/stream/records.js';
import type { BackgroundWrites } from '../../ports/background-writes.js';
import type { Clock } from '../../ports/clock.js';
import type { RowBatch } from '../../ports/storage.js';
import type { CustomerRows } from '../rows/customer-rows.js';
import type { CustomerAddress, SlotKeys } from '../rows/keys.js';

interface Waiting {
  address: CustomerAddress;
  aggregateType: string;
  folded: FoldedState;
}

/** States waiting to be written; more are not taken, since the row is only there to make lookups faster. */
const WAITING_MAX = 256;
const WAITING_BYTES_MAX = 1024 * 1024;
/** States gather until the next multiple of this time, which is the same for all partitions: they share an fsync. */
const GATHERING_MS = 100;

/**
 * Stores folded states that took many events to fold, so that the next lookup of a customer who is not in the
 * cache is fast. The rows are this replica's own and can be lost without harm.
 */
export class FoldedStateWriter {
  private readonly keys: SlotKeys;
  private readonly rows: CustomerRows;
  private readonly writes: BackgroundWrites;
  private readonly clock: Clock;
  private waiting = new Map<string, Waiting>();
  private waitingBytes = 0;
  private isWriting = false;
  private isClosed = false;

  constructor(keys: SlotKeys, rows: CustomerRows, writes: BackgroundWrites, clock: Clock) {
    this.keys = keys;
    this.rows = rows;
    this.writes = writes;
    this.clock = clock;
  }

  /** The rows of this copy may be cleared from now on: nothing more is added to them. */
  close(): void {
    this.isClosed = true;
    this.clear();
  }

  offer(address: CustomerAddress, aggregateType: string, folded: FoldedState): void {
    if (this.isClosed || this.waiting.size >= WAITING_MAX || this.waitingBytes >= WAITING_BYTES_MAX) return;
    this.waitingBytes += folded.state.length;
    this.waiting.set(`${aggregateType}\0${address.customerId}`, { address, aggregateType, folded });
    this.writeSoon();
  }

  private writeSoon(): void {
    if (this.isWriting || this.waiting.size === 0) return;
    this.isWriting = true;
    const delayMs = GATHERING_MS - (this.clock.monotonicMs() % GATHERING_MS);
    this.clock.schedule(delayMs, () => void this.writeWaiting());
  }

  private async writeWaiting(): Promise<void> {
    try {
      await this.writes.write((batch) => this.fill(batch));
    } catch {
      // The store has stopped: whoever waits for an answer is told. These rows can be made again.
      this.clear();
    }
    this.isWriting = false;
    this.writeSoon();
  }

  private clear(): void {
    this.waiting.clear();
    this.waitingBytes = 0;
  }

  private fill(batch: RowBatch): void {
    const taken = this.waiting;
    this.waiting = new Map();
    this.waitingBytes = 0;
    const wanted = [...taken.values()].filter((state) => this.isWanted(state));
    for (const { address, aggregateType, folded } of wanted) {
      batch.put(this.keys.foldedState(address, aggregateType), encodeFoldedState(folded));
    }
  }

  /** Not after a removal, or a split that took the customer away: writing the state then would bring back what is to be gone. */
  private isWanted({ address, aggregateType, folded }: Waiting): boolean {
    if (!this.keys.has(address.hash)) return false;
    const head = headOf(this.rows.published(address), aggregateType);
    return head !== undefined && head.firstRevision <= folded.revision;
  }
}
