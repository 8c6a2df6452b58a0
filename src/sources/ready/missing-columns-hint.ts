import { Columns } from '../columns.js';
import type { NamedMapping } from './index.js';

const SPELLINGS_SHOWN_MAX = 3;
/** A mapping counts as similar only if it knows at least this many of the file's columns. */
const KNOWN_COLUMNS_MIN = 3;

/** Returns a sentence that says what the most similar mapping lacks, or an empty string if none is similar. */
export function missingColumnsHint(names: readonly string[], mappings: readonly NamedMapping[]): string {
  const [nearest] = mappings
    .map((named) => {
      const columns = new Columns(names, named.mapping);
      const known = Object.keys(named.mapping.columns).flatMap((name) => columns.placesOf(name));
      return {
        named,
        knownCount: new Set(known).size,
        missing: named.needs.filter((need) => !columns.has(need)),
      };
    })
    .filter(
      ({ named, knownCount, missing }) =>
        knownCount >= KNOWN_COLUMNS_MIN && missing.length > 0 && 2 * missing.length <= named.needs.length,
    )
    .sort((one, other) => other.knownCount - one.knownCount || one.missing.length - other.missing.length);
  if (nearest === undefined) return '';
  const { name, mapping } = nearest.named;
  const missing = nearest.missing.map((need) => {
    const spellings = [need]
      .flat()
      .flatMap((alias) => (Object.hasOwn(mapping.columns, alias) ? mapping.columns[alias]! : alias));
    return `"${spellings.slice(0, SPELLINGS_SHOWN_MAX).join('" or "')}"`;
  });
  return `. For the mapping ${name}, it lacks ${missing.join(', and ')}`;
}
