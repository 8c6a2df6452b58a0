import { uuidText } from '../lib/uuid/uuid.js';
import { appendIdBytes } from './calls/append-request.js';

/**
 * Returns a new append id, for callers that need it before they append. It is a UUID version 7, which costs nodes
 * least.
 */
export function newAppendId(): string {
  return uuidText(appendIdBytes(undefined));
}
