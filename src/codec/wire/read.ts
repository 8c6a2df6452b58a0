import { checkCustomerId } from '../../core/check-names.js';
import type { ReadBatch, ReadRequest } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { ringfold } from '../generated/messages.js';
import { coding } from '../method.js';
import { aggregateTypeOrDefault, checkSpace } from './checks.js';
import { consistencyFromWire, consistencyToWire } from './consistency.js';
import { recordedEventFromWire, recordedEventToWire } from './event.js';

/** By their numbers in the enum `Direction`. */
const DIRECTIONS: readonly ReadRequest['direction'][] = ['forwards', 'backwards'];

/** @throws INVALID_ARGUMENT */
function readRequestFromWire(message: ringfold.v1.ReadRequest): ReadRequest {
  checkSpace(message.space);
  checkCustomerId(message.customerId);
  const direction = DIRECTIONS[message.direction];
  if (direction === undefined) {
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      `this node knows no direction with the number ${message.direction}`,
    );
  }
  return {
    customerId: message.customerId,
    aggregateType: aggregateTypeOrDefault(message.aggregateType),
    direction,
    fromRevision: message.fromRevision ?? undefined,
    toRevision: message.toRevision ?? undefined,
    limit: message.limit === 0 ? Number.POSITIVE_INFINITY : message.limit,
    asStored: message.asStored,
    consistency: consistencyFromWire(message.consistency, message.sessionToken),
    sessionToken: message.sessionToken,
  };
}

function readRequestToWire(request: ReadRequest): ringfold.v1.IReadRequest {
  return {
    customerId: request.customerId,
    aggregateType: request.aggregateType,
    direction: DIRECTIONS.indexOf(request.direction),
    fromRevision: request.fromRevision,
    toRevision: request.toRevision,
    limit: Number.isFinite(request.limit) ? request.limit : 0,
    asStored: request.asStored,
    consistency: consistencyToWire(request.consistency),
    sessionToken: request.sessionToken,
  };
}

function readBatchToWire({ events, lastRevision }: ReadBatch): ringfold.v1.IReadResponse {
  return { events: events.map(recordedEventToWire), lastRevision };
}

function readBatchFromWire(message: ringfold.v1.ReadResponse): ReadBatch {
  return {
    events: message.events.map(recordedEventFromWire),
    lastRevision: message.lastRevision ?? undefined,
  };
}

export const readCodec = {
  request: coding(ringfold.v1.ReadRequest, readRequestToWire, readRequestFromWire),
  response: coding(ringfold.v1.ReadResponse, readBatchToWire, readBatchFromWire),
};
