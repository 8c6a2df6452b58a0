import type { Aggregate } from '../../core/model/aggregate.js';
import type { NewEvent } from '../types.js';

/**
 * Sets the newest version on events for which the node would assume an older one, because typed data has the newest
 * shape. Other input is passed on unchanged, for the call to check.
 */
export function withVersions(
  { defaultVersions, eventVersions }: Aggregate,
  events: unknown,
): NewEvent | NewEvent[] {
  const versioned = (event: NewEvent) =>
    defaultVersions?.has(event?.type) && event.version === undefined
      ? { ...event, version: eventVersions.get(event.type) }
      : event;
  return Array.isArray(events) ? events.map(versioned) : versioned(events as NewEvent);
}
