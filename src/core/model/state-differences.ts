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

export function stateDifferences(now: unknown, then: unknown): StateDifferences {
  const found: StateDifferences = { shown: [], count: 0 };
  for (const { path, ...values } of differencesOf(now, then))
    if (found.count++ < SHOWN_MAX) found.shown.push({ path: pathText(path), ...values });
  return found;
}

/** Yields the innermost paths at which two states differ. Lists are compared item by item. */
export function* differencesOf(
  now: unknown,
  then: unknown,
  path: ValuePath = [],
): Generator<{ path: ValuePath; now: unknown; then: unknown }> {
  if (isSameJson(now, then)) return;
  const bothHaveFields =
    (isJsonObject(now) && isJsonObject(then)) || (Array.isArray(now) && Array.isArray(then));
  if (!bothHaveFields) return yield { path, now, then };
  for (const field of new Set([...Object.keys(now), ...Object.keys(then)]))
    yield* differencesOf(fieldOf(now, field), fieldOf(then, field), [...path, field]);
}
