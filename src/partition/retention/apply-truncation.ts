import { decodeCursor } from '../../codec/checkpoint.js';
import { encodeFoldedState } from '../../codec/rows.js';
import type { Checkpoints } from '../../core/stream/checkpoints.js';
import type { TruncationEntry } from '../../core/stream/log-entry.js';
import {
  goneOf,
  headOf,
  type RemovedStream,
  redactedAtIndex,
  type StreamHead,
} from '../../core/stream/records.js';
import { NO_BYTES } from '../../lib/binary/bytes.js';
import type { RowBatch } from '../../ports/storage.js';
import type { CheckpointRows } from '../rows/checkpoint-rows.js';
import type { CustomerRows } from '../rows/customer-rows.js';
import type { CustomerAddress, SlotKeys } from '../rows/keys.js';
import { type AppendDecision, ERASED_BY_REDACTION } from '../write/apply-append.js';

/**
 * Decides a truncation. Apart from the state that it keeps, it is a removal of the oldest events: the tombstone records
 * them, so that their append ids are answered as before, and an erasure row has them cleared from disk. Feeds do not
 * report it, but fail for a subscriber who lacks the events (`truncation-gaps.ts`). All reading comes before the first `put`.
 */
export function applyTruncation(
  entry: TruncationEntry,
  address: CustomerAddress,
  index: number,
  { rows, checkpoints, keys }: { rows: CustomerRows; checkpoints: CheckpointRows; keys: SlotKeys },
  batch: RowBatch,
): AppendDecision {
  const { aggregateType } = entry;
  const customer = rows.latest(address);
  const head = headOf(customer, aggregateType);
  const tombstone = rows.latestTombstone(address);
  const isWanted =
    entry.expectedFirstRevision === undefined
      ? head === undefined && rows.latestAppend(rows.appendKey(address, entry.nextAppendId)) === undefined
      : head !== undefined && isInside(entry, head) && isCounted(entry, checkpoints.latest());
  const refused = { outcome: { kind: 'cut', isApplied: false, index }, commits: [] } as const;
  // Refuse and erase the entry if a redaction came after its state was folded, because the state may hold the old
  // value.
  if (redactedAtIndex(tombstone, aggregateType) > (entry.foldedAtIndex ?? index))
    return { ...refused, erasures: [ERASED_BY_REDACTION] };
  if (!isWanted) return refused;

  // Removed revisions are not used again, so a restored stream begins after them.
  const lastRevision = Math.max(
    entry.firstRevision - 1,
    goneOf(tombstone, aggregateType)?.lastRevision ?? -1,
  );
  const before = { ...entry.before, revision: lastRevision };
  const lastCommit = head === undefined ? { index: 0 } : entry.lastCommit;
  const lastRecordedAtMs = before.recordedAtMs;
  const cut: RemovedStream = {
    aggregateType,
    lastRevision,
    lastRecordedAtMs,
    index,
    ...(lastCommit && { lastCommit }),
  };
  const others = (tombstone?.cuts ?? []).filter((one) => one.aggregateType !== aggregateType);
  rows.putTombstone(batch, address, { streams: [], ...tombstone, cuts: [...others, cut] });
  batch.put(keys.cut(address, aggregateType), encodeFoldedState(before));
  batch.put(keys.cutVersion(aggregateType, before.stateVersion), NO_BYTES);
  if (customer !== undefined) {
    const firstRevision = lastRevision + 1;
    const streams = customer.streams.map((one) => (one === head ? { ...head, firstRevision } : one));
    rows.putCustomer(batch, address, { ...customer, streams, hasTombstone: true });
  }
  const erasures = head === undefined ? [] : [cut];
  return { outcome: { kind: 'cut', isApplied: true, index }, commits: [], erasures };
}

function isInside({ firstRevision, expectedFirstRevision }: TruncationEntry, head: StreamHead): boolean {
  return (
    head.firstRevision === expectedFirstRevision &&
    firstRevision > head.firstRevision &&
    firstRevision <= head.lastRevision
  );
}

/** Whether all views and consumers of the aggregate have passed the events that are to be truncated. */
function isCounted({ aggregateType, countedIndex }: TruncationEntry, { keepers }: Checkpoints): boolean {
  return keepers.every(
    (checkpoint) =>
      checkpoint.aggregateType !== aggregateType || decodeCursor(checkpoint.cursor).fromIndex >= countedIndex,
  );
}
