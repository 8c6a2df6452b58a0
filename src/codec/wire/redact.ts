import { checkCustomerId } from '../../core/names.js';
import type { Redaction, RedactRequest, RedactResult } from '../../core/redaction.js';
import { ringfold } from '../generated/messages.js';
import { coding } from '../method.js';
import { aggregateTypeOrDefault, checkSpace } from './checks.js';

export const redactCodec = {
  request: coding(
    ringfold.v1.RedactRequest,
    (request: RedactRequest) => ({ ...request, path: [...request.path] }),
    ({ space, customerId, aggregateType, revision, path, replacement }) => {
      checkSpace(space);
      checkCustomerId(customerId);
      return {
        customerId,
        aggregateType: aggregateTypeOrDefault(aggregateType),
        revision,
        path,
        replacement,
      };
    },
  ),
  response: coding(
    ringfold.v1.RedactResponse,
    (result: RedactResult) => result,
    ({ repeated, sessionToken }) => ({ repeated, sessionToken }),
  ),
};

/** The domain's type has the message's fields, by the same names. */
export function redactionToWire(redaction: Redaction): ringfold.v1.IRedaction {
  return redaction as ringfold.v1.IRedaction;
}

export function redactionFromWire(message: ringfold.v1.IRedaction): Redaction {
  const { aggregateType, revision, appendIds, replacements, atMs, actor } = message as ringfold.v1.Redaction;
  return {
    aggregateType,
    revision,
    appendIds,
    atMs,
    actor,
    replacements: replacements.map(({ path, json }) => ({ path: path ?? [], json: json ?? '' })),
  };
}
