import { uuidText } from '../lib/uuid.js';
import { appendIdBytes } from './calls/append-request.js';

/** An append id of the kind that costs nodes least (UUID version 7), for callers that need it before they append. */
export function newAppendId(): string {
  return uuidText(appendIdBytes(undefined));
}
