import { isJsonObject, isSameJson, memberOf, type ValuePath } from './json-value.js';
import { pathText } from './path-text.js';

/** A place where two states differ. Undefined means that the state has nothing there. */
export interface StateDifference {
  path: string;
  now: unknown;
  then: unknown;
}

export interface StateDifferences {
  /** The first ones. */
  shown: StateDifference[];
  count: number;
}

/** Further differences are only counted. */
const SHOWN_MAX = 20;

/** Where two states differ, as far inside as both have members; lists item by item. */
export function stateDifferences(now: unknown, then: unknown): StateDifferences {
  const found: StateDifferences = { shown: [], count: 0 };
  compare([], now, then, found);
  return found;
}

function compare(path: ValuePath, now: unknown, then: unknown, found: StateDifferences): void {
  if (isSameJson(now, then)) return;
  const bothHaveMembers =
    (isJsonObject(now) && isJsonObject(then)) || (Array.isArray(now) && Array.isArray(then));
  if (!bothHaveMembers) {
    found.count++;
    if (found.shown.length < SHOWN_MAX) found.shown.push({ path: pathText(path), now, then });
    return;
  }
  for (const member of new Set([...Object.keys(now), ...Object.keys(then)]))
    compare([...path, member], memberOf(now, member), memberOf(then, member), found);
}
