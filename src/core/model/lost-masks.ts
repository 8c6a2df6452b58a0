import { UNLISTED } from './known-events.js';
import { eventMask, hidesAll, type MaskPath, pathsWithin } from './mask.js';
import type { AggregateOutline } from './model-outline.js';

/** Paths that one model hides from masked accounts and the next does not. The path `*` stands for everything. */
export interface LostMasks {
  readonly state: readonly string[];
  readonly events: readonly { readonly event: string; readonly paths: readonly string[] }[];
  readonly metadata: readonly string[];
}

const EVERYTHING: readonly MaskPath[] = [['*']];

/** Returns undefined if `after` hides all that `before` does. */
export function lostMasks(before: AggregateOutline, after: AggregateOutline): LostMasks | undefined {
  const lost = (hiddenBy: (aggregate: AggregateOutline) => readonly MaskPath[]) =>
    hiddenBy(before)
      .filter((path) => !hidesAll(path.reduce<readonly MaskPath[]>(pathsWithin, hiddenBy(after))))
      .map((path) => path.join('.'));
  const state = lost(({ masks }) => masks?.state ?? []);
  const metadata = lost(({ masks }) => (masks === undefined ? [] : (masks.metadata ?? EVERYTHING)));
  const events = storedTypes(before, after)
    .map((event) => ({ event, paths: lost((aggregate) => hiddenInEvent(aggregate, event)) }))
    .filter(({ paths }) => paths.length > 0);
  return state.length + metadata.length + events.length > 0 ? { state, events, metadata } : undefined;
}

/**
 * Lists the event types that may be stored. An aggregate that took unlisted events may have stored any event that the
 * next model lists.
 */
function storedTypes(before: AggregateOutline, after: AggregateOutline): string[] {
  const types = before.events.map(({ type }) => type);
  if (!types.includes(UNLISTED)) return types;
  const masked = before.masks?.events.map(([type]) => type) ?? [];
  return [...new Set([...types, ...masked, ...after.events.map(({ type }) => type)])];
}

function hiddenInEvent({ masks, events }: AggregateOutline, event: string): readonly MaskPath[] {
  if (masks === undefined) return [];
  const isListed = event !== UNLISTED && events.some(({ type }) => type === event);
  return eventMask({ ...masks, events: new Map(masks.events) }, event, isListed) ?? EVERYTHING;
}
