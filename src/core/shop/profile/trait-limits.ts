/** Decides which traits fit into a profile. The web console imports this file, so it must not use zod or Node.js. */

/** @limit common Traits of a profile. Further ones are left out, with the warning `too-many-traits`. */
export const TRAITS_MAX = 100;
/**
 * @limit common All traits of a profile, as JSON. A value that does not fit is left out, with the warning
 * `too-many-traits`. The old value stays.
 */
export const TRAITS_BYTES_MAX = 8 * 1024;

const UTF8 = new TextEncoder();

/**
 * Applies changes within the limits. Existing traits get the room first. A trait whose new value does not fit keeps
 * its old one.
 */
export function withTraits<Value>(
  known: Readonly<Record<string, Value>> | undefined,
  changes: readonly (readonly [string, Value | null])[],
): Map<string, Value> {
  const traits = new Map(Object.entries(known ?? {}));
  const updates = changes.filter(([name]) => traits.has(name));
  const additions = changes.filter(([name]) => !traits.has(name));
  const growthOf = ([name, value]: (typeof changes)[number]) =>
    (value === null ? 0 : sizeOf(name, value)) - (traits.has(name) ? sizeOf(name, traits.get(name)) : 0);
  const shrinking = updates.filter((change) => growthOf(change) <= 0);
  let sizeBytes = [...traits].reduce((sum, [name, value]) => sum + sizeOf(name, value), '{'.length);
  for (const change of new Set([...shrinking, ...updates, ...additions])) {
    const [name, value] = change;
    if (traits.size >= TRAITS_MAX && !traits.has(name)) continue;
    const grownBytes = sizeBytes + growthOf(change);
    if (grownBytes > TRAITS_BYTES_MAX && grownBytes > sizeBytes) continue;
    if (value === null) traits.delete(name);
    else traits.set(name, value);
    sizeBytes = grownBytes;
  }
  // Sort by name, so that equal traits have the same JSON in whichever order they were set.
  return new Map([...traits].sort(([one], [other]) => (one < other ? -1 : 1)));
}

/** Whether a change has found room in the result of `withTraits`. */
export function isApplied(
  traits: ReadonlyMap<string, unknown>,
  [name, value]: readonly [string, unknown],
): boolean {
  return value === null || traits.get(name) === value;
}

function sizeOf(name: string, value: unknown): number {
  const json = `${JSON.stringify(name)}:${JSON.stringify(value)},`;
  return /^[ -~]*$/.test(json) ? json.length : UTF8.encode(json).length;
}
