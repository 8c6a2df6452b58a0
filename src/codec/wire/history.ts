/** The messages of Export and Restore. */

import { auditOf } from '../../core/access/actor.js';
import { checkCustomerId } from '../../core/check-names.js';
import type {
  CustomerHistory,
  CustomerValue,
  EarlierState,
  ExportChunk,
  ExportRequest,
  KeyCheck,
  KnownAppend,
  RemovedAppend,
  RestoreResult,
  ReturningAppend,
  StreamRemoval,
  UndoneRemoval,
} from '../../core/customer-store.js';
import { LIMITS } from '../../core/limits.js';
import { ringfold } from '../generated/messages.js';
import { coding, type OrError, orThrow } from '../method.js';
import { resultFromWire, resultToWire } from './batch.js';
import { checkItemCount, checkSpace } from './checks.js';
import { recordedEventFromWire, recordedEventToWire } from './event.js';
import { redactionFromWire, redactionToWire } from './redaction.js';

/** @throws INVALID_ARGUMENT */
function exportRequestFromWire(message: ringfold.v1.ExportRequest): ExportRequest {
  const { partition, customerId, after, lastHash } = message;
  checkSpace(message.space);
  if (customerId !== null) checkCustomerId(customerId);
  return {
    partition: partition ?? undefined,
    customerId: customerId ?? undefined,
    after,
    lastHash: lastHash ?? undefined,
  };
}

function exportRequestToWire(request: ExportRequest): ringfold.v1.IExportRequest {
  return request;
}

function exportChunkToWire({ customers, cursor }: ExportChunk): ringfold.v1.IExportResponse {
  return { customers: customers.map(historyToWire), cursor };
}

function exportChunkFromWire({ customers, cursor }: ringfold.v1.ExportResponse): ExportChunk {
  return {
    customers: customers.map((history) => historyFromWire(history as ringfold.v1.CustomerHistory)),
    cursor,
  };
}

function historyToWire(history: CustomerHistory): ringfold.v1.ICustomerHistory {
  const {
    customerId,
    customerHash,
    customerDigest,
    removals,
    removedAppends,
    events,
    afterAppendId,
    values,
    removedValueVersion,
    earlierStates,
    keyCheck,
  } = history;
  return {
    customerId,
    customerHash,
    customerDigest,
    removals: removals.map(removalToWire),
    removedAppends: removedAppends as RemovedAppend[],
    events: events.map(recordedEventToWire),
    afterAppendId,
    values: values as CustomerValue[] | undefined,
    removedValueVersion,
    earlierStates: earlierStates as EarlierState[] | undefined,
    knownAppends: history.knownAppends as KnownAppend[] | undefined,
    notRemovedAfter: history.notRemovedAfter,
    revivesValues: history.revivesValues,
    settlesSales: history.settlesSales,
    undoesRemovalsSinceMs: history.undoesRemovalsSinceMs,
    returningAppends: history.returningAppends?.map((one) => ({
      ...one,
      earlierAppendIds: [...one.earlierAppendIds],
    })),
    redactions: history.redactions?.map(redactionToWire),
    keyCheck: keyCheck && { ...keyCheck, events: keyCheck.events.map(recordedEventToWire) },
  };
}

/** The node checks later that the history is valid. */
function historyFromWire(message: ringfold.v1.CustomerHistory): CustomerHistory {
  return {
    customerId: message.customerId,
    customerHash: message.customerHash,
    customerDigest: message.customerDigest,
    removals: message.removals.map((removal) => removalFromWire(removal as ringfold.v1.StreamRemoval)),
    removedAppends: message.removedAppends as RemovedAppend[],
    events: message.events.map((event) => recordedEventFromWire(event as ringfold.v1.RecordedEvent)),
    ...(message.afterAppendId.length > 0 && { afterAppendId: message.afterAppendId }),
    ...(message.values.length > 0 && { values: message.values.map(valueFromWire) }),
    ...(message.earlierStates.length > 0 && {
      earlierStates: message.earlierStates.map(earlierStateFromWire),
    }),
    ...(message.removedValueVersion > 0 && { removedValueVersion: message.removedValueVersion }),
    ...(message.knownAppends.length > 0 && { knownAppends: message.knownAppends.map(knownAppendFromWire) }),
    ...(message.notRemovedAfter != null && { notRemovedAfter: message.notRemovedAfter }),
    ...(message.settlesSales && { settlesSales: true }),
    ...(message.undoesRemovalsSinceMs != null && { undoesRemovalsSinceMs: message.undoesRemovalsSinceMs }),
    ...(message.returningAppends.length > 0 && {
      returningAppends: message.returningAppends.map(returningAppendFromWire),
    }),
    ...(message.revivesValues && { revivesValues: true }),
    ...(message.redactions.length > 0 && { redactions: message.redactions.map(redactionFromWire) }),
    ...(message.keyCheck && { keyCheck: keyCheckFromWire(message.keyCheck) }),
  };
}

