import type { HardState, ReplicaId } from '../../../core/raft/types.js';

/** Tracks three versions of the term and vote: current, handed out for writing, and durable. */
export class HardStateTracker {
  term: number;
  votedFor: ReplicaId | 0;
  private handedOut: HardState;
  private onDisk: HardState;

  constructor(onDisk: HardState) {
    this.term = onDisk.term;
    this.votedFor = onDisk.votedFor;
    this.handedOut = onDisk;
    this.onDisk = onDisk;
  }

  get isOnDisk(): boolean {
    return this.term === this.onDisk.term && this.votedFor === this.onDisk.votedFor;
  }

  get hasUpdates(): boolean {
    return this.term !== this.handedOut.term || this.votedFor !== this.handedOut.votedFor;
  }

  /** Returns the state to write, or undefined if it has not changed. */
  take(): HardState | undefined {
    if (!this.hasUpdates) return undefined;
    this.handedOut = { term: this.term, votedFor: this.votedFor };
    return this.handedOut;
  }

  /** Marks the state from the last `take` as durable. */
  settle(): void {
    this.onDisk = this.handedOut;
  }
}
