import { insertAfter, replace } from '../mutant.js';
import type { PlantedBug } from './planted-bug.js';

const STORAGE = 'src/adapters/logged-storage.ts';
const LOG = 'src/adapters/logged-storage/write-ahead-log.ts';
const REPLAY = 'src/adapters/logged-storage/replay.ts';

/** Which of these notices lost rows depends on the rows. */
const LOST_ROWS = ['same-state', 'appends-kept', 'reads-fresh', 'promises-kept'];

/** Each record is synced in the background, before the next one is written. */
export const UNSYNCED_RECORDS = replace(
  LOG,
  'await this.#options.files.write(segment, position, record, batch.mustNotBlock);',
  `await this.syncing;
        this.syncing = this.#options.files.write(segment, position, record).catch(() => undefined);
        if (position === 0) await this.syncing;`,
);

/** Bugs in the write-ahead log, in the rows that wait for the store, and in the replicas' use of the log. */
export const LOG_BUGS: readonly PlantedBug[] = [
  {
    name: 'a record is acknowledged before it is synced',
    patches: [UNSYNCED_RECORDS],
    caughtBy: ['promises-kept'],
    world: 'smallSegments',
  },
  {
    name: 'a segment is reused before its rows are flushed',
    patches: [
      replace(
        LOG,
        'async nextGeneration(): Promise<void> { await this.whenSpareIsFree();',
        'async nextGeneration() {',
      ),
    ],
    caughtBy: ['starts-again', ...LOST_ROWS],
    world: 'smallSegments',
  },
  {
    name: 'unapplied entries are not carried into the next segment',
    patches: [replace(LOG, 'of this.entries.carryOver())', 'of this.entries.carryOver().slice(0, 0))')],
    caughtBy: ['promises-kept'],
    world: 'smallSegments',
  },
  {
    name: 'entries are released before they are applied',
    patches: [
      replace(
        'src/engines/raft/replica/stored-entries.ts',
        'Math.min(appliedTo, this.lastLogged)',
        'this.lastLogged',
      ),
    ],
    caughtBy: ['promises-kept'],
    world: 'smallSegments',
  },
  {
    name: 'stale records of a reused segment are accepted',
    patches: [replace(REPLAY, '|| record.generation !== generation', '')],
    caughtBy: ['starts-again'],
    world: 'smallSegments',
  },
  {
    name: 'a flush is recorded before its rows are written',
    patches: [
      insertAfter(
        'src/adapters/logged-storage/flush.ts',
        'let writing: Promise<void> | undefined;',
        'batch.put(FLUSH_MARK_KEY, encodeFlushMark(mark)); await store.commit(batch); batch = store.batch();',
      ),
    ],
    caughtBy: LOST_ROWS,
    world: 'smallSegments',
  },
  {
    name: 'a start forgets the rows whose flush was interrupted',
    patches: [
      replace(REPLAY, 'isUnflushed ? tableOf(before) : undefined', 'isUnflushed ? tableOf([]) : undefined'),
    ],
    caughtBy: LOST_ROWS,
    world: 'smallSegments',
  },
  {
    name: 'a damaged record in the middle of the log passes for its torn end',
    patches: [replace(REPLAY, 'sequence > last.sequence', 'false')],
    caughtBy: ['promises-kept'],
    world: 'damagedLogs',
  },
  {
    name: 'a scan misses the rows that are being flushed',
    patches: [replace(STORAGE, '[this.#log?.table, this.#log?.unflushed]', '[this.#log?.table]')],
    caughtBy: LOST_ROWS,
    world: 'smallSegments',
  },
  {
    name: 'removed data stays in a segment',
    patches: [replace(LOG, 'await files.zero(segment, this.#usedSizeBytes[segment]);', '')],
    caughtBy: ['removed-stays-removed'],
    world: 'manyRemovals',
  },
];