function keyCheckFromWire(message: ringfold.v1.CustomerHistory.IKeyCheck): KeyCheck {
  const { aggregateType, events, continuation } = message as ringfold.v1.CustomerHistory.KeyCheck;
  return {
    aggregateType,
    continuation,
    events: (events as ringfold.v1.RecordedEvent[]).map(recordedEventFromWire),
  };
}

export function knownAppendFromWire(message: ringfold.v1.CustomerHistory.IKnownAppend): KnownAppend {
  const { appendId, requestDigest, valueVersion, hasNoEvents } =
    message as ringfold.v1.CustomerHistory.KnownAppend;
  return { appendId, requestDigest, valueVersion, hasNoEvents };
}

function returningAppendFromWire(message: ringfold.v1.CustomerHistory.IReturningAppend): ReturningAppend {
  const { appendId, originAppendId, originRevision, earlierAppendIds } =
    message as ringfold.v1.CustomerHistory.ReturningAppend;
  return { appendId, originAppendId, originRevision, earlierAppendIds };
}

function earlierStateFromWire(message: ringfold.v1.CustomerHistory.IEarlierState): EarlierState {
  const { aggregateType, revision, recordedAtMs, state, stateVersion } =
    message as ringfold.v1.CustomerHistory.EarlierState;
  return { aggregateType, revision, recordedAtMs, state, stateVersion };
}

function valueFromWire(message: ringfold.v1.CustomerHistory.IValue): CustomerValue {
  const { name, value, version, expiresAtMs } = message as ringfold.v1.CustomerHistory.Value;
  return { name, value, version, expiresAtMs };
}

export function removalToWire(removal: StreamRemoval): ringfold.v1.IStreamRemoval {
  return removal;
}

export function removalFromWire(message: ringfold.v1.StreamRemoval): StreamRemoval {
  const { customerId, customerHash, customerDigest, aggregateType, lastRevision, lastRecordedAtMs } = message;
  return {
    customerId,
    customerHash,
    customerDigest,
    aggregateType,
    lastRevision,
    lastRecordedAtMs,
    ...auditOf(message),
    ...(message.isRedaction && { isRedaction: true }),
  };
}

/** The domain's result has the message's fields, by the same names. */
function restoreResultToWire(result: RestoreResult): ringfold.v1.IRestoredHistory {
  return result;
}

function restoreResultFromWire(message: ringfold.v1.IRestoredHistory): RestoreResult {
  return {
    events: message.events ?? 0,
    repeatedEvents: message.repeatedEvents ?? 0,
    movedEvents: message.movedEvents ?? 0,
    removedEvents: message.removedEvents ?? 0,
    removals: message.removals ?? 0,
    values: message.values ?? 0,
    repeatedValues: message.repeatedValues ?? 0,
    removedValues: message.removedValues ?? 0,
    ...(message.continuation && { continuation: message.continuation }),
    ...(message.undoneRemoval && { undoneRemoval: undoneRemovalFromWire(message.undoneRemoval) }),
    ...(message.doubtfulSales ? { doubtfulSales: message.doubtfulSales } : {}),
    ...(message.doubtfulProjections?.length && { doubtfulProjections: message.doubtfulProjections }),
    sessionToken: message.sessionToken ?? '',
  };
}

function undoneRemovalFromWire(message: ringfold.v1.IUndoneRemoval): UndoneRemoval {
  const { removedIds, unnamedCustomers, returnedIds, isRecorded, hasDeletionRequest } =
    message as ringfold.v1.UndoneRemoval;
  return { removedIds, unnamedCustomers, returnedIds, isRecorded, hasDeletionRequest };
}

export const exportCodec = {
  request: coding(ringfold.v1.ExportRequest, exportRequestToWire, exportRequestFromWire),
  response: coding(ringfold.v1.ExportResponse, exportChunkToWire, exportChunkFromWire),
};

export const restoreBatchCodec = {
  request: coding(
    ringfold.v1.RestoreRequest,
    (customers: readonly CustomerHistory[]) => ({ customers: customers.map(historyToWire) }),
    ({ customers }): readonly CustomerHistory[] => {
      checkItemCount(customers.length, 'histories');
      return (customers as ringfold.v1.CustomerHistory[]).map(historyFromWire);
    },
  ),
  response: coding(
    ringfold.v1.RestoreResponse,
    (results: readonly OrError<RestoreResult>[]) => ({
      results: results.map((result) => resultToWire(result, restoreResultToWire)),
    }),
    ({ results }): readonly OrError<RestoreResult>[] =>
      results.map((result) => resultFromWire(result, restoreResultFromWire)),
  ),
  requestBytesMax: LIMITS.restoreBytesMax,
};

/** Nodes forward one history at a time, as a batch of one. */
export const restoreCodec = {
  ...restoreBatchCodec,
  request: coding(
    ringfold.v1.RestoreRequest,
    (history: CustomerHistory) => restoreBatchCodec.request.toWire([history]),
    (message) => restoreBatchCodec.request.fromWire(message)[0]!,
  ),
  response: coding(
    ringfold.v1.RestoreResponse,
    (result: RestoreResult) => restoreBatchCodec.response.toWire([result]),
    (message) => orThrow(restoreBatchCodec.response.fromWire(message)[0]!),
  ),
};
