import type { GetRequest } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { MarkedPosition } from '../../core/stream/history-marks.js';
import type { PartitionLog } from '../../ports/partition-log.js';

export interface PositionsOptions {
  /** Undefined before the partition has one. */
  log: () => Pick<PartitionLog<never, unknown>, 'appliedIndex' | 'marks' | 'readBarrier' | 'whenApplied'>;
  encodeToken: (position: MarkedPosition) => string;
}

/** The places in the partition's log that callers remember: given out, and judged when they come back. */
export class Positions {
  private readonly options: PositionsOptions;
  private last = { index: -1, token: '' };

  constructor(options: PositionsOptions) {
    this.options = options;
  }

  sessionToken(index: number): string {
    if (this.last.index !== index) {
      const mark = this.options.log().marks.at(index);
      this.last = { index, token: this.options.encodeToken({ index, mark }) };
    }
    return this.last.token;
  }

  /**
   * Undefined when this copy has applied the position, else a promise that resolves when it has.
   * @throws INVALID_SESSION_TOKEN, at once or later, when the position is of another history; UNAVAILABLE
   */
  reach(position: MarkedPosition): Promise<void> | undefined {
    if (position.index > this.options.log().appliedIndex) return this.await(position);
    this.check(position);
    return undefined;
  }

  /**
   * Whether the state that a caller holds is one of this history. Without a session token it is taken to be.
   * @param held the token's position; undefined for a token of another cluster or range
   */
  isStateOfHere(since: GetRequest['notModifiedSince'], held: MarkedPosition | undefined): boolean {
    if (since === undefined) return false;
    if (held === undefined) return !since.sessionToken;
    return this.options.log().marks.has(held);
  }

  private async await(position: MarkedPosition): Promise<void> {
    const log = this.options.log();
    // Only a leader knows that there is no such index, and that none is on its way.
    const isLeading = await this.isLeading();
    if (isLeading && position.index > log.appliedIndex) throw ofAnotherHistory();
    await log.whenApplied(position.index);
    this.check(position);
  }

  /** Has applied all that is committed then. */
  private async isLeading(): Promise<boolean> {
    try {
      await this.options.log().readBarrier();
      return true;
    } catch {
      return false;
    }
  }

  private check(position: MarkedPosition): void {
    if (!this.options.log().marks.has(position)) throw ofAnotherHistory();
  }
}

function ofAnotherHistory(): RingfoldError {
  return new RingfoldError(
    'INVALID_SESSION_TOKEN',
    'the session token is of a history that this store does not have: the store was restored from a copy that is older ' +
      'than the token. Begin a new session, and check what was written since the copy was made',
  );
}
