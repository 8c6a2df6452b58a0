import { replace } from '../mutant.js';
import { leftOutOfSnapshots, type PlantedBug } from './planted-bug.js';

/** Bugs that lose the state which stands for the truncated events of a stream. */
export const RETENTION_BUGS: readonly PlantedBug[] = [
  {
    name: 'the states of truncated streams are left out of snapshots',
    patches: [leftOutOfSnapshots('cut')],
    caughtBy: ['reads-fresh', 'same-state', 'appends-kept'],
    world: 'cutsInSnapshots',
  },
  {
    name: 'the state of a truncated stream is erased with its old events',
    patches: [
      replace(
        'src/partition/erasure/eraser.ts',
        "kind === 'cut' ? revision < erasure.lastRevision",
        "kind === 'cut' ? revision <= erasure.lastRevision",
      ),
    ],
    caughtBy: ['reads-fresh', 'appends-kept'],
    world: 'manyCuts',
  },
];
