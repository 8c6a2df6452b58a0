import { utf8Text } from '../../lib/bytes.js';
import { deepFreeze } from '../../lib/deep-freeze.js';
import type { RecordedEvent } from '../customer-store.js';
import type { FoldedEvent } from './aggregate.js';

const NO_METADATA = Object.freeze({});

/** Parses an event that may be folded many times. It is frozen, because a fold that changed it would change the history. */
export function foldedEvent(event: RecordedEvent): FoldedEvent {
  const { type, version, metadata, customerId, revision, occurredAtMs, isTimeGiven, recordedAtMs } = event;
  return {
    type,
    version,
    customerId,
    revision,
    occurredAtMs,
    isTimeGiven,
    recordedAtMs,
    data: deepFreeze(JSON.parse(utf8Text(event.data))),
    metadata: metadata.length === 0 ? NO_METADATA : deepFreeze(JSON.parse(utf8Text(metadata))),
  };
}
