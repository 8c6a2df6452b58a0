import { insertAfter, replace } from '../mutant.js';
import type { PlantedBug } from './planted-bug.js';

/** Bugs that give readers stale answers. */
export const READ_BUGS: readonly PlantedBug[] = [
  {
    name: 'a leader reads without asking whether it still leads',
    patches: [
      insertAfter(
        'src/engines/raft/commit/read-index-rounds.ts',
        'confirm(group: number, term: number, caller?: ProposeOptions): Promise<void> {',
        'return Promise.resolve();',
      ),
    ],
    caughtBy: ['reads-fresh'],
    world: 'sleepyWholeNodes',
  },
  {
    name: 'a new leader reads before it knows what was committed',
    patches: [
      insertAfter(
        'src/engines/raft/consensus/leadership.ts',
        'get hasCommittedInTerm(): boolean {',
        'return true;',
      ),
    ],
    caughtBy: ['reads-fresh', 'leader-commits'],
    world: 'manyReaders',
  },
  {
    name: 'a read does not wait for what is committed to be applied',
    patches: [
      insertAfter(
        'src/engines/raft/replica/replicated-log.ts',
        'caughtUp(index: number, caller?: ProposeOptions): Promise<void> {',
        'return;',
      ),
    ],
    caughtBy: ['reads-fresh'],
    world: 'slowDisks',
  },
  {
    name: 'a read of a session does not wait for what the session has seen',
    patches: [
      insertAfter(
        'src/engines/raft/replica/replicated-log.ts',
        'whenApplied(index: number): Promise<void> | undefined {',
        'return undefined;',
      ),
    ],
    caughtBy: ['reads-fresh'],
    firstSeed: 7,
  },
  {
    name: 'a cached state outlives the events that come after it',
    patches: [replace('src/partition/read/fold-cache.ts', 'bytes[start + CURRENT] = 0;', '')],
    caughtBy: ['reads-fresh'],
  },
  {
    name: 'a follower answers linearizable reads',
    patches: [
      insertAfter(
        'src/engines/raft/replica/replicated-log.ts',
        'readBarrier(hash?: number, caller?: ProposeOptions): Promise<void> | undefined {',
        "if (this.raft.role !== 'leader') return undefined;",
      ),
      // Otherwise few reads would reach a follower's copy.
      replace(
        'src/service/routing/router.ts',
        "=== 'none' || !this.#triedWrites",
        "!== 'none' && !this.#triedWrites",
      ),
    ],
    caughtBy: ['reads-fresh'],
  },
];
