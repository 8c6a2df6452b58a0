import { RingfoldError } from '../core/errors.js';
import type { Cursor, InheritedCursor } from '../core/stream/cursor.js';
import { ringfold } from './generated/messages.js';
import { seal } from './sealed-text.js';

const messages = ringfold.internal;
type CursorMessage = ringfold.internal.Cursor;

const CHECKPOINT_FORMAT = 1;
const checkpointSeal = seal('ringfold checkpoint');

/**
 * A subscription's position in all its partitions. Cursors stay encoded, so code that assembles checkpoints need not
 * understand them. A partition without a cursor has not been started.
 */
export interface Checkpoint {
  clusterId: string;
  /** Partition number → encoded `Cursor`. */
  cursors: ReadonlyMap<number, Uint8Array>;
  /** In an HTTP feed that has an end: the events and removals that may still follow. */
  remaining?: number;
  /** The subscriber does without the events that are truncated when it resumes. */
  acceptsTruncations?: boolean | undefined;
}

/** See `Cursor` in proto/ringfold/internal/storage.proto. */
export function encodeCursor(cursor: Cursor): Uint8Array {
  return messages.Cursor.encode(cursorToMessage(cursor)).finish();
}

function cursorToMessage(cursor: Cursor): ringfold.internal.ICursor {
  const { fromIndex, sentEvents, scan, appliedIndexMin, mark, range, inherited } = cursor;
  const last = scan?.last;
  // Omit zeros to save space, because a checkpoint holds a cursor for every partition.
  return {
    fromIndex: fromIndex || undefined,
    sentEvents: sentEvents || undefined,
    toIndex: scan?.toIndex,
    appliedIndexMin: appliedIndexMin || undefined,
    acceptedIndex: cursor.acceptedIndex,
    mark: mark || undefined,
    rangeStart: range?.start || undefined,
    rangeEnd: range?.end,
    removalKey: scan?.lastRemoval,
    // No spread, which costs ten times as much: every event sent to a subscriber has a cursor.
    customerId: last?.customerId,
    aggregateType: last?.aggregateType,
    revision: last?.revision,
    inherited: inherited?.map(inheritedToMessage),
  };
}

function inheritedToMessage(
  cursor: InheritedCursor,
  at: number,
  all: readonly InheritedCursor[],
): ringfold.internal.ICursor {
  const { start } = cursor.range;
  const message = cursorToMessage(cursor);
  message.rangeStart = start === (all[at - 1]?.range.end ?? 0) ? undefined : start;
  return message;
}

/** @throws INVALID_CHECKPOINT for invalid bytes */
export function decodeCursor(bytes: Uint8Array): Cursor {
  const message = orInvalid(() => messages.Cursor.decode(bytes));
  const cursor = cursorFromMessage(message);
  if (message.inherited.length === 0) return cursor;
  return { ...cursor, inherited: (message.inherited as CursorMessage[]).map(inheritedFromMessage) };
}

function inheritedFromMessage(
  message: CursorMessage,
  at: number,
  all: readonly CursorMessage[],
): InheritedCursor {
  const { fromIndex, sentEvents, scan } = cursorFromMessage(message);
  const range = { start: message.rangeStart ?? all[at - 1]?.rangeEnd ?? 0, end: message.rangeEnd };
  return { range, fromIndex, sentEvents, ...(scan && { scan }) };
}

function cursorFromMessage(message: CursorMessage): Cursor {
  const { fromIndex, sentEvents, toIndex, customerId, aggregateType, revision, appliedIndexMin } = message;
  const { acceptedIndex, mark, rangeStart, rangeEnd } = message;
  const begun = {
    fromIndex,
    sentEvents,
    ...(appliedIndexMin > 0 && { appliedIndexMin }),
    ...(acceptedIndex > 0 && { acceptedIndex }),
    ...(mark > 0 && { mark }),
    ...(rangeEnd > 0 && { range: { start: rangeStart ?? 0, end: rangeEnd } }),
  };
  if (toIndex === 0) return begun;
  const last = customerId === '' ? undefined : { customerId, aggregateType, revision };
  const lastRemoval = message.removalKey.length === 0 ? undefined : message.removalKey;
  return { ...begun, scan: { toIndex, last, ...(lastRemoval && { lastRemoval }) } };
}

/** Partitions are written in ascending order, so equal checkpoints are equal texts. */
export function encodeCheckpoint(checkpoint: Checkpoint): string {
  const parts = [...checkpoint.cursors]
    .map(([partition, cursor]) => ({ partition, cursor }))
    .sort((a, b) => a.partition - b.partition);
  const message = {
    format: CHECKPOINT_FORMAT,
    clusterId: checkpoint.clusterId,
    parts,
    remaining: checkpoint.remaining,
    acceptsTruncations: checkpoint.acceptsTruncations,
  };
  return checkpointSeal.close(messages.Checkpoint.encode(message).finish());
}

/** @throws INVALID_CHECKPOINT for invalid text, or a format that this version does not know */
export function decodeCheckpoint(text: string): Checkpoint {
  const bytes = checkpointSeal.open(text);
  if (bytes === undefined) throw invalidCheckpoint();
  const message = orInvalid(() => messages.Checkpoint.decode(bytes));
  if (message.format !== CHECKPOINT_FORMAT) {
    throw new RingfoldError(
      'INVALID_CHECKPOINT',
      `the checkpoint has format ${message.format}, this version of Ringfold knows ${CHECKPOINT_FORMAT}; upgrade it`,
    );
  }
  const cursors = new Map(message.parts.map((part) => [part.partition ?? 0, part.cursor ?? NO_CURSOR]));
  const { clusterId, remaining, acceptsTruncations } = message;
  return {
    clusterId,
    cursors,
    ...(remaining != null && { remaining }),
    ...(acceptsTruncations && { acceptsTruncations }),
  };
}

/**
 * The longest checkpoint that an error offers. An error has limited room on the wire, and a truncated checkpoint is
 * useless.
 */
export const OFFER_LENGTH_MAX = 1450;

const NO_CURSOR = new Uint8Array(0);

function orInvalid<T>(decode: () => T): T {
  try {
    return decode();
  } catch (cause) {
    throw invalidCheckpoint(cause);
  }
}

export function invalidCheckpoint(cause?: unknown): RingfoldError {
  return new RingfoldError('INVALID_CHECKPOINT', 'this is not a checkpoint, or a part of it is missing', {
    cause,
  });
}
