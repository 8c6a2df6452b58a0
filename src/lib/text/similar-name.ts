import { distance as editDistance } from 'fastest-levenshtein';

/** The known name a person most likely meant by `name`; undefined when none is close. */
export function similarName(name: string, known: Iterable<string>): string | undefined {
  // A third of the letters may be wrong: more than that is another word.
  let closestDistance = Math.floor(name.length / 3) + 1;
  // Skip very long names: they are no typos, and the comparison takes quadratic time.
  if (name.length > 100) return undefined;
  let closest: string | undefined;
  for (const candidate of known) {
    if (Math.abs(candidate.length - name.length) >= closestDistance) continue;
    const distance = editDistance(name.toLowerCase(), candidate.toLowerCase());
    if (distance < closestDistance) {
      closestDistance = distance;
      closest = candidate;
    }
  }
  return closest;
}
