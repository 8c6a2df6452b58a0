import { insertAfter, type Patch, replace } from '../mutant.js';
import { type PlantedBug, shiftCursor } from './planted-bug.js';

/** Bugs that make subscribers miss events or get them twice. */
export const SUBSCRIPTION_BUGS: readonly PlantedBug[] = [
  {
    name: 'a resumed subscription repeats the commit at its checkpoint',
    patches: [feedsBeginOffBy(-1)],
    caughtBy: ['subscriptions'],
    world: 'manySubscribers',
  },
  {
    name: 'a resumed subscription skips the commit after its checkpoint',
    patches: [feedsBeginOffBy(1)],
    caughtBy: ['subscriptions'],
    world: 'manySubscribers',
  },
  {
    name: 'a feed skips the commits that were applied during its scan',
    patches: [
      replace(
        'src/partition/feed/feed.ts',
        'this.position = after(toIndex);',
        'this.position = after(this.scope.appliedIndex);',
      ),
    ],
    caughtBy: ['subscriptions'],
    world: 'manySubscribers',
  },
  {
    name: 'the end of a scan moves with the log',
    patches: [
      insertAfter(
        'src/partition/feed/feed.ts',
        'passRow(row: Row, skippedRows: readonly Row[], toIndex: number, step: FeedStep): boolean {',
        'toIndex = this.scope.appliedIndex;',
      ),
    ],
    caughtBy: ['subscriptions'],
    world: 'manySubscribers',
  },
  {
    name: 'a feed that is behind the commits in memory does not scan',
    patches: [insertAfter('src/partition/feed/feed.ts', 'get needsScan(): boolean {', 'return false;')],
    caughtBy: ['subscriptions'],
    world: 'manySubscribers',
  },
  {
    name: 'a subscription reports too early that it has caught up',
    patches: [
      insertAfter('src/service/subscribe/routed-subscription.ts', 'isCaughtUp(): boolean {', 'return true;'),
    ],
    caughtBy: ['subscriptions'],
    world: 'manySubscribers',
  },
  {
    name: 'a scan skips removals',
    patches: [
      replace(
        'src/partition/feed/feed.ts',
        'reading.next(STEP_COMMITS_MAX).finally(',
        'Promise.resolve([]).finally(',
      ),
    ],
    caughtBy: ['told-removals'],
    world: 'subscribersAndRemovals',
  },
  {
    name: 'a scan passes truncated events in silence',
    patches: [
      insertAfter(
        'src/partition/feed/feed.ts',
        '#checkGap(key: StreamKeyParts, row: Row, streamStart: number): void {',
        'return;',
      ),
    ],
    caughtBy: ['subscriptions'],
    world: 'subscribersAndCuts',
  },
];

function feedsBeginOffBy(offset: number): Patch {
  return insertAfter('src/partition/feed/feed.ts', 'gaps?: TruncationGaps) {', shiftCursor(offset));
}
