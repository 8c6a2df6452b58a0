import { parseJsonBytes } from '../../lib/binary/bytes.js';
import { deepFreeze } from '../../lib/json/deep-freeze.js';
import type { RecordedEvent } from '../customer-store.js';
import type { FoldedEvent } from './aggregate.js';
import { metadataOf } from './stored-json.js';

/** Parses an event that may be folded many times. It is frozen, because a fold that changed it would change the history. */
export function foldedEvent(event: RecordedEvent): FoldedEvent {
  const parsed = parsedEvent(event);
  deepFreeze(parsed.data);
  deepFreeze(parsed.metadata);
  return parsed;
}

/** Parses an event for a single fold. */
export function parsedEvent(event: RecordedEvent): FoldedEvent {
  const { type, version, customerId, revision, occurredAtMs, isTimeGiven, recordedAtMs } = event;
  return {
    type,
    version,
    customerId,
    revision,
    occurredAtMs,
    isTimeGiven,
    recordedAtMs,
    data: parseJsonBytes(event.data),
    metadata: metadataOf(event),
  };
}
