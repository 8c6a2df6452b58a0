/** Decides which traits fit into a profile. The web console imports this file, so it must not use zod or Node.js. */

/** @limit write Traits of a profile. Further ones are left out. Reports, tracking and imports count them. */
export const TRAITS_MAX = 100;
/** @limit write All traits of a profile, as JSON. A trait that does not fit is left out. */
export const TRAITS_BYTES_MAX = 8 * 1024;

const UTF8 = new TextEncoder();

/**
 * Applies changes within the limits. Existing traits get the room first. A trait whose new value does not fit is deleted,
 * because its old value is no longer true.
 */
export function withTraits<Value>(
  known: Readonly<Record<string, Value>> | undefined,
  changes: readonly (readonly [string, Value | null])[],
): Map<string, Value> {
  const traits = new Map(Object.entries(known ?? {}));
  const updates = changes.filter(([name]) => traits.has(name));
  const additions = changes.filter(([name]) => !traits.has(name));
  for (const [name] of updates) traits.delete(name);
  let sizeBytes = [...traits].reduce((sum, [name, value]) => sum + sizeOf(name, value), '{'.length);
  for (const [name, value] of [...updates, ...additions]) {
    if (value === null || traits.size >= TRAITS_MAX) continue;
    const grownBytes = sizeBytes + sizeOf(name, value);
    if (grownBytes > TRAITS_BYTES_MAX) continue;
    traits.set(name, value);
    sizeBytes = grownBytes;
  }
  // Sort by name, so that equal traits have the same JSON in whichever order they were set.
  return new Map([...traits].sort(([one], [other]) => (one < other ? -1 : 1)));
}

function sizeOf(name: string, value: unknown): number {
  const json = `${JSON.stringify(name)}:${JSON.stringify(value)},`;
  return /^[ -~]*$/.test(json) ? json.length : UTF8.encode(json).length;
}
