/** Origins ↔ messages: `Origin` in proto/ringfold/internal/cluster.proto. */
import type { Origin } from '../core/cluster/restore-origins.js';
import { ringfold } from './generated/messages.js';

type OriginMessage = ringfold.internal.IOrigin;

export function originToMessage({ parts, ...origin }: Origin): OriginMessage {
  return { ...origin, parts: parts.map((part) => ({ ...part, marks: [...part.marks] })) };
}

export function originFromMessage(message: OriginMessage): Origin {
  return {
    clusterId: message.clusterId ?? '',
    foundedPartitionCount: message.foundedPartitionCount ?? 0,
    indexBase: message.indexBase ?? 0,
    takenAtMs: message.takenAtMs ?? 0,
    restoredAtMs: message.restoredAtMs ?? 0,
    ...(message.untilMs != null && { untilMs: message.untilMs }),
    parts: (message.parts ?? []).map((part) => ({
      partition: part.partition ?? 0,
      start: part.start ?? 0,
      end: part.end ?? 0,
      index: part.index ?? 0,
      restoredAtIndex: part.restoredAtIndex ?? 0,
      marks: (part.marks ?? []).map(({ firstIndex, mark }) => ({
        firstIndex: firstIndex ?? 0,
        mark: mark ?? 0,
      })),
    })),
  };
}

/** For the calls of backup and restore, whose public messages carry an origin as bytes. */
export function encodeOrigin(origin: Origin): Uint8Array {
  return ringfold.internal.Origin.encode(originToMessage(origin)).finish();
}

/** @throws RangeError for invalid bytes */
export function decodeOrigin(bytes: Uint8Array): Origin {
  return originFromMessage(ringfold.internal.Origin.decode(bytes));
}
