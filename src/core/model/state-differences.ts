import { fieldOf, isJsonObject, isSameJson, type ValuePath } from './json-value.js';
import { pathText } from './path-text.js';

/** A path at which two states differ. Undefined means that the state has no value there. */
export interface StateDifference {
  path: string;
  now: unknown;
  then: unknown;
}

export interface StateDifferences {
  /** The first differences. */
  shown: StateDifference[];
  count: number;
}

/** Further differences are only counted. */
const SHOWN_MAX = 20;

/** Finds the innermost paths at which two states differ. Lists are compared item by item. */
export function stateDifferences(now: unknown, then: unknown): StateDifferences {
  const found: StateDifferences = { shown: [], count: 0 };
  compare([], now, then, found);
  return found;
}

function compare(path: ValuePath, now: unknown, then: unknown, found: StateDifferences): void {
  if (isSameJson(now, then)) return;
  const bothHaveFields =
    (isJsonObject(now) && isJsonObject(then)) || (Array.isArray(now) && Array.isArray(then));
  if (!bothHaveFields) {
    found.count++;
    if (found.shown.length < SHOWN_MAX) found.shown.push({ path: pathText(path), now, then });
    return;
  }
  for (const field of new Set([...Object.keys(now), ...Object.keys(then)]))
    compare([...path, field], fieldOf(now, field), fieldOf(then, field), found);
}
