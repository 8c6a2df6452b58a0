import { SNAPSHOT_KINDS } from '../../../src/engines/raft/replica/snapshot-rows.js';
import { Eraser } from '../../../src/partition/erasure/eraser.js';
import { patchMethod } from '../patch-method.js';
import type { PlantedBug } from './planted-bug.js';
import { cutsInSnapshots, manyCuts } from './worlds.js';

/** Mistakes with streams whose oldest events are gone, so that only the state before the others tells of them. */
export const RETENTION_BUGS: readonly PlantedBug[] = [
  {
    name: 'the states at cuts are left out of snapshots',
    plant: () => {
      const kinds = SNAPSHOT_KINDS as (typeof SNAPSHOT_KINDS)[number][];
      const all = [...kinds];
      kinds.splice(kinds.indexOf('cut'), 1);
      return () => void kinds.splice(0, kinds.length, ...all);
    },
    caughtBy: ['reads-fresh', 'same-state', 'appends-kept'],
    seedsMax: 30,
    adjust: cutsInSnapshots,
  },
  {
    name: 'the state at a cut is cleared from disk with the events',
    plant: () =>
      patchMethod(Eraser.prototype, 'isDoomed', (isDoomed) => {
        return function (row, kind, erasure) {
          const { lastRevision } = erasure;
          return isDoomed.call(this, row, kind, {
            ...erasure,
            lastRevision: lastRevision + (kind === 'cut' ? 1 : 0),
          });
        };
      }),
    caughtBy: ['reads-fresh', 'appends-kept'],
    seedsMax: 20,
    adjust: manyCuts,
  },
];
