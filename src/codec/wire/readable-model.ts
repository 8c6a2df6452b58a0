import type { ReadableAggregate, ReadableModel } from '../../core/readable-model.js';
import { ringfold } from '../generated/messages.js';
import { coding } from '../method.js';
import { EMPTY } from './admin-requests.js';

function aggregateToWire({ type, fingerprint, retain }: ReadableAggregate): ringfold.v1.IReadableAggregate {
  return { type, fingerprint, ...retain };
}

function aggregateFromWire(message: ringfold.v1.ReadableAggregate): ReadableAggregate {
  const { type, fingerprint, maxCount, maxAgeMs } = message;
  const retain = maxCount > 0 ? { maxCount } : maxAgeMs > 0 ? { maxAgeMs } : undefined;
  return { type, fingerprint, ...(retain && { retain }) };
}

export const getReadableModelCodec = {
  request: EMPTY,
  response: coding(
    ringfold.v1.GetReadableModelResponse,
    ({ account, masked, aggregates }: ReadableModel) => ({
      account,
      masked,
      aggregates: aggregates.map(aggregateToWire),
    }),
    ({ account, masked, aggregates }): ReadableModel => ({
      account,
      ...(masked && { masked }),
      aggregates: aggregates.map(aggregateFromWire),
    }),
  ),
};
