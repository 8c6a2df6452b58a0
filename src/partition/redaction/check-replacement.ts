import { CORRECTED_TO_FIELD } from '../../core/check-names.js';
import type { StoredEvent } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { Aggregate } from '../../core/model/aggregate.js';
import { isSameJson, valueAt } from '../../core/model/json-value.js';
import { pathText } from '../../core/model/path-text.js';
import { metadataOf } from '../../core/model/stored-json.js';
import { eventPath, REDACTED, type RedactRequest, type Replacement } from '../../core/redaction.js';
import { parseJsonBytes, utf8Bytes, utf8Text } from '../../lib/binary/bytes.js';
import { spliceJson } from '../../lib/json/splice-json.js';
import { shorten } from '../../lib/text/shorten.js';
import { checkMetadata, parseJson } from '../write/prepare-append.js';

const SHOWN_LENGTH_MAX = 100;

/**
 * Checks that the event has a value at the path, and passes its schema with the replacement in that place.
 * @throws INVALID_ARGUMENT, INVALID_EVENT, UNKNOWN_EVENT, MODEL_OUTDATED
 */
export function checkedReplacement(
  request: RedactRequest,
  event: StoredEvent,
  aggregate: Aggregate,
): Replacement {
  const path = eventPath(request.path);
  const [part, ...inner] = path as ['data' | 'metadata', ...string[]];
  const text = utf8Text(event[part]);
  if (text === '' || valueAt(JSON.parse(text), inner) === undefined) {
    const shape = aggregate.isNewest(event.type, event.version)
      ? 'Check the revision and the path'
      : `It is stored in version ${event.version} of its type: use the path that this version has`;
    const shown = shorten(pathText(path), SHOWN_LENGTH_MAX);
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      `event ${request.revision} (${event.type}) has no ${shown}. ${shape}`,
    );
  }
  const isDefault = request.replacement.length === 0;
  const json = isDefault ? REDACTED : JSON.stringify(parseJson(request.replacement, 'the replacement'));
  const spliced = spliceJson(text, inner, json);
  try {
    if (part === 'metadata') {
      checkMetadata({ ...event, metadata: utf8Bytes(spliced) }, request.revision, JSON.parse);
      return { path, json };
    }
    const checked = aggregate.check(event.type, event.version, JSON.parse(spliced));
    // Store the value in the schema's normal form, as an append does. Skip that for an upcast event, whose paths may
    // differ.
    const normal = checked.version === event.version ? valueAt(checked.data, inner) : undefined;
    return { path, json: normal === undefined ? json : JSON.stringify(normal) };
  } catch (thrown) {
    const { code, message, details } = RingfoldError.from(thrown);
    if (code !== 'INVALID_EVENT') throw thrown;
    const what = isDefault ? REDACTED : 'this replacement';
    const text = `with ${what} the event is not valid: ${message}. Give a replacement that passes (--with)`;
    throw new RingfoldError(code, text, { details });
  }
}

/**
 * A report or an import may quote an event's data in that event's metadata. Returns the replacement for each quote that
 * has the same value at the same path.
 */
export function replacementsInQuotes(event: StoredEvent, { path, json }: Replacement): Replacement[] {
  const quotes = metadataOf(event)[CORRECTED_TO_FIELD];
  if (path[0] !== 'data' || !Array.isArray(quotes)) return [];
  const value = valueAt(parseJsonBytes(event.data), path.slice(1));
  return quotes.flatMap((quote, at) =>
    isSameJson(valueAt(quote, path), value)
      ? { path: ['metadata', CORRECTED_TO_FIELD, String(at), ...path], json }
      : [],
  );
}
