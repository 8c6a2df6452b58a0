import { builtInModel } from '../../core/model/built-in-model.js';
import { similarName } from '../../lib/similar-name.js';

/**
 * Names of filters that are most likely misspelt. The node takes any: events of a new type may come later, and nothing
 * would ever tell why none does.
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
