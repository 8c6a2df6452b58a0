import type { Redaction } from '../../core/redaction.js';
import type { ringfold } from '../generated/messages.js';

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
