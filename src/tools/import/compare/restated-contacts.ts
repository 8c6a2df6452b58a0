import type { RecordedEvent } from '../../../client/types.js';
import { isDerivedId } from '../../../core/shop/sales/derived-ids.js';
import { followingId } from '../append-ids.js';
import type { NumberedAppend } from '../imported-append.js';
import { changeOf } from './event-difference.js';
import type { StoredStreams } from './stored-streams.js';

const CONTACT_TYPES = ['name-changed', 'email-changed'];

/**
 * Whether an order repeats the name or email address of an earlier order in the file. It has the same append id and
 * another time, so the node would refuse it, and finding out that nothing has changed would take two more calls.
 */
export function isRestatedContact({
  isRepeatInFile,
  person,
  row,
  events,
  billedOn,
}: NumberedAppend): boolean {
  return (
    isRepeatInFile &&
    // A billing name is decided together with its order.
    billedOn === undefined &&
    person?.vendor !== undefined &&
    row === undefined &&
    CONTACT_TYPES.includes(events[0]!.type)
  );
}

/** Whether an order's name or email address may override another one that a later statement has given. */
export function mayOverrideStatement(
  { person, row, events: [event] }: NumberedAppend,
  stored: readonly RecordedEvent[],
  isLinked: boolean,
): boolean {
  if (person?.vendor === undefined || row !== undefined || !CONTACT_TYPES.includes(event?.type ?? ''))
    return false;
  const [field, value] = Object.entries(Object(event!.data))[0] ?? [''];
  // Events of statements are recognised by their append ids, which are not derived like those of an import.
  return (
    isLinked ||
    stored.some(
      ({ appendId, data }) => !isDerivedId(appendId) && ![undefined, value].includes(Object(data)[field]),
    )
  );
}

/** Returns the appends that are stored with the same data and were never corrected. */
export async function storedUnchanged(
  appends: readonly NumberedAppend[],
  streams: StoredStreams,
): Promise<Set<NumberedAppend>> {
  const stored = await streams.readIfAllowed(appends);
  const unchanged = new Set<NumberedAppend>();
  if (stored === undefined) return unchanged;
  for (const [stream, own] of Map.groupBy(appends, (append) => stored.get(append)!)) {
    const byId = Map.groupBy(stream.events, ({ appendId }) => appendId);
    for (const append of own) {
      const isCorrected = byId.has(followingId(append.appendId, 'correction', 1));
      if (!isCorrected && changeOf(byId.get(append.appendId) ?? [], append.events) === undefined)
        unchanged.add(append);
    }
  }
  return unchanged;
}
