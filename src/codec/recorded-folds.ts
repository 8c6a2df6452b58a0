/** Recorded folds ↔ messages: `RecordedFolds` in proto/ringfold/internal/cluster.proto. */
import type { RecordedFolds } from '../core/cluster/recorded-folds.js';
import { ringfold } from './generated/messages.js';

export function foldsToMessage(folds: RecordedFolds): ringfold.internal.IRecordedFolds {
  return { ...folds, events: [...folds.events] };
}

export function foldsFromMessage({
  aggregate,
  stateVersion,
  initial,
  events,
}: ringfold.internal.IRecordedFolds): RecordedFolds {
  return {
    aggregate: aggregate ?? '',
    stateVersion: stateVersion ?? 0,
    initial: initial ?? '',
    events: (events ?? []).map(({ type, fingerprint }) => ({
      type: type ?? '',
      fingerprint: fingerprint ?? '',
    })),
  };
}

/** For the calls of backup and restore, whose public messages carry the folds as bytes. */
export function encodeFolds(folds: RecordedFolds): Uint8Array {
  return ringfold.internal.RecordedFolds.encode(foldsToMessage(folds)).finish();
}

/** @throws RangeError for invalid bytes */
export function decodeFolds(bytes: Uint8Array): RecordedFolds {
  return foldsFromMessage(ringfold.internal.RecordedFolds.decode(bytes));
}
