import { entryOf } from '../../../codec/peer-frame.js';
import {
  decodeConfiguration,
  decodeMark,
  decodeRange,
  decodeReplicaState,
  encodeConfiguration,
  encodeMark,
  encodeReplicaState,
} from '../../../codec/replica-rows.js';
import { type AppliedPosition, decodeApplied, encodeApplied } from '../../../codec/rows.js';
import { RingfoldError } from '../../../core/errors.js';
import type { Configuration, HardState, PersistedReplica, Position } from '../../../core/raft/types.js';
import { FORGOTTEN_MARK, type TermMark, TermMarks } from '../../../core/stream/term-marks.js';
import { indexOfEntryKey, type SlotKeys } from '../../../partition/rows/keys.js';
import type { RowBatch, Storage } from '../../../ports/storage.js';
import { Command, type CommandCodec } from './command.js';
import { StoredEntries } from './stored-entries.js';

/** Rows per page when a replica opens. */
const PAGE_ROWS = 256;

const NO_POSITION: Position = { index: 0, term: 0 };
const NOTHING_APPLIED: AppliedPosition = { ...NO_POSITION, appendIdsUntilMs: 0 };
const NO_HARD_STATE: HardState = { term: 0, votedFor: 0 };

/** A replica's Raft rows: its log, hard state, configuration and applied position. */
export class ReplicaRows {
  readonly entries: StoredEntries;
  private readonly storage: Storage;
  private readonly keys: SlotKeys;
  private logStart: Position = NO_POSITION;
  private hardState: HardState = NO_HARD_STATE;
  /** The marks of the applied terms. */
  marks = new TermMarks();
  /** `StateMachine.appendIdsUntilMs` as it was when the rows were read. */
  appendIdsUntilMs: number | undefined;

  constructor(storage: Storage, keys: SlotKeys) {
    this.storage = storage;
    this.keys = keys;
    this.entries = new StoredEntries(storage, keys);
  }

  /** @throws STORAGE_DAMAGED when rows are damaged or do not fit together */
  async read<Value>(codec: CommandCodec<Value>): Promise<PersistedReplica<Command<Value>>> {
    const stateRow = this.storage.getSync(this.keys.replicaState());
    const appliedRow = this.storage.getSync(this.keys.applied());
    const configurationRow = this.storage.getSync(this.keys.configuration());
    const { appendIdsUntilMs, ...applied } =
      appliedRow === undefined ? NOTHING_APPLIED : decodeApplied(appliedRow);
    this.appendIdsUntilMs = appendIdsUntilMs;
    const configuration: Configuration =
      configurationRow === undefined
        ? { replicas: [], nextReplicaId: 1 }
        : decodeConfiguration(configurationRow);
    const state =
      stateRow === undefined
        ? { hardState: NO_HARD_STATE, logStart: NO_POSITION }
        : decodeReplicaState(stateRow);
    const stored = await this.entries.read(state.logStart.index);
    this.marks = await this.readMarks();
    // An entry that was applied in the batch that appended it was never stored.
    const mayHaveGone = stored.length === 0 || this.entries.dropsApplied;
    const logStart = mayHaveGone ? startAmong(stored, state.logStart, applied) : state.logStart;
    // Copy each payload, because a view could keep a whole segment of the write-ahead log in memory.
    const commandOf = (bytes: Uint8Array) => Command.fromBytes(Buffer.from(bytes), codec);
    const entries = stored
      .filter(({ index }) => index > logStart.index)
      .map(({ index, term, kind, payload }) => entryOf(index, term, kind, payload, commandOf));
    checkFit(entries, logStart, applied);
    this.logStart = state.logStart;
    this.hardState = state.hardState;
    const range = this.storage.getSync(this.keys.rangeRow());
    const beginIndex = range === undefined ? 0 : decodeRange(range).index;
    return {
      hardState: state.hardState,
      applied: { ...applied, configuration },
      logStart,
      entries,
      beginIndex,
    };
  }

  /** Writes the term, vote and log start if they have changed. The start is irrelevant for a log without entries. */
  putState(batch: RowBatch, hardState: HardState | undefined, logStart: Position | undefined): void {
    const isStartNew = logStart !== undefined && logStart.index !== this.logStart.index;
    if (hardState === undefined && !isStartNew) return;
    this.hardState = hardState ?? this.hardState;
    this.logStart = logStart ?? this.logStart;
    batch.put(
      this.keys.replicaState(),
      encodeReplicaState({ hardState: this.hardState, logStart: this.logStart }),
    );
  }

  putApplied(batch: RowBatch, { index, term }: Position, appendIdsUntilMs: number | undefined): void {
    batch.put(this.keys.applied(), encodeApplied({ index, term, appendIdsUntilMs }));
  }

  putConfiguration(batch: RowBatch, configuration: Configuration): void {
    batch.put(this.keys.configuration(), encodeConfiguration(configuration));
  }

  /** Stores the mark of the applied term that begins at this index. */
  putMark(batch: RowBatch, firstIndex: number, mark: number): void {
    batch.put(this.keys.mark(firstIndex), encodeMark(mark));
    const forgotten = this.marks.add({ firstIndex, mark });
    if (forgotten === undefined) return;
    batch.put(this.keys.mark(forgotten.firstIndex), encodeMark(FORGOTTEN_MARK));
    batch.delete(this.keys.mark(forgotten.lastIndex));
  }

  private async readMarks(): Promise<TermMarks> {
    const scan = this.storage.scan(this.keys.all('mark'));
    const marks: TermMark[] = [];
    try {
      for (;;) {
        const rows = await scan.next(PAGE_ROWS);
        if (rows.length === 0) return new TermMarks(marks);
        for (const { key, value } of rows)
          marks.push({ firstIndex: indexOfEntryKey(key), mark: decodeMark(value) });
      }
    } finally {
      await scan.close();
    }
  }
}

/**
 * Returns the position before the entries that the replica can use, when applied entries may be gone from the disk. If
 * the entries begin in the middle of the applied ones, the first serves as that position.
 */
function startAmong(entries: readonly Position[], stored: Position, applied: Position): Position {
  const [first] = entries;
  if (first === undefined || first.index > applied.index || entries.at(-1)!.index < applied.index)
    return applied;
  return first.index === stored.index + 1 ? stored : { index: first.index, term: first.term };
}

/** Throws STORAGE_DAMAGED if the log has a gap or a falling term, or does not cover the applied index. */
function checkFit(entries: readonly Position[], logStart: Position, applied: Position): void {
  let before = logStart;
  for (const entry of entries) {
    if (entry.index !== before.index + 1) throw damaged(`entry ${before.index + 1} of the log is missing`);
    if (entry.term < before.term) throw damaged(`the term of entry ${entry.index} goes back`);
    before = entry;
  }
  if (before.index < applied.index) {
    throw damaged(`the log ends at ${before.index}, but ${applied.index} entries are applied`);
  }
  if (logStart.index > applied.index) throw damaged('the log starts after what is applied');
}

function damaged(what: string): RingfoldError {
  return new RingfoldError('STORAGE_DAMAGED', what);
}
