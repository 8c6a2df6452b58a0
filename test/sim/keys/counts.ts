export const KEY_COUNTS = [
  'key taken',
  'key freed by an event',
  'key freed by a removal',
  'write that took several keys',
  'write that took keys in several aggregates',
  'KEY_TAKEN',
  'KEY_TAKEN for a key that was taken during the call',
  'retry of a stored write',
  'caller who left an offered entry',
  'offered entry with an unknown fate',
  'split with an offered entry',
  'race after the faults',
] as const;

export type KeyCounts = Record<(typeof KEY_COUNTS)[number], number>;

/** So many seeds have done everything. */
const SEEDS_WITH_ALL = 10;

export function noKeyCounts(): KeyCounts {
  return Object.fromEntries(KEY_COUNTS.map((kind) => [kind, 0])) as KeyCounts;
}

/** Undefined if the seeds have done enough, or were of another world. */
export function whyTooFewKeySteps(counts: KeyCounts, seeds: number): string | undefined {
  if (Object.values(counts).every((count) => count === 0)) return undefined;
  const rare = KEY_COUNTS.filter((kind) => counts[kind] < Math.floor(seeds / SEEDS_WITH_ALL));
  return rare.length === 0 ? undefined : `in ${seeds} seeds there was hardly ever: ${rare.join('; ')}`;
}
