import { shorten } from '../../../lib/shorten.js';

/** JSON records can have any number of field names. */
const COLUMNS_MAX = 10_000;
const EXAMPLES_MAX = 3;
const EXAMPLE_LENGTH_MAX = 20;
const WORD = /\p{Lu}?\p{Ll}+|\p{Lu}+(?!\p{Ll})/gu;
/** Words in the names of columns, the most important topic first. */
const TOPICS = [
  /consent|marketing|newsletter|subscri|\bopt(?:ed)? ?(?:in|out)\b|gdpr|do not (?:e?mail|contact|call)|einwillig|werbung/,
  /refund|\b(?:un)?paid\b|balance|outstanding|chargeback|disput|captured|erstatt|bezahlt|rembours|reembols/,
  /status|statut|\bestado\b|\bcancel|\bvoid|storn/,
  /amount|total|price|discount|revenue|spent|\b(?:fees?|tax|taxes|vat|costs?|tip)\b|betrag|summe|preis|rabatt|montant|\bprix\b|importe\b|precio/,
];
/** Values like these mark a column of money, whatever its name is. */
const AMOUNT = /^[-\p{Sc} ]*\d[\d.,' ]*[.,]\d{2}[\p{Sc} ]*$/u;
const DOTTED_DATE = /^\d\d?\.\d\d?\.\d\d$/;
const NO_VALUE = /^(?:[\s0.,\p{Sc}-]*|\[\]|\{\})$/u;

export interface UnusedColumn {
  readonly name: string;
  /** Its first few distinct values. */
  readonly examples: readonly string[];
}

/** Finds columns about money, status or consent that have values and that the mapping did not use. */
export class ColumnUse {
  readonly #used = new Set<string>();
  readonly #examples = new Map<string, Set<string>>();

  /** @param name as the file spells it */
  markUsed(name: string): void {
    if (this.#used.size < COLUMNS_MAX) this.#used.add(name);
  }

  /** Records the values in one row of the file. */
  see(names: readonly string[], cells: readonly string[]): void {
    for (let at = 0; at < cells.length && at < names.length; at++) {
      const cell = cells[at]!;
      if (cell === '') continue;
      const examples = this.#examples.get(names[at]!) ?? new Set();
      if (examples.size === EXAMPLES_MAX || examples.has(cell) || NO_VALUE.test(cell)) continue;
      examples.add(shorten(cell.trim(), EXAMPLE_LENGTH_MAX));
      if (this.#examples.size < COLUMNS_MAX) this.#examples.set(names[at]!, examples);
    }
  }

  /** The most important ones first. */
  get unused(): UnusedColumn[] {
    return [...this.#examples]
      .filter(([name]) => !this.#used.has(name))
      .map(([name, examples]) => ({ name, examples: [...examples] }))
      .map((column) => ({ column, topic: topicOf(column) }))
      .filter(({ topic }) => topic !== -1)
      .sort((a, b) => a.topic - b.topic)
      .map(({ column }) => column);
  }
}

/** Returns -1 for a column about something else. */
function topicOf({ name, examples }: UnusedColumn): number {
  const words = (name.match(WORD) ?? []).join(' ').toLowerCase();
  const topic = TOPICS.findIndex((pattern) => pattern.test(words));
  const isMoney = examples.every((text) => AMOUNT.test(text) && !DOTTED_DATE.test(text));
  return topic === -1 && isMoney ? TOPICS.length : topic;
}
