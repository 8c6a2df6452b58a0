/** A set of groups with one bit for each, because it travels in every frame. Empty sets have no bytes. */
export type GroupSet = Uint8Array;

export function groupSetOf(groups: readonly number[]): GroupSet {
  const set = new Uint8Array(groups.length === 0 ? 0 : (Math.max(...groups) >> 3) + 1);
  for (const group of groups) set[group >> 3]! |= 1 << (group & 7);
  return set;
}

export function groupsIn(set: GroupSet | undefined): number[] {
  const all = Array.from({ length: 8 * (set?.length ?? 0) }, (_, group) => group);
  return all.filter((group) => (set![group >> 3]! & (1 << (group & 7))) !== 0);
}
