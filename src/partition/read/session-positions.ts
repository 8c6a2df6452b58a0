import type { GetRequest } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { KeyRange } from '../../core/key-range.js';
import type { MarkedPosition } from '../../core/stream/term-marks.js';
import type { PartitionCopy } from '../partition-copy.js';

/** Encodes a position in the log of the partition that has `range`. */
export type EncodeSessionToken = (range: KeyRange, position: MarkedPosition) => string;

/** Positions in the partition's log that callers keep as session tokens: issues them, and checks them on return. */
export class Positions {
  private readonly copy: PartitionCopy;
  private readonly encode: EncodeSessionToken;
  private readonly last = { index: -1, token: '' };

  constructor(copy: PartitionCopy, encode: EncodeSessionToken) {
    this.copy = copy;
    this.encode = encode;
  }

  /** Returns a read's session token. */
  sessionToken(index = this.copy.log.appliedIndex): string {
    const { last } = this;
    if (last.index !== index) {
      last.token = this.tokenOf(this.copy.keys.range, index);
      last.index = index;
    }
    return last.token;
  }

  /** Returns a write's session token. If a split has moved the customer since, the token names the earlier range. */
  writeToken(hash: number, index: number): string {
    return this.copy.keys.has(hash) ? this.sessionToken(index) : this.tokenOf(this.copy.openedRange, index);
  }

  /**
   * Undefined when this copy has applied the position, else a promise that resolves when it has.
   * @throws INVALID_SESSION_TOKEN, at once or later, when the position is of another history; UNAVAILABLE
   */
  reach(position: MarkedPosition): Promise<void> | undefined {
    if (position.index > this.copy.log.appliedIndex) return this.await(position);
    this.check(position);
    return undefined;
  }

  /**
   * Whether the state that a caller holds belongs to this history. A state without a session token is assumed to.
   * @param held the token's position; undefined for a token of another cluster or range
   */
  isOfThisHistory(since: GetRequest['notModifiedSince'], held: MarkedPosition | undefined): boolean {
    if (since === undefined) return false;
    if (held === undefined) return !since.sessionToken;
    return this.copy.log.marks.has(held);
  }

  private tokenOf(range: KeyRange, index: number): string {
    return this.encode(range, { index, mark: this.copy.log.marks.at(index) });
  }

  private async await(position: MarkedPosition): Promise<void> {
    const log = this.copy.log;
    // Only a leader can be sure that the index does not exist. A follower may just lag.
    const isLeading = await this.catchUpIfLeading();
    if (isLeading && position.index > log.appliedIndex) throw ofAnotherHistory();
    await log.whenApplied(position.index);
    this.check(position);
  }

  private async catchUpIfLeading(): Promise<boolean> {
    try {
      await this.copy.log.readBarrier();
      return true;
    } catch {
      return false;
    }
  }

  private check(position: MarkedPosition): void {
    if (!this.copy.log.marks.has(position)) throw ofAnotherHistory();
  }
}

function ofAnotherHistory(): RingfoldError {
  return new RingfoldError(
    'INVALID_SESSION_TOKEN',
    'the session token is of a history that this store does not have: the store was restored from a copy that is older ' +
      'than the token. Begin a new session, and check what was written since the copy was made',
  );
}
