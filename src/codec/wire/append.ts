import { checkCustomerId } from '../../core/check-names.js';
import type { AppendRequest, AppendResult, ReportWarning } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { APPEND_ID_BYTES, LIMITS } from '../../core/limits.js';
import { ringfold } from '../generated/messages.js';
import { coding } from '../method.js';
import { batchOfEncoded, itemsFromWire, type ListCodec, resultFromWire, resultToWire } from './batch.js';
import { aggregateTypeOrDefault, aggregateTypeToWire, checkItemCount, checkSpace } from './checks.js';
import { proposedEventFromWire, proposedEventToWire } from './event.js';
import { expectedRevisionFromWire, expectedRevisionToWire } from './expected-revision.js';

/** The node checks later that the data is JSON and fits the model. @throws INVALID_ARGUMENT, REQUEST_TOO_LARGE */
export function appendRequestFromWire(message: ringfold.v1.AppendRequest): AppendRequest {
  checkSpace(message.space);
  checkCustomerId(message.customerId);
  checkAppendId(message.appendId);
  checkEventCount(message.events.length);
  const request: AppendRequest = {
    customerId: message.customerId,
    aggregateType: aggregateTypeOrDefault(message.aggregateType),
    appendId: message.appendId,
    expected: expectedRevisionFromWire(message.expectedRevision),
    events: message.events.map(proposedEventFromWire),
  };
  if (message.isImported) request.isImported = true;
  if (message.skipsRules) request.skipsRules = true;
  if (message.notRemovedAfter != null) request.notRemovedAfter = message.notRemovedAfter;
  if (message.guards.length > 0)
    request.guards = message.guards.map(({ aggregateType, expectedRevision }) => ({
      aggregateType: aggregateType ?? '',
      expected: expectedRevisionFromWire(expectedRevision),
    }));
  return request;
}

export function appendRequestToWire(request: AppendRequest): ringfold.v1.IAppendRequest {
  return {
    customerId: request.customerId,
    aggregateType: aggregateTypeToWire(request.aggregateType),
    appendId: request.appendId,
    expectedRevision: expectedRevisionToWire(request.expected),
    events: request.events.map(proposedEventToWire),
    isImported: request.isImported || undefined,
    skipsRules: request.skipsRules || undefined,
    notRemovedAfter: request.notRemovedAfter,
    guards: request.guards?.map(({ aggregateType, expected }) => ({
      aggregateType,
      expectedRevision: expectedRevisionToWire(expected),
    })),
  };
}

/** The domain's result has the message's fields, by the same names. */
function appendResultToWire(result: AppendResult): ringfold.v1.IAppendResponse {
  return result;
}

export function appendResultFromWire(message: ringfold.v1.AppendResponse): AppendResult {
  const { firstRevision, lastRevision, sessionToken, repeated, beganStream, filteredEvents } = message;
  const result: AppendResult = { firstRevision, lastRevision, sessionToken, repeated, beganStream };
  if (filteredEvents > 0) result.filteredEvents = filteredEvents;
  if (message.warnings.length > 0) result.warnings = message.warnings.map(warningFromWire);
  return result;
}

export function warningFromWire({ code, message }: ringfold.v1.IReportWarning): ReportWarning {
  return { code: code ?? '', message: message ?? '' };
}

function checkAppendId({ length }: Uint8Array): void {
  if (length !== 0 && length !== APPEND_ID_BYTES) {
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      `an append id has ${APPEND_ID_BYTES} bytes (a UUID) or none, this one has ${length}`,
    );
  }
}

export function checkEventCount(count: number): void {
  if (count === 0) throw new RingfoldError('INVALID_ARGUMENT', 'an append needs at least one event');
  if (count > LIMITS.eventsPerAppendMax) {
    throw new RingfoldError(
      'REQUEST_TOO_LARGE',
      `an append has at most ${LIMITS.eventsPerAppendMax} events, this one has ${count}; split it`,
    );
  }
}

export const appendCodec = {
  request: coding(ringfold.v1.AppendRequest, appendRequestToWire, appendRequestFromWire),
  response: coding(ringfold.v1.AppendResponse, appendResultToWire, appendResultFromWire),
};

export const appendBatchCodec: ListCodec<AppendRequest, AppendResult> = {
  request: {
    encode: batchOfEncoded,
    decode(bytes) {
      const { appends } = ringfold.v1.AppendBatchRequest.decode(bytes);
      checkItemCount(appends.length, 'appends');
      return itemsFromWire(appends, appendRequestFromWire);
    },
  },
  response: coding(
    ringfold.v1.AppendBatchResponse,
    (results) => ({ results: results.map((result) => resultToWire(result, appendResultToWire)) }),
    ({ results }) => results.map((result) => resultFromWire(result, appendResultFromWire)),
  ),
};
