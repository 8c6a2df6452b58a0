import { insertAfter, type Patch, replace } from '../mutant.js';
import { leftOutOfSnapshots, type PlantedBug, shiftCursor } from './planted-bug.js';

/** Bugs that make indexes and projections disagree with the events. */
export const VIEW_BUGS: readonly PlantedBug[] = [
  {
    name: 'a stored state outlives a change of its fold',
    patches: [replace('src/codec/rows.ts', 'row.codeFingerprint !== codeFingerprint ||', '')],
    caughtBy: ['views-right'],
    world: 'changingViews',
  },
  {
    name: 'a node starts with a view that has changed without a new version',
    patches: [
      replace(
        'src/core/cluster/recorded-model.ts',
        'const parts = changedParts(known.get(definition.id), definition);',
        'const parts: string[] = [];',
      ),
    ],
    caughtBy: ['views-right'],
    world: 'changingViews',
    firstSeed: 12,
  },
  {
    name: 'a node starts without the recorded guards',
    patches: [
      replace(
        'src/core/cluster/recorded-model.ts',
        '!declared.guards.includes(id) && !isAccepted(id)',
        'false',
      ),
    ],
    caughtBy: ['views-right'],
    world: 'changingViews',
    firstSeed: 32,
  },
  {
    name: 'view changes apply although another leader has moved the checkpoint',
    patches: [
      replace(
        'src/partition/write/apply-checkpoint-changes.ts',
        'if (entry.keepers.some(({ id, counter }) => counterOf(id) !== counter))',
        'entry = { ...entry, keepers: entry.keepers.map((one) => ({ ...one, counter: counterOf(one.id) })) }; if (false)',
      ),
      // A step-down normally discards what the leader has counted.
      insertAfter(
        'src/partition/views/views-job.ts',
        'open(scope: PartitionScope): Deriver {',
        'if (this.latest?.isOpen) return this.latest; scope = new PartitionScope(this.copy);',
      ),
    ],
    caughtBy: ['questions', 'kept-rows'],
    world: 'questionsToManyLeaders',
    firstSeed: 5,
  },
  {
    name: 'a new leader counts the last event again',
    patches: [viewsBeginOffBy(-1)],
    caughtBy: ['questions', 'kept-rows'],
    world: 'manyQuestions',
  },
  {
    name: 'a new leader leaves out the next event',
    patches: [viewsBeginOffBy(1)],
    caughtBy: ['questions', 'kept-rows'],
    world: 'manyQuestions',
  },
  {
    name: 'a query does not wait for its view to catch up',
    patches: [
      replace(
        'src/partition/views/view-deriver.ts',
        'const counted = this.counted(view, index);',
        'const counted = this.counted(view, 0);',
      ),
    ],
    caughtBy: ['questions'],
    world: 'manyQuestions',
  },
  {
    name: 'view changes from before a removal bring the customer back',
    patches: [
      replace(
        'src/partition/write/apply-checkpoint-changes.ts',
        "const customer = this.rows.latest(address, 'peek');",
        "const customer = { streams: [{ aggregateType: 'customer' }], hasTombstone: false };",
      ),
    ],
    caughtBy: ['questions', 'kept-rows', 'removed-stays-removed'],
    world: 'questionsAndRemovals',
  },
  {
    name: 'a removal leaves the keys of the customer in indexes',
    patches: [
      replace(
        'src/partition/write/apply-checkpoint-changes.ts',
        'const forget = keepers.map(',
        'const forget = [].map(',
      ),
    ],
    caughtBy: ['questions', 'kept-rows', 'removed-stays-removed'],
    world: 'questionsAndRemovals',
  },
  {
    name: 'changes of postings ignore staged rows',
    patches: [
      insertAfter(
        'src/partition/rows/checkpoint-rows.ts',
        'latestRow(key: Buffer): Uint8Array | undefined {',
        'return this.storage.getSync(key);',
      ),
    ],
    caughtBy: ['questions', 'kept-rows'],
    world: 'questionsAndRemovals',
  },
  {
    name: 'totals are left out of snapshots',
    patches: [leftOutOfSnapshots('total')],
    caughtBy: ['questions', 'kept-rows'],
    world: 'questionsInSnapshots',
  },
  {
    name: 'a projection skips an event for which its function throws',
    patches: [
      replace(
        'src/partition/views/derive-step.ts',
        'this.stop ??= { view: this.listed(definition), customerId, error };',
        '',
      ),
    ],
    caughtBy: ['views-right'],
    world: 'changingViews',
  },
  {
    name: 'a search answers without a customer that its index has left out',
    patches: [
      replace(
        'src/partition/views/left-out.ts',
        'if (isBuiltInViewVersion(index.version)) return true;',
        'return true;',
      ),
    ],
    caughtBy: ['views-right'],
    world: 'changingViews',
    firstSeed: 10,
  },
  {
    name: 'a removal does not let the projections catch up',
    patches: [replace('src/partition/erasure/removals.ts', 'reach(scope, projections,', 'reach(scope, [],')],
    caughtBy: ['views-right'],
    world: 'changingViews',
  },
  {
    name: 'a view is built from what retention has left of a stream',
    patches: [
      replace(
        'src/partition/views/truncated-builds.ts',
        'const customerId = await this.#findTruncatedStream(view);',
        'const customerId = undefined;',
      ),
    ],
    caughtBy: ['views-right'],
    world: 'changingViews',
    firstSeed: 5,
  },
];

function viewsBeginOffBy(offset: number): Patch {
  return insertAfter('src/partition/views/view-track.ts', 'this.context = context;', shiftCursor(offset));
}
