import type { Cancel, Clock } from '../../../ports/clock.js';
import type { Raft } from '../consensus/raft.js';

/** A leader can delay its commit index this long, and a follower can then delay applying for as long again. */
export const LAZY_MS_MAX = 25;
/** A follower stops postponing once this many entries wait, so that applying them never blocks its node for long. */
export const BACKLOG_MAX = 256;

type LazyRaft = Pick<Raft<unknown>, 'isLazy' | 'backlog' | 'hasCommitToSend'>;

/**
 * Bounds how long a replica postpones the work that no proposer waits for. Under load, a commit index then travels with
 * the next entries instead of in a frame of its own, and followers apply many runs at once.
 */
export class LazyApplyTimer {
  private readonly raft: LazyRaft;
  private readonly clock: Clock;
  private readonly onDue: () => void;
  private cancelTimer: Cancel | undefined;
  private isDue = false;

  /** @param onDue must call `decide` and do the work */
  constructor(raft: LazyRaft, clock: Clock, onDue: () => void) {
    this.raft = raft;
    this.clock = clock;
    this.onDue = onDue;
  }

  /** Decides whether the replica is lazy until the next call. */
  decide(mayBeLazy: boolean): void {
    const { raft } = this;
    raft.isLazy = mayBeLazy && !this.isDue && raft.backlog < BACKLOG_MAX;
    this.isDue = false;
    if (!raft.isLazy || (raft.backlog === 0 && !raft.hasCommitToSend)) return;
    this.cancelTimer ??= this.clock.schedule(LAZY_MS_MAX, () => {
      this.cancelTimer = undefined;
      this.isDue = true;
      this.onDue();
    });
  }

  close(): void {
    this.cancelTimer?.();
  }
}
