import { insertAfter, replace } from '../mutant.js';
import type { PlantedBug } from './planted-bug.js';

const RAFT = 'src/engines/raft/consensus/raft.ts';
const LEASES = 'src/engines/raft/commit/read-leases.ts';

/** Bugs that let a leader read under a lease although another has been elected. */
export const LEASE_BUGS: readonly PlantedBug[] = [
  {
    name: 'a broken connection ends a promise not to vote',
    patches: [
      insertAfter(
        RAFT,
        'reportGone(replica: ReplicaId): void {',
        'while (this.promise.isInForce) this.promise.tick();',
      ),
    ],
    caughtBy: ['reads-fresh'],
    world: 'leasesCutOff',
  },
  {
    name: 'a leader keeps its lease after it has asked for a successor',
    patches: [replace('src/engines/raft/consensus/leadership.ts', 'this.hasSentTimeoutNow = true;', '')],
    caughtBy: ['reads-fresh'],
    world: 'leasesHandedOver',
  },
  {
    name: 'a lease counts from the arrival of the promises',
    patches: [replace('src/engines/raft/commit/read-index-rounds.ts', 'round.sentAt', 'this.leases.now()')],
    caughtBy: ['reads-fresh'],
    world: 'leasesAsleep',
    firstSeed: 5,
  },
  {
    name: 'a lease trusts the monotonic clock alone',
    patches: [replace(LEASES, 'monotonicMs + Math.abs(wallMs - monotonicMs)', 'monotonicMs')],
    caughtBy: ['reads-fresh'],
    world: 'leasesAsleep',
  },
  {
    name: 'a lease lasts while it is being renewed',
    patches: [
      replace(
        LEASES,
        'if (ageMs >= lease.durationMs) return false;',
        'if (ageMs >= lease.durationMs && !lease.isRenewalAsked) return false;',
      ),
    ],
    caughtBy: ['reads-fresh'],
    world: 'leasesCutOff',
  },
];
