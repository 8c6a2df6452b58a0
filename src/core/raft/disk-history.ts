/**
 * The history of a data directory, by which a node notices that it runs on an old copy. The reasons are in
 * docs/internals/decisions/0094-peers-witness-a-disk.md.
 */

/** A moment in a directory's history. A node announces it only once it is durable. */
export interface DiskPosition {
  /** Grows each time that the directory is found to be an old copy. */
  readonly epoch: number;
  /** Numbers the marked starts of an epoch, from 1. */
  readonly start: number;
  /** The random mark of that start. Two copies of a directory number their next starts alike, but mark them differently. */
  readonly mark: number;
  /** The number of the last durable batch. */
  readonly batch: number;
}

/** A start of the node in which it has met another node. */
export interface MarkedStart {
  readonly start: number;
  readonly mark: number;
  /** The last batch that the next start found on the disk. Undefined until there is a next start. */
  readonly lastBatch: number | undefined;
}

export interface DiskHistory {
  readonly epoch: number;
  /** The latest marked starts, oldest first. */
  readonly starts: readonly MarkedStart[];
}

export const EMPTY_HISTORY: DiskHistory = { epoch: 0, starts: [] };

/**
 * @limit cluster Starts that a data directory remembers. A node that was away for more of them is no witness against an
 * old copy.
 */
export const STARTS_KEPT_MAX = 32;

/**
 * Whether the directory has everything that another node has seen of it.
 * @param batch the last durable batch at present
 */
export function hasReached({ epoch, starts }: DiskHistory, seen: DiskPosition, batch: number): boolean {
  // All replicas of an earlier epoch are already known to be old.
  if (seen.epoch !== epoch) return seen.epoch < epoch;
  const first = starts[0]?.start ?? 1;
  if (seen.start < first) return true;
  const own = starts[seen.start - first];
  return own?.mark === seen.mark && seen.batch <= (own.lastBatch ?? batch);
}

/** Whether a witness should keep `position` in place of `known`. A delayed frame must not take its knowledge back. */
export function isLater(position: DiskPosition, known: DiskPosition | undefined): boolean {
  if (known === undefined) return true;
  if (position.epoch !== known.epoch) return position.epoch > known.epoch;
  if (position.start !== known.start) return position.start > known.start;
  return position.mark === known.mark && position.batch > known.batch;
}

/** Returns the start that has no successor yet. */
export function openStartOf({ starts }: DiskHistory): MarkedStart | undefined {
  const last = starts.at(-1);
  return last?.lastBatch === undefined ? last : undefined;
}

/** Records how far the open start came. Batches of later starts must not pass for its own. */
export function withEndedStart(history: DiskHistory, lastBatch: number): DiskHistory {
  const starts = history.starts.map((one) => ({ ...one, lastBatch: one.lastBatch ?? lastBatch }));
  return { epoch: history.epoch, starts };
}

export function withNewStart({ epoch, starts }: DiskHistory, mark: number): DiskHistory {
  const start = (starts.at(-1)?.start ?? 0) + 1;
  return { epoch, starts: [...starts, { start, mark, lastBatch: undefined }].slice(-STARTS_KEPT_MAX) };
}

/** Returns the history that replaces one which has not reached `seen`. It is later than anything that the witness knows. */
export function historyAfterLoss({ epoch }: DiskHistory, seen: DiskPosition): DiskHistory {
  return { epoch: Math.max(epoch, seen.epoch) + 1, starts: [] };
}
