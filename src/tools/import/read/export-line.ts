import type { NewEvent } from '../../../client/types.js';
import type { CustomerHistory, RecordedEvent } from '../../../core/customer-store.js';
import { LIMITS } from '../../../core/limits.js';
import { parseJsonBytes } from '../../../lib/binary/bytes.js';
import { uuidText } from '../../../lib/uuid/uuid.js';
import { BadLine } from '../../../sources/bad-line.js';
import { suppressionHistory } from '../../backup/removals/listed-suppressions.js';
import { parseHistoryLine } from '../../histories/history-lines.js';
import type { ImportedAppend } from '../imported-append.js';

/** Parses an export line. Returns undefined for any other line. @throws BadLine */
export function storedAppend(text: string): ImportedAppend | undefined {
  const stored = parseHistoryLine(text) ?? suppressionHistory(text);
  if (stored === undefined) return undefined;
  checkVersions(stored);
  const [event] = stored.events;
  return {
    customerId: stored.customerId,
    aggregate: event?.aggregateType ?? '',
    appendId: event === undefined ? '' : uuidText(event.appendId),
    events: stored.events.map(newEventOf),
    isNamed: true,
    exportedRevision: event?.revision,
    stored,
    sizeBytes: text.length,
  };
}

/**
 * Refuses a value's version that is too high. The node checks this too, but a number beyond 2^53 would make the whole
 * request undecodable.
 */
function checkVersions({ values = [], knownAppends = [] }: CustomerHistory): void {
  const versions = [
    ...values.map(({ version }) => version),
    ...knownAppends.map(({ valueVersion }) => valueVersion),
  ];
  const tooHigh = versions.find((version) => version > LIMITS.restoredVersionMax);
  if (tooHigh !== undefined)
    throw new BadLine(
      `${tooHigh} is no version of a value: use one up to ${LIMITS.restoredVersionMax}, or 0 for a new one`,
    );
}

/** Converts an exported event for an ordinary append, which is used when the event cannot be restored as it was. */
function newEventOf({ type, version, data, metadata, occurredAtMs }: RecordedEvent): NewEvent {
  const event: NewEvent = {
    type,
    version,
    data: parseJsonBytes(data),
    occurredAt: new Date(occurredAtMs),
  };
  if (metadata.length > 0) event.metadata = parseJsonBytes(metadata);
  return event;
}
