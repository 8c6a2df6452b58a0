import { toJson } from './json.js';
import { type KnownEvents, upcast } from './known-events.js';

/** Implements `Aggregate.isNewest`. */
export function isNewest(events: KnownEvents, type: string, version: number): boolean {
  const known = events.byType.get(type);
  return known === undefined || version >= known.version;
}

/** Implements `Aggregate.newest`. */
export function newestShape(
  events: KnownEvents,
  type: string,
  version: number,
  data: unknown,
): { version: number; data: unknown } {
  const known = events.byType.get(type);
  if (known === undefined || version >= known.version) return { version, data };
  try {
    // Upcasters get a copy, so the stored data survives one that changes its argument and then throws.
    return { version: known.version, data: toJson(upcast(known, version, toJson(data))) };
  } catch {
    return { version, data };
  }
}
