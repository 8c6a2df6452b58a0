/** Entries of a partition's log ↔ bytes: proto/ringfold/internal/log.proto. */

import { auditOf } from '../core/access/actor.js';
import type { KnownAppend, RemovedAppend } from '../core/customer-store.js';
import { RingfoldError } from '../core/errors.js';
import type {
  AppendEntry,
  EntryBase,
  EntryEvent,
  LogEntry,
  RedactEntry,
  RemoveEntry,
  RestoredRemoval,
  RestoreEntry,
  SplitEntry,
  TruncationEntry,
} from '../core/stream/log-entry.js';
import { decodeAppendEntry, encodeAppendEntry } from './append-entry.js';
import { ringfold } from './generated/messages.js';
import { restorationFromMessage, restorationSizeBytes, restorationToMessage } from './restoration.js';
import { decodeCommit, encodeCommit, lastCommitOf } from './rows.js';
import { setFromMessage, setSizeBytes, setToMessage } from './set-entry.js';
import { knownAppendFromWire } from './wire/history.js';
import { redactionFromWire, redactionToWire } from './wire/redaction.js';

const { CustomerCommand } = ringfold.internal;

export function encodeLogEntry(entry: LogEntry): Uint8Array {
  if (entry.kind === 'append') return encodeAppendEntry(entry);
  const { space, customerId, stampedAtMs, actor } = entry;
  return CustomerCommand.encode({
    space: space || undefined,
    customerId,
    stampedAtMs,
    actor: actor || undefined,
    notRemovedAfter: 'notRemovedAfter' in entry ? entry.notRemovedAfter : undefined,
    // Keep the spread last: V8 takes a microsecond for each new property that comes after a spread.
    ...contentToMessage(entry),
  }).finish();
}

function contentToMessage(entry: Exclude<LogEntry, AppendEntry>): ringfold.internal.ICustomerCommand {
  switch (entry.kind) {
    case 'remove':
      if (entry.expectedStreams !== undefined)
        return {
          removeUnchanged: { expectedStreams: [...entry.expectedStreams], counted: countsToMessage(entry) },
        };
      return entry.isOfCustomer
        ? { removeCustomer: removeToMessage(entry) }
        : { remove: removeToMessage(entry) };
    case 'restore':
      if (entry.knownAppends !== undefined) return { restoreAppends: restoreToMessage(entry) };
      return entry.commit?.commit.isImported
        ? { importedRestore: restoreToMessage(entry) }
        : { restore: restoreToMessage(entry) };
    case 'set':
      return entry.isRedefining ? { redefine: setToMessage(entry) } : { set: setToMessage(entry) };
    case 'cut':
      return { cut: truncationToMessage(entry) };
    case 'redact':
      return { redact: redactToMessage(entry) };
    case 'split':
      return { split: splitToMessage(entry) };
    case 'restoration':
      return { restoration: restorationToMessage(entry) };
  }
}

/** @throws INTERNAL for a kind that this version does not know, RangeError for invalid bytes */
export function decodeLogEntry(bytes: Uint8Array): LogEntry {
  const append = decodeAppendEntry(bytes);
  if (append !== undefined) return append;
  const message = CustomerCommand.decode(bytes);
  const { notRemovedAfter } = message;
  const entry = entryFromMessage(message);
  return notRemovedAfter == null ? entry : Object.assign(entry, { notRemovedAfter });
}

