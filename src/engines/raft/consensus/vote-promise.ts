import type { ReplicaId } from '../../../core/raft/types.js';
import type { VoteRequest } from './candidacy.js';

/**
 * A replica's promise to neither vote nor campaign for a while, on which its leader's lease rests (§6.4.1). Nothing but
 * ticks ends it: not a broken connection, and not a new term.
 */
export class VotePromise<Payload> {
  private ticksLeft = 0;
  /** The latest request of each candidate. Dropping it would cost the candidate a whole election timeout. */
  private readonly postponed = new Map<ReplicaId, VoteRequest<Payload>>();

  get isInForce(): boolean {
    return this.ticksLeft > 0;
  }

  extend(ticks: number): void {
    this.ticksLeft = Math.max(this.ticksLeft, ticks);
    // The leader is alive, so its rivals need no answer.
    if (this.postponed.size > 0) this.postponed.clear();
  }

  postpone(request: VoteRequest<Payload>): void {
    this.postponed.set(request.from, request);
  }

  /** Returns true in the tick that ends the promise. */
  tick(): boolean {
    return this.isInForce && --this.ticksLeft === 0;
  }

  takePostponed(): VoteRequest<Payload>[] {
    const requests = [...this.postponed.values()];
    this.postponed.clear();
    return requests;
  }
}
