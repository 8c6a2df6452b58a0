import { shorten } from '../../../lib/text/shorten.js';
import { FURTHER_FIELDS } from '../../../sources/json-table.js';

/** Limits the tracked columns, because JSON records can have any number of field names. */
const COLUMNS_MAX = 10_000;
const EXAMPLES_MAX = 3;
const EXAMPLE_LENGTH_MAX = 20;
const WORD = /\p{Lu}?\p{Ll}+|\p{Lu}+(?!\p{Ll})/gu;
const CONSENT =
  /consent|marketing|newsletter|subscri|\bunsub|\bopt(?:ed)? ?(?:in|out)\b|opt(?:in|out)\b|gdpr|dsgvo|rgpd|\bdnc\b|do ?not ?(?:e?mail|contact|call|sms|sell)|suppress|(?:black|block) ?list|(?:e?mail|sms) permission|(?:accepts?|allows?|can) (?:e?mail|sms|contact)|einwillig|zustimm|werbung|abgemeldet|abonn|consens|toestemming|nieuwsbrief|suscri/;
/** Words in the names of columns, the most important topic first. */
const TOPICS = [
  CONSENT,
  /refund|\b(?:un)?paid\b|balance|outstanding|chargeback|disput|captured|erstatt|bezahlt|rembours|reembols/,
  /status|statut|\bestado\b|\bcancel|\bvoid|storn/,
  /amount|total|price|discount|revenue|spen[dt]\b|money|(?:net|gross) sales|(?:lifetime|order) value|\b(?:fees?|tax|taxes|vat|costs?|tip|cents|ltv|clv|mrr)\b|betrag|summe|preis|rabatt|umsatz|montant|\bprix\b|importe\b|precio/,
];
/** Values like these mark a column of money, whatever its name is. */
const AMOUNT = /^[-\p{Sc} ]*\d[\d.,' ]*[.,]\d{2}[\p{Sc} ]*$/u;
const DOTTED_DATE = /^\d\d?\.\d\d?\.\d\d$/;
const NO_VALUE = /^(?:[\s0.,\p{Sc}-]*|\[\]|\{\})$/u;

/** Shops keep custom fields as pairs: `"meta_data": [{ "key": "newsletter", "value": "yes" }]`. */
const PAIR_KEY = /\.(?:key|name)$/;
const PAIR_KEY_LENGTH_MAX = 100;
const PAIR_SUFFIX = /\.value\[.*\]$/s;

export interface UnusedColumn {
  readonly name: string;
  /** Its first few distinct values. */
  readonly examples: readonly string[];
}

/** Finds columns about money, status or consent that have values and that the mapping did not use. */
export class ColumnUse {
  readonly #used = new Set<string>();
  readonly #examples = new Map<string, Set<string>>();

  /** Records that the mapping reads the column with this header. */
  markUsed(name: string): void {
    if (this.#used.size < COLUMNS_MAX) this.#used.add(name);
  }

  /** Records the values in one row of the file. */
  see(names: readonly string[], cells: readonly string[]): void {
    for (let at = 0; at < cells.length && at < names.length; at++) this.#add(names[at]!, cells[at]!);
  }

  /** Like `see`, for a sparse row of a JSON record. The value of a pair gets a name like `meta_data.value[newsletter]`. */
  seeJson(names: readonly string[], cells: readonly string[]): void {
    const texts = new Map(Object.entries(cells).map(([place, text]) => [names[Number(place)]!, text]));
    for (const [name, text] of texts) {
      this.#add(name, text);
      if (!PAIR_KEY.test(name)) continue;
      const valueName = name.replace(PAIR_KEY, '.value');
      this.#add(`${valueName}[${shorten(text, PAIR_KEY_LENGTH_MAX)}]`, texts.get(valueName) ?? '');
    }
  }

  #add(name: string, cell: string): void {
    if (cell === '') return;
    const examples = this.#examples.get(name) ?? new Set();
    if (examples.size === EXAMPLES_MAX || examples.has(cell)) return;
    // Ignore zero amounts. In a consent column, however, 0 means no.
    if (NO_VALUE.test(cell) && (cell !== '0' || !isAboutConsent(name))) return;
    examples.add(shorten(cell.trim(), EXAMPLE_LENGTH_MAX));
    if (this.#examples.size < COLUMNS_MAX) this.#examples.set(name, examples);
  }

  /** The unused columns, sorted by the importance of their topic. */
  get unused(): UnusedColumn[] {
    return [...this.#examples]
      .filter(([name]) => !this.#used.has(name.replace(PAIR_SUFFIX, '.value')))
      .map(([name, examples]) => ({ name, examples: [...examples] }))
      .map((column) => ({ column, topic: topicOf(column) }))
      .filter(({ topic }) => topic !== -1)
      .sort((a, b) => a.topic - b.topic)
      .map(({ column }) => column);
  }
}

/** Returns the rank of the column's topic, or -1 if it is not about consent, status or money. */
function topicOf({ name, examples }: UnusedColumn): number {
  // Fields without a column may be about anything.
  if (name.endsWith(FURTHER_FIELDS)) return TOPICS.length;
  const words = wordsOf(name);
  const topic = TOPICS.findIndex((pattern) => pattern.test(words));
  const isMoney = examples.every((text) => AMOUNT.test(text) && !DOTTED_DATE.test(text));
  return topic === -1 && isMoney ? TOPICS.length : topic;
}

export function isAboutConsent(name: string): boolean {
  return CONSENT.test(wordsOf(name));
}

function wordsOf(name: string): string {
  return (name.match(WORD) ?? []).join(' ').toLowerCase();
}
