import type { AppendEntry } from '../../core/stream/log-entry.js';
import { assert } from '../../lib/assert.js';
import { NO_BYTES } from '../../lib/bytes.js';
import { customerAddress, type ExpiryKeyParts, parseExpiryKey } from '../rows/keys.js';
import { RowCursor } from '../rows/row-cursor.js';
import type { RowReader } from '../rows/row-reader.js';
import type { Outcome } from '../write/outcome.js';

/** @limit node Expired values that a partition deletes at a time. The rest follow in the next batch. */
const EXPIRED_AT_A_TIME_MAX = 256;

/**
 * Finds the values whose time is over, by the rows that are in the order of these times. The leader proposes to delete them,
 * so that all replicas do so at the same place of the log, and no reader's clock matters.
 */
export class Expiries {
  private readonly source: RowReader;
  private readonly propose: (entry: AppendEntry) => Promise<Outcome>;
  /** No value ends before. 0: nobody has looked yet. */
  private nextAtMs = 0;
  private isPolling = false;

  constructor(source: RowReader, propose: (entry: AppendEntry) => Promise<Outcome>) {
    this.source = source;
    this.propose = propose;
  }

  /** A value was put that ends then. */
  note(atMs: number): void {
    this.nextAtMs = Math.min(this.nextAtMs, atMs);
  }

  /** Costs next to nothing as long as no value's time is over. @throws what proposing fails with: it is tried again */
  async run(nowMs: number): Promise<void> {
    if (nowMs < this.nextAtMs || this.isPolling) return;
    this.isPolling = true;
    try {
      while (await this.deleteSome(nowMs));
    } finally {
      this.isPolling = false;
    }
  }

  /** False: that was all. */
  private async deleteSome(nowMs: number): Promise<boolean> {
    const fromMs = this.nextAtMs;
    // What is put while the rows are read lowers it again.
    this.nextAtMs = Number.POSITIVE_INFINITY;
    try {
      const deletions = await this.deletions(fromMs, nowMs);
      await Promise.all(deletions.map((entry) => this.propose(entry)));
      return deletions.length === EXPIRED_AT_A_TIME_MAX;
    } catch (thrown) {
      this.note(fromMs);
      throw thrown;
    }
  }

  private async deletions(fromMs: number, nowMs: number): Promise<AppendEntry[]> {
    const { keys } = this.source;
    const rows = new RowCursor(this.source, keys.expiriesFrom(fromMs));
    const deletions: AppendEntry[] = [];
    for (let row = await rows.next(); row !== undefined; row = await rows.next()) {
      const expiry = parseExpiryKey(row.key);
      assert(expiry !== undefined, 'an expiry row has the key of one');
      // Of a customer who has left with a split.
      if (!keys.has(expiry.hash)) continue;
      const isFull = deletions.length === EXPIRED_AT_A_TIME_MAX;
      if (isFull || expiry.expiresAtMs > nowMs) {
        this.note(expiry.expiresAtMs);
        break;
      }
      const deletion = this.deletionOf(expiry, nowMs);
      if (deletion !== undefined) deletions.push(deletion);
    }
    return deletions;
  }

  /** Applies only as long as nobody has put another value. */
  private deletionOf(
    { space, customerId, hash, name, expiresAtMs }: ExpiryKeyParts,
    stampedAtMs: number,
  ): AppendEntry | undefined {
    const record = this.source.customer(customerAddress(space, customerId, hash));
    const head = record?.values.find((value) => value.name === name);
    if (head?.expiresAtMs !== expiresAtMs) return undefined;
    return {
      ...{ kind: 'append', space, customerId, stampedAtMs, actor: '', isStamped: true, streams: [] },
      ...{ appendId: NO_BYTES, requestDigest: NO_BYTES },
      values: [{ name, value: undefined, expectedVersion: head.version, expiresAtMs: 0 }],
    };
  }
}
