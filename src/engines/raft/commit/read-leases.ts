import { type Clock, wallMsOf } from '../../../ports/clock.js';
import type { Raft } from '../consensus/raft.js';

/** The part of a leader's Raft state that a lease depends on. */
export type LeaseHolder = Pick<Raft<unknown>, 'term' | 'configurationIndex' | 'mayHoldLease'>;

/** One moment on both clocks of this node. */
export interface Moment {
  readonly monotonicMs: number;
  readonly wallMs: number;
}

interface Lease {
  readonly term: number;
  /** The configuration in which the promises were a majority. */
  readonly configurationIndex: number;
  /** When the probe was sent. Every promise began later, however long the answers took. */
  readonly since: Moment;
  readonly durationMs: number;
  isRenewalAsked: boolean;
}

/** A lease is shorter than its promises by this fraction, because the leader's clock may run slower than the others. */
export const DRIFT_MARGIN = 0.1;
/** A read that finds this share of a lease used up asks for the next one. */
const RENEWAL_SHARE = 0.5;

/**
 * The leases of the groups that this node leads (docs/internals/decisions/0041). While a majority has promised not to
 * vote, no other leader can exist, so a linearizable read needs no round.
 */
export class ReadLeases {
  private readonly clock: Clock;
  private readonly renew: (group: number, term: number) => void;
  private readonly leases = new Map<number, Lease>();

  /** @param renew starts a round for the group. Only reads cause it, so an idle group costs nothing. */
  constructor(clock: Clock, renew: (group: number, term: number) => void) {
    this.clock = clock;
    this.renew = renew;
  }

  now(): Moment {
    return { monotonicMs: this.clock.monotonicMs(), wallMs: wallMsOf(this.clock) };
  }

  /** Records that a majority has answered a probe sent at `since`, each with a promise of at least `promiseMs`. */
  grant(group: number, { term, configurationIndex }: LeaseHolder, since: Moment, promiseMs: number): void {
    const durationMs = promiseMs * (1 - DRIFT_MARGIN);
    this.leases.set(group, { term, configurationIndex, since, durationMs, isRenewalAsked: false });
  }

  /** Whether a read may skip the round now. It reads the clocks each time, so a stalled process finds its lease over. */
  use(group: number, leader: LeaseHolder): boolean {
    const lease = this.leases.get(group);
    if (lease === undefined || !leader.mayHoldLease) return false;
    if (lease.term !== leader.term || lease.configurationIndex !== leader.configurationIndex) return false;
    const ageMs = this.elapsedMs(lease.since);
    if (ageMs >= lease.durationMs) return false;
    if (ageMs >= lease.durationMs * RENEWAL_SHARE && !lease.isRenewalAsked) {
      lease.isRenewalAsked = true;
      this.renew(group, lease.term);
    }
    return true;
  }

  /**
   * Returns a cautious estimate of the time since a moment: any disagreement between the two clocks is added. The
   * monotonic clock stands still while a machine is suspended, and then only the wall clock shows the gap.
   */
  private elapsedMs(since: Moment): number {
    const monotonicMs = this.clock.monotonicMs() - since.monotonicMs;
    const wallMs = wallMsOf(this.clock) - since.wallMs;
    return monotonicMs + Math.abs(wallMs - monotonicMs);
  }
}
