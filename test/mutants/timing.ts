import type { Mutant } from './mutant.js';

/** Harmless changes that reorder events. A scenario must give the same verdict with them and without them. */
export const TIMING_CHANGES: readonly Mutant[] = [
  {
    name: 'batches wait a little longer',
    patches: [
      {
        file: 'src/engines/raft/commit/group-commit.ts',
        find: 'PATIENCE_MS = 5',
        replace: 'PATIENCE_MS = 6',
      },
    ],
  },
  {
    name: 'read rounds time out a little later',
    patches: [
      {
        file: 'src/engines/raft/replica/group-runtime.ts',
        find: 'READ_ROUND_TIMEOUT_MS = 150',
        replace: 'READ_ROUND_TIMEOUT_MS = 170',
      },
    ],
  },
];
