import { encodedContent, entryOf } from '../../../codec/peer-frame.js';
import {
  decodeConfiguration,
  decodeEntryRow,
  decodeMark,
  decodeRange,
  decodeReplicaState,
  encodeConfiguration,
  encodeEntryRow,
  encodeMark,
  encodeReplicaState,
} from '../../../codec/replica-rows.js';
import { type AppliedPosition, decodeApplied, encodeApplied } from '../../../codec/rows.js';
import { RingfoldError } from '../../../core/errors.js';
import type {
  Configuration,
  Entry,
  HardState,
  PersistedReplica,
  Position,
} from '../../../core/raft/types.js';
import { FORGOTTEN_MARK, type HistoryMark, HistoryMarks } from '../../../core/stream/history-marks.js';
import { indexOfEntryKey, type SlotKeys } from '../../../partition/rows/keys.js';
import type { RowBatch, Storage } from '../../../ports/storage.js';
import { Command, type CommandCodec } from './command.js';

/** Rows per page when a replica opens. */
const PAGE_ROWS = 256;

const NO_BYTES = new Uint8Array(0);
const NO_POSITION: Position = { index: 0, term: 0 };
const NOTHING_APPLIED: AppliedPosition = { ...NO_POSITION, appendIdsUntilMs: 0 };
const NO_HARD_STATE: HardState = { term: 0, votedFor: 0 };

/** A replica's Raft rows: its log, hard state, configuration and applied position. */
export class ReplicaRows {
  private readonly storage: Storage;
  private readonly keys: SlotKeys;
  /** The inclusive range of entry rows. It is empty when `firstEntry` > `lastEntry`. */
  private firstEntry = 1;
  private lastEntry = 0;
  private logStart: Position = NO_POSITION;
  private hardState: HardState = NO_HARD_STATE;
  /** The marks of the applied terms. */
  marks = new HistoryMarks();
  /** `StateMachine.appendIdsUntilMs` as it was when the rows were read. */
  appendIdsUntilMs: number | undefined;

  constructor(storage: Storage, keys: SlotKeys) {
    this.storage = storage;
    this.keys = keys;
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
    const entries = await this.readEntries(state.logStart.index, codec);
    this.marks = await this.readMarks();
    this.logStart = state.logStart;
    // An entry that was applied in the batch that appended it has no row.
    const logStart = entries.length === 0 ? applied : state.logStart;
    this.checkFit(entries, logStart, applied);
    this.hardState = state.hardState;
    this.firstEntry = logStart.index + 1;
    this.lastEntry = logStart.index + entries.length;
    const range = this.storage.getSync(this.keys.rangeRow());
    const beginIndex = range === undefined ? 0 : decodeRange(range).index;
    return {
      ...{ hardState: state.hardState, applied: { ...applied, configuration } },
      ...{ logStart, entries, beginIndex },
    };
  }

  /** Deletes the conflicting entries, then writes the new ones. */
  putEntries<Value>(
    batch: RowBatch,
    entries: readonly Entry<Command<Value>>[],
    truncateFrom: number | undefined,
  ): void {
    if (truncateFrom !== undefined) {
      for (let index = truncateFrom; index <= this.lastEntry; index++) batch.delete(this.keys.entry(index));
      this.lastEntry = Math.min(this.lastEntry, truncateFrom - 1);
    }
    const [first] = entries;
    if (first === undefined) return;
    if (this.lastEntry < this.firstEntry) this.firstEntry = first.index;
    for (const entry of entries) {
      const payload = encodedContent(entry) ?? NO_BYTES;
      batch.put(
        this.keys.entry(entry.index),
        encodeEntryRow({ term: entry.term, kind: entry.kind, payload }),
      );
      this.lastEntry = entry.index;
    }
  }

  deleteEntriesTo(batch: RowBatch, index: number): void {
    const last = Math.min(index, this.lastEntry);
    for (let at = this.firstEntry; at <= last; at++) batch.delete(this.keys.entry(at));
    this.firstEntry = Math.max(this.firstEntry, last + 1);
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

  private async readMarks(): Promise<HistoryMarks> {
    const scan = this.storage.scan(this.keys.all('mark'));
    const marks: HistoryMark[] = [];
    try {
      for (;;) {
        const rows = await scan.next(PAGE_ROWS);
        if (rows.length === 0) return new HistoryMarks(marks);
        for (const { key, value } of rows)
          marks.push({ firstIndex: indexOfEntryKey(key), mark: decodeMark(value) });
      }
    } finally {
      await scan.close();
    }
  }

  private async readEntries<Value>(
    start: number,
    codec: CommandCodec<Value>,
  ): Promise<Entry<Command<Value>>[]> {
    const scan = this.storage.scan(this.keys.entriesFrom(start + 1));
    const entries: Entry<Command<Value>>[] = [];
    try {
      for (;;) {
        const rows = await scan.next(PAGE_ROWS);
        if (rows.length === 0) return entries;
        for (const { key, value } of rows) {
          const { index, term, kind, payload } = decodeEntryRow(indexOfEntryKey(key), value);
          entries.push(entryOf(index, term, kind, payload, (bytes) => Command.fromBytes(bytes, codec)));
        }
      }
    } finally {
      await scan.close();
    }
  }

  /** Lost rows show as gaps or as decreasing terms. */
  private checkFit<Value>(
    entries: readonly Entry<Command<Value>>[],
    logStart: Position,
    applied: Position,
  ): void {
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
}

function damaged(what: string): RingfoldError {
  return new RingfoldError('STORAGE_DAMAGED', what);
}
