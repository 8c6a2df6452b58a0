/** Shopify's exports title a custom field like `Shoe size (customer.metafields.custom.shoe_size)`, which is no trait name. */
import { plainWord } from '../../../../sources/labels-and-booleans.js';

const TITLES = [
  /\(customer\.metafields\.([^\s.()]+)\.([\w-]+)\)$/,
  // Bulk editors write `Metafield: custom.shoe_size [number_integer]`.
  /^Metafield: ([^\s.]+)\.([\w-]+)(?: \[[\w.]+\])?$/,
];

export interface MetafieldColumn {
  /** The metafield's key, or `NAMESPACE_KEY` if another column has that name. */
  readonly shortName: string;
  /** The names by which `--traits` finds the column, normalised by `plainWord`. */
  readonly words: readonly string[];
}

/** Returns the columns with metafields, by their place. */
export function metafieldColumns(titles: readonly string[]): Map<number, MetafieldColumn> {
  const found = titles.flatMap((title, place) => {
    const match = TITLES.map((pattern) => pattern.exec(title.trim())).find(Boolean);
    if (!match) return [];
    return {
      place,
      key: match[2]!,
      fullKey: `${match[1]}_${match[2]}`,
      label: match.input.slice(0, match.index),
    };
  });
  if (found.length === 0) return new Map();
  const byKey = Map.groupBy(found, ({ key }) => key);
  const taken = new Set(titles);
  return new Map(
    found.map(({ place, key, fullKey, label }) => {
      const isUnique = byKey.get(key)!.length === 1 && !taken.has(key);
      const names = isUnique ? [key, fullKey, label] : [fullKey];
      return [place, { shortName: names[0]!, words: names.map(plainWord).filter(Boolean) }];
    }),
  );
}
