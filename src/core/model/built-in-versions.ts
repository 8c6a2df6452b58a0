/**
 * The state versions of built-in aggregates start here, while authors count from 1. So a state stored for a built-in
 * aggregate is never mistaken for a state of the aggregate that replaces it.
 */
export const BUILT_IN_STATE_VERSIONS_FROM = 1_000_000_000;

/** Whether an aggregate comes with Ringfold, and not from a model file. */
export function isBuiltIn({ stateVersion }: { readonly stateVersion: number }): boolean {
  return stateVersion >= BUILT_IN_STATE_VERSIONS_FROM;
}

/** Whether a cluster of this feature level keeps an index or projection. */
export function isInUse(
  { fromLevel = 0, retiredAtLevel }: { readonly fromLevel?: number; readonly retiredAtLevel?: number },
  featureLevel: number,
): boolean {
  return featureLevel >= fromLevel && (retiredAtLevel === undefined || featureLevel < retiredAtLevel);
}
