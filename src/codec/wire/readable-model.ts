import type { ReadableAggregate, ReadableModel, ReadableModelRequest } from '../../core/readable-model.js';
import { ringfold } from '../generated/messages.js';
import { coding } from '../method.js';

function aggregateToWire({ type, fingerprint, retain }: ReadableAggregate): ringfold.v1.IReadableAggregate {
  return { type, fingerprint, ...retain };
}

function aggregateFromWire(message: ringfold.v1.ReadableAggregate): ReadableAggregate {
  const { type, fingerprint, maxCount, maxAgeMs } = message;
  const retain = maxCount > 0 ? { maxCount } : maxAgeMs > 0 ? { maxAgeMs } : undefined;
  return { type, fingerprint, ...(retain && { retain }) };
}

export const getReadableModelCodec = {
  request: coding(
    ringfold.v1.GetReadableModelRequest,
    (request: ReadableModelRequest) => request,
    ({ withOutline, withNames }): ReadableModelRequest => ({ withOutline, withNames }),
  ),
  response: coding(
    ringfold.v1.GetReadableModelResponse,
    ({ account, masked, aggregates, outline, names }: ReadableModel) => ({
      account,
      masked,
      aggregates: aggregates.map(aggregateToWire),
      outline: outline && JSON.stringify(outline),
      names: names && JSON.stringify(names),
    }),
    ({ account, masked, aggregates, outline, names }): ReadableModel => ({
      account,
      ...(masked && { masked }),
      aggregates: aggregates.map(aggregateFromWire),
      ...(outline !== '' && { outline: JSON.parse(outline) }),
      ...(names !== '' && { names: JSON.parse(names) }),
    }),
  ),
};
