import { PartitionSplitter } from '../../../src/engines/raft/split/partition-splitter.js';
import { Feed } from '../../../src/partition/feed/feed.js';
import { ROW_KINDS, type RowKind } from '../../../src/partition/rows/keys.js';
import { SplitCopy } from '../../../src/partition/split/split-copy.js';
import { Splitting } from '../../../src/partition/split/splitting.js';
import { patchMethod, together } from '../patch-method.js';
import type { PlantedBug } from './planted-bug.js';
import {
  manyPartitionSplits,
  questionsAndPartitionSplits,
  removalsAndPartitionSplits,
  subscribersAndPartitionSplits,
} from './worlds.js';

/** Mistakes by which something is lost, doubled or left behind when a partition is split. */
export const SPLIT_BUGS: readonly PlantedBug[] = [
  {
    name: 'a new partition does not know the append ids of its customers',
    plant: () => leavesOut('appendId'),
    caughtBy: ['appends-kept'],
    seedsMax: 20,
    adjust: manyPartitionSplits,
  },
  {
    name: 'a new partition does not know who was removed',
    plant: () => leavesOut('tombstone'),
    caughtBy: ['removed-stays-removed', 'appends-kept', 'reads-fresh'],
    seedsMax: 20,
    adjust: removalsAndPartitionSplits,
  },
  {
    name: 'both sides of a split serve those who have left',
    plant: () => patchMethod(Splitting.prototype, 'narrow', () => () => undefined),
    caughtBy: ['appends-kept', 'reads-fresh', 'same-state', 'values-kept'],
    seedsMax: 20,
    adjust: manyPartitionSplits,
  },
  {
    name: 'what is applied while a part is copied does not reach the copy',
    plant: () => patchMethod(Splitting.prototype, 'mirrored', () => (batch) => batch),
    caughtBy: ['appends-kept', 'reads-fresh', 'same-state', 'values-kept'],
    seedsMax: 20,
    adjust: manyPartitionSplits,
  },
  {
    name: 'a partition is split before all replicas have a copy of the part, and the others never join',
    plant: () =>
      together(
        patchMethod(PartitionSplitter.prototype, 'isReady', () => async () => true),
        patchMethod(PartitionSplitter.prototype, 'hasMissed', () => () => false),
      ),
    caughtBy: ['liveness'],
    seedsMax: 40,
    adjust: manyPartitionSplits,
  },
  {
    name: 'a subscription follows the old partition across its split, and nobody the new one',
    plant: () => patchMethod(Feed.prototype, 'checkRange', () => () => undefined),
    caughtBy: ['subscriptions'],
    seedsMax: 20,
    adjust: subscribersAndPartitionSplits,
  },
  {
    name: 'what was derived before a split applies after it',
    plant: () => patchMethod(Splitting.prototype, 'isOfEarlierRange', () => () => false),
    caughtBy: ['questions', 'kept-rows'],
    seedsMax: 40,
    adjust: questionsAndPartitionSplits,
  },
];

function leavesOut(kind: RowKind): () => void {
  return patchMethod(SplitCopy.prototype, 'isCopied', (isCopied) => {
    return function (this: SplitCopy, key: Uint8Array) {
      return key[1] !== ROW_KINDS[kind] && isCopied.call(this, key);
    };
  });
}
