import type { RowKind } from '../../../src/partition/rows/keys.js';
import { ENDLESS_SCOPE, insertAfter, type Patch } from '../mutant.js';
import type { PlantedBug } from './planted-bug.js';

/** Bugs that lose, duplicate or leave behind data when a partition is split. */
export const SPLIT_BUGS: readonly PlantedBug[] = [
  {
    name: 'a new partition does not know the append ids of its customers',
    patches: [leftOutOfSplits('appendId')],
    caughtBy: ['appends-kept'],
    world: 'manyPartitionSplits',
  },
  {
    name: 'a new partition does not know who was removed',
    patches: [leftOutOfSplits('tombstone')],
    caughtBy: ['removed-stays-removed', 'appends-kept', 'reads-fresh'],
    world: 'removalsAndPartitionSplits',
    firstSeed: 5,
  },
  {
    name: 'both sides of a split serve the customers that moved',
    patches: [insertAfter('src/partition/partition-copy.ts', 'narrow(range: KeyRange): void {', 'return;')],
    caughtBy: ['appends-kept', 'reads-fresh', 'same-state', 'values-kept'],
    world: 'manyPartitionSplits',
  },
  {
    name: 'writes during a split do not reach the copy',
    patches: [
      insertAfter(
        'src/partition/split/splitting.ts',
        'mirrored(batch: RowBatch): RowBatch {',
        'return batch;',
      ),
    ],
    caughtBy: ['appends-kept', 'reads-fresh', 'same-state', 'values-kept'],
    world: 'manyPartitionSplits',
  },
  {
    name: 'a split does not wait for all copies, and late replicas never join',
    patches: [
      insertAfter(
        'src/engines/raft/split/partition-splitter.ts',
        'isReady(nodeId: string, child: number): Promise<boolean> {',
        'return true;',
      ),
      insertAfter(
        'src/engines/raft/split/partition-splitter.ts',
        'hasMissed(group: number): boolean {',
        'return false;',
      ),
    ],
    caughtBy: ['liveness'],
    world: 'manyPartitionSplits',
  },
  {
    name: 'a subscription misses the new partition of a split',
    patches: [
      insertAfter('src/partition/feed/feed.ts', 'this.scope = scope;', `this.scope = ${ENDLESS_SCOPE};`),
    ],
    caughtBy: ['subscriptions'],
    world: 'subscribersAndPartitionSplits',
    firstSeed: 7,
  },
  {
    name: 'view changes from before a split apply after it',
    patches: [
      insertAfter(
        'src/partition/split/splitting.ts',
        'isOfEarlierRange(derivedAtIndex: number): boolean {',
        'return false;',
      ),
    ],
    caughtBy: ['questions', 'kept-rows'],
    world: 'questionsAndPartitionSplits',
  },
];

function leftOutOfSplits(kind: RowKind): Patch {
  return insertAfter(
    'src/partition/split/split-copy.ts',
    'const kind = COPIED_BY_CODE.get(key[1]!);',
    `if (kind === '${kind}') return false;`,
  );
}
