import type { CustomerHistory, RestoreOutcome } from '../../../client/types.js';
import { RingfoldError } from '../../../core/errors.js';
import { utf8Text } from '../../../lib/bytes.js';
import { uuidText } from '../../../lib/uuid.js';
import { isSame } from '../known/event-difference.js';
import type { StoredStream, StoredStreams } from '../known/stored-streams.js';

const NOTHING = {
  ...{ events: 0, repeatedEvents: 0, movedEvents: 0, removedEvents: 0, removals: 0 },
  ...{ values: 0, repeatedValues: 0, removedValues: 0, sessionToken: '' },
};

/** What a node would answer to lines of an export, each of which has the events of at most one append. */
export async function foreseeRestore(
  streams: StoredStreams,
  histories: readonly CustomerHistory[],
): Promise<RestoreOutcome[]> {
  const names = histories.map(({ customerId, events: [first] }) =>
    first === undefined ? undefined : { customerId, aggregate: first.aggregateType },
  );
  const stored = await streams.readIfAllowed(names.filter((name) => name !== undefined));
  return histories.map((history, at) => {
    const stream = names[at] && stored?.get(names[at]);
    return stream === undefined ? { ...NOTHING, events: history.events.length } : outcomeOf(history, stream);
  });
}

function outcomeOf({ events }: CustomerHistory, stream: StoredStream): RestoreOutcome {
  const { appendId, revision } = events[0]!;
  const id = uuidText(appendId);
  const known = stream.events.filter((event) => event.appendId === id);
  if (known.length === 0) {
    const firstKept = stream.events[0]?.revision ?? (stream.revision ?? -1n) + 1n;
    return { ...NOTHING, [revision < firstKept ? 'removedEvents' : 'events']: events.length };
  }
  const isEqual = events.every(({ type, version, data, occurredAtMs }, at) => {
    const other = known[at];
    if (other?.type !== type || other.occurredAt.getTime() !== occurredAtMs) return false;
    // Reads return the newest version of an event.
    return other.version !== version || isSame(other.data, JSON.parse(utf8Text(data)));
  });
  if (isEqual && known.length === events.length) return { ...NOTHING, repeatedEvents: events.length };
  const message = `revision ${revision} is stored with other content under the same append id: it was changed after it was exported`;
  return new RingfoldError('APPEND_ID_REUSED', message);
}
