import { isBuiltInViewVersion } from './built-in-versions.js';
import type { Index, Projection } from './view-types.js';

/** Whether a build of the view is wrong without the truncated events. That of an index on the whole state is not. */
export function needsAllEvents(view: Index | Projection): boolean {
  if (isBuiltInViewVersion(view.version) || view.isRetainedOnly) return false;
  return view.kind === 'projection' || view.keysOfEvent !== undefined || view.eventTypes.size > 0;
}
