import { replace } from '../mutant.js';
import type { PlantedBug } from './planted-bug.js';

/** Bugs that lose values, or bring old ones back. */
export const VALUE_BUGS: readonly PlantedBug[] = [
  {
    name: 'a late retry of a value overwrites a newer one',
    patches: [
      replace(
        'src/partition/rows/customer-rows.ts',
        'latestAppend(key: Buffer): AppendRecord | undefined {',
        `latestAppend(key) {
          const record = this.storedAppend(key);
          return record?.hasNoEvents ? undefined : record;
        }
        storedAppend(key) {`,
      ),
    ],
    caughtBy: ['values-kept'],
    world: 'manyValues',
  },
  {
    name: 'deleting the last value leaves no tombstone, so a late retry restores it',
    patches: [
      replace('src/partition/rows/customer-rows.ts', 'if (isEmpty && !record.hasTombstone)', 'if (false)'),
    ],
    caughtBy: ['values-kept'],
    world: 'manyValues',
  },
];
