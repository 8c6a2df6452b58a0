import type { Cursor } from '../../../src/core/stream/cursor.js';
import type { LogEntry } from '../../../src/core/stream/log-entry.js';
import { SNAPSHOT_KINDS } from '../../../src/engines/raft/replica/snapshot-rows.js';
import { CheckpointRows } from '../../../src/partition/rows/checkpoint-rows.js';
import { Deriver } from '../../../src/partition/views/deriver.js';
import {
  PartitionStateMachine,
  type StateMachineOptions,
} from '../../../src/partition/write/state-machine.js';
import { patchMethod } from '../patch-method.js';
import type { PlantedBug } from './planted-bug.js';
import {
  manyQuestions,
  questionsAndRemovals,
  questionsInSnapshots,
  questionsToManyLeaders,
} from './worlds.js';

/** Mistakes by which indexes and projections say something else than the events do. */
export const QUESTION_BUGS: readonly PlantedBug[] = [
  {
    name: 'what was counted applies although another leader has gone further',
    plant: countersAreIgnored,
    caughtBy: ['questions', 'kept-rows'],
    seedsMax: 40,
    adjust: questionsToManyLeaders,
  },
  {
    name: 'a new leader counts the last event again',
    plant: () => countingBegins(({ fromIndex }) => fromIndex - 1),
    caughtBy: ['questions', 'kept-rows'],
    seedsMax: 10,
    adjust: manyQuestions,
  },
  {
    name: 'a new leader leaves out the next event',
    plant: () => countingBegins(({ fromIndex }) => fromIndex + 1),
    caughtBy: ['questions', 'kept-rows'],
    seedsMax: 10,
    adjust: manyQuestions,
  },
  {
    name: 'a question is answered by what happens to be counted',
    plant: () =>
      patchMethod(Deriver.prototype, 'reach', (reach) => {
        return function (definition, _index, isOver) {
          return reach.call(this, definition, 0, isOver);
        };
      }),
    caughtBy: ['questions'],
    seedsMax: 10,
    adjust: manyQuestions,
  },
  {
    name: 'what was derived before a removal brings the customer back',
    plant: () =>
      applying('set', ({ rows }) => ({
        rows: Object.create(rows, {
          latest: { value: () => ({ streams: [{ aggregateType: 'customer' }], hasTombstone: false }) },
        }),
      })),
    caughtBy: ['questions', 'kept-rows', 'removed-stays-removed'],
    seedsMax: 20,
    adjust: questionsAndRemovals,
  },
  {
    name: 'a removal leaves what the customer is found by',
    plant: () =>
      applying('remove', ({ keepers }) => ({
        keepers: Object.create(keepers, { latest: { value: () => ({ keepers: [] }) } }),
      })),
    caughtBy: ['questions', 'kept-rows', 'removed-stays-removed'],
    seedsMax: 10,
    adjust: questionsAndRemovals,
  },
  {
    name: 'postings are changed as they are on disk, whatever was decided since',
    plant: () =>
      patchMethod(CheckpointRows.prototype, 'latestRow', () => {
        return function (key) {
          return this.storage.getSync(key);
        };
      }),
    caughtBy: ['questions', 'kept-rows'],
    seedsMax: 30,
    adjust: questionsAndRemovals,
  },
  {
    name: 'totals are left out of snapshots',
    plant: totalsAreNotSent,
    caughtBy: ['questions', 'kept-rows'],
    seedsMax: 20,
    adjust: questionsInSnapshots,
  },
];

/** While an entry of this kind is applied some of what the partition has is not what it should be. */
function applying(
  kind: LogEntry['kind'],
  change: (options: StateMachineOptions) => Partial<StateMachineOptions>,
): () => void {
  return patchMethod(PartitionStateMachine.prototype, 'apply', (apply) => {
    return function (this: { options: StateMachineOptions }, entry: LogEntry, ...given) {
      if (entry.kind !== kind) return apply.call(this, entry, ...given);
      const { options } = this;
      this.options = { ...options, ...change(options) };
      try {
        return apply.call(this, entry, ...given);
      } finally {
        this.options = options;
      }
    };
  });
}

function countersAreIgnored(): () => void {
  return patchMethod(PartitionStateMachine.prototype, 'apply', (apply) => {
    return function (this: { options: StateMachineOptions }, entry: LogEntry, ...given) {
      if (entry.kind !== 'set') return apply.call(this, entry, ...given);
      const known = this.options.keepers.latest().keepers;
      const counterOf = (id: string) => known.find((checkpoint) => checkpoint.id === id)?.counter ?? 0;
      const keepers = entry.keepers.map((change) => ({ ...change, counter: counterOf(change.id) }));
      return apply.call(this, { ...entry, keepers }, ...given);
    };
  });
}

/** Where a leader goes on that finds a place in the log. */
function countingBegins(fromIndexOf: (cursor: Cursor) => number): () => void {
  return patchMethod(Deriver.prototype, 'trackAt', (trackAt) => {
    return function (cursor: Cursor, kept) {
      const isInLog = cursor.scan === undefined && cursor.fromIndex > 0;
      return trackAt.call(this, isInLog ? { ...cursor, fromIndex: fromIndexOf(cursor) } : cursor, kept);
    };
  });
}

function totalsAreNotSent(): () => void {
  const kinds = SNAPSHOT_KINDS as (typeof SNAPSHOT_KINDS)[number][];
  const all = [...kinds];
  kinds.splice(kinds.indexOf('total'), 1);
  return () => void kinds.splice(0, kinds.length, ...all);
}
