import type { Colors } from 'picocolors/types.js';
import { pathText } from '../../core/model/path-text.js';
import { differencesOf } from '../../core/model/state-differences.js';
import { counted, printable } from '../../lib/text/printable.js';

/** The keys of a map count as fields, so there can be any number. Past this limit, new ones are not counted. */
const FIELDS_COUNTED_MAX = 10_000;
/** Only the most frequent differences are printed. */
const FIELDS_SHOWN_MAX = 20;

/** Counts the states in which each field disappears, appears or changes. All items of a list count as one field. */
export class DifferenceSummary {
  /** By the beginning of the sentence that describes the difference. */
  readonly #stateCounts = new Map<string, number>();

  add(aggregate: string, nowState: unknown, thenState: unknown): void {
    const clauses = differencesOf(nowState, thenState).map(({ path, now, then }) => {
      const field = pathText(path).replaceAll(/\[\d+\]|^\d+(?=$|[.[])/g, '[]');
      const subject = field === '' ? 'the whole state' : `field \`${field}\``;
      const verb = then === undefined ? 'disappears from' : now === undefined ? 'appears in' : 'changes in';
      return `${aggregate}: ${subject} ${verb}`;
    });
    const counts = this.#stateCounts;
    for (const clause of new Set(clauses))
      if (counts.has(clause) || counts.size < FIELDS_COUNTED_MAX)
        counts.set(clause, (counts.get(clause) ?? 0) + 1);
  }

  /** Empty if no field differs. */
  text(colours: Colors): string {
    const counts = [...this.#stateCounts].sort(([, one], [, other]) => other - one);
    if (counts.length === 0) return '';
    const shown = counts.slice(0, FIELDS_SHOWN_MAX);
    const atLeast = counts.length === FIELDS_COUNTED_MAX ? 'at least ' : '';
    const restCount = counts.length - shown.length;
    return [
      colours.bold('Differences by field:'),
      ...shown.map(([clause, count]) => `  - ${printable(clause)} ${counted(count, 'state')}`),
      ...(restCount > 0 ? [`  and ${atLeast}${counted(restCount, 'more difference')}`] : []),
    ].join('\n');
  }
}
