import { commitWithIndexes, outlineOfCommit } from '../../codec/commit-outline.js';
import {
  decodeAppendRecord,
  decodeCustomerRecord,
  decodeStoredValue,
  decodeTombstone,
  encodeAppendRecord,
  encodeCustomerRecord,
  encodeStoredValue,
  encodeTombstone,
} from '../../codec/rows.js';
import { RESTORED_BUILD } from '../../core/stream/counted-revisions.js';
import { type CommitIndexes, removedValueVersion, valueVersionOf } from '../../core/stream/records.js';
import type { BackupRow, BackupRowKind } from './backup-rows.js';

type Reindex = (value: Uint8Array, index: number, sourceIndexBase: number) => Uint8Array;

const REINDEXERS: Record<BackupRowKind, Reindex> = {
  // Index 0 marks a removal from the removal log. It gets no origin index, so that every subscriber receives it.
  tombstone: (value, index, sourceIndexBase) =>
    reindexTombstone(
      value,
      index,
      (stream) => stream.originIndex ?? (stream.index > 0 ? stream.index + sourceIndexBase : undefined),
    ),
  // A customer row has no index. It is encoded again, because releases write defaults differently and digests must
  // agree.
  customer: (value) => encodeCustomerRecord(decodeCustomerRecord(value)),
  cut: (value) => value,
  value: (value, index) => encodeStoredValue({ ...decodeStoredValue(value), index }),
  commit(value, index, sourceIndexBase) {
    const earlier = outlineOfCommit(value);
    return commitWithIndexes(earlier.content, index, earlier.originIndex || earlier.index + sourceIndexBase);
  },
  appendId(value, index) {
    const record = decodeAppendRecord(value);
    // Index 0 marks an append whose events were removed elsewhere.
    if (record.index > 0) {
      record.valueVersion = valueVersionOf(record);
      record.index = index;
    }
    return encodeAppendRecord(record);
  },
};

/**
 * Returns the value that a restore stores for a row. Indexes of the old log mean nothing in the new one, so each becomes
 * the index at which the restore began. Commits and removals keep their old places, for the positions of consumers and subscribers.
 *
 * @throws for a value that does not decode
 */
export function reindexRow(
  { kind, value }: BackupRow,
  restoredAtIndex: number,
  sourceIndexBase: number,
): Uint8Array {
  return REINDEXERS[kind](value, restoredAtIndex, sourceIndexBase);
}

/** Returns what a restore leaves unchanged of a row. */
export function contentOfRow({ kind, value }: BackupRow): Uint8Array {
  if (kind === 'commit') return outlineOfCommit(value).content;
  if (kind !== 'tombstone') return REINDEXERS[kind](value, 1, 0);
  // Digests must agree with those of earlier releases, which drop the counts or a truncation's last commit.
  const { cuts, ...tombstone } = decodeTombstone(value);
  const shared = { ...tombstone, counted: undefined, cuts: cuts?.map(({ lastCommit: _, ...cut }) => cut) };
  return reindexTombstone(encodeTombstone(shared), 1, () => undefined);
}

function reindexTombstone(
  value: Uint8Array,
  index: number,
  originIndexOf: (place: CommitIndexes) => number | undefined,
): Uint8Array {
  const tombstone = decodeTombstone(value);
  const { streams, cuts, redactions, counted, customerRemovedIndex } = tombstone;
  const reindexed = (commit: CommitIndexes | undefined) =>
    commit?.index ? { index, originIndex: originIndexOf(commit) } : commit;
  return encodeTombstone({
    streams: streams.map((stream) => ({ ...stream, index, originIndex: originIndexOf(stream) })),
    ...(cuts && { cuts: cuts.map((cut) => ({ ...cut, index, lastCommit: reindexed(cut.lastCommit) })) }),
    redactions: redactions?.map((one) => ({ ...one, index, originIndex: originIndexOf(one) })),
    counted: counted?.map((stream) => ({
      ...stream,
      ranges: stream.ranges.map((range) => ({ ...range, number: RESTORED_BUILD })),
    })),
    ...(customerRemovedIndex && {
      customerRemovedIndex: index,
      customerRemovedVersion: removedValueVersion(tombstone),
    }),
  });
}