function entryFromMessage(message: ringfold.internal.CustomerCommand): LogEntry {
  const { space, customerId, stampedAtMs, actor } = message;
  if (message.set != null) return { space, customerId, stampedAtMs, actor, ...setFromMessage(message.set) };
  if (message.redefine != null)
    return { space, customerId, stampedAtMs, actor, ...setFromMessage(message.redefine), isRedefining: true };
  const restore = message.restore ?? message.importedRestore;
  if (restore != null) return { space, customerId, stampedAtMs, actor, ...restoreFromMessage(restore) };
  if (message.restoreAppends != null) {
    const knownAppends = (message.restoreAppends.knownAppends ?? []).map(knownAppendFromWire);
    return {
      space,
      customerId,
      stampedAtMs,
      actor,
      knownAppends,
      ...restoreFromMessage(message.restoreAppends),
    };
  }
  if (message.cut != null)
    return { space, customerId, stampedAtMs, actor, ...truncationFromMessage(message.cut) };
  if (message.redact != null)
    return { space, customerId, stampedAtMs, actor, ...redactFromMessage(message.redact) };
  if (message.split != null) {
    const { child, atHash, ready, leader } = message.split;
    const split = { child: child ?? 0, atHash: atHash ?? 0, ready: ready ?? [], leader: leader ?? 0 };
    return { space, customerId, stampedAtMs, actor, kind: 'split', ...split };
  }
  if (message.restoration != null)
    return { space, customerId, stampedAtMs, actor, ...restorationFromMessage(message.restoration) };
  const remove = message.removeUnchanged ?? message.removeCustomer ?? message.remove;
  if (remove != null) {
    const { aggregateType, expectedRevision } = remove;
    return {
      space,
      customerId,
      stampedAtMs,
      actor,
      kind: 'remove',
      aggregateType: aggregateType ?? undefined,
      expectedRevision: expectedRevision ?? undefined,
      isOfCustomer: message.remove == null,
      ...(remove.counted != null && {
        counted: (remove.counted.projections ?? []).map((projection) => ({
          checkpoint: projection.checkpoint ?? 0,
          endRevision: projection.endRevision ?? 0,
        })),
      }),
      ...(message.removeUnchanged != null && {
        expectedStreams: (remove.expectedStreams ?? []).map((stream) => ({
          aggregateType: stream.aggregateType ?? '',
          lastRevision: stream.lastRevision ?? 0,
        })),
      }),
    };
  }
  throw new RingfoldError(
    'INTERNAL',
    "a log entry is of a kind that this version of Ringfold does not know; upgrade this node's software",
  );
}

/** Estimates an entry's size without encoding it. */
export function logEntrySizeBytes(entry: LogEntry): number {
  return OVERHEAD_BYTES + entry.customerId.length + contentSizeBytes(entry);
}

function contentSizeBytes(entry: LogEntry): number {
  switch (entry.kind) {
    case 'append':
      return appendSizeBytes(entry);
    case 'remove':
    case 'split':
      return 0;
    case 'set':
      return setSizeBytes(entry);
    case 'restoration':
      return restorationSizeBytes(entry);
    case 'redact': {
      const keysBytes = entry.indexes
        .flatMap(({ keys, deletedKeys = [] }) => [...keys, ...deletedKeys])
        .reduce((sum, key) => sum + key.length, 0);
      return entry.row.length + JSON.stringify(entry.redaction).length + keysBytes;
    }
    case 'cut':
      return entry.before.state.length;
    case 'restore': {
      const idCount = entry.removedAppends.length + (entry.knownAppends?.length ?? 0);
      return idCount * REMOVED_APPEND_BYTES + eventsSizeBytes(entry.commit?.commit.events ?? []);
    }
  }
}

function appendSizeBytes({ streams, values }: AppendEntry): number {
  let sizeBytes = 0;
  for (const { events, keys } of streams) {
    sizeBytes += eventsSizeBytes(events);
    if (keys !== undefined) for (const { key } of keys) sizeBytes += key.length;
  }
  for (const { name, value } of values)
    sizeBytes += EVENT_OVERHEAD_BYTES + name.length + (value?.length ?? 0);
  return sizeBytes;
}

function eventsSizeBytes(events: readonly EntryEvent[]): number {
  let sizeBytes = 0;
  for (const { type, data, metadata } of events)
    sizeBytes += EVENT_OVERHEAD_BYTES + type.length + data.length + metadata.length;
  return sizeBytes;
}

const OVERHEAD_BYTES = 80;
const EVENT_OVERHEAD_BYTES = 16;
const REMOVED_APPEND_BYTES = 45;
const NO_BYTES = new Uint8Array(0);

function splitToMessage({ child, atHash, ready, leader }: SplitEntry) {
  return { child, atHash, ready: ready as number[], leader };
}

function restoreToMessage(entry: RestoreEntry) {
  const { commit, removals, removedAppends, customerHash, customerDigest } = entry;
  return {
    aggregateType: commit?.aggregateType,
    firstRevision: commit?.firstRevision,
    commit: commit && encodeCommit(commit.commit),
    afterAppendId: commit?.afterAppendId.length ? commit.afterAppendId : undefined,
    earlierAppendIds: commit?.earlierAppendIds as Uint8Array[] | undefined,
    keepsTime: commit?.keepsTime || undefined,
    removals: removals as RestoredRemoval[],
    removedAppends: removedAppends as RemovedAppend[],
    knownAppends: entry.knownAppends as KnownAppend[] | undefined,
    customerHash,
    customerDigest,
  };
}

