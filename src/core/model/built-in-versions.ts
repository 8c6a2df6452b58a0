/**
 * The state versions of built-in aggregates start here, while authors count from 1. So a state stored for a built-in
 * aggregate is never mistaken for a state of the aggregate that replaces it.
 */
export const BUILT_IN_STATE_VERSIONS_FROM = 1_000_000_000;

/**
 * Raise this when a built-in fold changes and its state keeps its shape. Stored states are then folded again. A new
 * `stateVersion` would also mark every user's index as changed, and the models of a mixed cluster as different.
 */
export const BUILT_IN_FOLDS_VERSION = 3;

/** The last three digits of a stored state version are the built-in version. An extension's version precedes them. */
const EXTENSION_VERSION_STEP = 1000;

/** Highest `stateVersion` of an extension. Past this limit, the model is invalid. */
export const EXTENSION_VERSION_MAX = 99_999;

const BUILT_IN_STATE_VERSIONS_END =
  BUILT_IN_STATE_VERSIONS_FROM + (EXTENSION_VERSION_MAX + 1) * EXTENSION_VERSION_STEP;

/** An aggregate, its summary or one of its states. */
interface Versioned {
  readonly stateVersion: number;
}

/** Returns an extension's stored state version: 1,000,007,002 for version 7 on version 2 of the built-in aggregate. */
export function extendedStateVersion(builtIn: Versioned, extensionVersion: number): number {
  return builtIn.stateVersion + extensionVersion * EXTENSION_VERSION_STEP;
}

/** Whether an aggregate has the built-in fields and events: it comes with Ringfold, or extends one that does. */
export function hasBuiltInFields({ stateVersion }: Versioned): boolean {
  return stateVersion >= BUILT_IN_STATE_VERSIONS_FROM && stateVersion < BUILT_IN_STATE_VERSIONS_END;
}

/** Whether a model file defines or extends an aggregate. */
export function hasAuthorCode(aggregate: Versioned): boolean {
  return authorStateVersion(aggregate) > 0;
}

/** Whether a model file extends a built-in aggregate. */
export function isExtension(aggregate: Versioned): boolean {
  return hasBuiltInFields(aggregate) && hasAuthorCode(aggregate);
}

/** Whether a model file defines its own aggregate in the place of a built-in one. */
export function isReplacement(aggregate: Versioned & { readonly type: string }): boolean {
  return ['customer', 'activity'].includes(aggregate.type) && !hasBuiltInFields(aggregate);
}

/** Returns the `stateVersion` that the model file states, or 0 for a built-in aggregate without an extension. */
export function authorStateVersion(aggregate: Versioned): number {
  if (!hasBuiltInFields(aggregate)) return aggregate.stateVersion;
  return Math.floor((aggregate.stateVersion - BUILT_IN_STATE_VERSIONS_FROM) / EXTENSION_VERSION_STEP);
}

/** A model file may use a date as a view's version, which is higher than any built-in version. */
const BUILT_IN_VIEW_VERSIONS_MAX = 1000;

export function isBuiltInViewVersion(version: number): boolean {
  const own = version - BUILT_IN_STATE_VERSIONS_FROM;
  return own >= 0 && own < BUILT_IN_VIEW_VERSIONS_MAX;
}

/** Whether a view is built even if nobody queries it. That holds for every view of a model file. */
export function beginsUnasked(view: { readonly version: number; readonly isEager?: boolean }): boolean {
  return !isBuiltInViewVersion(view.version) || view.isEager === true;
}
