import { RingfoldError } from '../../core/errors.js';
import { NO_BYTES, utf8Bytes, utf8Text } from '../../lib/bytes.js';
import { invalid } from '../check-arguments.js';
import { jsonText } from './json-text.js';

/** @throws INVALID_EVENT for a value that JSON cannot hold */
export function jsonBytes(value: unknown, what: string): Uint8Array {
  return utf8Bytes(jsonText(value, what));
}

/** Encodes a JSON object, or undefined as no bytes. @throws INVALID_ARGUMENT unless it is an object, INVALID_EVENT */
export function metadataBytes(metadata: unknown, what: string): Uint8Array {
  if (metadata === undefined) return NO_BYTES;
  if (typeof metadata !== 'object' || metadata === null || Array.isArray(metadata)) {
    throw invalid(`${what} must be an object`);
  }
  return jsonBytes(metadata, what);
}

/** @throws INTERNAL, because a node sends only valid JSON */
export function parsedJson(
  bytes: Uint8Array,
  what: string,
  parse: (text: string) => unknown = JSON.parse,
): unknown {
  try {
    return parse(utf8Text(bytes));
  } catch (cause) {
    throw new RingfoldError('INTERNAL', `the node sent ${what} that is not JSON`, { cause });
  }
}