function restoreFromMessage(message: ringfold.internal.IRestoreCommand): RestoreContent {
  const { aggregateType, firstRevision, commit } = message;
  return {
    kind: 'restore',
    customerHash: message.customerHash ?? 0,
    customerDigest: message.customerDigest ?? NO_BYTES,
    commit:
      commit == null
        ? undefined
        : {
            aggregateType: aggregateType ?? '',
            firstRevision: firstRevision ?? 0,
            commit: decodeCommit(commit),
            afterAppendId: message.afterAppendId ?? NO_BYTES,
            ...(message.earlierAppendIds?.length && { earlierAppendIds: message.earlierAppendIds }),
            ...(message.keepsTime && { keepsTime: true }),
          },
    removals: (message.removals ?? []).map((removal) => ({
      aggregateType: removal.aggregateType ?? '',
      lastRevision: removal.lastRevision ?? 0,
      lastRecordedAtMs: removal.lastRecordedAtMs ?? 0,
      ...auditOf(removal),
    })),
    removedAppends: (message.removedAppends ?? []).map((append) => ({
      appendId: append.appendId ?? NO_BYTES,
      firstRevision: append.firstRevision ?? 0,
      lastRevision: append.lastRevision ?? 0,
      requestDigest: append.requestDigest ?? NO_BYTES,
    })),
  };
}

type RestoreContent = Omit<RestoreEntry, keyof EntryBase>;

function truncationToMessage({ before, ...truncation }: TruncationEntry) {
  const { aggregateType, firstRevision, expectedFirstRevision, countedIndex, nextAppendId } = truncation;
  const { state, stateVersion, recordedAtMs } = before;
  return {
    aggregateType,
    firstRevision,
    expectedFirstRevision,
    countedIndex,
    state,
    stateVersion,
    recordedAtMs,
    nextAppendId: nextAppendId.length === 0 ? undefined : nextAppendId,
    foldedAtIndex: truncation.foldedAtIndex,
    lastCommit: truncation.lastCommit,
  };
}

function truncationFromMessage(
  message: ringfold.internal.ICutCommand,
): Omit<TruncationEntry, keyof EntryBase> {
  const firstRevision = message.firstRevision ?? 0;
  return {
    kind: 'cut',
    aggregateType: message.aggregateType ?? '',
    firstRevision,
    expectedFirstRevision: message.expectedFirstRevision ?? undefined,
    countedIndex: message.countedIndex ?? 0,
    nextAppendId: message.nextAppendId ?? NO_BYTES,
    ...(message.foldedAtIndex && { foldedAtIndex: message.foldedAtIndex }),
    ...lastCommitOf(message),
    before: {
      revision: firstRevision - 1,
      stateVersion: message.stateVersion ?? 0,
      recordedAtMs: message.recordedAtMs ?? 0,
      state: message.state ?? NO_BYTES,
    },
  };
}

function redactToMessage({ redaction, firstRevision, row, indexes, readAtIndex, lastRevision }: RedactEntry) {
  return {
    redaction: redactionToWire(redaction),
    firstRevision,
    row,
    readAtIndex,
    lastRevision,
    indexes: indexes.map(({ checkpoint, keys, deletedKeys = [] }) => ({
      checkpoint,
      keys: [...keys],
      deletedKeys: [...deletedKeys],
    })),
  };
}

function redactFromMessage(message: ringfold.internal.IRedactCommand): Omit<RedactEntry, keyof EntryBase> {
  const { redaction, firstRevision, row, indexes, readAtIndex, lastRevision } =
    message as ringfold.internal.RedactCommand;
  return {
    kind: 'redact',
    redaction: redactionFromWire(redaction!),
    firstRevision,
    row,
    readAtIndex,
    lastRevision,
    indexes: indexes.map(({ checkpoint, keys, deletedKeys }) => ({
      checkpoint: checkpoint ?? 0,
      keys: keys ?? [],
      ...(deletedKeys?.length && { deletedKeys }),
    })),
  };
}

function removeToMessage(entry: RemoveEntry) {
  const { aggregateType, expectedRevision } = entry;
  return { aggregateType, expectedRevision, counted: countsToMessage(entry) };
}

function countsToMessage({ counted }: RemoveEntry) {
  return counted && { projections: [...counted] };
}
