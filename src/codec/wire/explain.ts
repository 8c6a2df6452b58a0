import type { ExplainRequest, Explanation } from '../../core/customer-store.js';
import { checkCustomerId } from '../../core/names.js';
import { ringfold } from '../generated/messages.js';
import { coding } from '../method.js';
import { aggregateTypeOrDefault, checkSpace } from './checks.js';
import { recordedEventFromWire, recordedEventToWire } from './event.js';

/** @throws INVALID_ARGUMENT */
function explainRequestFromWire(message: ringfold.v1.ExplainRequest): ExplainRequest {
  checkSpace(message.space);
  checkCustomerId(message.customerId);
  return {
    customerId: message.customerId,
    aggregateType: aggregateTypeOrDefault(message.aggregateType),
    path: message.path,
    atRevision: message.atRevision ?? undefined,
  };
}

function explainRequestToWire(request: ExplainRequest): ringfold.v1.IExplainRequest {
  const { customerId, aggregateType, path, atRevision } = request;
  return { customerId, aggregateType, path: [...path], atRevision };
}

function explanationToWire({ value, events, revision }: Explanation): ringfold.v1.IExplainResponse {
  return { value, events: events.map(recordedEventToWire), revision };
}

function explanationFromWire(message: ringfold.v1.ExplainResponse): Explanation {
  return {
    value: message.value,
    events: message.events.map(recordedEventFromWire),
    revision: message.revision,
  };
}

export const explainCodec = {
  request: coding(ringfold.v1.ExplainRequest, explainRequestToWire, explainRequestFromWire),
  response: coding(ringfold.v1.ExplainResponse, explanationToWire, explanationFromWire),
};
