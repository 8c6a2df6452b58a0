import { builtInModel } from '../../core/shop/built-in-model.js';
import { similarName } from '../../lib/text/similar-name.js';

/**
 * Returns warnings for filter names that are probably misspelt. A node accepts any name, because events of a new type
 * may come later, so a typo would silently match nothing.
 */
export function filterTypos(aggregates: readonly string[] = [], types: readonly string[] = []): string[] {
  const known = builtInModel.aggregates;
  return [
    ...typos(
      'aggregate',
      aggregates,
      known.map(({ type }) => type),
    ),
    ...typos(
      'event',
      types,
      known.flatMap(({ eventTypes }) => eventTypes),
    ),
  ];
}

function typos(what: string, names: readonly string[], known: readonly string[]): string[] {
  return names.flatMap((name) => {
    const meant = known.includes(name) ? undefined : similarName(name, known);
    return meant === undefined ? [] : `'${name}' is no built-in ${what}. Did you mean '${meant}'?`;
  });
}
