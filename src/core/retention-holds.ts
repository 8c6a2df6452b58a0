import type { RetentionHold } from './cluster-admin.js';

/** Merges the holds of several partitions or nodes. Returns the longest of each holder and aggregate, longest first. */
export function longestHolds(holds: readonly RetentionHold[]): RetentionHold[] {
  const longest = new Map<string, RetentionHold>();
  for (const hold of holds.toSorted((one, other) => other.heldMs - one.heldMs)) {
    const key = `${hold.kind}/${hold.name}/${hold.aggregateType}`;
    if (!longest.has(key)) longest.set(key, hold);
  }
  return [...longest.values()];
}
