import { checkCustomerId, checkValueName } from '../../core/check-names.js';
import type {
  CustomerValue,
  GetValuesRequest,
  GetValuesResult,
  ValueChange,
  WriteRequest,
  WriteResult,
} from '../../core/customer-store.js';
import { ringfold } from '../generated/messages.js';
import { coding } from '../method.js';
import { warningFromWire } from './append.js';
import { aggregateTypeOrDefault, checkSpace } from './checks.js';
import { consistencyFromWire, consistencyToWire } from './consistency.js';
import { proposedEventFromWire, proposedEventToWire } from './event.js';
import { expectedRevisionFromWire, expectedRevisionToWire } from './expected-revision.js';

/** The node checks the contents later. @throws INVALID_ARGUMENT */
export function writeRequestFromWire(message: ringfold.v1.WriteRequest): WriteRequest {
  checkSpace(message.space);
  checkCustomerId(message.customerId);
  return {
    customerId: message.customerId,
    appendId: message.appendId,
    streams: (message.streams as ringfold.v1.WriteRequest.Stream[]).map(
      ({ aggregateType, expectedRevision, events }) => ({
        aggregateType: aggregateTypeOrDefault(aggregateType),
        expected: expectedRevisionFromWire(expectedRevision as ringfold.v1.ExpectedRevision | null),
        events: (events as ringfold.v1.ProposedEvent[]).map(proposedEventFromWire),
      }),
    ),
    values: (message.values as ringfold.v1.ValueChange[]).map(
      ({ name, value, expectedVersion, ttlMs }): ValueChange => ({
        name,
        ttlMs,
        ...(value != null && { value }),
        ...(expectedVersion != null && { expectedVersion }),
      }),
    ),
    ...(message.notRemovedAfter != null && { notRemovedAfter: message.notRemovedAfter }),
    ...(message.isImported && { isImported: true }),
    ...(message.skipsRules && { skipsRules: true }),
  };
}

export function writeRequestToWire(request: WriteRequest): ringfold.v1.IWriteRequest {
  return {
    customerId: request.customerId,
    appendId: request.appendId,
    streams: request.streams.map(({ aggregateType, expected, events }) => ({
      aggregateType,
      expectedRevision: expectedRevisionToWire(expected),
      events: events.map(proposedEventToWire),
    })),
    values: request.values as ValueChange[],
    notRemovedAfter: request.notRemovedAfter,
    isImported: request.isImported || undefined,
    skipsRules: request.skipsRules || undefined,
  };
}

/** The domain's result has the message's fields, by the same names. */
function writeResultToWire(result: WriteResult): ringfold.v1.IWriteResponse {
  return result as ringfold.v1.IWriteResponse;
}

function writeResultFromWire(message: ringfold.v1.WriteResponse): WriteResult {
  const { valueVersion, sessionToken, repeated } = message;
  const streams = (message.streams as ringfold.v1.WriteResponse.Stream[]).map(
    ({ firstRevision, lastRevision, beganStream, filteredEvents, warnings }) => ({
      firstRevision,
      lastRevision,
      beganStream,
      ...(filteredEvents > 0 && { filteredEvents }),
      ...(warnings.length > 0 && { warnings: warnings.map(warningFromWire) }),
    }),
  );
  return { streams, valueVersion, sessionToken, repeated };
}

/** @throws INVALID_ARGUMENT */
function getValuesRequestFromWire(message: ringfold.v1.GetValuesRequest): GetValuesRequest {
  const { customerId, names, namesOnly, consistency, sessionToken } = message;
  checkSpace(message.space);
  checkCustomerId(customerId);
  for (const name of names) checkValueName(name);
  return {
    customerId,
    names,
    namesOnly,
    sessionToken,
    consistency: consistencyFromWire(consistency, sessionToken),
  };
}

function getValuesRequestToWire(request: GetValuesRequest): ringfold.v1.IGetValuesRequest {
  const { customerId, names, namesOnly, consistency, sessionToken } = request;
  return {
    customerId,
    names: names as string[],
    namesOnly: namesOnly || undefined,
    consistency: consistencyToWire(consistency) || undefined,
    sessionToken: sessionToken || undefined,
  };
}

/** The domain's result has the message's fields, by the same names. */
function getValuesResultToWire(result: GetValuesResult): ringfold.v1.IGetValuesResponse {
  return result as ringfold.v1.IGetValuesResponse;
}

function getValuesResultFromWire(message: ringfold.v1.GetValuesResponse): GetValuesResult {
  const values = (message.values as ringfold.v1.GetValuesResponse.Value[]).map(
    ({ name, value, version, expiresAtMs }): CustomerValue => ({ name, value, version, expiresAtMs }),
  );
  return { values, sessionToken: message.sessionToken };
}

export const writeCodec = {
  request: coding(ringfold.v1.WriteRequest, writeRequestToWire, writeRequestFromWire),
  response: coding(ringfold.v1.WriteResponse, writeResultToWire, writeResultFromWire),
};

export const getValuesCodec = {
  request: coding(ringfold.v1.GetValuesRequest, getValuesRequestToWire, getValuesRequestFromWire),
  response: coding(ringfold.v1.GetValuesResponse, getValuesResultToWire, getValuesResultFromWire),
};
