import { insertAfter, replace } from '../mutant.js';
import { leftOutOfSnapshots, type PlantedBug } from './planted-bug.js';

/** Bugs that bring removed data back, or leave it on disk. */
export const REMOVAL_BUGS: readonly PlantedBug[] = [
  {
    name: 'a cached state outlives a removal',
    patches: [
      insertAfter(
        'src/partition/read/fold-cache.ts',
        'delete(customerId: string, aggregateType: string): void {',
        'return;',
      ),
    ],
    caughtBy: ['removed-stays-removed'],
    world: 'manyRemovals',
  },
  {
    name: 'a removal deletes append ids, so a late retry restores the data',
    patches: [
      insertAfter(
        'src/partition/rows/customer-rows.ts',
        'appendKey(address: CustomerAddress, appendId: Uint8Array): Buffer {',
        'this.asked = address;',
      ),
      replace(
        'src/partition/rows/customer-rows.ts',
        'latestAppend(key: Buffer): AppendRecord | undefined {',
        `latestAppend(key) {
          const [removed] = this.latestTombstone(this.asked)?.streams ?? [];
          const record = this.storedAppend(key);
          return record?.index < removed?.index ? undefined : record;
        }
        storedAppend(key) {`,
      ),
    ],
    caughtBy: ['removed-stays-removed', 'appends-kept'],
    world: 'manyRemovals',
  },
  {
    name: 'tombstones are left out of snapshots',
    patches: [leftOutOfSnapshots('tombstone')],
    caughtBy: ['removed-stays-removed', 'same-state', 'reads-fresh', 'appends-kept'],
    world: 'removalsInSnapshots',
  },
  {
    name: 'removed data stays in the rows',
    patches: [
      insertAfter(
        'src/partition/erasure/eraser.ts',
        'deleteRows(scope: PartitionScope, erasures: readonly Erasure[]): Promise<void> {',
        'return;',
      ),
    ],
    caughtBy: ['removed-stays-removed'],
    world: 'manyRemovals',
  },
];
